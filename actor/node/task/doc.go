// Package task runs the request handlers of a node as sequential Go. A handler takes a request and returns a reply or
// an error. In between, it may wait for an actor, a peer or a store:
//
//	task.Handle(n, "send", func(t *task.Task, e entry) (position, error) {
//		log, err := task.Update(t, n.LinKV(), e.Key, func(log []int) ([]int, error) { return append(log, e.Msg), nil })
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
// # Termination
//
// A task is terminated if it is waiting when its deadline passes, or when its node stops or is killed in a simulation.
// The function in which it waits does not return. Its deferred functions run, as in a panic, so a loop that retries
// needs no limit of its own. If a deferred function then calls an actor, a peer or a store, the request is sent, but
// that call does not return either.
//
// A task is also terminated after 1,000 calls in a row that failed because their actor had stopped or the node's input
// had ended, unless it sleeps between them. The node logs this termination, and the one at a deadline, with the line at
// which the task was waiting.
//
// A waiting task occupies a goroutine. The test bench, simtest and [actor.Explore] release these when a run ends. A test
// that steps an [actor.Simulator] itself releases them by killing its nodes and running the simulator.
//
// # Ownership
//
// The handlers of a node are coroutines of one actor, named handlers, which owns the table of waiting tasks. It is woken
// by requests, by the replies that tasks wait for, and by their timers. Only one task runs at a time, so long
// computations belong in other actors. Each background task has an actor of its own.
package task
