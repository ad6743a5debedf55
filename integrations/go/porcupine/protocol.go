package porcupine

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
)

// protocolVersion is that of Causet's protocol for models, which docs/reference/custom-models.md describes.
const protocolVersion = 1

// server is the model of one run of Causet. It hands over the results of the searches, so Causet asks only for the steps
// and the states that it shows.
type server struct {
	// space has an action for each line.
	space  *stateSpace
	traits []traits
	// actionOf is indexed by Causet's id of an operation.
	actionOf []int32
}

// traits tell Causet what the search has found about an operation.
type traits struct {
	Position *int    `json:"position,omitempty"`
	Stuck    []int32 `json:"stuck,omitempty"`
	Core     bool    `json:"core,omitempty"`
	Minimal  bool    `json:"minimal,omitempty"`
}

// load prepares the results of the partitions that have entries. Their operations are numbered as in linesOf.
func (s *server) load(ctx context.Context, model Model, history [][]entry, partitions []*partition) {
	var actions []action
	for _, entries := range history {
		for _, op := range operationsOf(entries) {
			actions = append(actions, action{op.Input, op.Output})
		}
	}
	s.space, s.traits = newStateSpace(model, actions), make([]traits, len(actions))
	first := int32(0)
	for index, entries := range history {
		if p := partitions[index]; p != nil && entries != nil {
			number := func(op int32) int32 { return first + p.operations[op].id }
			positions := make([]int, len(p.order))
			for position, op := range p.order {
				positions[position], s.traits[number(op)].Position = position, &positions[position]
			}
			for _, op := range p.core {
				s.traits[number(op)].Core = true
			}
			for _, order := range p.stuckOrders {
				state, stuck := int32(0), &s.traits[number(p.stuck)]
				for i := 0; i < len(order) && state != impossible; i++ {
					state = s.space.step(ctx, state, number(order[i]))
				}
				if state == impossible {
					panic("the model refuses a step that it allowed before")
				}
				stuck.Stuck, stuck.Minimal = append(stuck.Stuck, state), p.isMinimal
			}
		}
		first += int32(len(entries) / 2)
	}
}

type request struct {
	Type       string
	Version    int
	Operations []struct{ Input [2]any }
	Steps      [][2]int32
	State      int32
}

// serve ends when the requests or the context do.
func (s *server) serve(ctx context.Context, requests io.Reader, replies io.Writer) error {
	decoder, encoder := json.NewDecoder(requests), json.NewEncoder(replies)
	for {
		var next request
		var reply any
		err := decoder.Decode(&next)
		if err == nil {
			reply, err = s.answer(ctx, &next)
		}
		if hasEnded(ctx) || errors.Is(err, io.EOF) || err == nil && encoder.Encode(reply) != nil {
			return nil // The report says what happened.
		} else if err != nil {
			return err
		}
	}
}

func (s *server) answer(ctx context.Context, asked *request) (any, error) {
	type object = map[string]any
	switch asked.Type {
	case "start":
		if asked.Version != protocolVersion {
			return nil, fmt.Errorf("causet speaks version %d of the protocol, and this package %d", asked.Version, protocolVersion)
		}
		s.actionOf = nil
		return object{"version": protocolVersion, "initial": 0, "searched": true}, nil
	case "operations":
		all := make([]traits, len(asked.Operations))
		for i, operation := range asked.Operations {
			number, ok := operation.Input[1].(float64)
			if !ok {
				return nil, errors.New("causet sent an operation without its number")
			}
			s.actionOf, all[i] = append(s.actionOf, int32(number)), s.traits[int(number)]
		}
		return object{"operations": all}, nil
	case "steps":
		next := make([][]int32, len(asked.Steps))
		for i, step := range asked.Steps {
			if to := s.space.step(ctx, step[0], s.actionOf[step[1]]); to != impossible {
				next[i] = []int32{to}
			}
		}
		return object{"states": next}, nil
	case "describe":
		value := s.space.value(ctx, asked.State)
		return object{"text": describe(func() string { return s.space.model.DescribeState(value) })}, nil
	}
	return nil, fmt.Errorf("causet sent the unknown request %q", asked.Type)
}
