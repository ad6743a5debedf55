// Package statebench has models whose states are large or shared. It uses only Porcupine's API, so that the same tests can be
// timed with both packages: see "Go tests" in benches/README.md.
package statebench

import (
	"causet/porcupine"
	"math/rand"
	"sync"
	"testing"
)

// access writes a value to a key, or reads it if the value is 0.
type access struct{ key, value int }

// expect checks histories in which about so many operations overlap. In a violated one, the last read is wrong.
func expect(t *testing.T, model porcupine.Model, keys, count, overlap int, isValid bool) {
	t.Setenv("CAUSET_QUIET", "1")
	for seed := int64(0); seed < 3; seed++ {
		random, values := rand.New(rand.NewSource(seed)), make([]int, keys)
		var history []porcupine.Operation
		for i := 1; i <= count; i++ {
			in := access{key: random.Intn(keys)}
			if random.Intn(2) == 0 && i < count {
				in.value = i
				values[in.key] = i
			}
			call, end := 10*i-random.Intn(10*overlap), 10*i+random.Intn(10*overlap)
			history = append(history, porcupine.Operation{Input: in, Output: values[in.key], Call: int64(call), Return: int64(end)})
		}
		if !isValid {
			history[count-1].Output = -1
		}

		if porcupine.CheckOperations(model, history) != isValid {
			t.Errorf("seed %d: want %v", seed, isValid)
		}
	}
}

type state struct {
	value  int
	shared any
}

// register has a state that also points to something that all states share.
func register[T any](shared *T, use func(*T, access)) porcupine.Model {
	return porcupine.Model{
		Init: func() any { return state{0, shared} },
		Step: func(before, input, output any) (bool, any) {
			in := input.(access)
			use(before.(state).shared.(*T), in)
			if in.value == 0 {
				return output == before.(state).value, before
			}
			return true, state{in.value, shared}
		},
	}
}

func constants() porcupine.Model {
	return register(new([64 << 10]byte), func(*[64 << 10]byte, access) {})
}

func lockedMap() porcupine.Model {
	type counts struct {
		sync.Mutex
		byValue map[int]int
	}
	return register(&counts{byValue: map[int]int{}}, func(c *counts, in access) {
		c.Lock()
		defer c.Unlock()
		c.byValue[in.value]++
	})
}

func copyOnWrite(keys int) porcupine.Model {
	return porcupine.Model{
		Init: func() any {
			values := map[int]int{}
			for key := 0; key < keys; key++ {
				values[key] = 0
			}
			return values
		},
		Step: func(state, input, output any) (bool, any) {
			in, before := input.(access), state.(map[int]int)
			if in.value == 0 {
				return output == before[in.key], state
			}
			after := make(map[int]int, keys)
			for key, value := range before {
				after[key] = value
			}
			after[in.key] = in.value
			return true, after
		},
		Equal: func(a, b any) bool {
			for key, value := range a.(map[int]int) {
				if b.(map[int]int)[key] != value {
					return false
				}
			}
			return true
		},
	}
}

func hashed(model porcupine.Model) porcupine.Model {
	model.Hash = func(state any) (sum uint64) {
		for key, value := range state.(map[int]int) {
			word := uint64(key+1) * uint64(value) * 0x9e3779b97f4a7c15
			sum += word ^ word>>31
		}
		return sum
	}
	return model
}

func TestConstantsValid(t *testing.T)     { expect(t, constants(), 1, 3000, 4, true) }
func TestConstantsViolated(t *testing.T)  { expect(t, constants(), 1, 3000, 4, false) }
func TestLockedMapValid(t *testing.T)     { expect(t, lockedMap(), 1, 3000, 4, true) }
func TestLockedMapViolated(t *testing.T)  { expect(t, lockedMap(), 1, 3000, 4, false) }
func TestLargeMapValid(t *testing.T)      { expect(t, copyOnWrite(2000), 2000, 500, 4, true) }
func TestLargeMapViolated(t *testing.T)   { expect(t, copyOnWrite(2000), 2000, 100, 2, false) }
func TestHashedMapValid(t *testing.T)     { expect(t, hashed(copyOnWrite(2000)), 2000, 500, 4, true) }
func TestHashedMapViolated(t *testing.T)  { expect(t, hashed(copyOnWrite(20)), 20, 100, 7, false) }
func TestCrowdedMapViolated(t *testing.T) { expect(t, copyOnWrite(20), 20, 100, 7, false) }
