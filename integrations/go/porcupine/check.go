package porcupine

import (
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

const (
	// defaultMaxBytes limits the growth of the heap during a check, unless the process has a limit such as GOMEMLIMIT.
	defaultMaxBytes = 2 << 30
	memoryPeriod    = 50 * time.Millisecond
)

// partition is a part of a history with the result of its search.
type partition struct {
	*layout
	finding
	// space is kept only for a violation, to explain it.
	space *stateSpace
	// core is nil until the violation was minimized.
	core      []int32
	isMinimal bool
}

func check(model Model, history [][]entry, timeout time.Duration) (CheckResult, LinearizationInfo) {
	ctx, cancel := withTimeout(timeout)
	defer cancel()
	if model.DescribeState == nil {
		model.DescribeState = describeUnlessOpaque
	}
	model = withDefaults(model)
	mustBeComplete(model)
	found := &findings{partitions: make([]*partition, len(history))}
	result, err := decide(ctx, model, history, found.partitions, true)
	if err != nil {
		panic(fmt.Errorf("porcupine: %w", err))
	}
	info := LinearizationInfo{history: history, model: model, timeout: timeout, result: result, findings: found}
	if result == Illegal && os.Getenv("CAUSET_QUIET") == "" {
		os.Stderr.WriteString(info.counterexample(ctx))
	}
	return result, info
}

func mustBeComplete(model Model) {
	if model.Init == nil || model.StepContext == nil {
		panic("porcupine: a model needs Init, and Step or StepContext")
	}
}

func withTimeout(timeout time.Duration) (context.Context, context.CancelFunc) {
	if timeout > 0 {
		return context.WithTimeout(context.Background(), timeout)
	}
	return context.WithCancel(context.Background())
}

// decide searches the partitions that are nil, and fills in those that it decides. Each has a goroutine, so that a step that
// blocks hides no violation in another partition. Such a step may still be running when decide returns.
func decide(ctx context.Context, model Model, history [][]entry, partitions []*partition, failsFast bool) (CheckResult, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	type report struct {
		index int
		found *partition
		err   error
	}
	reports, running := make(chan report, len(history)), 0
	for index := range history {
		if partitions[index] != nil {
			continue
		}
		running++
		go func(own report) {
			var space *stateSpace
			guard(func() {
				l := newLayout(history[own.index])
				space = newStateSpace(model, l.actions)
				own.found = searchPartition(ctx, l, space)
			}, &space, func(err error) {
				own.err = err
				reports <- own
			})
		}(report{index: index})
	}
	ticker := time.NewTicker(memoryPeriod)
	defer ticker.Stop()
	result, memory := Ok, memoryLimit{}
	for running > 0 {
		select {
		case own := <-reports:
			if running--; own.err != nil && !hasEnded(ctx) {
				return Unknown, own.err
			} else if own.err != nil || own.found.result == Unknown {
				return Unknown, nil
			}
			if partitions[own.index] = own.found; own.found.result == Illegal {
				if result = Illegal; failsFast {
					return result, nil
				}
			}
		case <-ctx.Done():
			return Unknown, nil
		case <-ticker.C:
			if memory.isExceeded() {
				return Unknown, nil
			}
		}
	}
	return result, nil
}

// guard runs the user's code, which may panic or end the goroutine, and then calls done with that error or with nil. The
// error names the step that was running in the space, if there is one by then.
func guard(work func(), space **stateSpace, done func(error)) {
	hasReturned := false
	defer func() {
		if hasReturned {
			done(nil)
			return
		}
		what, where := "ended its goroutine", ""
		if value := recover(); value != nil {
			what = fmt.Sprintf("panicked: %v", value)
		}
		if s := *space; s != nil && s.running != none {
			where = ", at `" + s.describe(s.running) + "`,"
		}
		done(errors.New("the model" + where + " " + what + "\n\n" + string(debug.Stack())))
	}()
	work()
	hasReturned = true
}

// memoryLimit is the size of the heap at which a check gives up. It is set at the first look.
type memoryLimit struct{ maxBytes uint64 }

func (m *memoryLimit) isExceeded() bool {
	if m.maxBytes == 0 {
		if m.maxBytes = uint64(debug.SetMemoryLimit(-1)); m.maxBytes == math.MaxInt64 {
			m.maxBytes = heapBytes() + defaultMaxBytes
		}
	}
	// Garbage counts too until it is collected. The margin keeps collections apart while the heap approaches the limit.
	if heapBytes() <= m.maxBytes+m.maxBytes/4 {
		return false
	}
	runtime.GC()
	return heapBytes() > m.maxBytes
}

func heapBytes() uint64 {
	sample := []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}}
	metrics.Read(sample)
	return sample[0].Value.Uint64()
}
