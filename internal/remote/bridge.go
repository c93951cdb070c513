package remote

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
	"github.com/nats-io/nats.go"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
	"eddy/internal/cluster/network"
	"eddy/internal/nodekit/handover"
	"eddy/internal/nodekit/kvservice"
)

const (
	receivedMax      = 1 << 16 // messages queued for a node; NATS drops any more
	inputMax         = 1024    // lines queued for the node's standard input
	inputBatch       = 64 << 10
	requestsMax      = 1024 // requests queued for the key-value services
	storeConcurrency = 64

	// Once outgoingBytesMax bytes are queued for NATS, the node's output waits. If the queue has not moved for
	// stallTimeout, further messages are dropped instead.
	outgoingBytesMax = 8 << 20
	stallTimeout     = time.Second
)

// RunNode connects a node to its cluster and runs until the context is done, the node exits or the server closes the
// connection. The node finishes its pending requests before RunNode returns.
//
// If another process has taken the ID while this one was unreachable, RunNode closes the node's input, discards its
// output, and returns an error.
func (c *Conn) RunNode(ctx context.Context, n Node) (NodeStats, error) {
	if err := n.Validate(); err != nil {
		return NodeStats{}, err
	}

	roundTrip, err := ping(c.nc)
	if err != nil {
		roundTrip = 0 // the server is away, and the gate measures it later
	}
	running, err := c.checkPeers(ctx, &n, roundTrip)
	if err != nil || ctx.Err() != nil {
		return NodeStats{}, err
	}

	incarnation := rand.Text()[:incarnationLength]
	g := newGate(c, n, incarnation, running, roundTrip)
	if err := g.subscribe(); err != nil {
		return NodeStats{}, c.explain(err)
	}

	b := newBridge(c, n, g, incarnation)
	passing, stopGate := context.WithCancel(context.Background())
	defer stopGate()
	go g.run(passing.Done())

	err = b.run(ctx)
	b.leave(stopGate)
	if isClosed(c.closed) {
		err = errors.Join(c.lost(), err)
	}
	return b.stats, err
}

// bridge relays messages between a node's standard streams and its gate. It is owned by the goroutine that calls run.
// It never waits for the node to read, and only briefly for NATS, so the node can always write.
type bridge struct {
	conn *Conn
	Node
	gate      *gate
	waiting   [][]byte    // lines for the node; nothing more is received until they are delivered
	input     chan []byte // lines for the node's input, including replies from the key-value services
	printed   chan [][]byte
	requests  chan wire.Message
	stop      <-chan struct{} // closed to shut down the node's input
	inputDone chan struct{}   // closed once the input has been shut down
	ended     chan error      // receives the result of Node.Run

	outgoing      []*nats.Msg // messages for the gate
	outgoingBytes int
	movedAt       time.Time // when outgoing was last empty, or the gate last took messages from it
	payloadMax    int       // the server's max_payload

	decoder  wire.Decoder
	clients  clients
	partial  map[string]*partial // partly received messages, by sender
	number   int                 // sequence number of the last message sent to a node
	setup    int                 // number of setup requests that have been replied to
	stopping bool                // the requests of clients are rejected
	err      error               // why the node must stop
	logged   map[string]bool
	stats    NodeStats
}

func newBridge(c *Conn, n Node, g *gate, incarnation string) *bridge {
	return &bridge{
		conn:       c,
		Node:       n,
		gate:       g,
		input:      make(chan []byte, inputMax),
		printed:    make(chan [][]byte),
		requests:   make(chan wire.Message, requestsMax),
		inputDone:  make(chan struct{}),
		ended:      make(chan error, 1),
		payloadMax: int(c.nc.MaxPayload()),
		clients:    clients{incarnation: incarnation},
		partial:    map[string]*partial{},
		logged:     map[string]bool{},
	}
}

