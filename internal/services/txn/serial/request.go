package serial

import (
	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/actor/node"
	"eddy/actor/node/wire"
)

type (
	txnRequest struct {
		node.Request[txnBody, txnReply]
	}

	txnBody struct {
		Txn wire.Raw `json:"txn" wire:"required"`
	}
	txnReply struct {
		Txn wire.Raw `json:"txn"`
	}
)

// request is a client transaction that is waiting for its reply.
type request struct {
	transaction
	client     txnRequest
	done       bool
	fresh      bool // the current root was read after the request arrived, so it is not stale for the request
	conflicted bool // a commit that included it failed because another node committed first
}

func (r *request) reply(txn wire.Raw) {
	if !r.done {
		r.done = true
		r.client.Reply(txnReply{txn})
	}
}

// expire fails a request whose deadline has passed. If it is part of a commit in flight, it may still take effect.
func (r *request) expire(committing bool) {
	if r.done {
		return
	}
	r.done = true
	switch {
	case committing:
		r.client.Fail(node.Errorf(maelstrom.Timeout, "executed, but not known to be committed"))
	case r.conflicted:
		r.client.Fail(node.Errorf(maelstrom.TxnConflict, "other nodes repeatedly committed first"))
	default:
		r.client.Fail(node.Errorf(maelstrom.TemporarilyUnavailable, "the stores did not reply in time"))
	}
}

// requests is a list of requests in order of arrival.
type requests []*request

// open returns the requests that have no reply yet.
func (q requests) open() requests {
	kept := q[:0:0]
	for _, r := range q {
		if !r.done {
			kept = append(kept, r)
		}
	}
	return kept
}
