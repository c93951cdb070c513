package node

import (
	"fmt"
	"runtime/debug"
	"slices"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/node/wire"
)

type initBody struct {
	NodeID  string   `json:"node_id" wire:"required"`
	NodeIDs wire.Raw `json:"node_ids" wire:"required"`
}

func (in *ingress) readInit(m wire.Message) (id string, nodes *roster, err error) {
	body, err := in.reader.init(m.Body)
	if err != nil {
		return "", nil, err
	}
	if nodes, err = in.reader.list(body.NodeIDs); err != nil {
		return "", nil, err
	}
	if body.NodeID == "" {
		return "", nil, fmt.Errorf("a node ID is empty")
	}
	if _, listed := nodes.positions[body.NodeID]; !listed {
		return "", nil, fmt.Errorf("node_ids does not contain the node_id %q", clip(body.NodeID))
	}
	return body.NodeID, nodes, nil
}

// initialise handles an init message. The first one starts the service and then dispatches the queued messages. The
// node acknowledges an identical second init, and rejects a different one.
func (in *ingress) initialise(m wire.Message) error {
	id, nodes, err := in.readInit(m)
	switch {
	case err != nil:
		in.rejectInit(m, err)
	case !in.ready:
		return in.begin(m, id, nodes)
	case id == in.node.id && slices.Equal(nodes.ids, in.node.nodes.ids):
		in.node.log.Warn("received the same init again")
		in.acknowledge(m)
	default:
		in.rejectInit(m, fmt.Errorf("this node is already initialised as %s of %d nodes", in.node.id, len(in.node.nodes.ids)))
	}
	return nil
}

func (in *ingress) rejectInit(m wire.Message, err error) {
	in.node.log.Error("init refused", zap.String("src", clip(m.Src)), errorField(err))
	in.reject(m, Errorf(maelstrom.MalformedRequest, "init: %v", err))
}

// begin handles the first init. If the service fails to start, the sender gets the error and the node exits.
func (in *ingress) begin(m wire.Message, id string, nodes *roster) error {
	in.node.id, in.node.nodes = id, nodes
	if in.node.tracer != nil {
		in.node.tracer.name(in.node)
		in.node.tracer.arrives(&m, in.node.now())
	}
	in.node.rpc = requestsRef{spawnRPC(in.node)}
	in.node.initReply = in.initReply(m)
	if err := recovered("service", func() error { return in.service(in.node) }); err != nil {
		err = fmt.Errorf("node %s cannot start its service: %w", id, err)
		in.reject(m, errorFor(err))
		return err
	}
	in.ready = true
	if !in.node.initHeld {
		in.acknowledge(m)
	}
	for _, w := range in.waiting.messages {
		in.dispatch(w.message, w.arrived)
	}
	in.waiting = queue{}
	return nil
}

// recovered calls f and returns a panic as an error. An unrecovered panic outside the actors would terminate the
// process before the log is written.
func recovered(path string, f func() error) (err error) {
	defer func() {
		if value := recover(); value != nil {
			err = &actor.PanicError{Path: path, Value: value, Stack: debug.Stack()}
		}
	}()
	return f()
}

func (in *ingress) acknowledge(m wire.Message) {
	in.initReply(m).reply("init_ok", nil)
}

func (in *ingress) initReply(m wire.Message) *origin {
	return &origin{node: in.node, from: m.Src, id: m.MsgID, wantsReply: wantsReply(m), arrived: in.node.now(), source: in.node.tracer.source()}
}

// queue holds the messages that arrived before init, in order.
type queue struct {
	messages []waiting
	bytes    int // total size of the messages' bodies
	// rejected is set once an overflow of the queue has been logged.
	rejected bool
}

// waiting is a queued message. The client's timeout is counted from the time at which it was read.
type waiting struct {
	message wire.Message
	arrived time.Duration
}

// Limits of the queue.
const (
	waitingMax      = 4096           // messages
	waitingBytesMax = LineMaxDefault // total size of the bodies
)

// wait queues a message until init, or rejects it if the queue is full.
func (in *ingress) wait(m wire.Message) {
	q := &in.waiting
	if len(q.messages) < waitingMax && (q.bytes == 0 || q.bytes+len(m.Body) <= waitingBytesMax) {
		q.messages = append(q.messages, waiting{m, in.node.now()})
		q.bytes += len(m.Body)
		return
	}
	if !q.rejected {
		q.rejected = true
		in.node.log.Warn("refused messages: too many wait for init", zap.Int("waiting", len(q.messages)), zap.Int("bytes", q.bytes))
	}
	in.reject(m, Errorf(maelstrom.TemporarilyUnavailable, "the node has not received init yet, and %d messages are already waiting for it", len(q.messages)))
}