// run starts the node, and relays its messages until it has exited.
func (b *bridge) run(ctx context.Context) error {
	nodeInput, in := io.Pipe()
	go func() {
		b.ended <- b.Run(nodeInput, lineWriter{b})
		_ = nodeInput.Close()
	}()

	open, closeInput := b.conn.whileOpen(context.WithoutCancel(ctx))
	defer closeInput()
	b.stop = open.Done()
	go b.feed(in)
	go b.serveStore(open)
	if len(b.Setup) > 0 {
		b.deliver(b.clients.setup(), b.Setup[0])
	}

	second := time.NewTicker(time.Second)
	defer second.Stop()
	done := ctx.Done()
	replaced := b.gate.replaced
	for {
		received, input, next := b.inboundCases(open)
		printed, out, batch := b.outboundCases()

		select {
		case messages := <-received:
			for _, m := range messages {
				b.receive(m)
			}
		case out <- batch:
			b.dequeue(len(batch))
		case b.payloadMax = <-b.gate.payloads:
		case err := <-b.gate.failures:
			b.lose("publish", fmt.Sprintf("A message could not be sent to %s: %v.", b.conn.url, err))
		case input <- next:
			b.waiting = b.waiting[1:]
		case lines := <-printed:
			for _, line := range lines {
				b.send(line)
			}
		case text := <-b.conn.events:
			b.Log(text)
		case now := <-second.C:
			b.clients.expire(now)
		case <-replaced:
			replaced = nil
			b.err = b.replacedError()
		case <-done:
			done = nil
			b.beginStop()
		case err := <-b.ended:
			if ctx.Err() == nil && open.Err() == nil {
				err = errors.Join(err, fmt.Errorf("node %s has exited", b.ID))
			}
			closeInput()
			<-b.inputDone
			return errors.Join(b.err, err)
		}

		stopsByClosing := b.stopping && !b.StopsItself
		if b.err != nil || stopsByClosing {
			closeInput()
		}
	}
}

// inboundCases returns the channels on which run may receive messages from the gate and pass the line next to the node.
// A channel is nil while its case is disabled. Both are nil once open is done.
func (b *bridge) inboundCases(open context.Context) (received <-chan []*nats.Msg, input chan<- []byte, next []byte) {
	switch {
	case open.Err() != nil:
		return nil, nil, nil
	case len(b.waiting) > 0:
		return nil, b.input, b.waiting[0]
	}
	return b.gate.in, nil, nil
}

// outboundCases returns the channels on which run may receive the node's output and pass batch to the gate. A channel
// is nil while its case is disabled.
func (b *bridge) outboundCases() (printed <-chan [][]byte, out chan<- []*nats.Msg, batch []*nats.Msg) {
	batch = b.outgoing[:min(len(b.outgoing), gateBatch)]
	if len(batch) > 0 {
		out = b.gate.out
	}
	if b.outgoingBytes < outgoingBytesMax || b.isStalled() {
		printed = b.printed
	}
	return printed, out, batch
}

// beginStop makes the bridge reject further client requests.
func (b *bridge) beginStop() {
	b.stopping = true
	if b.StopsItself {
		b.Log(fmt.Sprintf("Node %s is stopping. Until it has stopped, acknowledged data may be only on this node.",
			b.ID))
	}
}

// replacedError returns the error for a process that has lost its node's ID to another.
func (b *bridge) replacedError() error {
	return fmt.Errorf("another node %s of the cluster %s started at the same time, "+
		"or has replaced this one while it was unreachable. Acknowledged data may remain only on this node: "+
		"keep its disk if you need that data, but do not start it under this ID again", b.ID, b.Cluster)
}

// leave sends the last messages after the node has exited. It replies to every request that has reached this process,
// so that no client has to wait for its timeout.
func (b *bridge) leave(stopGate func()) {
	g := b.gate
	stopped := finishes(func() {
		g.admits() // After an outage, the last replies must wait until the gate opens.
		stopGate()
		<-g.done
	})
	if !stopped {
		b.stats.Lost += len(b.outgoing)
		return
	}

	b.stopping = true
	for range len(g.received) {
		g.inbound = append(g.inbound, <-g.received)
	}
	for _, m := range g.inbound {
		if m.Subject == nodeSubject(b.Cluster, b.ID) {
			b.receive(m)
		}
	}

	for _, c := range b.clients.all {
		b.replyError(c.inbox, c.theirMsgID, maelstrom.Crash,
			"the node exited before it replied: the request may have taken effect")
	}

	g.outbound = slices.Concat(g.outbound, b.outgoing)
	unsent := len(g.outbound)
	flushed := finishes(func() { g.flush() })
	if !flushed || len(g.outbound) > 0 {
		b.stats.Lost += unsent
	}
}

