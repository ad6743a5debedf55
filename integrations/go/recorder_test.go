package causet

import (
	"bytes"
	"causet/internal/command"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"math/big"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"
)

// expect checks the history: want is a part of the error, or empty if the history must hold.
func expect(t *testing.T, recorder *Recorder, want string, flags ...string) {
	t.Helper()
	t.Setenv("TMPDIR", t.TempDir())
	err := recorder.Check(append(flags, "--model", "kv")...)
	if (err == nil) != (want == "") || !strings.Contains(fmt.Sprint(err), want) {
		t.Errorf("got %v, want %q", err, want)
	}
}

func expectOutcomes(t *testing.T, recorder *Recorder, want string) {
	t.Helper()
	var written bytes.Buffer
	if err := recorder.Write(&written); err != nil {
		t.Fatal(err)
	}
	var got []string
	for decoder := json.NewDecoder(&written); decoder.More(); {
		var entry line
		if err := decoder.Decode(&entry); err != nil {
			t.Fatal(err)
		}
		if (entry.Return == nil) != (entry.Status == "info") {
			t.Errorf("exactly the unknown outcomes have no return: %+v", entry)
		}
		got = append(got, entry.Process+" "+entry.Status)
	}
	if strings.Join(got, ", ") != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestTheQuickStartCatchesItsStaleRead(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	command := exec.Command("go", "test")
	command.Dir = "testdata/quickstart"
	text, err := command.CombinedOutput()
	if err == nil || !strings.Contains(string(text), "`get` returned 1, but the value was 2") {
		t.Errorf("%v: %s", err, text)
	}
}

func TestGoroutinesOnACorrectStoreRaiseNoAlarm(t *testing.T) {
	recorder := NewRecorder()
	var store sync.Map
	var group sync.WaitGroup
	for id := 0; id < 8; id++ {
		group.Add(1)
		go func(id int) {
			defer group.Done()
			client := recorder.Client(fmt.Sprint(id))
			for step := 0; step < 200; step++ {
				key, value := step%3, id*1000+step
				client.Do("put", key, value, func() (any, error) { store.Store(key, value); return nil, nil })
				client.Do("get", key, nil, func() (any, error) {
					seen, _ := store.Load(key)
					runtime.Gosched()
					return seen, nil
				})
			}
		}(id)
	}
	group.Wait()
	if len(recorder.lines) != 3200 {
		t.Errorf("%d operations", len(recorder.lines))
	}
	recorder.AssertHolds(t, "--model", "kv")
}

func TestOnlyACertainErrorIsAFailure(t *testing.T) {
	record := func(cause error) *Recorder {
		recorder := NewRecorder()
		ann := recorder.Client("ann")
		ann.Invoke("put", "x", 1).OK(nil)
		if _, err := ann.Do("put", "x", 2, func() (any, error) { return nil, cause }); err != cause {
			t.Errorf("Do returned %v", err)
		}
		ann.Invoke("get", "x", nil).OK(1)
		ann.Invoke("get", "x", nil).OK(2)
		return recorder
	}
	timedOut, refused := record(context.DeadlineExceeded), record(fmt.Errorf("read-only: %w", ErrNotApplied))
	expectOutcomes(t, timedOut, "ann ok, ann info, ann ok, ann ok")
	expect(t, timedOut, "")
	expectOutcomes(t, refused, "ann ok, ann fail, ann ok, ann ok")
	expect(t, refused, "got violated")
	expect(t, refused, "got violated", "--exit-zero")
}

func TestPanicsAndAbandonedCallsAreUnknown(t *testing.T) {
	recorder := NewRecorder()
	ann := recorder.Client("ann")
	for _, abort := range []func(){func() { panic("lost") }, runtime.Goexit} {
		ended := make(chan any)
		go func(abort func()) {
			defer func() { ended <- recover() }()
			ann.Do("put", "x", 1, func() (any, error) { abort(); return nil, nil })
		}(abort)
		<-ended
	}
	ann.Invoke("put", "x", 2)
	late := ann.Invoke("put", "x", 3)
	late.Unknown()
	late.OK(nil)
	ann.Invoke("get", "x", nil).OK(2)
	ann.Invoke("get", "x", nil)
	expectOutcomes(t, recorder, "ann info, ann info, ann info, ann info, ann ok, ann info")
	expect(t, recorder, "")
}

func TestAClockThatStandsStillHidesNoStaleRead(t *testing.T) {
	recorder := NewRecorder()
	recorder.elapsed = func() time.Duration { return 0 }
	recorder.Client("ann").Invoke("put", "x", 1).OK(nil)
	recorder.Client("bob").Invoke("get", "x", nil).OK(nil)
	expect(t, recorder, "got violated")
}

func TestValuesAreCopiedWhenTheyAreRecorded(t *testing.T) {
	recorder, buffer := NewRecorder(), []byte("a")
	call := recorder.Client("ann").Invoke("put", "x", buffer)
	buffer[0] = 'b'
	call.OK(nil)
	seen := []byte("a")
	recorder.Client("ann").Invoke("get", "x", nil).OK(seen)
	seen[0] = 'c'
	expect(t, recorder, "")
}

func TestValuesAreComparedExactly(t *testing.T) {
	type transfer struct {
		From   int `json:"from,omitempty"`
		Amount any
		cache  int `json:"-"`
	}
	text, huge := "é\n", new(big.Int).Lsh(big.NewInt(1), 64)
	cycle := []any{nil}
	cycle[0] = cycle
	for _, c := range []struct {
		written, read any
		want          string
	}{
		{uint64(math.MaxUint64), new(big.Int).SetUint64(math.MaxUint64), ""},
		{*huge, json.Number("18446744073709551616"), ""},
		{uint64(math.MaxUint64), huge, "got violated"},
		{1 << 62, float64(1 << 62), ""},
		{new(big.Int).Lsh(big.NewInt(1), 70), float64(1 << 70), ""},
		{1<<53 + 1, float64(1 << 53), "got violated"},
		{&text, []byte(text), ""},
		{0, nil, "got violated"},
		{false, false, ""},
		{"", []byte(nil), "got violated"},
		{transfer{0, [2]int{1, 2}, 3}, map[string]any{"from": 0, "Amount": []any{1, 2}}, ""},
		{1, []byte{0xff}, "is not UTF-8"},
		{"\xfe", 1, "is not UTF-8"},
		{1, math.NaN(), "JSON has no NaN"},
		{1, func() {}, "JSON has no func()"},
		{struct{ value int }{1}, struct{ value int }{2}, "unexported field value"},
		{1, map[any]int{1: 1, "1": 2}, "two keys"},
		{1, map[float64]int{0.5: 1}, "neither text nor an integer"},
		{1, cycle, "contains itself"},
	} {
		recorder := NewRecorder()
		recorder.Client("ann").Invoke("put", "x", c.written).OK(nil)
		recorder.Client("bob").Invoke("get", "x", nil).OK(c.read)
		expect(t, recorder, c.want)
	}
}

func TestMisuseFailsTheTest(t *testing.T) {
	for want, misuse := range map[string]func(*Recorder){
		"its own client": func(r *Recorder) {
			first := r.Client("ann").Invoke("get", "x", nil)
			r.Client("ann").Invoke("get", "x", nil).OK(nil)
			first.OK(nil)
		},
		"ended twice": func(r *Recorder) {
			call := r.Client("ann").Invoke("get", "x", nil)
			call.Fail()
			call.OK(nil)
		},
		"new session while a call is open": func(r *Recorder) {
			r.Client("ann").Invoke("get", "x", nil)
			r.Client("ann").NewSession()
		},
		`"nemesis" is reserved`: func(r *Recorder) { r.Client("nemesis") },
		`"ann#2" is reserved`:   func(r *Recorder) { r.Client("ann#2") },
	} {
		recorder := NewRecorder()
		misuse(recorder)
		recorder.Client("bob").Invoke("get", "x", nil).OK(nil)
		expect(t, recorder, want)
	}
}

func TestOnlyAVerdictOnSomethingPasses(t *testing.T) {
	recorder := NewRecorder()
	ann := recorder.Client("ann")
	expect(t, recorder, "got empty")
	ann.Invoke("get", "x", nil).Unknown()
	expect(t, recorder, "got empty")
	ann.Invoke("put", "y", 1).OK(nil)
	expect(t, recorder, "no read returned")
	ann.Invoke("get", "x", nil).OK(7)
	expect(t, recorder, "got unknown")
	expect(t, recorder, "", "--model-option", "initial=7")
	expect(t, recorder, "--no-such-flag", "--no-such-flag")
	t.Setenv("CAUSET_BIN", t.TempDir()+"/missing")
	expect(t, recorder, "can't run causet")
}

// log is a test that only collects what it is told.
type log struct{ failures, notes string }

func (l *log) Helper()                           {}
func (l *log) Fatalf(format string, args ...any) { l.failures += fmt.Sprintf(format, args...) }
func (l *log) Logf(format string, args ...any)   { l.notes += fmt.Sprintf(format, args...) }

func TestAHistoryThatHoldsShowsItsWarnings(t *testing.T) {
	recorder, seen := NewRecorder(), new(log)
	ann := recorder.Client("ann")
	ann.Invoke("add", nil, 1).OK(nil)
	ann.Invoke("read", nil, nil).OK([]int{1})
	ann.Invoke("add", nil, 2).OK(nil)
	recorder.AssertHolds(seen, "--model", "set", "--property", "durable")
	if seen.failures != "" || !strings.Contains(seen.notes, "warning: no read was called after 1 of") {
		t.Errorf("%+v", seen)
	}
}

func TestAQueueNeedsANameThatSaysWhetherItsOrderCounts(t *testing.T) {
	for model, fails := range map[string]bool{"unordered-queue": false, "fifo-queue": true, "queue": true} {
		recorder, seen := NewRecorder(), new(log)
		ann := recorder.Client("ann")
		ann.Invoke("enqueue", nil, 1).OK(nil)
		ann.Invoke("enqueue", nil, 2).OK(nil)
		ann.Invoke("dequeue", nil, nil).OK(2)
		ann.Invoke("dequeue", nil, nil).OK(1)
		recorder.AssertHolds(seen, "--model", model)
		if strings.Contains(seen.failures, "fifo-queue") != fails || (seen.failures != "") != fails {
			t.Errorf("%v: %+v", model, seen)
		}
	}
}

func TestAFailedAssertionReachesTheGate(t *testing.T) {
	if os.Getenv("CAUSET_TEST_IS_GATED") != "" {
		recorder := NewRecorder()
		ann := recorder.Client("ann")
		ann.Invoke("put", "x", 1).OK(nil)
		ann.Invoke("put", "x", 2).OK(nil)
		ann.Invoke("get", "x", nil).OK(1)
		recorder.AssertHolds(t)
		return
	}

	t.Setenv("TMPDIR", t.TempDir())
	t.Setenv("CAUSET_TEST_IS_GATED", "1")
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	gate := exec.Command(command.Name(), "gate", "--run", "--report=junit=junit.xml", "--", self, "-test.run="+t.Name())
	gate.Dir = t.TempDir()
	output, _ := gate.CombinedOutput()
	junit, _ := os.ReadFile(filepath.Join(gate.Dir, "junit.xml"))
	if !bytes.Contains(junit, []byte(t.Name())) || !bytes.Contains(junit, []byte("stale read of")) {
		t.Errorf("%s\n%s", output, junit)
	}
}

func TestAModelOfTheUserDecidesAndItsErrorFailsTheTest(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	model := filepath.Join(t.TempDir(), "tickets.py")
	source := "def initial(): return 0\ndef step(state, op): return [state + 1] if 6 // op.output and op.output > state else []\n"
	if err := os.WriteFile(model, []byte(source), 0o600); err != nil {
		t.Fatal(err)
	}
	for second, want := range map[int]string{2: "", 1: "got violated", 0: `tickets.py", line 2, in step`} {
		recorder, seen := NewRecorder(), new(log)
		recorder.Client("ann").Invoke("take", nil, nil).OK(1)
		recorder.Client("ann").Invoke("take", nil, nil).OK(second)
		recorder.AssertHolds(seen, "--model", model)
		if (seen.failures == "") != (want == "") || !strings.Contains(seen.failures, want) {
			t.Errorf("got %q, want %q", seen.failures, want)
		}
	}
}

func TestReportsHaveAUnitOfTime(t *testing.T) {
	recorder := NewRecorder()
	recorder.elapsed = func() time.Duration { return 0 }
	recorder.Client("ann").Invoke("put", "x", 1).OK(nil)
	recorder.Client("ann").Invoke("put", "x", 2).OK(nil)
	recorder.Client("bob").Invoke("get", "x", nil).OK(1)
	expect(t, recorder, "had completed 1 ns earlier")
}

func TestASessionSurvivesATimeoutUntilANewOneBegins(t *testing.T) {
	record := func(reconnects bool) *Recorder {
		recorder := NewRecorder()
		ann := recorder.Client("ann")
		ann.Invoke("put", "x", 1).OK(nil)
		ann.Invoke("put", "x", 2).OK(nil)
		ann.Invoke("get", "x", nil).OK(2)
		ann.Invoke("get", "x", nil).Unknown()
		if reconnects {
			ann.NewSession()
		}
		ann.Invoke("get", "x", nil).OK(1)
		return recorder
	}
	expect(t, record(false), "got violated", "--property", "read-your-writes")
	expectOutcomes(t, record(true), "ann ok, ann ok, ann ok, ann info, ann#2 ok")
	expect(t, record(true), "", "--property", "read-your-writes")
}

func TestTheFileHasFaultsPromisesServersAndErrors(t *testing.T) {
	recorder := NewRecorder()
	recorder.elapsed = func() time.Duration { return 0 }
	ann := recorder.Client("ann")

	end := recorder.Fault("kill")
	ann.Invoke("put", "x", 1).WithError(errors.New("retried")).OK(nil)
	ann.Do("put", "x", 2, func() (any, error) { return nil, context.DeadlineExceeded })
	end()
	end()
	recorder.Fault("pause")
	ann.Invoke("put", "x", 3).ServedBy("n1").WithError(errors.New("read-only")).Fail()
	ann.Invoke("get", "x", nil).Promise("sequential").ServedBy("n2").Do(func() (any, error) { return 1, nil })
	recorder.Fault("last")

	want := `{"process":"ann","f":"put","key":"x","input":1,"call":2,"return":3,"status":"ok","time_unit":"ns","recorder":"causet"}
{"process":"nemesis","f":"kill","call":1,"return":5}
{"process":"ann","f":"put","key":"x","input":2,"call":4,"status":"info","error":"context deadline exceeded"}
{"process":"nemesis","f":"pause","call":6}
{"process":"ann","f":"put","key":"x","input":3,"call":7,"return":8,"status":"fail","server":"n1","error":"read-only"}
{"process":"ann","f":"get","key":"x","input":null,"output":1,"call":9,"return":10,"status":"ok","promise":"sequential","server":"n2"}
{"process":"nemesis","f":"last","call":11}
`
	var written bytes.Buffer
	if err := recorder.Write(&written); err != nil || written.String() != want {
		t.Errorf("%v:\n%s", err, &written)
	}

	expect(t, recorder, "got unknown")
	for value := 10; value < 30; value++ {
		ann.Invoke("put", "x", value).OK(nil)
		ann.Invoke("get", "x", nil).OK(value)
	}
	expect(t, recorder, "")
}

func TestAStructIsAValue(t *testing.T) {
	recorder := NewRecorder()
	recorder.Client("ann").Invoke("put", "x", struct{ N int }{1}).OK(nil)
	recorder.Client("bob").Invoke("get", "x", nil).OK(nil)
	expect(t, recorder, "got violated")
}

func TestAnAssertionThatNamesTheConfigurationUsesItsSuppressions(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	recorder := NewRecorder()
	ann := recorder.Client("ann")
	ann.Invoke("put", "x", 1).OK(nil)
	ann.Invoke("put", "x", 2).OK(nil)
	ann.Invoke("get", "x", nil).OK(2)
	ann.Invoke("get", "x", nil).OK(1)

	config := filepath.Join(t.TempDir(), "causet.toml")
	for anomaly, want := range map[string]string{"stale-read": "", "lost-update": "stale read of"} {
		suppression := fmt.Sprintf("[[suppress]]\nrule = \"linearizable\"\nanomaly = %q\nreason = \"known\"\n", anomaly)
		if err := os.WriteFile(config, []byte(suppression), 0o600); err != nil {
			t.Fatal(err)
		}
		for _, flags := range [][]string{{"--config", config}, {"--config=" + config}} {
			seen := new(log)
			recorder.AssertHolds(seen, flags...)
			if (seen.failures == "") != (want == "") || !strings.Contains(seen.failures, want) {
				t.Errorf("%v with %v: got %q, want %q", anomaly, flags, seen.failures, want)
			}
		}
		expect(t, recorder, "got violated", "--config", config)
	}
}

func TestAnAssertionOnASavedHistoryUsesTheBaseline(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	project := t.TempDir()
	config := filepath.Join(project, "causet.toml")
	if err := os.WriteFile(config, []byte("[[check]]\ninputs = [\"histories\"]\nmodel = \"kv\"\n"), 0o600); err != nil {
		t.Fatal(err)
	}

	// assertStaleRead returns the failures of a test that reads an old value of this key.
	assertStaleRead := func(key string) string {
		recorder := NewRecorder()
		recorder.SaveAs(filepath.Join(project, "histories", "kv.jsonl"))
		ann := recorder.Client("ann")
		ann.Invoke("put", key, 1).OK(nil)
		ann.Invoke("put", key, 2).OK(nil)
		ann.Invoke("get", key, nil).OK(1)

		seen := new(log)
		recorder.AssertHolds(seen, "--config", config)
		return seen.failures
	}

	if failures := assertStaleRead("x"); !strings.Contains(failures, "stale read of") {
		t.Fatalf("before the baseline: got %q", failures)
	}
	if text, err := exec.Command(command.Name(), "baseline", "write", "--config", config).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, text)
	}
	if failures := assertStaleRead("x"); failures != "" {
		t.Errorf("the accepted bug: got %q", failures)
	}
	if failures := assertStaleRead("y"); !strings.Contains(failures, "stale read of") {
		t.Errorf("another key: got %q", failures)
	}
}
