// Package admission decides when the messages that a node has read may enter its actors. It is a state machine without
// goroutines, clocks or I/O, so live and simulated nodes follow the same rules.
//
// A [Controller] owns the waiting messages. It serves replies first, then messages from peers, and then those from
// clients. The messages of one sender keep their order. Three things make a message wait:
//
//   - A gate (gate.go) is closed while a queue inside the node is long. It ignores a backlog that the input does not
//     cause.
//   - A pace (pace.go) lets the input resume gradually if its effect on that queue has been delayed.
//   - A window (window.go) limits the requests of one type that are in progress. It covers the queues that the
//     controller cannot see, such as those of a leader on another node. It learns from their replies (progress.go).
//
// If the node knows that its clients have timeouts, the controller keeps the actors' queues short, and rejects a
// client's request once it can no longer be served in time. Otherwise it rejects nothing, and has quotas
// (quota.go) instead of windows: all clients share one queue, and the node stops reading while that is full.
//
// docs/decisions/admission.md has the goals, the limits and the rejected alternatives.
//
// # A gate
//
// A gate has these states:
//
//   - flowing: Messages pass. The next state is settling, when the queue reaches its limit.
//   - settling: Messages wait, while earlier input may still reach the queue. The next state is measuring after half of
//     the wait, or flowing if the queue gets short.
//   - measuring: Messages wait, so whatever reaches the queue is background work. The next state is flowing if the
//     queue gets short, or on trial at the end of the wait.
//
// Holding up the input does not reduce background work, so a trial tolerates a backlog for as long as it does not grow.
// The first wait lasts 100 ms, and each trial doubles it. If the backlog keeps growing by itself, the node waits for up
// to half of the timeout. There is no trial if a request would only wait in that queue instead. If the input reaches a
// queue late, it resumes gradually. The output is exempt from that, because rejections fill it too.
//
// # A window
//
// Each type of request has a window. Its limit is the number of requests in progress with which, by Little's law, each
// takes as long as the state allows.
//
//   - unlimited: A request may take any time. This state begins when the node starts, or a limit ends.
//   - exempt: A request may take any time. This state begins when the service calls MayWait.
//   - cautious: A request may take nearly until its deadline. This state begins when the latency rises four times in a
//     row while requests finish in order, or a gate rejects slow requests.
//   - strict: A request may take an eighth of the timeout longer than without load, or a sixteenth once calls are late.
//     This state begins when a cautious limit rejects a request or its calls time out, or when a backlog turns out to
//     be long, or returns.
//   - draining: Two requests are admitted, until one succeeds. This state begins when all calls time out while their
//     replies keep arriving late.
//   - probing: A request may take one and a half times the last mean latency. This state begins when a strict limit has
//     helped for one round, and then after every three.
//
// Timeouts alone never start a limit, because a dead peer and a deliberate wait cause them too. A steady stream of late
// replies shows that the callee is alive, and either slow or behind.
//
// A limit is reviewed after each round, which lasts one timeout. It has helped if most slow requests succeeded near
// their allowed time, and, in a probe, if the latency rose with the limit. The successes must fall into at least three
// of the round's 32 epochs, because one event completes all long polls together, however few were admitted.
//
// Every limit expires five timeouts after it began, or twelve after it last helped, so that a stalled store gets no
// huge backlog. No rule postpones that. A review ends it earlier, unless a gate causes rejections and requests time
// out:
//
//   - after a round in which it held up nothing, or in which too many requests needed no queue;
//   - after two rounds in which it did not help, or in which even its few calls only got late replies.
//
// The next limit needs new timeouts or latencies, and nothing else delays it. They can mislead again, because late
// replies may be duplicates or belong to other types, so limits can return for as long as that lasts. MayWait is the
// remedy, and the warning about each limited type names it.
//
// The latency without load is the lowest one that the window has seen. The window measures it anew after a limit that a
// review has found either helpful or useless. After a limit without such a result, as in a long backlog, it keeps the
// old value, because the last calls of the backlog would give one that is too high. If the store stays slower
// afterwards, the limit rejects requests needlessly until its reviews end it.
package admission