// lineWriter passes the node's output to the bridge.
type lineWriter struct{ bridge *bridge }

// Write expects whole lines, which is how package node writes them.
func (w lineWriter) Write(text []byte) (int, error) {
	w.bridge.printed <- slices.Collect(bytes.Lines(bytes.Clone(text))) // run keeps receiving until the node has exited
	return len(text), nil
}

// feed writes lines to the node's standard input, batching the lines that are queued.
func (b *bridge) feed(in *io.PipeWriter) {
	defer close(b.inputDone)
	defer in.Close()
	var batch []byte
	for {
		select {
		case line := <-b.input:
			batch = append(batch, line...)
		case <-b.stop:
			return
		}

		for more := true; more && len(batch) < inputBatch; {
			select {
			case line := <-b.input:
				batch = append(batch, line...)
			default:
				more = false
			}
		}

		if _, err := in.Write(batch); err != nil {
			return // the node has exited
		}
		batch = batch[:0]
	}
}

// deliver queues a message for the node.
func (b *bridge) deliver(src string, body []byte) {
	b.waiting = append(b.waiting, network.Line(&network.Message{Src: src, Dest: b.ID, Body: body}))
}

// receive handles a message from NATS.
func (b *bridge) receive(m *nats.Msg) {
	sender, fromNode := strings.CutPrefix(m.Subject, nodeSubject(b.Cluster, b.ID)+".")
	if fromNode && sender == helloSender {
		b.checkHello(m)
		return
	}
	if fromNode && m.Header.Get(partHeader) != "" && slices.Contains(b.Nodes, sender) {
		b.receivePart(m, sender)
		return
	}

	body, header, err := parseBody(m.Data)
	switch {
	case err != nil:
		b.reject(m, maelstrom.MalformedRequest, err.Error())
	case fromNode && !slices.Contains(b.Nodes, sender):
		b.reject(m, maelstrom.MalformedRequest, fmt.Sprintf("%s is not a node of the cluster %s", sender, b.Cluster))
	case fromNode:
		b.stats.Received++
		b.deliver(sender, body)
	case header.Type == "init":
		b.reject(m, maelstrom.NotSupported, "clients cannot send init")
	default:
		b.receiveRequest(m, body, header)
	}
}

// receivePart handles one part of a long message. When the last part arrives, it passes the whole message to receive.
func (b *bridge) receivePart(m *nats.Msg, sender string) {
	if b.partial[sender] == nil {
		b.partial[sender] = &partial{}
	}
	body, err := b.partial[sender].add(m)
	switch {
	case err != nil:
		b.reject(m, 0, err.Error())
	case body != nil:
		b.receive(&nats.Msg{Subject: m.Subject, Data: body})
	}
}

// receiveRequest delivers a client's request under the ID of a free client slot.
func (b *bridge) receiveRequest(m *nats.Msg, body []byte, header bodyHeader) {
	if !isInbox(m.Reply) {
		why := fmt.Sprintf("its reply subject is %q: expected a subject below %s or _INBOX", m.Reply, inboxPrefix)
		b.reject(&nats.Msg{Subject: m.Subject}, 0, why)
		return
	}
	if b.stopping {
		b.replyError(m.Reply, header.MsgID, maelstrom.TemporarilyUnavailable, handover.Rejection)
		return
	}

	c := b.clients.open(m.Reply, header.MsgID)
	if c == nil {
		text := fmt.Sprintf("the node has %d open requests", clientsMax)
		b.replyError(m.Reply, header.MsgID, maelstrom.TemporarilyUnavailable, text)
		return
	}

	b.stats.Received++
	b.deliver(c.id, withField(body, "msg_id", fmt.Appendf(nil, "%d", c.msgID)))
}

