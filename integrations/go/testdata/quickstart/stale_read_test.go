package quickstart

import (
	"causet"
	"sync"
	"testing"
)

func TestReadsAreFresh(t *testing.T) {
	recorder := causet.NewRecorder()
	ann, bob := recorder.Client("ann"), recorder.Client("bob")
	var store, cache sync.Map // The bug: no write invalidates the cache.
	for _, value := range []int{1, 2} {
		ann.Do("put", "x", value, func() (any, error) { store.Store("x", value); return nil, nil })
		bob.Do("get", "x", nil, func() (any, error) {
			fresh, _ := store.Load("x")
			cached, _ := cache.LoadOrStore("x", fresh)
			return cached, nil
		})
	}
	recorder.AssertHolds(t, "--model", "kv")
}
