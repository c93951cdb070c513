// Package kernel is the core of the actor runtime. It owns mailboxes, the life cycle and supervision, timers, requests,
// and the live executor. Package actor is its public face, and documents the behaviour.
//
// The kernel imports no optional feature, but it is their shared implementation, and its boundary is wide: packages
// actor, sim, replay, monitor, node and task use its types and fields directly. It calls them mainly through these
// interfaces:
//
//   - An [Executor] decides who runs next and what time it is, and gives each actor its [Queue]. Packages sim and
//     replay implement it.
//   - A [Hook] observes the steps of one actor. Packages monitor and hosting, recordings and traces implement it.
//   - An [Action] is a signal that runs in its receiver's goroutine, such as the result of actor.Do.
//
// Other interfaces serve single features. For example, an [Auditor] lets the simulator check the rules for actors, and
// a [Tracer] sees the contents of messages. Three files exist only for a feature: notice.go for actor.Explore,
// coroutines.go for package task, and vital.go for package journal.
//
// checkin.go exists for the watchdog, which is always on, and so cannot afford a hook.
//
// Read the files in this order:
//
//  1. actor.go and cell.go: an actor, without and with its message type, and the path of a message to its handler.
//  2. mailbox.go, signal.go and loss.go: the rules of delivery, which are the same on every executor.
//  3. loop.go: one step, and what follows a panic.
//  4. phase.go, lifecycle.go, family.go, restart.go and cleanup.go: stopping, children and supervision. quiescence.go:
//     how the stop of a system waits until its actors are idle. succession.go and farewell.go: the order in which
//     children terminate, and what they send then.
//  5. timer.go, tick.go, followers.go, ask.go, forward.go, call.go, watch.go and await.go: the ways to wait for
//     something.
//  6. executor.go, live.go and live_queue.go: goroutines, and a mailbox made of channels.
//  7. overflow_queue.go, throttle.go, congested.go and gauge.go: what does not fit into a channel, and back-pressure.
//
// # A full channel
//
// A reply or a timer must neither block its sender nor be rejected, and it must keep its position in the order. So what
// does not fit into a live actor's channel goes to the mailbox's overflow queue, and until that is empty, so does
// everything after it. The overflow queue is a second channel, which a short-lived goroutine empties into batches when
// it fills up. It also holds the backlog of Grow and of large capacities, and the messages of a restarting actor, which
// keeps them counted against the capacity. With DropOldest, every reply and timer takes this path. A slice behind a
// lock would need fewer operations, but every handler would take that lock.
//
// # How an actor stops without losing a message
//
// Messages can be sent to an actor while it is stopping, and each must be handled or rejected. So a sender checks after
// its send, and empties the channel itself if the actor has terminated. The check reads the length of a second channel,
// held, which is empty unless the mailbox has overflowed or is closed. A terminating actor adds a token to held, closes
// its channel done, and passes one tombstone through its queue. It rejects every message that has entered before the
// tombstone. A sender whose message enters after it finds the token, sees that done is closed, and rejects what is
// left. The result Stopped is therefore exact: the message was never in the queue. A message's Refuse method may run in
// the goroutine of any sender. The code is in live_queue.go.
//
// Closing the queue would make senders panic. A select over the queue and a stop channel takes 64 ns, a plain send 22
// ns, and one with the check 28 ns (go test -run '^$' -bench Send ./docs/decisions). Filling the whole queue with
// tombstones would save the check, but a stop would then take time proportional to the capacity. Look again if a send
// must wait for two mailboxes, or if a new actor must inherit another's mailbox.
package kernel
