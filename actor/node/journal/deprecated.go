package journal

import (
	"bytes"

	"eddy/actor"
	"eddy/actor/node"
)

// Written is the result of a disk operation. The owner passes it to [Journal.Written].
//
// Deprecated: use [Load], whose journal handles its results itself.
type Written struct{ handle func() }

// Open is like [Replay], but returns all records at once, so the journal must fit in memory.
//
// Deprecated: use [Load].
func Open[M any](n *node.Node, o Options, wrap func(Written) M) (j *Journal[M], records [][]byte, err error) {
	j, err = Replay(n, o, func(_ Position, record []byte) error {
		records = append(records, bytes.Clone(record))
		return nil
	}, wrap)
	return j, records, err
}

// Replay is like [Load], but the owner receives the result of each disk operation as the message that wrap returns, and
// must pass it to [Journal.Written].
//
// Deprecated: use [Load].
func Replay[M any](
	n *node.Node, o Options, replay func(at Position, record []byte) error, wrap func(Written) M,
) (*Journal[M], error) {
	j, err := Load[M](n, o, replay)
	if j != nil {
		j.bare.deliver = func(owner actor.Scope, do func()) { owner.(*actor.Context[M]).After(0, wrap(Written{do})) }
	}
	return j, err
}

// Written handles the result of a disk operation.
//
// Deprecated: use [Load].
func (j *Journal[M]) Written(c *actor.Context[M], w Written) {
	w.handle()
	j.bare.begin(c)
}

// Restarts returns a restart option for the actor that owns j. It allows restarts after a panic only if j is nil.
//
// Deprecated: omit the option. The owner of a journal is never restarted; see [Load].
func (j *Journal[M]) Restarts() actor.Option {
	if j == nil {
		return actor.Restarts(actor.DefaultRestarts, actor.DefaultRestartWindow)
	}
	take(j.bare.ownership.unknown) // The option marks the owner, so other actors with its type of messages may restart.
	return actor.Restarts(0, 0)
}

// CompactBy sets the compaction function, which replaces the records with fewer, equivalent ones. Compaction blocks the
// owning actor while the journal reads all its records.
//
// Deprecated: use [Journal.SnapshotBy] or [Journal.Clean], which run concurrently with appends.
func (j *Journal[M]) CompactBy(compact func(records [][]byte) [][]byte) {
	j.untyped().compactBy(compact)
}

func (j *journal) compactBy(compact func(records [][]byte) [][]byte) {
	if j != nil {
		j.state = func() [][]byte { return compact(j.all()) }
	}
}

// all returns the records of all sealed segments.
func (j *journal) all() (records [][]byte) {
	v := verifier{volume: j.volume, header: j.header, replay: func(_ Position, record []byte) error {
		records = append(records, bytes.Clone(record))
		return nil
	}}

	for _, s := range j.table.sealed {
		r, err := v.segment(s.Segment)
		if err == nil && r.at < s.Bytes {
			err = r.cut(s.Bytes)
		}
		if err != nil {
			panic("journal: " + err.Error())
		}
	}
	return records
}

// Segments is a journal whose Append reports the position of each record.
//
// Deprecated: use [Journal].
type Segments[M any] struct{ *Journal[M] }

// OpenSegments opens a journal. If o.Dir is empty, the returned journal stores nothing.
//
// Deprecated: use [Replay].
func OpenSegments[M any](
	n *node.Node, o Options, replay func(at Position, record []byte) error, wrap func(Written) M,
) (*Segments[M], error) {
	j, err := Replay(n, o, replay, wrap)
	return &Segments[M]{j}, err
}

// Append is equivalent to [Journal.AppendAt].
func (s *Segments[M]) Append(c *actor.Context[M], record []byte, then func(at Position, err error)) {
	s.AppendAt(c, record, then)
}
