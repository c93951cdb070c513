package node

import (
	"bytes"
	"strings"
	"time"

	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/internal/kernel"
	"eddy/actor/node/internal/tracing"
	"eddy/actor/node/wire"
	"eddy/internal/actorkit/schedule"
	"eddy/internal/base/jsontext"
	"eddy/internal/nodekit/handover"
	"eddy/internal/nodekit/nodestate"
)

// Line is a line of output: its destination, and its bytes including the line feed.
type Line struct {
	Dest string
	Data []byte
	List []byte // elements omitted from the list at the end of Data; see [Simulated.ShareLists]

	departure *tracing.Departure // nil if the node is not traced
	reply     clientReply        // zero unless the line is a reply to a client
	cost
}

// MessageType returns the type in the line's body, under which traces and metrics list the line.
func (l Line) MessageType() string {
	_, body, _ := bytes.Cut(l.Data, []byte(`,"body":`))
	typ, _ := jsontext.Text(jsontext.Field(body, "type"))
	return typ
}

// cost tells a simulator whether a line takes service time.
type cost = kernel.Cost

// Service spawns the actors of a node and declares its routes. It runs when init arrives, before any other message is
// handled, so it must return: leave periodic or endless work to an actor. If it returns an error, the node sends that
// as its reply to init and exits.
type Service func(n *Node) error

// Node is a Maelstrom node: a system of actors with its input and output. Services spawn their actors on it.
//
// A Node changes only until its service has returned, so any actor may use it.
type Node struct {
	*actor.System
	shared
	id                 string
	nodes              *roster     // all nodes of the cluster; nil before init
	log                *zap.Logger // for the runtime's own lines
	serviceLog         *zap.Logger // see Log
	disk               Disk        // nil if the node has no disk
	output             output
	rpc                rpcTable // tracks outstanding RPCs
	declared           *declarations
	tracer             *tracing.Tracer // nil if the node is not traced
	minSharedListBytes int             // size from which a list is passed in Line.List; 0 means never
	owner              actorContext    // the actor that uses this copy of the Node; set by For

	// now reads the same clock as Elapsed, but its results are not recorded for replay. Use it only where the time does
	// not affect the behaviour of an actor.
	now          func() time.Duration
	recorded     bool             // the node is being recorded or replayed
	observations *observations    // nil unless the node is simulated
	control      schedule.Control // nil unless the node is simulated

	anyForm      wire.AnyForm // see DecodeAny
	replyWarning warningToken // see warnOfDiscardedReply
	mistakes     mistakes

	// These fields carry reports from the actors to the owner of the admitter; see signals.go.
	listener replyListener // nil in a replay
	replied  repliedRequests
	statuses chan *handover.Status // the service's replies to an orderly stop

	replyTimeout time.Duration // replies to client requests older than this are dropped, if clients wait
	noTimeout    chan struct{} // see clientsWait
	initReply    *origin       // the sender of init, for HoldInit; used only while the service starts
	initHeld     bool          // the service has called HoldInit
}

// newNode returns a node that has not received init. The caller must set its output.
func newNode(sys *actor.System, log *zap.Logger, tracer *tracing.Tracer, lineMax int) *Node {
	state := &nodestate.State{
		LineMax: lineMax,
		Margin:  func(time.Duration) time.Duration { return deadlineMargin },

		Finishing: make(chan struct{}),
	}
	n := &Node{
		System:       sys,
		shared:       nodestate.Share(state),
		rpc:          rpcTableRef{},
		declared:     &declarations{routes: newDeclaredRoutes()},
		anyForm:      wire.AnyStandard,
		mistakes:     newMistakes(),
		tracer:       tracer,
		now:          sys.Elapsed,
		statuses:     make(chan *handover.Status, 1),
		replyTimeout: clientTimeout - replyMargin,
		noTimeout:    make(chan struct{}),
	}
	n.setLog(log)
	state.CheckReply = n.checkReply
	return n
}

// shared refers to the part of a node that Eddy's other packages use; see package nodestate.
type shared = nodestate.Shared

func (n *Node) state() *nodestate.State { return nodestate.Of(n) }

// output is a Ref to the actor that writes lines. It is an interface to reduce build time: with a field of the generic
// type Ref, every package that uses Node would instantiate the methods of Ref again.
type output interface{ Send(Line) actor.Delivery }

// ID returns the node's id, such as n1.
func (n *Node) ID() string { return n.id }

// IDs returns the IDs of all nodes, including this one, in the same order on each node. Callers must not modify the
// slice; use slices.Clone. Each node has its own, except in a simulation of more than 2,000 nodes.
func (n *Node) IDs() []string { return n.nodes.ids }

// Place returns the index of id in [Node.IDs], and reports whether id is a node of the cluster.
func (n *Node) Place(id string) (index int, ok bool) {
	index, ok = n.nodes.positions[id]
	return index, ok
}

// Disk returns the node's disk, or nil if it has none.
func (n *Node) Disk() Disk { return n.disk }

