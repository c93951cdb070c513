package methods

import (
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/task"
)

type item struct{ Value int }

type counter struct{ total int }

func (c *counter) increment() { c.total++ }

type set struct {
	held    []int
	seen    map[int]bool
	last    [2]item
	inline  counter
	pointed *counter
}

func newSet(actor.Self[set]) *set {
	return &set{seen: map[int]bool{}, pointed: new(counter)}
}

func (s set) add(i item) {
	s.held = append(s.held, i.Value) // want `set.add has a value receiver, so it assigns to the field held .*: declare the receiver as \(s \*set\)`
}

func (s set) tick()                        { s.last[0].Value++ }                // want `value receiver.* field last`
func (s set) count(item)                   { s.inline.increment() }             // want `value receiver.* field total`
func (s set) answered(string, item)        { s.reset() }                        // want `value receiver.* field held`
func (s set) take(item) (item, error)      { s.held = nil; return item{}, nil } // want `value receiver`
func (s set) helper()                      { s.held = nil }                     // want `value receiver` `nothing uses set.helper`
func (s *set) reset()                      { s.held = nil }
func (s set) emptied() set                 { s.held = nil; return s }
func (s set) read(node.None) (item, error) { return item{len(s.held)}, nil }

func (s set) throughReferences(i item) {
	s.seen[i.Value] = true
	s.held[0] = i.Value
	s.pointed.total++
	s.pointed.increment()
}

type request = node.Request[item, node.None]

func (s *set) silent(r request)   { s.seen[r.Body.Value] = r.From != "" } // want `silent never replies`
func (s *set) oneWay(r request)   { s.seen[r.Body.Value] = true }
func (s *set) replies(r request)  { r.Reply(node.None{}) }
func (s *set) passesOn(r request) { s.replies(r) }

type link struct {
	self     actor.Self[link]
	node     *node.Node
	owner    actor.Ref[actor.Method[set]]
	acked    map[int]bool
	lazy     map[int]bool
	onlyRead map[int]bool
	optional *node.Node
}

func newLink(actor.Self[link]) *link {
	return &link{} // want `field self, which link.send uses` `field node,` `field owner,` `field acked,`
}

func (l *link) send() {
	l.self.After(time.Second, actor.Tick((*link).send))
	l.node.Send("n1", "write", item{})
	l.owner.Send(actor.To((*set).add)(item{}))
	l.acked[1] = l.onlyRead[1]

	if l.optional != nil {
		l.optional.ID()
	}
	if len(l.lazy) == 0 {
		l.lazy = map[int]bool{}
	}
	l.lazy[1] = true
}

var add = actor.To((*set).add)

func serve(n *node.Node) error {
	owner := actor.Spawn(n, "set", actor.Own(newSet))
	actor.Spawn(n, "link", actor.Own(newLink))
	node.Accept(n, "count", owner, (*set).count)
	node.Accept(n, "references", owner, (*set).throughReferences)
	node.Serve(n, "read", owner, (*set).read)
	node.Handle(n, "add", owner, actor.To((*set).silent))
	node.Handle(n, "write", owner, actor.To((*set).oneWay))
	node.Handle(n, "gossip", owner, actor.To((*set).oneWay))
	node.Handle(n, "cas", owner, actor.To((*set).replies))
	node.Handle(n, "broadcast", owner, actor.To((*set).passesOn))
	task.Handle(n, "take", func(t *task.Task, i item) (item, error) { return task.Ask(t, owner, (*set).take, i) })

	owner.Send(add(item{}))
	add(item{})                               // want `actor.To only builds the message for set.add, which is never sent`
	actor.To((*set).add)(item{})              // want `never sent`
	actor.With((*set).answered, "n1")(item{}) // want `actor.With only builds`
	actor.Tick((*set).tick)                   // want `actor.Tick only builds`
	return nil
}

type tally struct {
	self            actor.Self[tally]
	own, last, lost int
	base            int
}

func (t *tally) add(i item) { t.own += i.Value; t.lost = 0 }

// These methods compute their results in the copy.
func (t tally) sum(i item) (item, error)    { t.own += i.Value; return item{t.own}, nil }
func (t tally) offset(i item) (item, error) { t.base += i.Value; return item{t.base}, nil }

func (t tally) next(item) (item, error)  { t.last++; return item{t.last}, nil } // want `value receiver.* field last`
func (t tally) other(item) (item, error) { t.lost++; return item{t.own}, nil }  // want `value receiver.* field lost`

func (t *tally) gossip()     {} // want `nothing uses tally.gossip, .*actor.SpawnTicker`
func (t *tally) merge(item)  {} // want `nothing uses tally.merge, .*route a type`
func (t *tally) size() int   { return t.own }
func (t *tally) Exported()   {}
func (t *tally) implements() {}

var _ interface{ implements() } = (*tally)(nil)

const timeout = 500

func (t *tally) wait() {
	again := actor.Tick((*tally).wait)
	t.self.After(100, again) // want `the duration 100 has no unit, so it is 100ns`
	t.self.After(0, again)
	t.self.After(time.Nanosecond, again)
	t.self.After(timeout*time.Millisecond, again)
	_ = node.Call{Within: timeout}                                // want `the duration timeout has no unit`
	actor.SpawnTicker(t.self, "slow", 2000, again, t.self.Self()) // want `2000 has no unit`
	actor.SpawnTicker(t.self, "fast", 200, again, t.self.Self())  // The node warns of this one.
}

func serveTally(n *node.Node) {
	owner := actor.Spawn(n, "tally", actor.Own(func(s actor.Self[tally]) *tally { return &tally{self: s, base: 1} }))
	node.Accept(n, "a", owner, (*tally).add)
	node.Serve(n, "b", owner, (*tally).sum)
	node.Serve(n, "c", owner, (*tally).offset)
	node.Serve(n, "d", owner, (*tally).next)
	node.Serve(n, "e", owner, (*tally).other)
}
