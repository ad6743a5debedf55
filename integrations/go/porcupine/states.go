package porcupine

import (
	"context"
	"hash/maphash"
	"math"
	"reflect"
)

// impossible is the result of a step that the model refuses.
const impossible = -1

// Without Hash, only Equal knows whether two states with different contents are the same, and comparing all pairs would
// take quadratic time. So comparisons are rationed, and those that succeed earn more. Two numbers for one state only make
// the search longer.
const (
	initialComparisons  = 1 << 14
	comparisonsPerState = 2
	comparisonsPerMatch = 1 << 10
	maxCandidates       = 256
)

// stateSpace numbers the states of a model, and remembers the steps between them. The initial state is 0.
type stateSpace struct {
	model   Model
	actions []action
	states  []state
	steps   map[[2]int32]int32
	// identical has the states of a model without Equal. The others are found by their exact or their loose digest.
	identical    map[any]int
	exact, loose map[uint64][]int32
	comparisons  int
}

type state struct {
	value any
	// digest shows whether the value has changed since the step from parent returned it.
	digest         uint64
	parent, action int32
}

func newStateSpace(model Model, actions []action) *stateSpace {
	s := &stateSpace{
		model: model, actions: actions, steps: map[[2]int32]int32{}, comparisons: initialComparisons,
		identical: map[any]int{}, exact: map[uint64][]int32{}, loose: map[uint64][]int32{},
	}
	s.number(state{value: model.Init()})
	return s
}

// step returns the next state, or impossible. The result means nothing if the context has ended.
func (s *stateSpace) step(ctx context.Context, from, action int32) int32 {
	to, isKnown := s.steps[[2]int32{from, action}]
	if isKnown {
		return to
	}
	to = impossible
	if ok, value := s.apply(ctx, from, action); ok && ctx.Err() == nil {
		to = s.number(state{value: value, parent: from, action: action})
	}
	s.steps[[2]int32{from, action}] = to
	return to
}

func (s *stateSpace) apply(ctx context.Context, from, action int32) (bool, any) {
	return s.model.StepContext(ctx, s.value(ctx, from), s.actions[action].input, s.actions[action].output)
}

// value returns a state, and computes it again if a step has changed it. That happens by accident: two results of
// append(state, x) may share their memory, which a depth-first search like Porcupine's rarely notices.
func (s *stateSpace) value(ctx context.Context, number int32) any {
	known := s.states[number]
	if s.isIntact(number) {
		return known.value
	}
	ok := true
	if number == 0 {
		known.value = s.model.Init()
	} else {
		ok, known.value = s.apply(ctx, known.parent, known.action)
	}
	if !ok {
		panic("the model refuses a step that it allowed before")
	}
	known.digest = digestOf(known.value).exact
	s.states[number] = known
	return known.value
}

func (s *stateSpace) isIntact(number int32) bool {
	return digestOf(s.states[number].value).exact == s.states[number].digest
}

func (s *stateSpace) number(next state) int32 {
	fresh, digests := int32(len(s.states)), digestOf(next.value)
	next.digest = digests.exact
	if s.model.Equal == nil {
		// A pointer is identical to itself even after a step has changed what it points to.
		type identity struct {
			value  any
			digest uint64
		}
		if known := int32(intern(s.identical, identity{next.value, next.digest}, int(fresh))); known != fresh {
			return known
		}
	} else {
		if s.model.Hash != nil {
			digests.loose = s.model.Hash(next.value)
		}
		if known, isKnown := s.find(next.value, digests); isKnown {
			return known
		}
		s.exact[digests.exact] = append(s.exact[digests.exact], fresh)
		s.loose[digests.loose] = append(s.loose[digests.loose], fresh)
	}
	s.states = append(s.states, next)
	return fresh
}

// find looks for an Equal state, from the likeliest candidates to the least likely, and the newest first.
func (s *stateSpace) find(value any, digests digest) (int32, bool) {
	isEqual := func(known int32) bool { return s.model.Equal(value, s.states[known].value) && s.isIntact(known) }
	same := s.exact[digests.exact]
	for i := 1; i <= len(same) && i <= maxCandidates; i++ {
		if isEqual(same[len(same)-i]) {
			return same[len(same)-i], true
		}
	}
	s.comparisons += comparisonsPerState
	among := func(count int, candidate func(int) int32) (int32, bool) {
		for i := 1; i <= count && i <= maxCandidates && s.comparisons > 0; i++ {
			s.comparisons--
			if known := candidate(count - i); isEqual(known) {
				s.comparisons += comparisonsPerMatch
				return known, true
			}
		}
		return 0, false
	}
	similar := s.loose[digests.loose]
	known, isKnown := among(len(similar), func(i int) int32 { return similar[i] })
	if !isKnown && s.model.Hash == nil {
		known, isKnown = among(len(s.states), func(i int) int32 { return int32(i) })
	}
	if isKnown {
		s.exact[digests.exact] = append(same, known)
	}
	return known, isKnown
}

// digest has two hashes of a value's contents. The loose one ignores the order within slices, which often stand for sets.
type digest struct{ exact, loose uint64 }

// maxIndirections limits how many pointers, maps and slices deep a digest looks, since values may contain themselves.
const maxIndirections = 6

var seed = maphash.MakeSeed()

func mix(hash, word uint64) uint64 {
	hash = (hash ^ word ^ 0x9e3779b97f4a7c15) * 0xbf58476d1ce4e5b9
	hash = (hash ^ hash>>29) * 0x94d049bb133111eb
	return hash ^ hash>>32
}

func digestOf(value any) digest {
	return walk(reflect.ValueOf(value), 0)
}

func walk(value reflect.Value, depth int) (all digest) {
	var word uint64
	switch kind := value.Kind(); {
	case kind == reflect.Invalid || depth > maxIndirections:
	case kind == reflect.String:
		word = maphash.String(seed, value.String())
	case value.CanInt():
		word = uint64(value.Int())
	case value.CanUint():
		word = value.Uint()
	case value.CanFloat():
		word = math.Float64bits(value.Float())
	case kind == reflect.Bool && value.Bool():
		word = 1
	case kind == reflect.Interface:
		return walk(value.Elem(), depth)
	case kind == reflect.Pointer:
		// Pointers may lead to much that is shared and is no part of the state, so they count more.
		return walk(value.Elem(), depth+2)
	case kind == reflect.Struct:
		for i := 0; i < value.NumField(); i++ {
			field := walk(value.Field(i), depth)
			all = digest{mix(all.exact, field.exact), mix(all.loose, field.loose)}
		}
		return all
	case kind == reflect.Slice || kind == reflect.Array:
		for i := 0; i < value.Len(); i++ {
			item := walk(value.Index(i), depth+1)
			all = digest{mix(all.exact, item.exact), all.loose + mix(1, item.loose)}
		}
		return all
	case kind == reflect.Map:
		for pairs := value.MapRange(); pairs.Next(); {
			key, item := walk(pairs.Key(), depth+1), walk(pairs.Value(), depth+1)
			all = digest{all.exact + mix(mix(2, key.exact), item.exact), all.loose + mix(mix(2, key.loose), item.loose)}
		}
		return all
	}
	return digest{mix(3, word), mix(3, word)}
}
