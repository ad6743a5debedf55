package porcupine

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// maxDetours limits the further processes of a check whose steps stall.
	maxDetours = 8
	// maxReportTime is the most that Causet stops before a timeout, to report a violation that it was still minimizing.
	maxReportTime = 200 * time.Millisecond
)

func check(model Model, history [][]entry, timeout time.Duration) (CheckResult, LinearizationInfo) {
	ctx, cancel := withTimeout(timeout)
	defer cancel()
	model = withDefaults(model)
	p := newProblem(model, history, func(op Operation) string { return model.DescribeOperation(op.Input, op.Output) })
	if deadline, ok := ctx.Deadline(); ok && timeout/10 < maxReportTime {
		p.searchEnd = deadline.Add(-timeout / 10)
	} else if ok {
		p.searchEnd = deadline.Add(-maxReportTime)
	}
	found := outcome{result: Ok}
	if _, found.err = executable(); found.err == nil && len(p.lines) > 0 {
		found = p.decide(ctx, p.lines, new(atomic.Int32))
	}
	if found.err != nil {
		panic(fmt.Errorf("porcupine: %w", found.err))
	}
	if found.result == Illegal && os.Getenv("CAUSET_QUIET") == "" {
		os.Stderr.Write(found.report)
	}
	return found.result, LinearizationInfo{
		history: history, model: model, timeout: timeout, result: found.result, report: string(found.report),
		orders: new(orders),
	}
}

func withTimeout(timeout time.Duration) (context.Context, context.CancelFunc) {
	if timeout > 0 {
		return context.WithTimeout(context.Background(), timeout)
	}
	return context.WithCancel(context.Background())
}

// decide checks all lines in one process, which asks for one step at a time. Porcupine checks partitions side by side, so
// that a step that blocks does not hide a violation in another partition. To keep that promise, a further process takes a
// detour around each partition that stalls.
func (p *problem) decide(ctx context.Context, lines []line, detours *atomic.Int32) outcome {
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	violations, avoided := make(chan outcome, maxDetours), map[int]bool{}
	stalled := func(partition int) {
		if avoided[partition] {
			return
		}
		avoided[partition] = true
		var others []line
		for _, l := range lines {
			if l.partition != partition {
				others = append(others, l)
			}
		}
		if len(others) == 0 || detours.Add(1) > maxDetours {
			return
		}
		running.Add(1)
		go func() {
			defer running.Done()
			if found := p.decide(ctx, others, detours); found.result == Illegal {
				violations <- found
				cancel()
			}
		}()
	}
	found := p.search(ctx, lines, "text", []string{"--fail-fast"}, stalled)
	cancel()
	running.Wait()
	if found.result != Illegal && len(violations) > 0 {
		return <-violations
	}
	return found
}

// search is run, but does without a minimal counterexample if the model panics: to find one, Causet tries orders that the
// history rules out, and that the model may not be written for.
func (p *problem) search(ctx context.Context, lines []line, format string, flags []string, stalled func(int)) outcome {
	found := p.run(ctx, lines, format, flags, stalled)
	if failure := new(modelError); errors.As(found.err, &failure) {
		if again := p.run(ctx, lines, format, append(flags, "--shrink=off"), stalled); again.result == Illegal {
			return again
		}
	}
	return found
}
