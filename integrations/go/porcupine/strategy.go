package porcupine

import (
	"context"
	"math"
)

// There are two searches. The reduced one (search.go) tries far fewer orders, but it returns to old states, so it must notice
// if a step has changed one, as append does by accident. It can't where a state is opaque and the model has no Hash. The WGL
// search then decides, and the reduced one may only propose orders, which are replayed.
const (
	// headStartPerOperation is the work that the WGL search does alone. An easy history needs less, and for that the reductions
	// cost more than they save.
	headStartPerOperation = 128
	// workPerProposal is the work of the WGL search for each unit that is spent on proposals.
	workPerProposal = 32
	// maxMinimizingCalls limits the search for a minimal counterexample over opaque states, whose steps may be slow.
	maxMinimizingCalls = 1 << 14
)

func searchPartition(ctx context.Context, l *layout, space *stateSpace) *partition {
	p := &partition{layout: l, finding: chooseAndSearch(ctx, l, space)}
	if p.result == Illegal {
		space.maxUnguardedCalls = space.calls + maxMinimizingCalls
		p.space = space
	}
	return p
}

func chooseAndSearch(ctx context.Context, l *layout, space *stateSpace) finding {
	var wgl *wglSearch
	budget := headStartPerOperation * (len(l.operations) + 1)
	if space.states[0].isMutable {
		wgl = newWglSearch(ctx, l, space)
		found := wgl.run(budget)
		if found.result != Unknown && space.isOpaque || isWitness(ctx, l, space, found) {
			return found
		}
	}

	// This ends early if it meets a state that it can't guard.
	if space.isGuarded() {
		found := searchReduced(ctx, l, space, math.MaxInt)
		if !space.isOpaque || space.isGuarded() && found.result == Illegal || isWitness(ctx, l, space, found) {
			return found
		}
	}

	if wgl == nil {
		wgl = newWglSearch(ctx, l, space)
	}
	for ; !hasEnded(ctx); budget *= 2 {
		if found := wgl.run(budget); found.result != Unknown {
			return found
		}
		space.maxUnguardedCalls = budget / workPerProposal
		if found := searchReduced(ctx, l, space, budget/workPerProposal); isWitness(ctx, l, space, found) {
			return found
		}
	}
	return finding{result: Unknown}
}

// searchReduced looks for the cheap witness first.
func searchReduced(ctx context.Context, l *layout, space *stateSpace, maxWork int) finding {
	exact := newSearch(ctx, l, space)
	if guide := newObservations(space); guide != nil {
		guided := newSearch(ctx, l, space)
		guided.guide = guide
		if found := guided.run(maxWork); found.result != Illegal {
			return found
		}
		exact.workPerTurn = workPerSuspectTurn
	}
	return exact.run(maxWork)
}

// isWitness reports whether a search has found a linearization that the model accepts from a new initial state.
func isWitness(ctx context.Context, l *layout, space *stateSpace, found finding) bool {
	if found.result != Ok {
		return false
	}

	ok, state := true, space.model.Init()
	for _, op := range found.order {
		if ok, state = space.call(ctx, state, l.operations[op].action); !ok || hasEnded(ctx) {
			return false
		}
	}
	return true
}