// isInbox reports whether a subject is a NATS client's inbox. A node must not be tricked into publishing to any other
// subject.
func isInbox(subject string) bool {
	hasPrefix := strings.HasPrefix(subject, inboxPrefix+".") || strings.HasPrefix(subject, nats.InboxPrefix)
	return hasPrefix && !strings.ContainsAny(subject, "*> ")
}

// reject counts an invalid message and replies with an error.
func (b *bridge) reject(m *nats.Msg, code int, why string) {
	b.stats.Refused++
	text := fmt.Sprintf("Rejected a message to %s: %s. Further ones are counted but not logged.", m.Subject, why)
	b.logOnce("refused", text)
	b.replyError(m.Reply, nil, code, why)
}

func (b *bridge) logOnce(key, text string) {
	if !b.logged[key] {
		b.logged[key] = true
		b.Log(text)
	}
}

// send routes a line of the node's output to its destination.
func (b *bridge) send(line []byte) {
	m, err := b.decoder.Decode(line)
	switch {
	case err != nil:
		b.lose("line", fmt.Sprintf("The node printed an invalid message: %v.", err))
	case m.Src != b.ID:
		b.lose("src", fmt.Sprintf("Node %s printed a message with the source %q.", b.ID, m.Src))
	case slices.Contains(b.Nodes, m.Dest):
		b.sendToNode(m)
	case kvservice.Is(m.Dest):
		b.requestService(m)
	case m.Dest == b.clients.setup():
		b.continueSetup(m)
	case wire.IsClient(m.Dest):
		b.sendReply(m)
	default:
		b.lose("dest", fmt.Sprintf("Dropped a message to %q, which is not a node, client or service.", m.Dest))
	}
}

func (b *bridge) sendToNode(m wire.Message) {
	if len(m.Body) > messageMax {
		b.lose("long", fmt.Sprintf("Dropped a message of %d bytes to %s: nodes accept at most %d.",
			len(m.Body), m.Dest, messageMax))
		return
	}

	b.stats.Sent++
	b.number++
	subject := nodeSubject(b.Cluster, m.Dest) + "." + b.ID
	b.enqueue(split(subject, m.Body, b.payloadMax, b.number)...)
}

func (b *bridge) publish(subject string, body []byte) {
	b.enqueue(&nats.Msg{Subject: subject, Data: body})
}

// enqueue queues the parts of one message for the gate.
func (b *bridge) enqueue(parts ...*nats.Msg) {
	if len(b.outgoing) == 0 {
		b.movedAt = time.Now()
	}
	if b.outgoingBytes >= outgoingBytesMax && b.isStalled() {
		b.lose("away", fmt.Sprintf("Messages are dropped while %s is unreachable or too slow.", b.conn.url))
		return
	}

	for _, m := range parts {
		b.outgoingBytes += len(m.Subject) + len(m.Data)
	}
	b.outgoing = append(b.outgoing, parts...)
}

// dequeue removes the messages that the gate has taken.
func (b *bridge) dequeue(count int) {
	for _, m := range b.outgoing[:count] {
		b.outgoingBytes -= len(m.Subject) + len(m.Data)
	}

	b.outgoing = b.outgoing[count:]
	b.movedAt = time.Now()
	if len(b.outgoing) == 0 {
		b.outgoing = nil // release their memory
	}
}

func (b *bridge) isStalled() bool { return time.Since(b.movedAt) >= stallTimeout }

// lose counts a message that cannot be sent.
func (b *bridge) lose(key, why string) {
	b.stats.Lost++
	b.logOnce(key, why+" Further ones are counted but not logged.")
}

