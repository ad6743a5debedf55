package porcupine

import (
	"bytes"
	"causet/internal/command"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"
)

// stallTime is how long a step must take to count as stalled.
const stallTime = 100 * time.Millisecond

// outcome is what a run of Causet found. Its report is empty if the context ended first.
type outcome struct {
	result CheckResult
	report []byte
	err    error
}

func executable() (string, error) {
	path, err := exec.LookPath(command.Name())
	if err != nil {
		return "", command.CannotRun(err)
	}
	return filepath.Abs(path)
}

// run has Causet check some lines, and returns its report in a format. It calls stalled with the partition of each step
// that stalls. When it returns, the process and its files are gone, but a step that ignores its context may still be running.
func (p *problem) run(ctx context.Context, lines []line, format string, flags []string, stalled func(int)) outcome {
	program, err := executable()
	if err != nil {
		return outcome{err: err}
	}
	folder, err := os.MkdirTemp("", "causet-")
	if err != nil {
		return outcome{err: err}
	}
	defer os.RemoveAll(folder)
	if err := writeLines(filepath.Join(folder, "history"), lines); err != nil {
		return outcome{err: err}
	}
	process := exec.Command(program, "check", "history", "--input-format=jsonl", "--no-config", "--color=never",
		"--key=none", "--model-command=-", "--report=json=verdict", "--report="+format+"=report")
	process.Args = append(process.Args, flags...)
	if !p.searchEnd.IsZero() {
		left := time.Until(p.searchEnd).Milliseconds()
		if left < 1 {
			return outcome{result: Unknown}
		}
		process.Args = append(process.Args, fmt.Sprintf("--timeout=%dms", left))
	}
	var messages bytes.Buffer
	process.Dir, process.Stderr = folder, &messages
	if err := p.converse(ctx, process, stalled); err != nil {
		return outcome{err: err}
	}
	found := readOutcome(folder)
	if found.result == "" && ctx.Err() != nil {
		return outcome{result: Unknown}
	} else if found.result == "" {
		found.err = fmt.Errorf("causet gave no verdict (%v): %s%s", process.ProcessState, &messages, found.err)
	}
	return found
}

// converse starts the process, is its model, and waits for its end.
func (p *problem) converse(ctx context.Context, process *exec.Cmd, stalled func(partition int)) error {
	replies, err := process.StdinPipe()
	if err != nil {
		return err
	}
	requests, err := process.StdoutPipe()
	if err != nil {
		replies.Close()
		return err
	}
	if err := process.Start(); err != nil {
		return command.CannotRun(err)
	}
	// The exit code is only a summary of the report.
	defer func() { _ = process.Wait() }()
	model, done := &server{problem: p}, make(chan error, 1)
	go model.serve(ctx, requests, replies, done)
	ticker := time.NewTicker(stallTime)
	defer ticker.Stop()
	for previous := uint64(0); ; {
		select {
		case err := <-done:
			if err != nil || ctx.Err() != nil {
				_ = process.Process.Kill()
			}
			replies.Close()
			return err
		case <-ctx.Done():
			_ = process.Process.Kill()
			return nil
		case <-ticker.C:
			progress := model.progress.Load()
			if progress != 0 && progress == previous {
				stalled(p.actions[uint32(progress)].partition)
			}
			previous = progress
		}
	}
}

// readOutcome has no result if the reports have no verdict.
func readOutcome(folder string) (found outcome) {
	var summary struct {
		Verdict string
		Errors  json.RawMessage
	}
	text, err := os.ReadFile(filepath.Join(folder, "verdict"))
	if err == nil {
		err = json.Unmarshal(text, &summary)
	}
	if err == nil {
		found.report, err = os.ReadFile(filepath.Join(folder, "report"))
	}
	if err != nil {
		return outcome{err: err}
	}
	results := map[string]CheckResult{"holds": Ok, "violated": Illegal, "unknown": Unknown}
	if found.result = results[summary.Verdict]; found.result == "" {
		found.err = fmt.Errorf("%s %s", summary.Verdict, summary.Errors)
	}
	return found
}
