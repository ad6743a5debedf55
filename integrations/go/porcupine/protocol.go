package porcupine

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"
)

// protocolVersion is that of Causet's protocol for models, which docs/models.md describes.
const protocolVersion = 1

// problem is a history with its model, ready for any number of runs of Causet.
type problem struct {
	model   Model
	lines   []line
	actions []action
	// turns has a lock for each partition: as in Porcupine, only steps of different partitions are concurrent.
	turns []sync.Mutex
	// searchEnd is when Causet must stop and write its reports; zero for never.
	searchEnd time.Time
}

func newProblem(model Model, history [][]entry, label func(Operation) string) *problem {
	if model.Init == nil || model.StepContext == nil {
		panic("porcupine: a model needs Init, and Step or StepContext")
	}
	lines, actions := linesOf(history, label)
	return &problem{model: model, lines: lines, actions: actions, turns: make([]sync.Mutex, len(history))}
}

// modelError says that a function of the model did not return.
type modelError struct{ text string }

func (e *modelError) Error() string { return e.text }

// server answers the requests of one run of Causet.
type server struct {
	*problem
	space *stateSpace
	// actionOf is indexed by Causet's id of an operation.
	actionOf []int32
	// progress is 0 between steps. During one, it has the step's serial number in its upper half, and the action.
	progress atomic.Uint64
	serial   uint32
}

type request struct {
	Type       string
	Version    int
	Operations []struct{ Input [2]any }
	Steps      [][2]int32
	State      int32
}

// serve ends when the requests or the context do, and then sends its error or nil. It runs the user's code, which may
// panic, block, or end the goroutine.
func (s *server) serve(ctx context.Context, requests io.Reader, replies io.Writer, done chan<- error) {
	var err error
	hasReturned := false
	defer func() {
		if !hasReturned {
			err = s.failure(recover())
		}
		done <- err
	}()
	decoder, encoder := json.NewDecoder(requests), json.NewEncoder(replies)
	for err == nil {
		var next request
		var reply any
		if err = decoder.Decode(&next); err == nil {
			reply, err = s.answer(ctx, &next)
		}
		if ctx.Err() != nil || errors.Is(err, io.EOF) || err == nil && encoder.Encode(reply) != nil {
			err = nil // Causet's exit code says what happened.
			break
		}
	}
	hasReturned = true
}

func (s *server) failure(value any) error {
	what, where := fmt.Sprintf("panicked: %v", value), ""
	if value == nil {
		what = "ended its goroutine"
	}
	if progress := s.progress.Load(); progress != 0 {
		own := s.actions[uint32(progress)]
		where = ", at `" + describe(func() string { return s.model.DescribeOperation(own.input, own.output) }) + "`,"
	}
	return &modelError{fmt.Sprintf("the model%s %s\n\n%s", where, what, debug.Stack())}
}

func (s *server) answer(ctx context.Context, asked *request) (any, error) {
	type object = map[string]any
	switch asked.Type {
	case "start":
		if asked.Version != protocolVersion {
			return nil, fmt.Errorf("causet speaks version %d of the protocol, and this package %d", asked.Version, protocolVersion)
		}
		if s.actionOf = nil; s.space == nil {
			s.space = newStateSpace(s.model, s.actions)
		}
		return object{"version": protocolVersion, "initial": 0}, nil
	case "operations":
		for _, operation := range asked.Operations {
			number, ok := operation.Input[1].(float64)
			if !ok {
				return nil, errors.New("causet sent an operation without its number")
			}
			s.actionOf = append(s.actionOf, int32(number))
		}
		return object{"operations": make([]struct{}, len(asked.Operations))}, nil
	case "steps":
		return object{"states": s.steps(ctx, asked.Steps)}, nil
	case "describe":
		value := s.space.value(ctx, asked.State)
		return object{"text": describe(func() string { return s.model.DescribeState(value) })}, nil
	}
	return nil, fmt.Errorf("causet sent the unknown request %q", asked.Type)
}

// steps answers the first step, and as many of the others as it can: those are guesses, which no search may ever reach.
func (s *server) steps(ctx context.Context, steps [][2]int32) (next [][]int32) {
	defer func() {
		if len(next) > 0 && recover() != nil {
			s.progress.Store(0)
		}
	}()
	results := make([]int32, len(steps))
	for i := 0; i < len(steps) && ctx.Err() == nil; i++ {
		if results[i] = s.step(ctx, steps[i][0], s.actionOf[steps[i][1]]); results[i] == impossible {
			next = append(next, results[i:i])
		} else {
			next = append(next, results[i:i+1])
		}
	}
	return next
}

func (s *server) step(ctx context.Context, from, action int32) (to int32) {
	s.serial++
	s.progress.Store(1<<63 | uint64(s.serial)<<32 | uint64(action))
	turn := &s.turns[s.actions[action].partition]
	turn.Lock()
	defer turn.Unlock()
	if ctx.Err() == nil {
		to = s.space.step(ctx, from, action)
	}
	s.progress.Store(0)
	return to
}