// HoldInit delays the reply to init until the returned function is called. It is for services that cannot serve clients
// until their nodes have contacted each other. Only a [Service] may call it. The returned function must be called well
// before the 10 s timeout for init expires. Calling it again does nothing. If the node exits first, init gets error 13.
func (n *Node) HoldInit() (reply func()) {
	o := n.initReply
	n.initHeld = true
	return func() {
		if o != nil {
			o.arrived = n.now() // Init has a longer timeout than a client's request.
			o.reply("init_ok", nil)
		}
		o = nil
	}
}

// Log returns the node's logger. Each line names the node. In a full trace it also names the actor and the message that
// the actor is handling, so that eddy trace can show the line next to that message. Without a full trace, a line names
// the actor only if the node comes from [Node.For].
//
// Any message and any key may be used. A field named level, time, event, node, actor, cause, record or runtime is
// written with the prefix field_, because those keys describe the line itself.
func (n *Node) Log() *zap.Logger { return n.serviceLog }

// Send sends a message to another node, and does not retry. The receiver discards its reply. See [wire.AppendMessage]
// for fields. They may also be a whole body that has been received, whose type, msg_id and in_reply_to are then left
// out.
//
// If dest is empty or the fields cannot be encoded, Send returns [actor.Dropped]. The node logs that as a panic, which
// fails a test, but the caller continues.
func (n *Node) Send(dest, typ string, fields any) actor.Delivery {
	if strings.HasSuffix(typ, "_ok") {
		n.replyWarning.take() // The program sends its own acknowledgements, so it needs no warning.
	}

	n.checkFields(fields)

	var from *actor.Source
	if n.tracer != nil {
		if sender := n.actor(); sender != nil {
			source := sender.Source()
			from = &source
		}
	}

	var m encodedMessage
	header := wire.Header{Src: n.id, Dest: dest, Type: typ}
	if err := n.isolate("send", typ, func() { m = n.encode(header, fields) }); err != nil {
		return actor.Dropped
	}
	return n.output.Send(n.newLine(&m, from))
}

// For returns a copy of the node whose log lines name one actor even if the node is not traced. Call it in the actor's
// constructor, with its Context. A full trace does not need it: it finds the actor behind each message and log line.
func (n *Node) For(c interface{ Source() actor.Source }) *Node {
	clone := *n
	clone.owner = c
	clone.nameActorInLog()
	return &clone
}

// actor returns the actor that is using the node, or nil if that is unknown.
func (n *Node) actor() actorContext {
	if c, ok := n.tracer.Running().(actorContext); ok { // It precedes the owner, which may have shared its copy.
		return c
	}
	return n.owner
}

// actorContext is the context of an actor that uses the node.
type actorContext interface{ Source() actor.Source }

// write sends a message of the runtime to the output. If from is not nil, the trace records it as the cause of the
// message.
func (n *Node) write(h wire.Header, fields any, from *actor.Source) actor.Delivery {
	m := n.encode(h, fields)
	return n.output.Send(n.newLine(&m, from))
}

// encodedMessage is a message that has been encoded, but not yet recorded as output.
type encodedMessage struct {
	dest     string
	typ      string
	fields   any
	line     []byte // without the line feed
	list     []byte // the elements of a long list
	elements []byte // the same, if the line leaves them out
}

// encode encodes a message, and has no other effect. It panics if the message cannot be sent, so fields that come from
// the program need [Node.isolate].
func (n *Node) encode(h wire.Header, fields any) encodedMessage {
	if h.Dest == "" {
		panic("node: message of type " + h.Type + " has no destination") // Maelstrom would stop reading from this node.
	}

	var list, elements []byte
	if _, empty := fields.(None); empty {
		fields = nil // This is encoded without reflection.
	} else if l, ok := fields.(wire.Lister); ok && n.minSharedListBytes > 0 {
		name, encoded := l.List()
		if len(encoded) >= n.minSharedListBytes {
			list = encoded
			if n.tracer == nil { // A trace needs the whole line.
				elements = encoded
				fields = wire.Encoded(`"` + name + `":[]`)
			}
		}
	}

	line, err := appendMessage(make([]byte, 0, initialLineCapacity), &h, fields)
	if err != nil {
		panic("node: encode " + h.Type + " to " + h.Dest + ": " + err.Error())
	}
	if _, isList := fields.(wire.Lister); !isList && list == nil { // A shared list must stay the last field.
		line = n.addFingerprint(line, h.Dest)
	}
	return encodedMessage{dest: h.Dest, typ: h.Type, fields: fields, line: line, list: list, elements: elements}
}

// newLine records a message as output, and returns its line. from is its cause, or nil.
func (n *Node) newLine(m *encodedMessage, from *actor.Source) Line {
	n.Output(m.line)
	if n.observations != nil {
		n.observations.addLine(n.now(), m.line, m.list)
	}

	out := Line{Dest: m.dest, Data: append(m.line, '\n'), List: m.elements}
	if n.tracer != nil {
		out.departure = n.tracer.NewDeparture(m.typ, m.fields, from, n.traceTime())
	}
	return out
}

// initialLineCapacity is the initial capacity, in bytes, of the buffer into which an output line is encoded.
const initialLineCapacity = 160
