package causet

import (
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

// AssertHolds ends the test with the error of [Recorder.Check], if there is one.
func (r *Recorder) AssertHolds(t TestingT, flags ...string) {
	t.Helper()
	if err := r.Check(flags...); err != nil {
		t.Fatalf("%v", err)
	}
}

// Check runs `causet check` with these flags, such as "--model", "kv", on the history so far. The command is
// $CAUSET_BIN, or else causet on the PATH; it reads no causet.toml.
//
// The result is nil only if the verdict is holds and the history tested something. Otherwise the error has the report
// with the counterexample, and names the file of the history, which is kept.
func (r *Recorder) Check(flags ...string) error {
	folder, err := os.MkdirTemp("", "causet-")
	if err != nil {
		return err
	}
	history, report := filepath.Join(folder, "history.jsonl"), filepath.Join(folder, "report.json")
	if err := r.WriteFile(history); err != nil {
		os.RemoveAll(folder)
		return err
	}
	program := os.Getenv("CAUSET_BIN")
	if program == "" {
		program = "causet"
	}
	arguments := []string{"check", history, "--no-config", "--color=never", "--report=text", "--report=json=" + report}
	text, err := exec.Command(program, append(arguments, flags...)...).CombinedOutput()
	if exit := new(exec.ExitError); err != nil && !errors.As(err, &exit) {
		os.RemoveAll(folder)
		return fmt.Errorf("can't run causet; install it, or set CAUSET_BIN to its path: %w", err)
	}
	if objection := judge(report); objection != nil {
		err = objection
	}
	if err != nil {
		return fmt.Errorf("%w; the history is in %s\n%s", err, history, text)
	}
	os.RemoveAll(folder)
	return nil
}

// judge reads the verdict from a JSON report, since flags can change the exit code.
func judge(path string) error {
	var report struct {
		Verdict string
		Remarks []struct{ Text string }
	}
	text, err := os.ReadFile(path)
	if err == nil {
		err = json.Unmarshal(text, &report)
	}
	if err != nil {
		return fmt.Errorf("causet gave no result: %w", err)
	}
	if report.Verdict != "holds" {
		return fmt.Errorf("expected the verdict holds, got %s", report.Verdict)
	}
	for _, remark := range report.Remarks {
		if strings.HasSuffix(remark.Text, "nothing was tested") {
			return errors.New(remark.Text)
		}
	}
	return nil
}
