package porcupine

import (
	"context"
	"reflect"
)

// impossible is the result of a step that the model refuses.
const impossible = -1

// Without Hash, only Equal knows whether two states with different contents are the same, and comparing all pairs would
// take quadratic time. So comparisons are rationed, and those that succeed earn more. Two numbers for one state only make
// the search longer.
const (
	initialComparisons  = 1 << 8
	comparisonsPerState = 2
	comparisonsPerMatch = 1 << 10
	maxCandidates       = 256
)

// maxInitialItems is the most elements of an initial state for which states are digested. Larger ones count as opaque.
const maxInitialItems = 256

// action is all that the model gets to know of an operation. Equal ones are shared, and so are their steps.
type action struct{ input, output any }

// stateSpace numbers the states of a model, and remembers the steps between them. The initial state is 0.
type stateSpace struct {
	model   Model
	actions []action
	// changes says of each action whether it has led from some state to another.
	changes []bool
	states  []state
	steps   table
	// States are found by their exact digest, and then by their Hash or their loose digest.
	exact, loose multimap
	comparisons  int
	// running is the action of the step that the model works on, or none.
	running int32
	// lastType is that of the latest state; nearly always that of all.
	lastType      reflect.Type
	isLastMutable bool
	// isOpaque says that some state has a part that digests miss. If isLarge, they miss everything.
	isOpaque, isLarge bool
	// calls counts those of Step and Equal. A search over states that are not guarded ends at maxUnguardedCalls.
	calls, maxUnguardedCalls int
}

type state struct {
	value any
	// digest shows whether a mutable value has changed since the step from parent returned it.
	digest         uint64
	parent, action int32
	isMutable      bool
}

func newStateSpace(model Model, actions []action) *stateSpace {
	s := &stateSpace{
		model: model, actions: actions, changes: make([]bool, len(actions)), comparisons: initialComparisons, running: none,
	}
	initial := model.Init()
	s.isLarge = isMutable(reflect.TypeOf(initial)) && digestOf(initial).items > maxInitialItems
	s.number(state{value: initial})
	return s
}

// isGuarded reports whether the space notices if a step changes a state that it keeps.
func (s *stateSpace) isGuarded() bool {
	return !s.isOpaque || s.model.Hash != nil
}

func (s *stateSpace) isExhausted() bool {
	return !s.isGuarded() && s.calls >= s.maxUnguardedCalls
}

// digest leaves an opaque state to the model's Hash, if there is one.
func (s *stateSpace) digest(value any) digest {
	found := digest{isOpaque: true}
	if !s.isLarge {
		found = digestOf(value)
	}
	s.isOpaque = s.isOpaque || found.isOpaque

	if found.isOpaque && s.model.Hash != nil {
		found.loose = s.model.Hash(value)
		if s.model.Equal != nil {
			// Addresses matter only to ==.
			found.exact = 0
		}
		found.exact = mix(found.exact, found.loose)
	}
	return found
}

// hasEnded is ctx.Err() != nil, without a lock that all partitions would contend for.
func hasEnded(ctx context.Context) bool {
	select {
	case <-ctx.Done():
		return true
	default:
		return false
	}
}

// step returns the next state, or impossible. The result means nothing if the context has ended.
func (s *stateSpace) step(ctx context.Context, from, action int32) int32 {
	if to, isKnown := s.steps.get(pair(from, action)); isKnown {
		return to
	}
	ok, value := s.apply(ctx, from, action)
	if hasEnded(ctx) {
		return impossible
	}
	to := int32(impossible)
	if ok {
		to = s.number(state{value: value, parent: from, action: action})
		s.changes[action] = s.changes[action] || to != from
	}
	s.steps.put(pair(from, action), to)
	return to
}

func (s *stateSpace) apply(ctx context.Context, from, action int32) (ok bool, next any) {
	if value := s.value(ctx, from); !hasEnded(ctx) {
		s.calls++
		return s.call(ctx, value, action)
	}
	return false, nil
}

