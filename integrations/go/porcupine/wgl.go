package porcupine

import (
	"context"
	"runtime"
)

// maxDeadEnds limits the orders among which a violation's different states are looked for.
const maxDeadEnds = 16 * maxStuckStates

// wglSearch is the search of Wing and Gong with Lowe's cache ("Testing for linearizability", 2017), which Porcupine uses too.
// It tries operations in the order of their calls, depth first.
//
// It needs to know nothing about states. It steps only from those of the current order, and compares two only if the same
// operations led to them. So a model whose states share memory works here if it works with Porcupine.
type wglSearch struct {
	*layout
	ctx   context.Context
	space *stateSpace
	// work counts the calls of the model.
	work int
	// atLeaf, if set, is called before an order is given up that was not extended.
	atLeaf func()

	// nodes has all orders that were tried, as a tree. The current one ends with the node at current.
	nodes   []wglNode
	current int32
	cache   multimap
	// after and before link the indices in calls of the operations without a place. The ring closes at len(calls).
	after, before []int32
	isPlaced      []bool
	// candidate is the index in calls to try next.
	candidate int32
	// deadEnds are nodes that have reached the furthest return, stuck.
	deadEnds []int32
	stuck    int32
}

type wglNode struct {
	state any
	// placed is a hash of the set of its operations, of 128 bits.
	placed       [2]uint64
	parent, call int32
	// event is the first return of an operation without a place.
	event int32
}

func newWglSearch(ctx context.Context, l *layout, space *stateSpace) *wglSearch {
	ring := int32(len(l.calls)) + 1
	s := &wglSearch{
		layout: l, ctx: ctx, space: space, nodes: make([]wglNode, 1, ring),
		after: make([]int32, ring), before: make([]int32, ring), isPlaced: make([]bool, ring),
	}
	for call := int32(0); call < ring; call++ {
		s.after[call] = (call + 1) % ring
		s.before[s.after[call]] = call
	}

	// The initial state of the space may share memory with states of the other search.
	s.nodes[0] = wglNode{state: space.model.Init(), parent: none}
	return s
}

// run continues the search until it has done so much work in all, or until the context ends.
func (s *wglSearch) run(maxWork int) finding {
	for turnEnd := s.work + workPerSuspectTurn; s.work < maxWork && !hasEnded(s.ctx); {
		if s.work > turnEnd {
			runtime.Gosched()
			turnEnd = s.work + workPerSuspectTurn
		}

		switch event := s.nodes[s.current].event; {
		case int(event) == len(s.operations):
			return finding{result: Ok, order: s.order(s.current)}
		case s.candidate < s.called[event]:
			s.tryCandidate()
		case !s.backtrack():
			return s.violation()
		}
	}
	return finding{result: Unknown}
}

func (s *wglSearch) tryCandidate() {
	call, from := s.candidate, &s.nodes[s.current]
	op := s.calls[call]
	s.candidate = s.after[call]

	s.work++
	ok, state := s.space.call(s.ctx, from.state, s.operations[op].action)
	if !ok || hasEnded(s.ctx) {
		return
	}
	placed := [2]uint64{from.placed[0] ^ mix(4, uint64(op)), from.placed[1] ^ mix(mix(5, uint64(op)), 6)}
	next := wglNode{state: state, placed: placed, parent: s.current, call: call, event: from.event}
	if !s.remember(&next) {
		return
	}

	s.isPlaced[op] = true
	for s.isPlaced[next.event] {
		next.event++
	}
	s.after[s.before[call]] = s.after[call]
	s.before[s.after[call]] = s.before[call]

	s.current = int32(len(s.nodes))
	s.nodes = append(s.nodes, next)
	s.candidate = s.after[len(s.calls)]
}

// remember files the next node in the cache, and reports whether it is new.
func (s *wglSearch) remember(next *wglNode) bool {
	key := next.placed[0]
	if hash := s.space.model.Hash; hash != nil {
		key = mix(key, hash(next.state))
	}

	for at := s.cache.first(key); at != none; at = s.cache.links[at].next {
		if known := &s.nodes[s.cache.links[at].value]; known.placed == next.placed && s.isEqual(next.state, known.state) {
			return false
		}
	}
	s.cache.add(key, int32(len(s.nodes)))
	return true
}

func (s *wglSearch) isEqual(a, b any) bool {
	s.work++
	if equal := s.space.model.Equal; equal != nil {
		return equal(a, b)
	}
	return isIdentical(a, b)
}

// backtrack takes back the last operation of the order, and reports whether there was one.
func (s *wglSearch) backtrack() bool {
	if s.atLeaf != nil && int(s.current) == len(s.nodes)-1 {
		s.atLeaf()
	}

	last := &s.nodes[s.current]
	if last.event > s.stuck {
		s.stuck = last.event
		s.deadEnds = s.deadEnds[:0]
	}
	if last.event == s.stuck && len(s.deadEnds) < maxDeadEnds {
		s.deadEnds = append(s.deadEnds, s.current)
	}
	if last.parent == none {
		return false
	}

	s.isPlaced[s.calls[last.call]] = false
	s.after[s.before[last.call]] = last.call
	s.before[s.after[last.call]] = last.call
	s.current = last.parent
	s.candidate = s.after[last.call]
	return true
}

func (s *wglSearch) violation() finding {
	found := finding{result: Illegal, stuck: s.stuck}
	// Shorter orders were given up later.
	for i := len(s.deadEnds) - 1; i >= 0 && len(found.stuckValues) < maxStuckStates; i-- {
		state, isNew := s.nodes[s.deadEnds[i]].state, true
		for _, known := range found.stuckValues {
			isNew = isNew && !s.isEqual(state, known)
		}
		if isNew {
			found.stuckValues = append(found.stuckValues, state)
			found.stuckOrders = append(found.stuckOrders, s.order(s.deadEnds[i]))
		}
	}
	found.order = found.stuckOrders[0]
	return found
}

func (s *wglSearch) order(node int32) []int32 {
	order := make([]int32, len(s.operations))
	first := len(order)
	for ; node != 0; node = s.nodes[node].parent {
		first--
		order[first] = s.calls[s.nodes[node].call]
	}
	return order[first:]
}
