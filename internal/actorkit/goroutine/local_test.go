package goroutine

import (
	"runtime"
	"sync"
	"testing"
)

// Later rounds reuse the keys of earlier ones, and the goroutines of a round add their entries concurrently.
func TestEachGoroutineHasItsOwnLocal(t *testing.T) {
	local, own := NewLocal[int](), -1
	local.Swap(&own)
	defer local.Swap(nil)
	for range 4 {
		var set, done sync.WaitGroup
		const goroutines = 500
		set.Add(goroutines)
		for i := range goroutines {
			done.Go(func() {
				if got := local.Get(); got != nil {
					t.Errorf("a new goroutine has the value %d", *got)
				}
				local.Swap(&i)
				set.Done()
				set.Wait()
				runtime.Gosched()
				if got := local.Swap(nil); got != &i {
					t.Errorf("goroutine %d has the pointer %p, expected %p", i, got, &i)
				}
			})
		}
		done.Wait()
	}
	if got := local.Get(); got != &own {
		t.Errorf("the test's goroutine has the pointer %p, expected %p", got, &own)
	}
}
