// Command 7-pace is the last step of the tutorial: a node and the hub exchange one message in each direction per
// window. Acknowledgements are piggybacked on other messages, and a node's message reaches the hub just before the hub
// sends its own.
package main

import (
	"slices"
	"time"

	"github.com/spf13/pflag"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/cli"
	"eddy/cli/service"
	workload "eddy/workload/broadcast"
)

type value struct {
	Message int64 `json:"message" wire:"required"`
}

// items are the values of a link that are not acknowledged, numbered from First.
type items struct {
	First int     `json:"first"`
	Items []int64 `json:"items"`
	Got   int     `json:"got"`      // so many of the other side's values have arrived
	Early int64   `json:"early_ms"` // of the hub: so long before this message the last one came; 0 if none did
}

type values struct {
	Messages []int64 `json:"messages"`
}

const (
	margin   = 10 * time.Millisecond // how early a message should reach the hub
	patience = 4                     // windows until what is not acknowledged is sent again
)

// link is the state of the connection to a neighbour.
type link struct {
	neighbour string
	out       []int64       // values that it has not acknowledged
	acked     int           // values that it has, in all
	sent      int           // of out
	got       int           // values that have arrived from it, in all
	owes      bool          // an acknowledgement
	age       int           // windows since the last message to it
	arrived   time.Duration // when its last message came; of the hub 0 once it has told that
}

// store is the actor. Only its goroutine calls its methods, so it needs no lock.
type store struct {
	self   actor.Self[store]
	node   *node.Node
	window time.Duration
	links  []*link
	known  []int64
	seen   map[int64]bool

	// Only for nodes other than the hub.
	delay time.Duration // from the hub's message to this node's next one
	due   bool          // a beat is on its way
}

func (s *store) read(node.None) (values, error) { return values{s.known}, nil }

func (s *store) broadcast(v value) {
	s.learn(v.Message, "")
	if !s.isHub() {
		s.beatAfter(s.untilBeat(s.self.Elapsed()))
	}
}

func (s *store) batch(r node.Request[items, node.None]) {
	s.take(r.Body, r.From)
	r.Reply(node.None{}) // This sends nothing, because the neighbour expects no reply.
}

// tick runs at the end of each window.
func (s *store) tick() {
	for _, l := range s.links {
		l.age++
		if s.isHub() || l.age >= patience {
			s.flush(l)
		}
	}
}

// beat runs when a message that leaves now reaches the hub just in time.
func (s *store) beat() {
	s.due = false
	s.flush(s.links[0])
}

// isHub reports whether this node is the hub, which is the first node.
func (s *store) isHub() bool { return s.node.ID() == s.node.IDs()[0] }

// learn stores a new value, and queues it for all neighbours except its sender.
func (s *store) learn(v int64, from string) {
	if s.seen[v] {
		return
	}
	s.seen[v] = true
	s.known = append(s.known, v)
	for _, l := range s.links {
		if l.neighbour != from {
			l.out = append(l.out, v)
		}
	}
}

// take handles a message of a neighbour: what it acknowledges, its values, and for a node that is not the hub when to send.
func (s *store) take(m items, from string) {
	l := s.links[slices.IndexFunc(s.links, func(l *link) bool { return l.neighbour == from })]
	if n := m.Got - l.acked; n > 0 {
		l.out, l.acked, l.sent = l.out[n:], l.acked+n, max(0, l.sent-n)
	}
	for i, v := range m.Items {
		if m.First+i == l.got { // else it came before
			l.got++
			s.learn(v, from)
		}
	}
	l.owes = l.owes || len(m.Items) > 0
	l.arrived = s.self.Elapsed()
	if s.isHub() {
		return
	}
	if early := time.Duration(m.Early) * time.Millisecond; early > 0 {
		s.delay = (s.delay + early - margin + s.window) % s.window
	}
	s.beatAfter(s.delay)
}

// flush sends a neighbour all values that it has not acknowledged, if one of them is new. After some windows without a
// message it also repeats old ones, or sends an acknowledgement alone.
func (s *store) flush(l *link) {
	late := l.age >= patience && (len(l.out) > 0 || l.owes)
	if len(l.out) == l.sent && !late {
		return
	}
	b := items{First: l.acked, Items: l.out, Got: l.got}
	if s.isHub() && l.arrived > 0 {
		b.Early = max(1, (s.self.Elapsed() - l.arrived).Milliseconds())
		l.arrived = 0
	}
	s.node.Send(l.neighbour, "batch", b)
	l.sent, l.owes, l.age = len(l.out), false, 0
}

// beatAfter sends the hub this node's next message after a while, unless one is scheduled.
func (s *store) beatAfter(d time.Duration) {
	if !s.due {
		s.due = true
		s.self.After(d, actor.Tick((*store).beat))
	}
}

// untilBeat is how long the next message is to wait. To a hub that has been silent for long it goes at once.
func (s *store) untilBeat(now time.Duration) time.Duration {
	last := s.links[0].arrived
	if now > last+2*s.window {
		return 0
	}
	return (last + s.delay - now + 3*s.window) % s.window
}

// serve spawns the actor and a ticker, and routes the requests.
func serve(window time.Duration) node.Service {
	return func(n *node.Node) error {
		owner := actor.Spawn(n, "store", actor.Own(func(self actor.Self[store]) *store {
			s := &store{self: self, node: n, window: window, seen: map[int64]bool{}}
			for i, id := range n.IDs() {
				if id != n.ID() && (s.isHub() || i == 0) {
					s.links = append(s.links, &link{neighbour: id})
				}
			}
			return s
		}))
		actor.SpawnTicker(n, "ticker", window, actor.Tick((*store).tick), owner)
		node.Acknowledge(n, "topology")
		node.Accept(n, "broadcast", owner, (*store).broadcast)
		node.Handle(n, "batch", owner, actor.To((*store).batch))
		node.Serve(n, "read", owner, (*store).read)
		return nil
	}
}

// flags declares --window, a flag for after --.
func flags(set *pflag.FlagSet) service.Build {
	window := set.Duration("window", 800*time.Millisecond, "between two messages to a node")
	return func() (node.Service, error) { return serve(*window), nil }
}

func main() {
	cli.Main(service.Service{Workload: workload.New(), Short: "Paced batches over a star", Flags: flags})
}
