package journal

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/internal/nodekit/disk"
	"eddy/internal/nodekit/limits"
	"eddy/internal/nodekit/nodestate"
)

// Journal is the journal of an actor whose messages have type M. It belongs to that actor. A nil Journal stores
// nothing, and calls completion callbacks immediately.
//
// The records are stored in files of bounded length, called segments, and are appended to the newest one. The time and
// memory for an append do not depend on the length of the journal, and no append waits while old segments are cleaned
// or replaced. A separate index file lists the segments and their lengths. If a listed segment is missing or shorter,
// the node does not start.
type Journal[M any] struct{ bare *journal }

// journal is the part of a [Journal] that does not depend on the owner's message type, so that it is compiled only
// once. Its methods take the owner as an [actor.Scope].
type journal struct {
	ownership ownership

	core    core // writes to the active segment
	table   table
	actors  actors
	written func(owner actor.Scope) // set by OnWrite

	volume      volume
	header      Header
	cleaning    bool
	state       func() [][]byte // returns the records of a snapshot; nil if there are no snapshots
	snapshotMin int64
	floor       int64 // length of the journal after the last snapshot
}

// untyped returns nil for a nil Journal.
func (j *Journal[M]) untyped() *journal {
	if j == nil {
		return nil
	}
	return j.bare
}

// Position identifies a record by its segment and offset. Later records in a segment have higher positions. No record
// has position 0.
type Position uint64

const offsetBits = 40

func positionOf(segment uint32, offset int64) Position {
	return Position(segment)<<offsetBits | Position(offset)
}

// Segment returns the number of the segment.
func (p Position) Segment() uint32 { return uint32(p >> offsetBits) }

func (p Position) offset() int64 { return int64(p & (1<<offsetBits - 1)) }

// Load opens a node's journal, and calls replay for each record, oldest first. The record is valid only during the
// call. If the node has no directory (see [Options.Dir]), Load returns a nil Journal.
//
// A [node.Service] calls Load before it spawns the owner. Load blocks on the disk, which is acceptable there because
// the node has not replied to init yet.
//
// The owner is never restarted, whatever its options, since it would lose all state that was added after Load. Instead,
// its failure terminates the node, and so does one that would restart it with its parent or a sibling. The next start
// replays all records. The owner is the actor that first appends a record or cleans a segment. Until then, every actor
// whose messages have type M is treated as the owner. Afterwards, such a call by another actor terminates the node.
//
// A node has at most one journal, so that all its records have one order and share their syncs. A second call returns
// an error, and creates no file. The example shows how a group of shards uses one journal.
func Load[M any](n *node.Node, o Options, replay func(at Position, record []byte) error) (*Journal[M], error) {
	j, err := load(n, o, reflect.TypeFor[M](), replay)
	if j == nil { // A nil Journal, not one around a nil journal, stands for a service without a disk.
		return nil, err
	}
	return &Journal[M]{j}, nil
}

func load(
	n *node.Node, o Options, messages reflect.Type, replay func(at Position, record []byte) error,
) (*journal, error) {
	var err error
	o.Dir, err = nodestate.Of(n).JournalDir(o.Dir)
	if o.Dir == "" || err != nil {
		return nil, err
	}
	// This check precedes the opening of the disk, so that a second call creates no file.
	if first := nodestate.Of(n).Journal; first != "" {
		return nil, fmt.Errorf("a node can have only one journal, and %s has already loaded %s: "+
			"let one actor own that journal and write for the others, as the example of journal.Load shows for shards",
			n.ID(), first)
	}

	d, err := o.volume(n)
	if err != nil {
		return nil, err
	}
	j := &journal{
		volume:      d,
		header:      Header{Node: n.ID(), Holds: o.Holds, Format: o.Format},
		table:       table{limit: cmp.Or(o.SegmentBytes, int64(limits.SegmentBytes.Get()))},
		snapshotMin: cmp.Or(o.SnapshotBytes, int64(limits.SnapshotBytes.Get())),
	}

	opening := opening{verifier: verifier{volume: d, header: j.header, options: o}, node: n, nodes: storedNodes(n)}
	number := 0
	opening.replay = func(at Position, record []byte) error {
		number++
		if err := replay(at, record); err != nil {
			return fmt.Errorf("record %d of the journal of %s: %w", number, n.ID(), err)
		}
		return nil
	}
	if o.Bug == SkipLast {
		opening.replay = withoutLast(opening.replay)
	}
	list, err := opening.open()
	if err != nil { // No actor owns the disk yet, so it must be closed here, which unlocks it.
		return nil, errors.Join(err, d.Close())
	}

	size := j.table.fill(list.Segments, list.Synced)
	j.core = core{name: d.Name(), segment: j.table.active, size: size, waitingMax: limits.JournalQueue.Get()}
	j.ownership = newOwnership(n, messages)
	j.actors = spawnActors(n, o, d, list)
	nodestate.Of(n).Journal = cmp.Or(d.Name(), o.Dir)
	return j, nil
}

// storedNodes returns the nodes of the cluster if the service's records depend on them, and otherwise nil.
func storedNodes(n *node.Node) []string {
	if nodestate.Of(n).Terms.Stored {
		return n.IDs()
	}
	return nil
}

