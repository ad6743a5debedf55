package porcupine

import (
	"context"
	"math"
	"sort"
	"sync"
	"time"
)

// LinearizationInfo is a checked history, for [Visualize] and for a look at the orders that it allows.
type LinearizationInfo struct {
	history     [][]entry
	annotations []Annotation
	model       Model
	timeout     time.Duration
	result      CheckResult
	findings    *findings
}

// findings are shared by all copies of a LinearizationInfo, and are completed on demand.
type findings struct {
	sync.Mutex
	// partitions has nil for those that are undecided.
	partitions []*partition
	report     string
	orders     [][][]int
}

// PartialLinearizations returns orders of operations that the model allows, by partition. A linearizable partition has one,
// which is complete. Any other has, for each operation, a longest valid beginning of an order that contains it, if there is
// one. An operation is given by its index in its partition; for events, by that of its call among the calls.
//
// The check does not visit all orders of a violated partition, so the first call searches for them. That can take as long
// as Porcupine would, and ends with what it has found after the timeout of the check.
func (li *LinearizationInfo) PartialLinearizations() [][][]int {
	f := li.findings
	if f == nil {
		return nil
	}
	f.Lock()
	defer f.Unlock()
	for index, start := len(f.orders), time.Now(); index < len(li.history); index++ {
		if p := f.partitions[index]; p != nil && p.result == Ok && len(p.order) > 0 {
			order := make([]int, len(p.order))
			for i, op := range p.order {
				order[i] = int(p.operations[op].id)
			}
			f.orders = append(f.orders, [][]int{order})
			continue
		}
		share := time.Duration(0)
		if li.timeout > 0 {
			if share = (li.timeout - time.Since(start)) / time.Duration(len(li.history)-index); share <= 0 {
				share = 1
			}
		}
		ctx, cancel := withTimeout(share)
		f.orders = append(f.orders, longestOrders(ctx, li.model, li.history[index]))
		cancel()
	}
	return f.orders
}

// PartialLinearizationsOperations is [LinearizationInfo.PartialLinearizations] with operations in place of their indices.
// The times of an event are its index in its partition.
func (li *LinearizationInfo) PartialLinearizationsOperations() [][][]Operation {
	all := make([][][]Operation, len(li.history))
	for p, partials := range li.PartialLinearizations() {
		operations := operationsOf(li.history[p])
		all[p] = make([][]Operation, len(partials))
		for i, order := range partials {
			for _, id := range order {
				all[p][i] = append(all[p][i], operations[id])
			}
		}
	}
	return all
}

// longestOrders returns the orders of one partition, the longest first.
func longestOrders(ctx context.Context, model Model, entries []entry) (found [][]int) {
	l := newLayout(entries)
	longest := make([]*[]int, len(l.operations))
	s := newWglSearch(ctx, l, newStateSpace(model, l.actions))
	s.atLeaf = func() { keepIfLongest(longest, l, s.order(s.current)) }
	s.run(math.MaxInt)
	s.atLeaf()

	isListed := map[*[]int]bool{nil: true}
	for _, order := range longest {
		if !isListed[order] {
			isListed[order], found = true, append(found, *order)
		}
	}
	sort.SliceStable(found, func(a, b int) bool { return len(found[a]) > len(found[b]) })
	return found
}

// keepIfLongest makes an order the longest one of each of its operations that has none of that length yet.
func keepIfLongest(longest []*[]int, l *layout, order []int32) {
	ids := make([]int, len(order))
	for i, op := range order {
		id := int(l.operations[op].id)
		ids[i] = id
		if longest[id] == nil || len(*longest[id]) < len(order) {
			longest[id] = &ids
		}
	}
}
