package porcupine

import (
	"context"
	"runtime"
)

const (
	// workPerTurn is how long a search runs before those of other partitions do, so that the easiest violation is found first.
	workPerTurn = 1 << 10
	// workPerSuspectTurn is for a partition in which the guided search has failed: it probably has a violation.
	workPerSuspectTurn = 1 << 14
	// maxStuckStates is the most states that Causet names for an operation that no order passes.
	maxStuckStates = 64
)

// search looks for a linearization of one partition. It passes the returns in order, and lets an operation take effect only
// when a return needs it (just-in-time linearization: G. Lowe, "Testing for linearizability", 2017). From one return to the
// next it goes depth first. Before one return it goes breadth first, so that the orders with the fewest operations come
// first, and dominate the others.
//
// A model does not say which operations only read, overwrite the state, or timed out. The search gains the same from what
// it can see, without losing any valid order:
//
//   - An operation that is possible and keeps the state gets its place at once (settle).
//   - So does one whose effect the next operation erases (absorb).
//   - Of the pending operations with one action, the one that returns first goes first (list).
//   - If no order from a configuration passes some return, it does not matter whether operations that return later have a
//     place (abandon). Those that timed out return last, so they cost little unless they are needed.
type search struct {
	window
	ctx   context.Context
	space *stateSpace
	// last is the last return to pass. An operation for which isRelaxed is true need not take effect; nil stands for none.
	last      int32
	isRelaxed []bool
	// With a guide, the result Illegal proves nothing.
	guide *observations
	// work counts steps, whether or not the model had to answer them.
	work, workPerTurn int

	visited visited
	layers  []layer
	// queue has the nodes of all layers.
	queue []int32
	// trail has all orders, as a tree: each link has an operation, and leads to its predecessor.
	trail []link
	// listed is the node to which candidates and absorbable belong.
	listed                 int32
	candidates, absorbable []int32
	hasAbsorbable          bool
	// offered has, for each action, the serial number of the latest list that has it as owed, and as not owed.
	offered [][2]int32
	lists   int32
	next    configuration
	// stuck is the furthest return that an order has reached, and stuckNodes have the different states there.
	stuck      int32
	stuckNodes []int32
	// deadEnd is the furthest return from which the search has backtracked.
	deadEnd int32
}

// layer is the breadth-first search before one return.
type layer struct {
	event int32
	// Its nodes are queue[from:]. That at current tries the candidate with the index tried next.
	from, current, tried int32
	// furthest is the furthest return that an order through this layer has reached.
	furthest int32
}

// The first attempts of a layer, before its candidates.
const (
	tryPassing = -2
	tryQuickly = -1
)

// finding is the result of a search.
type finding struct {
	result CheckResult
	// order has the operations of a linearization, or of an order that passes all returns before that of stuck.
	order []int32
	stuck int32
	// stuckOrders reach that return in different states. stuckValues are these states, unless a step has changed one.
	stuckOrders [][]int32
	stuckValues []any
}

func newSearch(ctx context.Context, l *layout, space *stateSpace) *search {
	return &search{
		window: window{layout: l, event: none}, ctx: ctx, space: space, last: int32(len(l.operations)) - 1,
		listed: none, offered: make([][2]int32, len(l.actions)), stuck: none, deadEnd: none, workPerTurn: workPerTurn,
		next: configuration{trail: none, masks: make(mask, 2*l.words)},
	}
}

// run searches until it has done so much work, or until the context ends.
func (s *search) run(maxWork int) finding {
	isComplete := s.pass()
	for turnEnd := s.workPerTurn; !isComplete && len(s.layers) > 0 && s.work < maxWork && !s.space.isExhausted(); isComplete = s.advance() {
		if s.work > turnEnd {
			if runtime.Gosched(); hasEnded(s.ctx) {
				break
			}
			turnEnd = s.work + s.workPerTurn
		}
	}
	if isComplete {
		return finding{result: Ok, order: s.order(s.next.trail)}
	} else if len(s.layers) > 0 || hasEnded(s.ctx) {
		return finding{result: Unknown}
	}
	found := finding{result: Illegal, stuck: s.stuck}
	if s.guide == nil && s.isRelaxed == nil {
		s.addEvidence(&found)
	}
	return found
}

