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
// docs/decisions/admission.md explains the states of gates and windows.
package admission