// requestService queues a request to a key-value service, or rejects it if too many are waiting.
func (b *bridge) requestService(m wire.Message) {
	b.stats.Requests++
	select {
	case b.requests <- m:
	default:
		line := errorLine(m, maelstrom.TemporarilyUnavailable, "too many requests are waiting for the services")
		if line != nil {
			b.waiting = append(b.waiting, line)
		}
	}
}

// continueSetup sends the next request of the setup.
func (b *bridge) continueSetup(m wire.Message) {
	if m.Type == "error" {
		b.Log(fmt.Sprintf("Node %s replied to setup request %d with %s.", b.ID, b.setup+1, m.Body))
		return
	}

	b.setup++
	if b.setup < len(b.Setup) {
		b.deliver(b.clients.setup(), b.Setup[b.setup])
		return
	}
	b.logOnce("ready", fmt.Sprintf("Node %s of the cluster %s is ready, on %s.", b.ID, b.Cluster, b.conn.url))
}

// sendReply sends a reply to its client, unless the request has expired.
func (b *bridge) sendReply(m wire.Message) {
	c := b.clients.find(m.Dest)
	if c == nil || !m.HasInReplyTo || m.InReplyTo != c.msgID {
		return
	}
	defer func() { c.inbox = "" }()

	body := withField(m.Body, "in_reply_to", c.theirMsgID)
	if len(body) > b.payloadMax {
		b.replaceLongReply(c, m, len(body))
		return
	}

	b.stats.Sent++
	b.publish(c.inbox, body)
}

// replaceLongReply sends a client an error in place of the reply m, whose size exceeds the server's payload limit.
func (b *bridge) replaceLongReply(c *clientSlot, m wire.Message, size int) {
	text := fmt.Sprintf("the reply has %d bytes, but the NATS server accepts %d (its max_payload): raise that limit",
		size, b.payloadMax)
	b.lose("reply", "Sent an error to a client: "+text+".")

	failure := struct {
		Code int `json:"code"`
	}{maelstrom.Crash}
	if m.Type == "error" { // an error keeps its code, which shows the client whether the request took effect
		_ = wire.Unmarshal(m.Body, &failure)
	}
	b.replyError(c.inbox, c.theirMsgID, failure.Code, text)
}

func (b *bridge) replyError(inbox string, msgID wire.Raw, code int, text string) {
	if !isInbox(inbox) {
		return
	}
	body := fmt.Appendf(nil, `{"type":"error","code":%d,"text":%s}`, code, jsontext.AppendString(nil, text))
	b.publish(inbox, withField(body, "in_reply_to", msgID))
}

// bodyHeader holds the fields of a body that the bridge reads.
type bodyHeader struct {
	Type  string   `json:"type" wire:"required"`
	MsgID wire.Raw `json:"-"`
}

// parseBody checks that a text is one JSON object, and puts it on one line.
func parseBody(text []byte) (body []byte, header bodyHeader, err error) {
	if err := wire.Unmarshal(text, &header); err != nil {
		return nil, header, err
	}

	// Unmarshal also accepts a key in another case, but that is not a part of the header.
	hasType := false
	jsontext.EachField(text, func(name string, value []byte) {
		hasType = hasType || name == "type"
		if name == "msg_id" {
			header.MsgID = bytes.Clone(value)
		}
	})
	if !hasType {
		return nil, header, &wire.FieldError{Field: "type", Expected: "a string"}
	}

	if bytes.ContainsAny(text, "\r\n") {
		text, err = wire.AppendCompact(nil, text)
	}
	return text, header, err
}

// withField returns a body with one field set to a value, or without the field if the value is nil.
func withField(body []byte, field string, value []byte) []byte {
	to := make([]byte, 0, len(body)+len(field)+len(value)+8)
	to = append(to, '{')
	add := func(name string, value []byte) {
		if len(to) > 1 {
			to = append(to, ',')
		}
		to = jsontext.AppendString(to, name)
		to = append(to, ':')
		to = append(to, value...)
	}

	jsontext.EachField(body, func(name string, value []byte) {
		if name != field {
			add(name, value)
		}
	})
	if value != nil {
		add(field, value)
	}
	return append(to, '}')
}
