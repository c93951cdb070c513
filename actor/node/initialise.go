package node

import (
	"errors"
	"fmt"
	"maps"
	"runtime/debug"
	"strings"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/internal/kernel"
	"eddy/actor/node/internal/admission"
	"eddy/actor/node/internal/nilerror"
	"eddy/actor/node/internal/nodelog"
	"eddy/actor/node/wire"
	"eddy/internal/base/panicsite"
	"eddy/internal/nodekit/handover"
)

// initBody holds the fields of an init message.
type initBody struct {
	NodeID  string   `json:"node_id" wire:"required"`
	NodeIDs wire.Raw `json:"node_ids" wire:"required"`
}

func isInit(m *wire.Message) bool { return m.Type == "init" && !m.HasInReplyTo }

// parseInit decodes and validates an init message.
func (in *ingress) parseInit(m wire.Message) (id string, nodes *roster, err error) {
	body, err := in.reader.decodeInit(m.Body)
	if err != nil {
		return "", nil, err
	}
	nodes, err = in.reader.decodeRoster(body.NodeIDs)
	if err != nil {
		return "", nil, err
	}

	if body.NodeID == "" { // The node takes an empty ID to mean that it has not received init.
		return "", nil, fmt.Errorf("node_id is empty")
	}
	if _, listed := nodes.positions[body.NodeID]; !listed {
		return "", nil, fmt.Errorf("node_ids does not contain the node_id %q", nodelog.Truncate(body.NodeID))
	}
	return body.NodeID, nodes, nil
}

// initialise handles an init message. The first one starts the service. The node acknowledges an identical second init,
// and rejects a different one.
func (in *ingress) initialise(m wire.Message) error {
	id, nodes, err := in.parseInit(m)
	switch {
	case err != nil: // No input terminates the node, so this is no error for the caller.
		in.rejectInit(m, err)
	case !in.initialised:
		return in.startService(m, id, nodes)
	case id == in.node.id && maps.Equal(nodes.positions, in.node.nodes.positions):
		in.node.log.Warn("received the same init again")
		in.acknowledgeInit(m)
	default:
		// The running actors depend on the node's ID and its list of nodes, so neither can change.
		err := fmt.Errorf("this node is already initialised as %s of %d nodes", in.node.id, len(in.node.nodes.ids))
		in.rejectInit(m, err)
	}
	return nil
}

// rejectInit logs an invalid init message and replies to it with error 12.
func (in *ingress) rejectInit(m wire.Message, err error) {
	in.node.log.Error("init refused", zap.String("src", nodelog.Truncate(m.Src)), nodelog.Error(err))
	in.reject(m, Errorf(maelstrom.MalformedRequest, "init: %v", err))
}

// startService handles the first init. If the service fails to start, the sender gets the error and the node exits.
func (in *ingress) startService(m wire.Message, id string, nodes *roster) error {
	n := in.node
	in.prepareNode(&m, id, nodes)

	// The service may hold the reply, and an actor may send it before the service has returned.
	n.initReply = in.initOrigin(m)
	if n.initReply.wantsReply {
		// The ledger lists init, so that an exit fails it if the service holds the reply. It must not expire there,
		// because init has a longer timeout than other requests.
		n.initReply.arrived = kernel.Never
		n.initReply.entry, _ = in.ledger.add(n.initReply, "init", "", nil, nil)
	}
	entry := n.initReply.entry

	if err := in.runService(); err != nil {
		in.ledger.remove(entry)
		in.reject(m, toProtocolError(err))
		return err
	}

	// The service has returned, so its choice of [Node.DecodeAny] is final, and the routes can take it over.
	in.routes.update()
	for _, r := range in.routes.inOrder {
		r.typed.decodeAnyAs(n.anyForm)
		n.tracer.AddRoute(r.typ, r.body, r.typed.unmarshal)
	}
	n.tracer.EndRoutes()

	in.handOver = in.routes.byType[handover.Type]
	delete(in.routes.byType, handover.Type) // No input may reach it.
	in.initialised = true
	n.state().Started = true

	if !n.initHeld {
		// The reply of acknowledgeInit carries no entry, so the stdout actor will not report it to the ledger.
		in.ledger.remove(entry)
		in.acknowledgeInit(m)
	}
	return nil
}

