package journal

import (
	"cmp"
	"errors"
	"fmt"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/internal/disk"
)

// Journal is the journal of an actor with messages of type M. It belongs to that actor. A nil Journal stores nothing,
// and calls the functions that wait for the disk at once.
//
// Its records are in files of a bounded length, which are called segments. They go to the newest. Memory and time of an
// append do not depend on the length of the journal, and no append waits while old segments are cleaned or replaced. The
// first file of the disk lists the segments: a node finds all of them, or refuses to start.
type Journal[M any] struct{ bare *journal }

// journal is a [Journal] that does not know the type of its owner's messages, and so is compiled once. It gets the owner
// as a [actor.Scope].
type journal struct {
	core    core // of the active segment
	table   table
	actors  actors
	written func(owner actor.Scope)            // of OnWrite
	deliver func(owner actor.Scope, do func()) // brings a result to the owner as a message: see Replay; nil for AskFor alone

	volume      volume
	header      Header
	cleaning    bool
	state       func() [][]byte // for snapshots
	snapshotMin int64
	floor       int64 // the length after the last snapshot
}

// untyped returns nil for a nil Journal.
func (j *Journal[M]) untyped() *journal {
	if j == nil {
		return nil
	}
	return j.bare
}

// Position is where a record is. Later records of a segment have higher positions. 0 is none.
type Position uint64

const offsetBits = 40

func positionOf(segment uint32, offset int64) Position {
	return Position(segment)<<offsetBits | Position(offset)
}

// Segment returns the number of the segment.
func (p Position) Segment() uint32 { return uint32(p >> offsetBits) }

func (p Position) offset() int64 { return int64(p & (1<<offsetBits - 1)) }

// Load opens the journal of a node, and calls replay for each record, oldest first. The record is valid during the call
// only. Without a directory Load returns nil.
//
// A [node.Service] calls Load before it spawns the owner: Load waits for the disk, and the node has not replied to init
// yet. The owner must not be restarted after a panic, since that would lose the state that is not in the records
// replayed here.
func Load[M any](n *node.Node, o Options, replay func(at Position, record []byte) error) (*Journal[M], error) {
	j, err := load(n, o, replay)
	if j == nil {
		return nil, err
	}
	return &Journal[M]{j}, nil
}

func load(n *node.Node, o Options, replay func(at Position, record []byte) error) (*journal, error) {
	if o.Dir == "" {
		return nil, nil
	}
	d, err := o.volume(n)
	if err != nil {
		return nil, err
	}
	j := &journal{
		volume: d, header: Header{Node: n.ID(), Holds: o.Holds, Format: o.Format},
		table: table{limit: cmp.Or(o.SegmentBytes, SegmentBytesDefault)}, snapshotMin: cmp.Or(o.SnapshotBytes, snapshotBytesDefault),
	}
	number := 0
	size, err := (&opening{scope: n, volume: d, header: j.header, options: o, real: n.Disk() == nil, replay: func(at Position, record []byte) error {
		number++
		if err := replay(at, record); err != nil {
			return fmt.Errorf("record %d of the journal of %s: %w", number, n.ID(), err)
		}
		return nil
	}}).open(&j.table)
	if err != nil {
		return nil, errors.Join(err, d.Close())
	}
	j.core = core{name: d.Name(), segment: j.table.active, size: size, waitingMax: waitingMax}
	j.actors = spawnActors(n, o, d, j.header)
	return j, nil
}

// volume returns the node's disk: files in Dir, unless the node has one.
func (o Options) volume(n *node.Node) (volume, error) {
	first := n.Disk()
	if first == nil {
		return disk.OpenFor(n, o.Dir, n.ID())
	}
	if d, many := first.(volume); many {
		return d, nil
	}
	return disk.Bundle(first)
}

// Restarts is an option for the owner: without a journal it may be restarted after a panic.
func (j *Journal[M]) Restarts() actor.Option {
	if j == nil {
		return actor.Restarts(actor.DefaultRestarts, actor.DefaultRestartWindow)
	}
	return actor.Restarts(0, 0)
}

// Append writes a record after those of earlier calls. It calls then in a handler of the owner: with nil when the
// record is durable, or with an error for [node.Request.Fail]. The caller must not change the record any more.
func (j *Journal[M]) Append(c *actor.Context[M], record []byte, then func(error)) {
	j.untyped().append(c, record, func(_ Position, err error) { then(err) })
}

// AppendBy is [Journal.Append] for a record that is encoded only if there is a journal.
func (j *Journal[M]) AppendBy(c *actor.Context[M], encode func() []byte, then func(error)) {
	if j == nil {
		then(nil)
		return
	}
	j.Append(c, encode(), then)
}

// AppendAt is [Journal.Append] for an owner that keeps the positions of its records, to [Fetch] them.
func (j *Journal[M]) AppendAt(c *actor.Context[M], record []byte, then func(at Position, err error)) {
	j.untyped().append(c, record, then)
}

func (j *journal) append(owner actor.Scope, record []byte, then func(at Position, err error)) {
	if j == nil {
		then(0, nil)
		return
	}
	j.core.add(record, then)
	j.begin(owner)
}

// After calls then when every record appended before is durable, or with the error of the last one. If no record waits,
// it calls then at once.
func (j *Journal[M]) After(then func(error)) {
	if j == nil {
		then(nil)
		return
	}
	j.bare.core.after(then)
}

// Failed is the error that made the journal refuse all further records; nil if there was none.
func (j *Journal[M]) Failed() error {
	if j == nil {
		return nil
	}
	return j.bare.core.failed
}

// SnapshotBy sets the function that returns the owner's state: records that make the durable state, and no more. When
// the journal has become twice as long as after the last snapshot, it calls state in the owner's handler, and writes the
// records beside the work. They then replace all segments before.
func (j *Journal[M]) SnapshotBy(state func() [][]byte) {
	if j != nil {
		j.bare.state = state
	}
}

// OnWrite sets a function that the journal calls in a handler of the owner after each result of the disk, when the
// functions of all records in it were called.
func (j *Journal[M]) OnWrite(do func(c *actor.Context[M])) {
	if j != nil {
		j.bare.written = func(owner actor.Scope) { do(owner.(*actor.Context[M])) }
	}
}

// handle handles a result of the disk.
func (j *journal) handle(owner actor.Scope, result func()) {
	if j.deliver != nil {
		j.deliver(owner, result)
		return
	}
	result()
	j.begin(owner)
	if j.written != nil {
		j.written(owner)
	}
}

// begin begins the next write and the next change of the segments, unless they are in progress.
func (j *journal) begin(owner actor.Scope) {
	if j.core.failed != nil {
		return
	}
	due := j.state != nil && !j.table.busy && j.table.size(j.core.size) > max(j.snapshotMin, 2*j.floor)
	if !j.core.busy && (due || j.core.size >= j.table.limit) && j.table.turn(j.core.size) {
		j.core.segment, j.core.size = j.table.active, int64(len(j.header.segment(j.table.active)))
		if due {
			j.change(owner, j.table.snapshot(j.state()))
		}
	}
	if next, any := j.table.change(j.core.size, due); any {
		j.change(owner, next)
	}
	w, any := j.core.next()
	if !any {
		return
	}
	j.actors.write(owner, w, func(err error) { j.handle(owner, func() { j.core.done(err) }) })
}

func (j *journal) change(owner actor.Scope, next change) {
	j.actors.change(owner, next, func(size int64, err error) {
		j.handle(owner, func() {
			j.table.changed(next, size, j.core.size, err)
			if next.snapshot != 0 {
				j.floor = j.table.size(j.core.size)
			}
		})
	})
}
