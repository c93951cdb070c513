package kv

import (
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/wire"
	"eddy/internal/servicekit/deadline"
	"eddy/internal/services/kv/internal/kvstore"
)

// StateMachine executes transactions on the replicated store. Every replica executes the same transactions, so a
// StateMachine must be deterministic: its results may depend only on its arguments, and it has no state of its own.
//
// For [Replicate], a StateMachine should also have this method:
//
//	ClientRequest(txn wire.Raw) wire.Raw
//
// It returns the JSON of what the client asked for: txn, without anything that the service has added, such as a time.
// A [Transaction] with the Client and ID of an earlier one then fails with error 12 if its request is another. Without
// the method, it counts as a duplicate.
type StateMachine interface {
	// Check validates a transaction and reports whether it is read-only. If it returns an error, the client receives
	// that error and the transaction is never passed to Execute.
	Check(txn wire.Raw) (reads bool, err error)
	// Execute runs a transaction on values, which is indexed by the canonical form of each key, and returns the result
	// for the client. A read-only transaction must not modify values.
	Execute(values map[string]wire.Raw, txn wire.Raw) wire.Raw
}

// Transactions returns a service for strictly serializable transactions. Clients send messages of type "txn", and m
// executes their "txn" field. Config.ClientTimeout defaults to 5 s.
func Transactions(config Config, m StateMachine) node.Service {
	if config.ClientTimeout == 0 {
		config.ClientTimeout = txnTimeout
	}
	config.stateMachine = clientTransactions{m}
	return config.serve
}

// clientTransactions is a state machine whose transactions come directly from clients.
type clientTransactions struct{ StateMachine }

func (clientTransactions) ClientRequest(txn wire.Raw) wire.Raw { return txn }

const txnTimeout = 5 * time.Second

// Log is a handle through which a node's other actors use its replica; see [Execute]. It is for services that are more
// than a store. If clients send transactions directly, use [Transactions] instead.
type Log struct {
	replica  executor
	deadline time.Duration // 0 unless it was set by Until
}

// Until returns a copy of the handle whose transactions fail at a deadline, which is usually [node.Request.Deadline].
// The error is definite if the transaction has not been proposed. Without a deadline, a transaction has nearly all of
// Config.ClientTimeout from when the replica receives it, however long its client has already waited.
func (l Log) Until(deadline time.Duration) Log { return Log{l.replica, deadline} }

// executor wraps the replica's Ref. It is an interface so that packages that use a Log do not compile the generic
// methods of Ref again.
type executor interface {
	execute(t Transaction, deadline, within time.Duration, by actor.Asker[wire.Raw])
}

type replicaRef struct{ to actor.Ref[message] }

func (r replicaRef) execute(t Transaction, deadline, within time.Duration, by actor.Asker[wire.Raw]) {
	actor.AskBy(by, r.to, within, func(reply actor.Reply[wire.Raw]) message { return execution{t, deadline, reply} })
}

// Replicate starts the node's replica, with m as the state machine that executes transactions. A service calls it once.
// It returns an error if the configuration is invalid or the data on disk cannot be loaded.
func Replicate(n *node.Node, config Config, m StateMachine) (Log, error) {
	config.stateMachine = m
	to, err := replicate(n, config)
	return Log{replica: replicaRef{to}}, err
}

// Transaction is a transaction to execute. Client and ID identify a client's request, which is executed at most once.
// If Client is empty, the transaction may be executed more than once.
type Transaction struct {
	Client string
	ID     int64
	Body   wire.Raw // passed to [StateMachine.Execute]
}

// Execute submits a transaction to the log. When the transaction completes, or when the timeout given by within
// expires, the function then is called with the result, and the calling actor receives the message that it returns.
//
// The transaction observes all transactions that completed before the call. If [node.Definite] reports true for the
// error, the transaction was not executed and never will be. After any other error, including [actor.ErrTimeout], it
// may have been executed.
func Execute[M any](c *actor.Context[M], l Log, t Transaction, within time.Duration, then func(wire.Raw, error) M) {
	asker := actor.ToMessage(c, func(a actor.Answer[wire.Raw]) M { return then(a.Value, a.Err) })
	l.replica.execute(t, l.deadline, within, asker)
}

// execution is a transaction submitted by another actor on this node.
type execution struct {
	Transaction
	deadline time.Duration `eddy:"-"` // see Log
	reply    actor.Reply[wire.Raw]
}

func (e execution) handle(r *replica, c *actor.Context[message]) {
	arrived := c.Elapsed()
	cmd := kvstore.Command{Client: e.Client, ID: e.ID, Op: kvstore.OpTxn, To: e.Body}
	local := r.isFreshFor(&cmd, arrived)
	if e.deadline == 0 {
		timeout := r.config.ClientTimeout
		e.deadline = arrived + timeout - deadline.Margin(timeout, r.config.Latency)
	}

	r.submit(c, cmd, e.deadline, func(res kvstore.Result) {
		if !res.Failed && !local {
			r.currentAt = max(r.currentAt, arrived)
		}
		e.respond(res)
	})
}

// isFreshFor reports whether a command is a read that the local state is recent enough to serve.
func (r *replica) isFreshFor(cmd *kvstore.Command, now time.Duration) bool {
	m := r.config.statefulMachine()
	return m != nil && r.currentAt > 0 && now-r.currentAt < m.Staleness(cmd.To)
}

func (e execution) respond(r kvstore.Result) {
	if r.Failed {
		e.reply.Fail(r.Err())
		return
	}
	e.reply.Send(r.Value)
}