// prepareNode gives the node its identity and its request table.
func (in *ingress) prepareNode(init *wire.Message, id string, nodes *roster) {
	n := in.node
	n.id = id
	n.nodes = nodes.forNode()
	n.state().NodesHash = nodes.fingerprint

	n.setLog(n.log.With(zap.String("node", id)))
	n.state().Log = n.log
	if n.tracer != nil {
		n.startTrace(in.service)
		n.tracer.RecordReceive(init, n.traceTime(), 0)
	}

	table := spawnRPC(n)
	// The service may make calls as soon as it runs. The admitter needs the mailbox as the route of replies.
	n.rpc = rpcTableRef{table}
	in.requestTable = kernel.ActorOf(table)

	n.replyWarning = newWarningToken()
	kernel.SystemOf(n.System).Owned = n.checkState
	kernel.SystemOf(n.System).Ticking = n.checkPeriod
	if in.instruments != nil {
		in.instruments.SetNode(id)
		in.instruments.SetLabels("stdin")
	}
}

// runService calls the service, and checks what it has declared.
func (in *ingress) runService() error {
	n := in.node
	err := callRecovering("service", func() error {
		returned := in.watchService()
		defer returned()
		return nilerror.Normalize(in.service(n))
	})
	if begin := n.state().BeginTrace; begin != nil {
		// The service has not announced its settings, so the trace is still holding back its records.
		begin()
	}

	if err == nil {
		in.limits = limitsOf(n, in.clientTimeout)
		err = n.declared.check()
	}
	if err == nil {
		return nil
	}

	// A panic's value seldom says where it happened, so the error names the line.
	where := ""
	if panicked, ok := errors.AsType[*actor.PanicError](err); ok && panicked.Place != "" {
		where = " at " + panicsite.Short(panicked.Place)
	}
	return fmt.Errorf("node %s cannot start its service%s: %w", n.id, where, err)
}

// callRecovering calls f and returns a panic as an error. An unrecovered panic outside the actors would terminate the
// process before the log is written.
func callRecovering(path string, f func() error) (err error) {
	defer func() {
		if value := recover(); value != nil {
			site := strings.TrimPrefix(panicsite.Here(), " at ")
			err = &actor.PanicError{Path: path, Value: value, Stack: debug.Stack(), Place: site}
		}
	}()
	return f()
}

// acknowledgeInit replies to an init message with init_ok.
func (in *ingress) acknowledgeInit(m wire.Message) {
	in.initOrigin(m).reply("init_ok", nil)
}

// initOrigin returns the information that is needed to reply to the init message m.
func (in *ingress) initOrigin(m wire.Message) *origin {
	return &origin{
		node:       in.node,
		from:       m.Src,
		id:         m.MsgID,
		wantsReply: wantsReply(&m),
		arrived:    in.node.now(),
		source:     in.node.tracer.Source(),
	}
}

// preInitQueue holds the messages that arrived before init, in order.
type preInitQueue struct {
	messages []admission.Message
	bytes    int // total size of the messages' bodies
	// overflowLogged is set once an overflow of the queue has been logged.
	overflowLogged bool
}

// Limits on the size of a preInitQueue.
const (
	maxPreInitMessages = 4096           // maximum number of messages
	maxPreInitBytes    = LineMaxDefault // maximum total size of the message bodies
)

// add queues a message, and reports whether there was space for it.
func (q *preInitQueue) add(m admission.Message, log *zap.Logger) bool {
	// The first body always fits, because Options.LineMax may allow one that is larger than the limit.
	bodyFits := q.bytes == 0 || q.bytes+len(m.Body) <= maxPreInitBytes
	if bodyFits && len(q.messages) < maxPreInitMessages {
		q.messages = append(q.messages, m)
		q.bytes += len(m.Body)
		return true
	}

	if !q.overflowLogged { // A warning for each rejected message could flood the log.
		q.overflowLogged = true
		log.Warn("refused messages: too many wait for init",
			zap.Int("waiting", len(q.messages)), zap.Int("bytes", q.bytes))
	}
	return false
}

// rejection returns the text of the error for a message that the queue has no space for.
func (q *preInitQueue) rejection() string {
	const format = "the node has not received init yet, and %d messages are already waiting for it"
	return fmt.Sprintf(format, len(q.messages))
}
