package node

import (
	"time"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"

	"eddy/actor"
	"eddy/actor/node/wire"
)

// Line is a line of output: its destination, and its bytes including the line feed.
type Line struct {
	Dest string
	Data []byte
	List []byte // elements omitted from the list at the end of Data; see [Simulated.ShareLists]

	departure *departure // nil if the node is not traced
}

// Service spawns the actors of a node and declares its routes. It runs when init arrives, before any other message is
// handled. If it returns an error, the node sends that as its reply to init and exits.
type Service func(n *Node) error

// Node is a Maelstrom node: a system of actors with its input and output. Services spawn their actors on it.
//
// The goroutine that reads the input owns the routing table. Everything else is immutable, so any actor may use a Node.
type Node struct {
	*actor.System
	id     string
	nodes  *roster // all nodes of the cluster; nil before init
	log    *zap.Logger
	disk   Disk
	output output
	rpc    requests
	routes map[string]route
	tracer *tracer // nil if the node is not traced
	lists  int     // see [Simulated.ShareLists]
	user   user    // the actor that this copy belongs to; set by For

	// now reads the same clock as Elapsed. It is for readings that no actor sees, which a recording therefore leaves
	// out.
	now      func() time.Duration
	recorded bool      // the node is being recorded or replayed
	observed *observed // nil unless the node is simulated

	replyTimeout time.Duration
	initReply    *origin // the sender of init, for HoldInit; used only while the service starts
	initHeld     bool
}

// output is a Ref to the actor that writes lines. It is an interface because a Ref in Node would make every service
// compile the Ref's methods again.
type output interface{ Send(Line) actor.Delivery }

// ID returns the node's id, such as n1.
func (n *Node) ID() string { return n.id }

// IDs returns the IDs of all nodes, including this one, in the same order on each node. Callers must not modify the
// slice.
func (n *Node) IDs() []string { return n.nodes.ids }

// Place returns the index of a node in IDs; ok is false if id is not a node.
func (n *Node) Place(id string) (place int, ok bool) {
	place, ok = n.nodes.positions[id]
	return place, ok
}

// Disk returns the node's disk, or nil if it has none.
func (n *Node) Disk() Disk { return n.disk }

// HoldInit delays the reply to init until the returned function is called. It is for services that cannot serve clients
// until their nodes have contacted each other. Only a [Service] may call it. The returned function must be called well
// before the 10 s timeout for init expires. Calling it again does nothing.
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

// Log returns the node's logger. On a Node returned by [Node.For], each line names the node, the actor and, in a full
// trace, the message that the actor is handling, so that eddy trace can show the line next to that message.
func (n *Node) Log() *zap.Logger { return n.log }

// AnswerWithin sets the clients' timeout, which is how long they wait for a reply. The default is 5 s. The node drops
// later replies, because Maelstrom stops reading from a node that writes to a closed client. Only a [Service] may call
// it.
//
// The timeout is counted from when the node reads the request. The node cannot measure how long the request spent in
// the pipe before that, for example while the process was paused.
func (n *Node) AnswerWithin(client time.Duration) { n.replyTimeout = client - replyMargin }

const (
	// clientTimeout is the timeout of Maelstrom's clients in all workloads except lin-kv.
	clientTimeout = 5 * time.Second
	// replyMargin is the time allowed for a reply to reach its client.
	replyMargin = 100 * time.Millisecond
)

// Send sends a message to another node. It expects no reply and does not retry. See [wire.AppendMessage] for fields.
// Send panics if dest is empty or the fields cannot be encoded.
func (n *Node) Send(dest, typ string, fields any) actor.Delivery {
	var from *actor.Source
	if n.tracer != nil && n.user != nil {
		now := n.user.Source()
		from = &now
	}
	return n.write(wire.Header{Src: n.id, Dest: dest, Type: typ}, fields, from)
}

// For returns a copy of the node for use by one actor. Call it in the actor's constructor, with its Context. A trace
// then records the cause of each message that the actor sends, and the actor's log lines name the actor.
func (n *Node) For(c interface{ Source() actor.Source }) *Node {
	own := *n
	own.user = c
	own.log = n.log.WithOptions(zap.WrapCore(func(core zapcore.Core) zapcore.Core {
		if of, placed := core.(actorCore); placed {
			core = of.Core // Unwrap the previous actor's logger.
		}
		return actorCore{core, &own}
	}))
	return &own
}

// user is the context of an actor that uses the node.
type user interface{ Source() actor.Source }

// write sends a line. from is its origin for a trace, or nil.
func (n *Node) write(h wire.Header, fields any, from *actor.Source) actor.Delivery {
	if h.Dest == "" {
		panic("node: " + h.Type + " without a destination") // Maelstrom would stop reading from this node.
	}
	var list, elements []byte
	if l, is := fields.(wire.Lister); is && n.lists > 0 {
		if name, long := l.List(); len(long) >= n.lists {
			if list = long; n.tracer == nil { // A trace needs the whole line.
				elements, fields = long, wire.Encoded(`"`+name+`":[]`)
			}
		}
	}
	line, err := wire.AppendMessage(make([]byte, 0, lineHint), h, fields)
	if err != nil {
		panic("node: encode " + h.Type + " to " + h.Dest + ": " + err.Error())
	}
	if n.Output(line); n.observed != nil {
		n.observed.wrote(n.now(), line, list)
	}
	out := Line{Dest: h.Dest, Data: append(line, '\n'), List: elements}
	if n.tracer != nil {
		out.departure = n.tracer.departs(h.Type, fields, from, n.now())
	}
	return n.output.Send(out)
}

// lineHint is the initial capacity for a line.
const lineHint = 160
