package journal_test

import (
	"strings"
	"testing"
	"time"

	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/journal"
	"eddy/actor/node/nodetest"
)

// chore is a message for an actor that cannot be a journal's owner, because it is not a [task].
type chore func(*actor.Context[chore])

// family is a node with a journal, whose actors a test spawns.
type family struct {
	*nodetest.Cluster
	journal  *journal.Journal[task]
	owner    actor.Ref[task]
	starts   int              // number of calls of the owner's constructor
	relative actor.Ref[chore] // an actor that is not the owner
}

func newFamily(t *testing.T, seed uint64, dir string, spawn func(*family, *node.Node)) *family {
	f := &family{}
	f.Cluster = nodetest.Empty(t, seed, func(n *node.Node) (err error) {
		f.journal, err = journal.Load[task](n, journal.Options{Dir: dir, Holds: "test"},
			func(journal.Position, []byte) error { return nil })
		spawn(f, n)
		return err
	})

	f.IDs = []string{"n0"}
	f.AllowPanics = true
	f.Options.Log = zap.NewNop()
	f.StartAll()
	f.Run(time.Second)
	return f
}

func newTaskRunner(*actor.Context[task]) actor.Actor[task] {
	return actor.Func[task](func(c *actor.Context[task], do task) { do(c) })
}

func (f *family) spawnOwner(s actor.Scope, options ...actor.Option) {
	f.owner = actor.Spawn(s, "owner", func(c *actor.Context[task]) actor.Actor[task] {
		f.starts++
		if c.Restarts() == 0 && f.relative == (actor.Ref[chore]{}) {
			f.relative = spawnRelative(c, nil, actor.Restarts(0, 0))
		}
		return newTaskRunner(c)
	}, options...)
}

// spawnRelative spawns an actor whose constructor calls children, unless that is nil.
func spawnRelative(s actor.Scope, children func(actor.Scope), options ...actor.Option) actor.Ref[chore] {
	return actor.Spawn(s, "relative", func(c *actor.Context[chore]) actor.Actor[chore] {
		if children != nil {
			children(c)
		}
		return actor.Func[chore](func(c *actor.Context[chore], do chore) { do(c) })
	}, options...)
}

func (f *family) append(c *actor.Context[task]) { f.journal.Append(c, []byte("a"), func(error) {}) }

func (f *family) panicInOwner() { f.owner.Send(func(*actor.Context[task]) { panic("injected") }) }
func (f *family) panicInRelative() {
	f.relative.Send(func(*actor.Context[chore]) { panic("injected") })
}

// waysToRestart are the failures that would restart or replace the owner, if it had no journal.
var waysToRestart = map[string]struct {
	spawn func(*family, *node.Node)
	fail  func(*family)
}{
	"own panic": {func(f *family, n *node.Node) { f.spawnOwner(n) }, (*family).panicInOwner},
	"large budget": {func(f *family, n *node.Node) {
		backoff := actor.Backoff(time.Millisecond, time.Second)
		f.spawnOwner(n, actor.Restarts(100, time.Second), backoff, actor.OnDemand())
	}, (*family).panicInOwner},
	"child": {func(f *family, n *node.Node) { f.spawnOwner(n) }, (*family).panicInRelative},
	"sibling": {func(f *family, n *node.Node) {
		f.relative = spawnRelative(n, nil, actor.OneForAll())
		f.spawnOwner(n, actor.OneForAll(), actor.Restarts(0, 0))
	}, (*family).panicInRelative},
	"escalation to the parent": {func(f *family, n *node.Node) {
		spawnRelative(n, func(s actor.Scope) { f.spawnOwner(s, actor.Restarts(0, 0)) })
	}, (*family).panicInOwner},
	"parent": {func(f *family, n *node.Node) {
		f.relative = spawnRelative(n, func(s actor.Scope) { f.spawnOwner(s) })
	}, (*family).panicInRelative},
	"grandparent": {func(f *family, n *node.Node) {
		f.relative = spawnRelative(n, func(s actor.Scope) {
			spawnRelative(s, func(s actor.Scope) { f.spawnOwner(s) })
		})
	}, (*family).panicInRelative},
	"parent's sibling": {func(f *family, n *node.Node) {
		f.relative = spawnRelative(n, nil, actor.OneForAll())
		actor.Spawn(n, "parent", func(c *actor.Context[int]) actor.Actor[int] {
			f.spawnOwner(c)
			return actor.Func[int](func(*actor.Context[int], int) {})
		}, actor.OneForAll())
	}, (*family).panicInRelative},
	"owner ends alone": {func(f *family, n *node.Node) {
		f.spawnOwner(n, actor.Restarts(0, 0), actor.EndsAlone())
	}, (*family).panicInOwner},
	"parent ends alone": {func(f *family, n *node.Node) {
		f.relative = spawnRelative(n, func(s actor.Scope) { f.spawnOwner(s) }, actor.Restarts(0, 0), actor.EndsAlone())
	}, (*family).panicInRelative},
}

