package journal

import (
	"cmp"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/internal/nodekit/limits"
	"eddy/internal/nodekit/nodestate"
)

// actors is the interface to the journal's own actors, which block on the disk so that the owner does not have to. It
// is an interface because otherwise each package that uses a [Journal] would compile the methods of their Refs again.
type actors interface {
	write(owner actor.Scope, w write, then func(error))
	applyChange(owner actor.Scope, c change, then func(snapshotBytes int64, err error))
	// scan returns a function that reads the next piece of a segment.
	scan(owner actor.Scope, segment Sealed) (next func(then func(piece, error)))
	fetch(by actor.Asker[[][]byte], at []Position)
}

type refs struct {
	writer actor.Ref[job]
	keeper actor.Ref[changeRequest]
	reader actor.Ref[reading]
}

// spawnActors passes the disk to the journal's actors. The last of them to terminate closes it.
func spawnActors(n *node.Node, o Options, d volume, list listFile) refs {
	const actorCount = 3
	users := newUsers(d, actorCount)
	closing := closing{node: n, users: users, first: make(chan closingPart, 1)}

	// The writer and the keeper get one job at a time. The reader gets as many as the program asks for.
	whenReadsQueue := actor.Grow
	if nodestate.Of(n).RetriesReads {
		whenReadsQueue = actor.Reject
	}

	return refs{
		writer: actor.Spawn(n, "journal", func(*actor.Context[job]) actor.Actor[job] {
			latency := cmp.Or(o.SyncLatency, syncLatencyDefault)
			return &writer{node: n, volume: d, closing: closing, latency: latency, bug: o.Bug}
		}, actor.Restarts(0, 0), actor.WhenFull(actor.Reject)),
		keeper: actor.Spawn(n, "journal-segments", func(*actor.Context[changeRequest]) actor.Actor[changeRequest] {
			return &keeper{node: n, volume: d, closing: closing, header: list.Header, list: &list}
		}, actor.Restarts(0, 0), actor.WhenFull(actor.Reject)),
		reader: actor.Spawn(n, "journal-records", func(*actor.Context[reading]) actor.Actor[reading] {
			return &recordReader{volume: d, users: users}
		}, actor.Restarts(0, 0), actor.Capacity(limits.JournalReads.Get()), actor.WhenFull(whenReadsQueue)),
	}
}

func (r refs) write(owner actor.Scope, w write, then func(error)) {
	actor.AskFor(owner, r.writer, diskTimeout, func(done actor.Reply[written]) job { return job{write: w, done: done} },
		func(a actor.Answer[written]) { then(a.Err) })
}

func (r refs) applyChange(owner actor.Scope, c change, then func(int64, error)) {
	actor.AskFor(owner, r.keeper, diskTimeout,
		func(done actor.Reply[int64]) changeRequest { return changeRequest{c, done} },
		func(a actor.Answer[int64]) { then(a.Value, a.Err) })
}

func (r refs) scan(owner actor.Scope, segment Sealed) func(then func(piece, error)) {
	s := &scan{segment: segment.Segment, size: segment.Bytes}
	return func(then func(piece, error)) {
		actor.AskFor(owner, r.reader, diskTimeout, func(done actor.Reply[piece]) reading { return scanning{s, done} },
			func(a actor.Answer[piece]) { then(a.Value, a.Err) })
	}
}

func (r refs) fetch(by actor.Asker[[][]byte], at []Position) {
	actor.AskBy(by, r.reader, diskTimeout, func(done actor.Reply[[][]byte]) reading { return fetching{at, done} })
}