// volume returns the node's own disk if it has one, and otherwise opens the files in Dir.
func (o Options) volume(n *node.Node) (volume, error) {
	first := n.Disk()
	if first == nil {
		return disk.OpenFor(n, o.Dir, n.ID())
	}
	if d, many := first.(volume); many {
		return d, nil
	}
	return disk.Bundle(first) // A disk with only one file keeps all segments in that file.
}

// Append writes a record after the records of earlier calls. The callback then runs in the owner's goroutine. It
// receives nil once the record is durable, or an error that is suitable for [node.Request.Fail]. The caller must not
// modify the record afterwards.
func (j *Journal[M]) Append(c *actor.Context[M], record []byte, then func(error)) {
	j.untyped().append(c, record, func(_ Position, err error) { then(err) })
}

// AppendBy is like [Journal.Append], but encodes the record lazily: it calls encode only if j is not nil.
func (j *Journal[M]) AppendBy(c *actor.Context[M], encode func() []byte, then func(error)) {
	if j == nil {
		then(nil)
		return
	}
	j.Append(c, encode(), then)
}

// AppendAt is like [Journal.Append], but also reports the record's position, for use with [Fetch].
func (j *Journal[M]) AppendAt(c *actor.Context[M], record []byte, then func(at Position, err error)) {
	j.untyped().append(c, record, then)
}

func (j *journal) append(owner actor.Scope, record []byte, then func(at Position, err error)) {
	if j == nil {
		then(0, nil)
		return
	}
	j.ownership.use(owner)
	j.core.add(record, then)
	j.begin(owner)
}

// After registers a callback that runs once all records appended so far have been written. The callback receives the
// error of the last record, even if that was rejected or has failed earlier, or nil if that record is durable. If no
// record is pending, it runs immediately.
//
// An earlier record may have failed although the last one is durable. Only its own callback reports that.
func (j *Journal[M]) After(then func(error)) {
	if j == nil {
		then(nil)
		return
	}
	j.bare.core.after(then)
}

// Failed returns the error that made the journal reject all further records, or nil.
func (j *Journal[M]) Failed() error {
	if j == nil {
		return nil
	}
	return j.bare.core.failed
}

// SnapshotBy sets the function that returns a snapshot: records that reproduce exactly the owner's durable state.
// Whenever the journal has grown to twice its length after the last snapshot, it calls state in the owner's goroutine
// and writes the records in the background. They then replace all earlier segments.
func (j *Journal[M]) SnapshotBy(state func() [][]byte) {
	if j != nil {
		j.bare.state = state
	}
}

// OnWrite sets a function that the journal calls in the owner's goroutine after each disk operation, once the callbacks
// of all its records have run.
func (j *Journal[M]) OnWrite(do func(c *actor.Context[M])) {
	if j != nil {
		j.bare.written = func(owner actor.Scope) { do(owner.(*actor.Context[M])) }
	}
}

// handle runs result, which processes the result of a disk operation, and then starts the next operations.
func (j *journal) handle(owner actor.Scope, result func()) {
	result()
	j.begin(owner)
	if j.written != nil {
		j.written(owner)
	}
}

// begin starts the next write and the next change to the segments, unless one is already in progress.
func (j *journal) begin(owner actor.Scope) {
	if j.core.failed != nil {
		// The contents of the disk are unknown, so no file is changed until the node restarts.
		return
	}

	// Waiting until the journal has doubled keeps the cost of snapshots proportional to the appended bytes. A snapshot
	// is a change of the segments, so the table must allow one.
	snapshotDue := j.state != nil && j.table.mayChange() && j.table.size(j.core.size) > max(j.snapshotMin, 2*j.floor)

	// Segments rotate only between writes, when the callbacks of all written records have run. The owner's state then
	// matches the sealed segments exactly, so a snapshot of it can replace them.
	if !j.core.busy && (snapshotDue || j.core.size >= j.table.limit) {
		j.rotate(owner, snapshotDue)
	}

	// If the next segment was not ready for the rotation, this creates it. Its result leads to another call of begin.
	if next, ok := j.table.nextChange(j.core.size, snapshotDue); ok {
		j.beginChange(owner, next)
	}

	if w, ok := j.core.next(); ok {
		j.actors.write(owner, w, func(err error) {
			j.handle(owner, func() { j.core.done(err) })
		})
	}
}

// rotate moves on to the next segment, if that is ready, and then starts a snapshot if one is due.
func (j *journal) rotate(owner actor.Scope, snapshotDue bool) {
	if !j.table.rotate(j.core.size) {
		return
	}
	j.core.segment = j.table.active
	j.core.size = int64(len(j.header.segment(j.table.active))) // The new segment has only its header.

	if snapshotDue {
		j.beginChange(owner, j.table.snapshot(j.state()))
	}
}

// beginChange passes a change to the keeper, and its result to the table.
func (j *journal) beginChange(owner actor.Scope, next change) {
	next.synced = j.table.lengths(next.list, j.core.size)
	j.actors.applyChange(owner, next, func(size int64, err error) {
		j.handle(owner, func() {
			j.table.finishChange(next, size, j.core.size, err)
			if next.snapshot != 0 {
				// This holds after a failure too, so that the snapshot is not tried again until the journal has
				// doubled.
				j.floor = j.table.size(j.core.size)
			}
		})
	})
}
