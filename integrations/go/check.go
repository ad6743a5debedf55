package causet

import (
	"causet/internal/command"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// TestingT is the part of testing.TB that AssertHolds needs.
type TestingT interface {
	Helper()
	Fatalf(format string, args ...any)
}

// AssertHolds ends the test with the error of [Recorder.Check], if there is one. It logs the warnings of a history
// that holds. Under `causet gate --run`, a failure reaches the reports of the gate too.
//
// With "--config" among the flags, it also passes if the baseline and the suppressions of that causet.toml accept
// every violation. They know the history by the path of [Recorder.SaveAs] if a check of the gate reads that file, and
// otherwise by the name of the test.
func (r *Recorder) AssertHolds(t TestingT, flags ...string) {
	t.Helper()
	test := "test"
	if named, ok := t.(interface{ Name() string }); ok {
		test = named.Name()
	}
	warnings, err := r.check(test, true, flags)
	if err != nil {
		t.Fatalf("%v", err)
	} else if log, ok := t.(interface{ Logf(string, ...any) }); ok && warnings != "" {
		log.Logf("%s", warnings)
	} else {
		fmt.Fprint(os.Stderr, warnings)
	}
}

// Check runs `causet check` with these flags, such as "--model", "kv" or "--model", "lease.py", on the history so far.
// The command is $CAUSET_BIN, or else causet on the PATH; it reads a causet.toml only if "--config" names one.
//
// The result is nil only if the verdict is holds and the history tested something. Otherwise the error has the report
// with the counterexample or the model's traceback, and names the file of the history, which is kept. The warnings of a
// history that holds go to standard error.
func (r *Recorder) Check(flags ...string) error {
	warnings, err := r.check("test", false, flags)
	fmt.Fprint(os.Stderr, warnings)
	return err
}

// SaveAs makes [Recorder.Check] and [Recorder.AssertHolds] write the history to this file, and keep it. If the file
// is an input of the gate, `causet baseline write` can accept its violations for the assertion too.
func (r *Recorder) SaveAs(path string) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.savedAs = path
}

// historyPath is the file of SaveAs, or else one in this temporary folder.
func (r *Recorder) historyPath(folder string) string {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if r.savedAs != "" {
		return r.savedAs
	}
	return filepath.Join(folder, "history.jsonl")
}

// check tells the gate of a failure only in an assertion, which ends the test; otherwise the caller may expect it.
func (r *Recorder) check(test string, isAssertion bool, flags []string) (warnings string, err error) {
	folder, err := os.MkdirTemp("", "causet-")
	if err != nil {
		return "", err
	}
	history, report := r.historyPath(folder), filepath.Join(folder, "report.json")
	if err := r.WriteFile(history); err != nil {
		os.RemoveAll(folder)
		return "", err
	}

	arguments := []string{"check", history, "--color=never", "--report=text", "--report=json=" + report}
	usesBaseline := isAssertion && namesConfig(flags)
	if usesBaseline {
		arguments = append(arguments, "--assertion="+test)
	} else if !namesConfig(flags) {
		arguments = append(arguments, "--no-config")
	}

	text, err := exec.Command(command.Name(), append(arguments, flags...)...).CombinedOutput()
	if exit := new(exec.ExitError); err != nil && !errors.As(err, &exit) {
		os.RemoveAll(folder)
		return "", command.CannotRun(err)
	}

	// Only the exit code says whether the baseline accepts every violation.
	isAccepted := usesBaseline && err == nil
	warnings, objection := judge(report, isAccepted)
	if objection != nil {
		err = objection
	}
	if err == nil || isAssertion {
		tellGate(test, report, err == nil)
	}
	if err == nil || filepath.Dir(history) != folder {
		os.RemoveAll(folder)
	}
	if err != nil {
		return "", fmt.Errorf("%w; the history is in %s\n%s", err, history, text)
	}
	return warnings, nil
}

func namesConfig(flags []string) bool {
	for _, flag := range flags {
		if flag == "--config" || strings.HasPrefix(flag, "--config=") {
			return true
		}
	}
	return false
}

// tellGate leaves the results of a check for `causet gate --run`. If that fails, the gate says that it saw no history.
func tellGate(test, report string, hasPassed bool) {
	directory := os.Getenv("CAUSET_RECORDER_ASSERTIONS")
	if directory == "" {
		return
	}
	assertion := struct {
		Test    string          `json:"test"`
		Results json.RawMessage `json:"results,omitempty"`
		Failed  json.RawMessage `json:"failed,omitempty"`
		Remarks json.RawMessage `json:"remarks,omitempty"`
	}{Test: test}
	if text, err := os.ReadFile(report); err != nil || json.Unmarshal(text, &assertion) != nil {
		return
	}
	if !hasPassed {
		assertion.Results, assertion.Failed = nil, assertion.Results
	}
	if file, err := os.CreateTemp(directory, ""); err == nil {
		json.NewEncoder(file).Encode(assertion)
		file.Close()
	}
}

// judge reads the verdict and the warnings from a JSON report, since flags can change the exit code. An accepted
// history passes with any verdict.
func judge(path string, isAccepted bool) (warnings string, err error) {
	var report struct {
		Verdict string
		Remarks []struct{ Kind, Text string }
	}
	text, err := os.ReadFile(path)
	if err == nil {
		err = json.Unmarshal(text, &report)
	}
	if err != nil {
		return "", fmt.Errorf("causet gave no result: %w", err)
	}
	if report.Verdict != "holds" && !isAccepted {
		return "", fmt.Errorf("expected the verdict holds, got %s", report.Verdict)
	}
	for _, remark := range report.Remarks {
		if remark.Kind == "warning" {
			warnings += "causet: warning: " + remark.Text + "\n"
		}
	}
	return warnings, nil
}
