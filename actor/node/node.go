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
	List []byte // elements of the list that ends Data, which lacks them; see [Simulated.ShareLists]

	departure *departure // nil without a trace
}

// Service spawns the actors of a node and declares its routes. It runs when init has arrived, before any other message
// is handled. An error is the reply to init, and ends the node.
type Service func(n *Node) error

// Node is a Maelstrom node: a system of actors with its input and output. Services spawn their actors on it.
//
// The goroutine that reads the input owns the table of routes. Everything else never changes, so any actor may use a
// Node.
type Node struct {
	*actor.System
	id     string
	nodes  *roster // all nodes of the cluster; nil before init
	log    *zap.Logger
	disk   Disk
	output output
	rpc    requests
	routes map[string]route
	tracer *tracer // nil without a trace
	lists  int     // see [Simulated.ShareLists]
	user   user    // set by For

	// now is Elapsed for readings that no actor sees, and that a recording therefore leaves out.
	now      func() time.Duration
	recorded bool      // the node is being recorded or replayed
	observed *observed // nil unless the node is simulated

	answerWithin time.Duration
	initReply    *origin // while the service is built
	initHeld     bool
}

// output is a Ref to the actor that writes lines. It is an interface because every service would compile the methods of a
// Ref in a Node again.
type output interface{ Send(Line) actor.Delivery }

// ID returns the node's id, such as n1.
func (n *Node) ID() string { return n.id }

// IDs returns the ids of all nodes, including this one, in the same order on each node. Callers must not change it.
func (n *Node) IDs() []string { return n.nodes.ids }

// Place returns the index of a node in IDs; ok is false if id is not a node.
func (n *Node) Place(id string) (place int, ok bool) {
	place, ok = n.nodes.place[id]
	return place, ok
}

// Disk returns the node's disk, or nil if it has none.
func (n *Node) Disk() Disk { return n.disk }

// HoldInit delays the reply to init until the returned function is called. It is for services that cannot serve clients
// before their nodes have met. Only a [Service] may call it. The returned function must be called well within the 10 s
// that a node has for its reply; later calls do nothing.
func (n *Node) HoldInit() (reply func()) {
	o := n.initReply
	n.initHeld = true
	return func() {
		if o != nil {
			o.arrived = n.now() // init may take longer than a request of a client
			o.answer("init_ok", nil)
		}
		o = nil
	}
}

// Log returns the node's log. After [Node.For], its lines name the node, the actor and, in a full trace, the message that
// the actor is handling, so that eddy trace shows them at their place.
func (n *Node) Log() *zap.Logger { return n.log }

// AnswerWithin sets how long clients wait for a reply. The default is 5 s. The node drops later replies, because
// Maelstrom stops reading a node that writes to a closed client. Only a [Service] may call it.
//
// The time counts from when the node reads the request. The node cannot know how long the request was in the pipe
// before, for example while the process was stopped.
func (n *Node) AnswerWithin(client time.Duration) { n.answerWithin = client - answerMargin }

const (
	// clientTimeout is how long Maelstrom's clients wait, except those of lin-kv.
	clientTimeout = 5 * time.Second
	// answerMargin is the time for a reply to reach its client.
	answerMargin = 100 * time.Millisecond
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

// For returns the node for use by one actor, in whose constructor it is called: a trace then knows the cause of the
// messages that this actor sends, and its log lines say who wrote them.
func (n *Node) For(c interface{ Source() actor.Source }) *Node {
	own := *n
	own.user = c
	own.log = n.log.WithOptions(zap.WrapCore(func(core zapcore.Core) zapcore.Core {
		if of, placed := core.(placedCore); placed {
			core = of.Core // of the actor for which n is
		}
		return placedCore{core, &own}
	}))
	return &own
}

// user is the context of an actor that uses the node.
type user interface{ Source() actor.Source }

// write sends a line. from is its origin for a trace, or nil.
func (n *Node) write(h wire.Header, fields any, from *actor.Source) actor.Delivery {
	if h.Dest == "" {
		panic("node: " + h.Type + " without a destination") // Maelstrom would stop reading this node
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
