package goroutine

import (
	"iter"
	"reflect"
	"runtime"
	"strings"
)

// Coroutine is a function that runs only while another goroutine waits for it in Resume. [All] shows its calls on top
// of that goroutine's stack, so a report of a blocked actor names the line at which its coroutine blocks.
//
// As with iter.Pull, the goroutines that use a Coroutine must not differ in the thread to which they are locked.
type Coroutine struct {
	next    func() (struct{}, bool)
	yield   func(struct{}) bool
	exiting bool // the function has called runtime.Goexit
}

// NewCoroutine returns a coroutine that calls f when it is first resumed.
func NewCoroutine(f func()) *Coroutine {
	c := &Coroutine{}
	c.next, _ = iter.Pull(func(yield func(struct{}) bool) {
		c.yield = yield
		c.main(f)
	})
	return c
}

//go:noinline
func (c *Coroutine) main(f func()) {
	returned := false
	defer func() {
		if value := recover(); value != nil {
			panic(value)
		}
		if !returned {
			c.exiting = true
			c.Yield()
		}
	}()
	f()
	returned = true
	runtime.KeepAlive(c) // A traceback shows only live arguments.
}

// Resume runs the coroutine until it yields or exits, and reports whether it can be resumed again. A panic continues in
// the caller, but runtime.Goexit terminates only the coroutine.
//
//go:noinline
func (c *Coroutine) Resume() (alive bool) {
	_, alive = c.next()
	if c.exiting {
		go c.next() // iter.Pull passes the Goexit on to the goroutine that resumes it.
		return false
	}
	return alive
}

// Yield suspends the coroutine, which must be the caller.
func (c *Coroutine) Yield() { c.yield(struct{}{}) }

var coroutineType = reflect.TypeFor[Coroutine]().PkgPath() + ".(*Coroutine)"

// joinCoroutines gives each goroutine that waits in [Coroutine.Resume] the state and the calls of that coroutine.
func joinCoroutines(all []Stack) []Stack {
	coroutines := make(map[string]Stack) // by the address of the Coroutine
	for _, s := range all {
		if address := s.Receiver(coroutineType + ".main"); address != "" {
			coroutines[address] = s
		}
	}

	for i, inner := range all {
		for range coroutines { // A coroutine may have resumed another one.
			next, found := coroutines[inner.Receiver(coroutineType+".Resume")]
			if !found {
				break
			}
			inner = next
			_, outerCalls, _ := strings.Cut(all[i].Text, "\n")
			all[i].State = inner.State
			all[i].Text = inner.Text + "\n" + outerCalls
		}
	}
	return all
}
