package replicated

import (
	"strings"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
	"go.uber.org/zap"

	"eddy/actor/node"
	"eddy/kafka/internal/history"
	"eddy/kafka/internal/mailbox"
)

// This file connects a node's [arbiter] to the replication, the journal, the clients and the log.

// arbitrate acts on the decisions of the arbiter, and applies the items of the peers that it has accepted.
func (r *Strategy) arbitrate(c *mailbox.Context) {
	a := r.arbiter
	rejected := a.decide()
	for _, peer := range rejected {
		if p := r.replication.progress[peer]; a.standing != foreign {
			r.node.Log().Error("ignoring a peer whose data directory is from another history, as if it were down: "+
				"stop it, move its directory away, and restart it empty", zap.String("peer", p.id))
			r.replication.exclude(p)
		}
	}

	if err := r.historyError(); err != nil {
		if err.Text != r.loggedRejection {
			r.loggedRejection = err.Text
			r.node.Log().Error("rejecting requests: " + err.Text)
		}
		r.startup.rejectAll(err)
	}
	r.saveHistory(c)

	for peer := range a.peers {
		if d, ok := a.release(peer); ok {
			r.apply(c, d)
		}
	}
	r.startup.release()
}

// saveHistory seals this node's predecessors if it has all their writes, and writes the history if it has changed.
func (r *Strategy) saveHistory(c *mailbox.Context) {
	a := r.arbiter
	if !r.offsets.recovering {
		a.seal()
	}
	if a.unsaved && a.standing != foreign {
		a.unsaved = false
		r.disk.saveHistory(c, nil)
	}
}

// delay holds a client's request until the node may serve it, or rejects it if the node's history is in conflict.
func (r *Strategy) delay(c *mailbox.Context, deadline time.Duration, run func(), fail func(error)) {
	if err := r.historyError(); err != nil {
		fail(err)
		return
	}
	r.startup.submit(c, delayedRequest{allowed: r.arbiter.mayServe, run: run, fail: fail, deadline: deadline})
}

// historyError returns the error for all requests if a conflict of histories keeps the node from serving, or nil.
func (r *Strategy) historyError() *node.Error {
	if r.foreignError != nil {
		return r.foreignError
	}
	a := r.arbiter
	staysDisputed := a.disputed && a.overdue
	if a.standing != foreign && !staysDisputed {
		return nil
	}

	var ids []string
	for i, p := range a.peers {
		if p.verdict == ignored || (a.standing != foreign && p.history != nil) {
			ids = append(ids, r.replication.progress[i].id)
		}
	}

	if a.standing != foreign {
		return node.Errorf(maelstrom.TemporarilyUnavailable, "among %s, %s, a data directory is from another history "+
			"than the others, and no history has a majority. Start all nodes; if that does not help, stop the "+
			"nodes of the unwanted history, move their directories away, and restart them empty",
			a.self, strings.Join(ids, ", "))
	}
	r.foreignError = node.Errorf(maelstrom.TemporarilyUnavailable, "the data directory of %s is from another history "+
		"than that of %s: it belongs to another cluster, has writes that were rolled back or lost, or is more than %d "+
		"restarts old. Stop %[1]s, move its directory away, and restart it empty",
		a.self, strings.Join(ids, ", "), history.MaxSealed)
	return r.foreignError
}