// call is a step of the model, from a state that need not have a number.
func (s *stateSpace) call(ctx context.Context, value any, action int32) (ok bool, next any) {
	s.running = action
	ok, next = s.model.StepContext(ctx, value, s.actions[action].input, s.actions[action].output)
	s.running = none
	return ok, next
}

// value returns a state, and computes it again if a step has changed it. That happens by accident: two results of
// append(state, x) may share their memory, which a search like Porcupine's rarely notices.
func (s *stateSpace) value(ctx context.Context, number int32) any {
	if s.isIntact(number) {
		return s.states[number].value
	}
	known, ok := s.states[number], true
	if number == 0 {
		known.value = s.model.Init()
	} else {
		ok, known.value = s.apply(ctx, known.parent, known.action)
	}
	if hasEnded(ctx) {
		return s.states[number].value
	} else if !ok {
		panic("the model refuses a step that it allowed before")
	}
	known.digest = s.digest(known.value).exact
	s.states[number] = known
	return known.value
}

func (s *stateSpace) describe(action int32) string {
	return describe(func() string { return s.model.DescribeOperation(s.actions[action].input, s.actions[action].output) })
}

func (s *stateSpace) isIntact(number int32) bool {
	known := &s.states[number]
	return !known.isMutable || s.digest(known.value).exact == known.digest
}

func (s *stateSpace) number(next state) int32 {
	kind := reflect.TypeOf(next.value)
	if kind != s.lastType {
		s.lastType, s.isLastMutable = kind, isMutable(kind)
	}
	fresh, digests := int32(len(s.states)), s.digest(next.value)
	next.digest, next.isMutable = digests.exact, s.isLastMutable
	if s.model.Equal != nil {
		if known := s.findEqual(next.value, digests, fresh); known != fresh {
			return known
		}
	} else if kind == nil || kind.Comparable() {
		if known := s.findIdentical(next, fresh); known != fresh {
			return known
		}
	}
	s.states = append(s.states, next)
	return fresh
}

// findIdentical returns the number of a state that is == to this one, or else files it under fresh.
func (s *stateSpace) findIdentical(next state, fresh int32) int32 {
	key := next.digest
	for at, count := s.exact.first(key), 0; at != none && count < maxCandidates; at, count = s.exact.links[at].next, count+1 {
		if known := s.exact.links[at].value; isIdentical(next.value, s.states[known].value) {
			return known
		}
	}
	s.exact.add(key, fresh)
	return fresh
}

// findEqual is findIdentical for a model with Equal. It goes from the likeliest candidates to the least likely, and tries
// the newest first.
func (s *stateSpace) findEqual(value any, digests digest, fresh int32) int32 {
	isEqual := func(known int32) bool {
		s.calls++
		return s.model.Equal(value, s.states[known].value) && s.isIntact(known)
	}
	among := func(index *multimap, key uint64, isMatch func(int32) bool) int32 {
		for at, count := index.first(key), 0; at != none && count < maxCandidates; at, count = index.links[at].next, count+1 {
			if isMatch(index.links[at].value) {
				return index.links[at].value
			}
		}
		return fresh
	}
	found := among(&s.exact, digests.exact, isEqual)
	if found != fresh {
		return found
	}
	s.comparisons += comparisonsPerState
	isEqualWithinRation := func(known int32) bool {
		if s.comparisons == 0 {
			return false
		}
		s.comparisons--
		return isEqual(known)
	}
	if s.model.Hash != nil && !digests.isOpaque {
		digests.loose = s.model.Hash(value)
	}
	found = among(&s.loose, digests.loose, isEqualWithinRation)
	for known := fresh - 1; s.model.Hash == nil && found == fresh && known >= 0 && s.comparisons > 0; known-- {
		if isEqualWithinRation(known) {
			found = known
		}
	}
	if s.exact.add(digests.exact, found); found == fresh {
		s.loose.add(digests.loose, fresh)
	} else {
		s.comparisons += comparisonsPerMatch
	}
	return found
}
