package causet

import (
	"fmt"
	"math"
	"strings"
	"testing"
)

// operation has the fields of porcupine.Operation.
type operation struct {
	ClientId int
	Input    any
	Call     int64
	Output   any
	Return   int64
}

type put struct {
	value  int
	status Status
}

func describe(op operation) Operation {
	if input, isPut := op.Input.(put); isPut {
		return Operation{Function: "put", Input: input.value, Status: input.status}
	}
	return Operation{Function: "get", Output: op.Output}
}

func TestPorcupineHistoriesKeepTheirMeaning(t *testing.T) {
	first := operation{0, put{1, OK}, 0, nil, 10}
	for _, c := range []struct {
		name           string
		operations     []operation
		outcomes, want string
	}{
		{"stale", []operation{{0, nil, 11, nil, 20}, first}, "0 ok, 0 ok", "got violated"},
		{"touching", []operation{first, {0, nil, 10, nil, 20}}, "0 ok, 0#2 ok", ""},
		{"never returned", []operation{{0, put{1, OK}, 0, nil, math.MaxInt64}, {0, nil, 5, nil, 6}, {1, nil, 7, 1, 8}},
			"0 info, 0#2 ok, 1 ok", ""},
		{"timed out", []operation{{0, put{1, Unknown}, 0, nil, 1}, {0, nil, 2, nil, 3}, {1, nil, 4, 1, 5}},
			"0 info, 0#2 ok, 1 ok", ""},
		{"refused", []operation{first, {0, put{2, Failed}, 11, nil, math.MaxInt64}, {0, nil, 13, 2, 14}},
			"0 ok, 0 fail, 0 ok", "got violated"},
	} {
		t.Run(c.name, func(t *testing.T) {
			recorder, err := FromPorcupine(c.operations, describe)
			if err != nil {
				t.Fatal(err)
			}
			expectOutcomes(t, recorder, c.outcomes)
			expect(t, recorder, c.want)
		})
	}
}

func TestLaterCallsFollowAPorcupineHistory(t *testing.T) {
	recorder, err := FromPorcupine([]operation{{0, put{1, OK}, 1 << 60, nil, 1<<60 + 1}}, describe)
	if err != nil {
		t.Fatal(err)
	}
	recorder.Client("ann").Invoke("get", nil, nil).OK(nil)
	expect(t, recorder, "got violated")
}

func TestWhatIsNoPorcupineHistoryIsRefused(t *testing.T) {
	errorOf := func(_ *Recorder, err error) string { return fmt.Sprint(err) }
	for want, got := range map[string]string{
		"before its call": errorOf(FromPorcupine([]operation{{0, nil, 2, nil, 1}}, describe)),
		"no status 9":     errorOf(FromPorcupine([]operation{{0, put{1, 9}, 1, nil, 2}}, describe)),
		"unexported":      errorOf(FromPorcupine([]operation{{0, nil, 1, put{}, 2}}, describe)),
		"field ClientId":  errorOf(FromPorcupine([]int{1}, func(int) Operation { return Operation{} })),
	} {
		if !strings.Contains(got, want) {
			t.Errorf("got %s, want %q", got, want)
		}
	}
}