func TestFailureThatWouldRestartTheOwnerTerminatesTheNode(t *testing.T) {
	for name, way := range waysToRestart {
		for _, when := range []string{"before", "during", "after"} {
			for seed := range uint64(8) {
				f := newFamily(t, seed, "simulated", way.spawn)
				if when != "before" {
					f.owner.Send(f.append)
				}
				if when == "after" {
					f.Run(time.Second)
				}
				way.fail(f)
				f.Run(time.Minute)

				err := f.Nodes["n0"].Err()
				if f.starts != 1 || err == nil || !strings.Contains(err.Error(), "injected") {
					t.Errorf("%s, %s the first append, seed %d: %d starts and the error %v, want 1 and the panic",
						name, when, seed, f.starts, err)
				}
			}
		}
	}
}

func TestErrorExplainsWhyTheOwnerIsNotRestarted(t *testing.T) {
	f := newFamily(t, 1, "simulated", waysToRestart["grandparent"].spawn)
	f.panicInOwner()
	f.Run(time.Minute)
	if err := f.Nodes["n0"].Err(); err == nil || strings.Count(err.Error(), "journal's owner") != 1 {
		t.Errorf("got %v, want an error that mentions the journal's owner once", err)
	}
}

func TestOwnerOfNilJournalRestarts(t *testing.T) {
	f := newFamily(t, 1, "", waysToRestart["own panic"].spawn)
	f.owner.Send(f.append)
	f.panicInOwner()
	f.Run(time.Minute)
	if err := f.Nodes["n0"].Err(); err != nil || f.starts != 2 {
		t.Errorf("%d starts and the error %v, want 2 and none", f.starts, err)
	}
}

func TestOtherActorsStillRestart(t *testing.T) {
	var twin actor.Ref[task]
	f := newFamily(t, 1, "simulated", func(f *family, n *node.Node) {
		f.relative = spawnRelative(n, nil)
		twin = actor.Spawn(n, "twin", newTaskRunner)
		f.spawnOwner(n)
	})

	f.panicInRelative()
	f.owner.Send(f.append) // Only the first append shows that the twin is not the owner.
	f.Run(time.Second)
	twin.Send(func(*actor.Context[task]) { panic("injected") })
	f.Run(time.Minute)
	if err := f.Nodes["n0"].Err(); err != nil {
		t.Errorf("the node failed with %v", err)
	}
}

func TestSecondActorThatAppendsTerminatesTheNode(t *testing.T) {
	var shards actor.Group[task]
	f := newFamily(t, 1, "simulated", func(_ *family, n *node.Node) {
		shards = actor.SpawnShards(n, "shards", newTaskRunner, actor.Shards(2))
	})

	shards[0].Send(f.append)
	f.Run(time.Second)
	shards[0].Stop()
	f.Run(time.Second)
	if err := f.Nodes["n0"].Err(); err != nil {
		t.Fatalf("the stop of the owner has terminated the node: %v", err)
	}

	shards[1].Send(f.append)
	f.Run(time.Minute)
	if err := f.Nodes["n0"].Err(); err == nil || !strings.Contains(err.Error(), "belongs to another actor") {
		t.Errorf("got %v, want an error about the second actor", err)
	}
}
