package services

import (
	"slices"
	"strconv"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/task"
)

type (
	gossip struct {
		Message  *int  `json:"message,omitempty"`
		Messages []int `json:"messages"`
	}
	learn struct {
		values []int
		from   string
		reply  actor.Reply[gossip]
	}
	event struct {
		offer, acked, failed []int
		tick                 bool
	}
	owner struct {
		mistake string
		held    []int
		peers   []string
		links   []actor.Ref[event]
	}
	link struct {
		mistake string
		node    *node.Node
		peer    string
		pending []int
		acks    int
	}
)

func (o *owner) Receive(c *actor.Context[learn], m learn) {
	var fresh []int
	for i, v := range m.values {
		if !slices.Contains(o.held, v) && (o.mistake != "short-batch" || i < 4) {
			o.held, fresh = append(o.held, v), append(fresh, v)
			c.Trace(actor.RecordState, actor.Fact{About: actor.FactLearned, Value: strconv.Itoa(v)})
		}
	}
	if o.mistake == "trims" && slices.Contains(fresh, 60) {
		o.held = o.held[1:]
	}
	for i, l := range o.links {
		if fresh != nil && o.peers[i] != m.from {
			l.Send(event{offer: fresh})
		}
	}
	m.reply.Send(gossip{Messages: o.held})
}

func (l *link) Receive(c *actor.Context[event], e event) {
	if e.acked != nil {
		l.acks++
	}
	switch {
	case l.acks == 3 && (l.mistake == "panic" || l.mistake == "crash" && l.node.ID() == "n1"):
		panic("the third acknowledgement")
	case l.mistake == "ack-clears" && e.acked != nil:
		l.pending = nil
	case l.mistake == "gives-up":
		e.acked = append(e.acked, e.failed...)
	}
	l.pending = slices.DeleteFunc(append(l.pending, e.offer...), func(v int) bool { return slices.Contains(e.acked, v) })
	if sent := slices.Clone(l.pending); e.tick && len(sent) > 0 {
		call := node.Call{Dest: l.peer, Type: "gossip", Fields: gossip{Messages: sent}, Within: 250 * time.Millisecond}
		node.RPC(c, l.node, call, func(a actor.Answer[node.None]) event {
			if a.Err != nil {
				return event{failed: sent}
			}
			return event{acked: sent}
		})
	}
}

// Chain returns a service for broadcast, in which a value passes a request handler, the actor set, and an actor for
// each neighbour, which sends it on a tick. The nodes form a line. The mistake is empty, or one of these:
//
//	ack-clears   a reply makes a neighbour's actor forget all values, including those that it has not sent
//	gives-up     a timeout makes it forget the values of that call
//	panic        it panics at every third reply, and restarts without its values
//	crash        it panics only on n1, which then exits
//	no-ticks     the actor of a node's first neighbour gets no ticks
//	short-batch  the set takes only four values from a message
//	trims        the set forgets its oldest value when it learns the value 60
func Chain(mistake string) node.Service {
	return func(n *node.Node) error {
		set, restarts := owner{mistake: mistake, held: []int{}}, 1000
		if mistake == "crash" {
			restarts = 0
		}
		for i, id := range n.IDs() {
			if distance := i - slices.Index(n.IDs(), n.ID()); distance == 1 || distance == -1 {
				set.peers, set.links = append(set.peers, id), append(set.links, actor.Spawn(n, "peer-"+id, func(*actor.Context[event]) actor.Actor[event] {
					return &link{mistake: mistake, node: n, peer: id}
				}, actor.Restarts(restarts, time.Second)))
			}
		}
		ticked := set.links
		if mistake == "no-ticks" && len(ticked) > 1 {
			ticked = ticked[1:]
		}
		actor.SpawnTicker(n, "ticker", 300*time.Millisecond, event{tick: true}, ticked...)
		to := actor.Spawn(n, "set", func(*actor.Context[learn]) actor.Actor[learn] { return new(set) })
		for _, typ := range []string{"topology", "broadcast", "gossip"} {
			task.Handle(n, typ, func(t *task.Task, g gossip) (node.None, error) {
				if g.Message != nil {
					g.Messages = []int{*g.Message}
				}
				_, err := task.Call(t, to, func(r actor.Reply[gossip]) learn { return learn{g.Messages, t.From(), r} })
				return node.None{}, err
			})
		}
		task.Handle(n, "read", func(t *task.Task, _ node.None) (gossip, error) {
			return task.Call(t, to, func(r actor.Reply[gossip]) learn { return learn{reply: r} })
		})
		return nil
	}
}