func (s *search) addEvidence(found *finding) {
	areIntact := true
	for _, index := range s.stuckNodes {
		own := &s.visited.nodes[index]
		found.stuckOrders = append(found.stuckOrders, s.order(own.trail))
		found.stuckValues = append(found.stuckValues, s.space.states[own.state].value)
		areIntact = areIntact && s.space.isIntact(own.state)
	}
	if found.order = found.stuckOrders[0]; !areIntact {
		found.stuckValues = nil
	}
}

func (s *search) step(state, op int32) int32 {
	s.work++
	return s.space.step(s.ctx, state, s.operations[op].action)
}

// advance makes one attempt in the last layer, and reports whether it has completed an order.
func (s *search) advance() bool {
	l := &s.layers[len(s.layers)-1]
	if s.backTo(l.event); int(l.current) == len(s.queue) {
		s.abandon()
		return false
	}
	index, returning := s.queue[l.current], s.operations[l.event].slot
	from, attempt := s.visited.at(index, s.words), l.tried
	l.tried++
	s.work++
	s.next.state, s.next.trail = from.state, from.trail
	copy(s.next.masks, from.masks)
	wasOwed, trailLength := from.owed().has(returning), len(s.trail)
	switch {
	case attempt == tryPassing:
		return !wasOwed && s.pass()
	case attempt == tryQuickly:
		// As long as nothing goes wrong, the reductions cost more steps than they save.
		return wasOwed && l.event > s.deadEnd && s.take(l.event, false) && s.pass()
	}
	if s.list(index, &from); int(attempt) == len(s.candidates) {
		l.current, l.tried = l.current+1, 0
		return false
	}
	if !s.take(s.candidates[attempt], true) {
		return false
	}
	if s.next.spent().has(returning) {
		return s.pass()
	}
	if !s.enqueue() {
		s.trail = s.trail[:trailLength]
		return false
	}
	// If it had its place before this step, then the step can as well follow its return.
	return wasOwed && !s.next.owed().has(returning) && s.pass()
}

// list finds the operations that may come next in a node, by return.
func (s *search) list(index int32, from *configuration) {
	if s.listed == index {
		return
	}
	s.listed, s.candidates, s.hasAbsorbable = index, s.candidates[:0], false
	s.lists++
	s.work += len(s.pending) / 4
	for i := len(s.pending) - 1; i >= 0; i-- {
		op := &s.operations[s.pending[i]]
		offered, kind := &s.offered[op.action], 1
		if from.owed().has(op.slot) {
			kind = 0
		}
		if !from.spent().has(op.slot) && offered[0] != s.lists && offered[kind] != s.lists {
			offered[kind], s.candidates = s.lists, append(s.candidates, s.pending[i])
		}
	}
}

// take lets an operation take effect in s.next, and reports whether that is possible and of any use.
func (s *search) take(op int32, isThorough bool) bool {
	to, slot := s.step(s.next.state, op), s.operations[op].slot
	if to == impossible || to == s.next.state && !s.next.owed().has(slot) {
		return false
	}
	if to != s.next.state {
		if isThorough {
			s.absorb(op, to)
		}
		s.next.spent().set(slot)
	}
	s.place(op)
	s.next.state = to
	s.settle(s.pending, isThorough)
	return true
}

func (s *search) place(op int32) {
	s.next.owed().clear(s.operations[op].slot)
	s.trail = append(s.trail, link{op, s.next.trail})
	s.next.trail = int32(len(s.trail)) - 1
}

// settle places those of the operations that are possible and keep the state.
func (s *search) settle(operations []int32, isThorough bool) {
	owed, state := s.next.owed(), s.next.state
	for _, op := range operations {
		own := &s.operations[op]
		if owed.has(own.slot) && (isThorough || !s.space.changes[own.action]) && s.step(state, op) == state {
			s.place(op)
		}
	}
}

