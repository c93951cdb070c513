// Package task runs the request handlers of a node as sequential Go. A handler takes a request and returns a reply or
// an error. In between, it may wait for an actor, a peer or a store:
//
//	task.Handle(n, "send", func(t *task.Task, e entry) (position, error) {
//		log, err := task.Update(t, n.LinKV(), e.Key, func(log []int) ([]int, error) {
//			return append(log, e.Msg), nil
//		})
//		return position{len(log) - 1}, err
//	})
//
// [Handle] starts a [Task] for each request, and [Spawn] starts one that runs in the background. A task waits for an
// actor with [Call], for another node with [RPC], for a store with [Read], [Write] and [Update], and for time with
// [Task.Sleep]. [Each] runs several steps concurrently. Messages that need no reply are sent as usual, with
// [actor.Ref.Send] and [node.Node.Send].
//
// # Rules
//
// A task owns only its local variables. Other requests are handled while it waits, so state that outlives a request
// belongs to an actor. That actor never waits, and therefore its state never changes in the middle of its own code.
//
// A task waits only in the functions of this package. Otherwise it follows the rules for actors: it does not block,
// start goroutines or depend on the order of a map, and it gets time and randomness from its Task. Seeds, traces and
// replay then work as they do for actors. The command eddyvet checks these rules.
//
// A task must not wait while it holds a lock, is inside [sync.Once.Do], or has called [runtime.LockOSThread]. The first
// two block all handlers as soon as another one gets there, and the last is a fatal error of Go's runtime.
//
// A task may poll. In a simulation, where calls take no time, those that only repeat earlier ones then take 5 µs
// for each task that polls, and more as the loop goes on, up to 5 ms. On its own, a loop of 5,000 identical calls takes
// about 40 ms, and one of 15,000 reaches a deadline of 5 s.
//
// # Termination
//
// A task is terminated if it is waiting when its deadline passes, or when one of its steps panics. It is also
// terminated after 1,000 calls in a row that failed because their actor had stopped, the node's input had ended or
// their request could not be sent, unless it sleeps between them. The node logs the line at which the task was waiting,
// and the sender gets its error immediately.
//
// The function in which the task waits does not return, so a loop that retries needs no limit of its own. Its deferred
// functions run, as in a panic, and have 5 s in all in which their calls work as usual. So they can release locks.
// After that time, or once the node stops, a call sends its request but does not return, and the node warns that it has
// cut a deferred function short.
//
// Go does not show whether a function was called by an ordinary return. So a deferred function that is already waiting
// at the deadline is abandoned like any other code, and the node logs only the termination. To finish a release in that
// case too, make it safe to repeat, and defer it twice:
//
//	released := false
//	release := func() {
//		if !released {
//			unlock(t, key) // It changes the lock only if this task still holds it.
//			released = true
//		}
//	}
//	defer release() // This call has 5 s if the deadline interrupts the other.
//	defer release()
//
// A termination does not replace a panic. While deferred functions run for a panic, their calls return errors instead
// when the time is up, so that the panic continues and is logged. If they still wait 100 times, only its stack is
// logged. If a deferred function panics during a panic, Go discards the earlier value. The log then has the later
// value, and a stack that shows where each of the panics began.
//
// A waiting task occupies a goroutine. The test bench, simtest and [actor.Explore] release these when a run ends. A
// test that steps an [actor.Simulator] itself releases them by killing its nodes and running the simulator.
//
// # Ownership
//
// The handlers of a node are coroutines of one actor, named handlers, which owns the table of waiting tasks. It is
// woken by requests, by the replies that tasks wait for, and by their timers. Only one task runs at a time, so long
// computations belong in other actors. Each background task has an actor of its own.
package task
