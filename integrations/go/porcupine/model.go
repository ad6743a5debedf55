package porcupine

import (
	"context"
	"fmt"
	"strings"
)

// Model is the sequential specification of a system. It needs Init, and Step or StepContext.
type Model struct {
	// Partition splits a history into independent parts, such as keys. Each part begins in the initial state.
	Partition func(history []Operation) [][]Operation
	// PartitionEvent does the same for a history of events.
	PartitionEvent func(history []Event) [][]Event
	// Init returns the state before all operations.
	Init func() any
	// Step returns whether an operation can have this output in a state, and the next state. It must not change its
	// arguments.
	Step func(state, input, output any) (bool, any)
	// StepContext replaces Step if it is set. Its context ends when the check does; the result is then ignored.
	StepContext func(ctx context.Context, state, input, output any) (bool, any)
	// Equal says whether two states allow the same operations from now on. The default is ==.
	Equal func(a, b any) bool
	// Hash is the same for states that are Equal. It helps most if these have pointers or maps, or can differ in their contents.
	Hash func(state any) uint64
	// DescribeOperation, DescribeState and DescribeOperationMetadata give the words of counterexamples and of the page.
	// The default is the format %v; a counterexample only names the type of a state that has pointers or maps.
	DescribeOperation         func(input, output any) string
	DescribeState             func(state any) string
	DescribeOperationMetadata func(metadata any) string
	_                         struct{}
}

// NondeterministicModel is a [Model] with several initial states, in which an operation may lead to several states.
// Check it through [NondeterministicModel.ToModel].
type NondeterministicModel struct {
	Partition      func(history []Operation) [][]Operation
	PartitionEvent func(history []Event) [][]Event
	// Init returns all states in which the system may begin.
	Init func() []any
	// Step returns all states that an operation can lead to; none if it can't have this output.
	Step                      func(state, input, output any) []any
	StepContext               func(ctx context.Context, state, input, output any) []any
	Equal                     func(a, b any) bool
	Hash                      func(state any) uint64
	DescribeOperation         func(input, output any) string
	DescribeState             func(state any) string
	DescribeOperationMetadata func(metadata any) string
	_                         struct{}
}

// ToModel returns the model whose state is the set of all states that the system may be in, as a []any.
func (nm *NondeterministicModel) ToModel() Model {
	if nm.Step == nil && nm.StepContext == nil {
		panic("porcupine: the model has neither Step nor StepContext")
	}
	single := withDefaults(Model{
		DescribeOperation:         nm.DescribeOperation,
		DescribeState:             nm.DescribeState,
		DescribeOperationMetadata: nm.DescribeOperationMetadata,
	})
	if nm.DescribeState == nil {
		single.DescribeState = describeUnlessOpaque
	}
	model := single
	model.Partition, model.PartitionEvent = nm.Partition, nm.PartitionEvent
	model.Init = func() any { return nm.union(nil, nm.Init()) }
	model.StepContext = nm.stepAll
	model.Step = func(set, input, output any) (bool, any) {
		return nm.stepAll(context.Background(), set, input, output)
	}
	model.Equal = func(a, b any) bool {
		left, right := a.([]any), b.([]any)
		isSame := len(left) == len(right)
		for i := 0; isSame && i < len(left); i++ {
			isSame = nm.contains(right, left[i])
		}
		return isSame
	}
	if nm.Hash != nil {
		model.Hash = func(set any) (sum uint64) {
			for _, state := range set.([]any) {
				sum += mix(0, nm.Hash(state))
			}
			return sum
		}
	}
	model.DescribeState = func(set any) string {
		texts := make([]string, len(set.([]any)))
		for i, state := range set.([]any) {
			texts[i] = single.DescribeState(state)
		}
		return "{" + strings.Join(texts, ", ") + "}"
	}
	return model
}

func (nm *NondeterministicModel) stepAll(ctx context.Context, set, input, output any) (bool, any) {
	var next []any
	for i, states := 0, set.([]any); ctx.Err() == nil; i++ {
		switch {
		case i == len(states):
			return len(next) > 0, next
		case nm.StepContext != nil:
			next = nm.union(next, nm.StepContext(ctx, states[i], input, output))
		default:
			next = nm.union(next, nm.Step(states[i], input, output))
		}
	}
	return false, nil
}

func (nm *NondeterministicModel) union(set, more []any) []any {
	for _, state := range more {
		if !nm.contains(set, state) {
			set = append(set, state)
		}
	}
	return set
}

func (nm *NondeterministicModel) contains(set []any, state any) bool {
	for _, member := range set {
		if nm.Equal == nil && isIdentical(member, state) || nm.Equal != nil && nm.Equal(member, state) {
			return true
		}
	}
	return false
}

// isIdentical is ==, and false for values that == panics on.
func isIdentical(a, b any) bool {
	defer func() { _ = recover() }()
	return a == b
}

// withDefaults fills in StepContext, if there is a Step, and the descriptions.
func withDefaults(model Model) Model {
	if step := model.Step; model.StepContext == nil && step != nil {
		model.StepContext = func(_ context.Context, state, input, output any) (bool, any) {
			return step(state, input, output)
		}
	}
	if model.DescribeOperation == nil {
		model.DescribeOperation = func(input, output any) string { return fmt.Sprintf("%v -> %v", input, output) }
	}
	if model.DescribeState == nil {
		model.DescribeState = func(state any) string { return fmt.Sprint(state) }
	}
	if model.DescribeOperationMetadata == nil {
		model.DescribeOperationMetadata = func(metadata any) string {
			if metadata == nil {
				return ""
			}
			return fmt.Sprint(metadata)
		}
	}
	return model
}

// describeUnlessOpaque is the format %v, unless that would read memory that another goroutine may be changing.
func describeUnlessOpaque(state any) string {
	if _, describesItself := state.(fmt.Stringer); !describesItself && digestOf(state).isOpaque {
		return fmt.Sprintf("a %T (set DescribeState to see it)", state)
	}
	return fmt.Sprint(state)
}

// maxTextBytes limits a description, since that of every operation is written to the history.
const maxTextBytes = 300

// describe returns a description as one short line. Porcupine's checks describe nothing, so a panic must not end one.
func describe(description func() string) (text string) {
	defer func() {
		if problem := recover(); problem != nil {
			text = fmt.Sprintf("(its description panicked: %v)", problem)
		}
	}()
	if text = description(); len(text) > maxTextBytes {
		text = text[:maxTextBytes/2] + " … " + text[len(text)-maxTextBytes/2:]
	}
	return strings.ReplaceAll(strings.ToValidUTF8(text, "\uFFFD"), "\n", " ")
}