// absorb places operations just before op, if it leads to the same state after them as without them. Each of these may move
// away again, so each must also erase the effect of all those before it.
func (s *search) absorb(op, to int32) {
	state := s.next.state
	erases := func(later, earlier, to int32) bool { return s.step(s.step(state, earlier), later) == to }
	if !s.hasAbsorbable {
		s.absorbable, s.hasAbsorbable = s.absorbable[:0], true
		for i := len(s.pending) - 1; i >= 0; i-- {
			other := s.pending[i]
			if !s.next.owed().has(s.operations[other].slot) {
				continue
			}
			after := s.step(state, other)
			fits := after != impossible && after != state
			for j := 0; fits && j < len(s.absorbable); j++ {
				fits = erases(other, s.absorbable[j], after)
			}
			if fits {
				s.absorbable = append(s.absorbable, other)
			}
		}
	}
	for _, other := range s.absorbable {
		if other != op && erases(op, other, to) {
			s.place(other)
		}
	}
}

// pass takes s.next past the return, and past all further ones whose operations are spent. There it begins a layer, unless
// the configuration is dominated. It reports whether the order is complete instead.
func (s *search) pass() bool {
	for {
		if s.event == s.last {
			return true
		} else if s.event != none {
			s.next.spent().clear(s.operations[s.event].slot)
		}
		s.forward()
		called := s.calledAt(s.event)
		for _, op := range called {
			if s.isRelaxed == nil || !s.isRelaxed[op] {
				s.next.owed().set(s.operations[op].slot)
			}
		}
		if s.settle(called, s.event <= s.deadEnd); !s.next.spent().has(s.operations[s.event].slot) {
			break
		}
	}
	if from := int32(len(s.queue)); s.enqueue() {
		s.layers = append(s.layers, layer{event: s.event, from: from, current: from, tried: tryPassing, furthest: s.event})
	}
	return false
}

// enqueue adds s.next to the queue, unless it is dominated.
func (s *search) enqueue() bool {
	state := s.next.state
	if s.guide != nil {
		state = s.guide.merge(state)
	}
	index, isNew := s.visited.add(pair(s.event, state), s.event, &s.next)
	if !isNew {
		s.reach(s.visited.nodes[index].furthest)
		return false
	}
	s.queue = append(s.queue, index)
	if s.event > s.stuck {
		s.stuck, s.stuckNodes = s.event, s.stuckNodes[:0]
	}
	if s.event == s.stuck && s.visited.nodes[index].previous == none && len(s.stuckNodes) < maxStuckStates {
		s.stuckNodes = append(s.stuckNodes, index)
	}
	return true
}

// reach notes that an order through the last layer may get as far as this return.
func (s *search) reach(event int32) {
	if last := len(s.layers) - 1; last >= 0 && s.layers[last].furthest < event {
		s.layers[last].furthest = event
	}
}

// abandon ends the last layer. Its nodes would fail as well if they owed none of the operations that return after the
// furthest point, so they also dominate configurations that differ in that way.
func (s *search) abandon() {
	l := s.layers[len(s.layers)-1]
	irrelevant := s.next.owed()
	for i := range irrelevant {
		irrelevant[i] = 0
	}
	for i := 0; i < len(s.pending) && s.pending[i] > l.furthest; i++ {
		irrelevant.set(s.operations[s.pending[i]].slot)
	}
	for _, index := range s.queue[l.from:] {
		dead := s.visited.at(index, s.words)
		for i, word := range irrelevant {
			dead.owed()[i] &^= word
		}
		s.visited.nodes[index].furthest = l.furthest
	}
	s.queue, s.layers = s.queue[:l.from], s.layers[:len(s.layers)-1]
	if s.reach(l.furthest); s.deadEnd < l.furthest {
		s.deadEnd = l.furthest
	}
}

// order returns the operations of a trail. One that has moved appears twice there, and its later place counts.
func (s *search) order(trail int32) []int32 {
	order, isPlaced := make([]int32, len(s.operations)), make([]bool, len(s.operations))
	first := len(order)
	for ; trail != none; trail = s.trail[trail].next {
		if op := s.trail[trail].value; !isPlaced[op] {
			first--
			order[first], isPlaced[op] = op, true
		}
	}
	return order[first:]
}
