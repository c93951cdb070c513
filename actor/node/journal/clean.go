package journal

import (
	"cmp"
	"slices"

	"eddy/actor"
)

// Sealed returns the segments that will never be written again, oldest first.
func (j *Journal[M]) Sealed() []Sealed {
	if j == nil {
		return nil
	}
	return slices.Clone(j.bare.table.sealed)
}

// Clean compacts a sealed segment: it copies the records that are still needed to the end of the journal, and then
// deletes the segment. It reads the segment in chunks, concurrently with other appends.
//
// The function alive reports whether a record is still needed. It runs in the owner's goroutine and may append other
// records, such as a summary. The function moved is called with the new position once the copy is durable. The record
// is valid only during these calls.
//
// Clean returns false if the segment is not sealed, or another segment is being cleaned. If the disk is full, or a
// record that alive appends is rejected, cleaning stops and the segment is kept.
func (j *Journal[M]) Clean(
	c *actor.Context[M], segment uint32,
	alive func(at Position, record []byte) bool, moved func(from, to Position, record []byte),
) bool {
	return j.untyped().clean(c, segment, alive, moved)
}

func (j *journal) clean(
	owner actor.Scope, segment uint32,
	alive func(at Position, record []byte) bool, moved func(from, to Position, record []byte),
) bool {
	if j == nil {
		return false
	}
	j.ownership.use(owner)

	sealed, isSealed := j.table.find(segment)
	if j.cleaning || j.core.failed != nil || !isSealed {
		return false
	}

	j.cleaning = true
	j.cleanBy(owner, segment, j.actors.scan(owner, sealed), alive, moved)
	return true
}

// cleanBy reads the next piece of a segment and cleans it.
func (j *journal) cleanBy(
	owner actor.Scope, segment uint32, read func(func(piece, error)),
	alive func(Position, []byte) bool, moved func(from, to Position, record []byte),
) {
	read(func(next piece, failed error) {
		j.handle(owner, func() {
			// The owner learns a new position only once the copy is durable. Until then, the old one remains valid.
			before := j.core.rejected
			for _, r := range next.records {
				if !alive(r.at, r.record) {
					continue
				}
				j.core.again(r.record, func(to Position, err error) {
					if err == nil {
						moved(r.at, to, r.record)
					}
				})
			}
			rejected := j.core.rejected > before // The function alive has appended a record to a full queue.

			// Waiting for the copies keeps the segment until they are durable. It also bounds the queue, because copies
			// are exempt from its limit.
			j.core.drained(func(err error) {
				switch {
				case rejected || cmp.Or(failed, err) != nil:
					// Something that the segment holds may have no durable copy or summary, so the segment stays.
					j.cleaning = false
				case next.last:
					j.cleaning = false
					j.table.drop(segment)
				default:
					j.cleanBy(owner, segment, read, alive, moved)
				}
			})
		})
	})
}
