// Package handover is the contract between a node that stops in an orderly way and its service.
//
// From the beginning of the stop, the node rejects its clients' new requests, while the messages of its peers still
// arrive. It sends the service a request of the type [Type], which has no fields, and repeats it shortly after each
// reply. The node exits when a reply is [Status.Done], or when its time is up. A service routes the request like any
// other, but only its own node can send it:
//
//	type handOver struct {
//		node.Request[node.None, handover.Status]
//	}
//
//	node.Route[handOver](n, handover.Type, to)
//
// On the first request, the service stops holding back messages for a batch or an interval. It replies to each request
// promptly, with its current state. Further requests must not cause retransmissions, which keep their own timeouts.
package handover

// Type is the type of the request with which a stopping node polls its service. It is not an import path, and
// stays the same if the module is renamed.
const Type = "eddy/hand_over"

// Status is a service's reply to a request of the type [Type].
type Status struct {
	// Remains describes the acknowledged data that no other node or store is known to have, such as "3 messages". It is
	// empty if there is none. Data from the journal and copies from other nodes count too, until a peer has confirmed
	// during this stop that they are durable there; see [Ledger].
	Remains string
	// Busy reports that the node has another reason to wait: an admitted request has no reply yet, or a role such as
	// the leadership is being passed on.
	Busy bool
	// Futile reports that waiting cannot reduce Remains, because the node has no running peers or does not replicate.
	Futile bool
}

// Done reports whether the node has no reason to wait any longer.
func (s Status) Done() bool { return !s.Busy && (s.Remains == "" || s.Futile) }

// Rejection is the text of the error 11 with which a stopping node rejects a request.
const Rejection = "this node is stopping: send the request to another node"
