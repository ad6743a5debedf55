package porcupine

import (
	"context"
	"strings"
	"sync"
	"testing"
)

// boxed is the store with its text in another kind of state. Appends share their memory.
func boxed(wrap func([]byte) any, unwrap func(any) []byte) Model {
	return Model{
		Init: func() any { return wrap(nil) },
		Step: func(state, input, output any) (bool, any) {
			ok, next := store.Step(string(unwrap(state)), input, output)
			if in := input.(access); in.function == "append" {
				return ok, wrap(append(unwrap(state), in.value...))
			}
			return ok, wrap([]byte(next.(string)))
		},
		Equal: func(a, b any) bool { return string(unwrap(a)) == string(unwrap(b)) },
	}
}

func inMap() Model {
	return boxed(
		func(text []byte) any { return map[int]string{0: string(text)} },
		func(state any) []byte { return []byte(state.(map[int]string)[0]) },
	)
}

func TestTheKindOfStateChangesNoVerdict(t *testing.T) {
	hashed := inMap()
	hashed.Hash = func(state any) uint64 { return uint64(len(state.(map[int]string)[0])) }
	latePointer := boxed(func(text []byte) any {
		if copied := string(text); copied != "" {
			return &copied
		}
		return nil
	}, func(state any) []byte {
		if state == nil {
			return nil
		}
		return []byte(*state.(*string))
	})
	sharedSlice := boxed(func(text []byte) any { return text }, func(state any) []byte { return state.([]byte) })
	sharedPointer := boxed(func(text []byte) any { return &text }, func(state any) []byte { return *state.(*[]byte) })
	sharedPointer.Equal = nil
	models := map[string]Model{
		"map": inMap(), "hash": hashed, "late pointer": latePointer, "shared slice": sharedSlice, "shared pointer": sharedPointer,
	}

	for seed := int64(0); seed < 2000; seed++ {
		history := generate(seed, 3+int(seed%11), 1+int(seed%5), mixes[seed%4], seed%3 > 0)
		expected, plain := CheckOperationsVerbose(store, history, 0)

		for name, model := range models {
			// Without Equal, all orders are tried.
			if model.Equal == nil && len(history) > 8 {
				continue
			}
			result, info := CheckOperationsVerbose(model, history, 0)
			if result != expected || info.findings.partitions[0].stuck != plain.findings.partitions[0].stuck {
				t.Fatalf("%s, seed %d: %s, want %s at the same return", name, seed, result, expected)
			} else if result == Ok {
				expectLinearization(t, seed, info, len(history))
			}
		}
	}
}

func TestOpaqueStatesStillGainFromTheReductions(t *testing.T) {
	// Forty writes time out, and none has taken effect when the text is read.
	history := []Operation{{Input: access{function: "get"}, Output: "", Call: 1, Return: 2}}
	for i := 0; i < 40; i++ {
		history = append(history, Operation{Input: access{function: "put", value: strings.Repeat("a", i+1)}, Return: 3})
	}
	result, info := CheckOperationsVerbose(inMap(), history, 0)
	if result != Ok {
		t.Fatal(result)
	}

	l := info.findings.partitions[0].layout
	if alone := newWglSearch(context.Background(), l, newStateSpace(info.model, l.actions)).run(1 << 20); alone.result != Unknown {
		t.Error("the history is too easy to need them")
	}
}

// Reading the map without its lock would end the process.
func TestWhatAStatePointsToIsNeverRead(t *testing.T) {
	type shared struct {
		sync.Mutex
		counts map[int]int
	}
	state := &shared{counts: map[int]int{}}
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	go func() {
		for i := 0; !hasEnded(ctx); i++ {
			state.Lock()
			state.counts[i%1000]++
			state.Unlock()
		}
	}()

	model := Model{
		Init: func() any { return state },
		Step: func(state, _, output any) (bool, any) { return output == true, state },
	}
	var history []Operation
	for i := int64(0); i <= 2000; i++ {
		history = append(history, Operation{Input: i, Output: i < 2000, Call: 2 * i, Return: 2*i + 1})
	}

	result, info := CheckOperationsVerbose(model, history, 0)
	if text := info.Counterexample(); result != Illegal || !strings.Contains(text, "set DescribeState") {
		t.Errorf("%s: %s", result, text)
	}
}
