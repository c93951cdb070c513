package journal

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"eddy/actor"
	"eddy/actor/internal/logcore"
	"eddy/actor/node"
	"eddy/internal/nodekit/disk"
)

type job struct {
	write
	done   actor.Reply[written]
	synced bool // set by the writer when the virtual time of the sync has passed
}

// written is the reply to a job.
type written struct{}

// writer is the actor that writes and syncs records. It receives one write at a time.
type writer struct {
	node    *node.Node
	volume  volume
	segment uint32
	file    *disk.File // the open file of that segment
	closing closing
	latency time.Duration
	bug     Bug

	// These are the synced lengths of the last two segments. The list has those of the earlier ones, because a rotation
	// needs a new list.
	previous, synced Sealed
}

// timed is a disk whose syncs take virtual time.
type timed interface {
	Latency(mean time.Duration, rng *rand.Rand) time.Duration
}

func (w *writer) Receive(c *actor.Context[job], j job) {
	// On a simulated disk, each job arrives twice: first for the append, and then, from a timer, for the sync.
	if !j.synced {
		if err := w.append(j); err != nil {
			w.fail(j, err)
			return
		}
		if w.bug == AckBeforeSync {
			j.done.Send(written{})
			j.done = actor.Reply[written]{} // The sync must not reply again.
		}
		if d, simulated := w.volume.(timed); simulated {
			// Virtual time passes only between messages. A kill in that time finds the batch written but not durable.
			j.synced = true
			c.After(d.Latency(w.latency, c.Rand()), j)
			return
		}
	}

	if err := w.file.Sync(); err != nil && w.bug != IgnoreSyncError {
		w.fail(j, err)
		return
	}
	w.synced = Sealed{j.segment, j.size + int64(len(j.data))}
	j.done.Send(written{})
}

func (w *writer) append(j job) error {
	if j.segment != w.segment { // This is the first write since the start, or since the owner has rotated the segments.
		if err := w.rotate(j.segment); err != nil {
			return err
		}
	}
	if size := w.file.Size(); size != j.size {
		// The batch would get another offset than its checksum covers, so no start could read it.
		return fmt.Errorf("%s has %d bytes instead of %d: another program has changed it", w.file.Name(), size, j.size)
	}

	if err := w.file.Append(j.data); err != nil {
		return w.undo(j, err)
	}
	return nil
}

func (w *writer) rotate(segment uint32) error {
	f, err := w.volume.Beside(suffixOf(segment))
	if err != nil {
		return errors.New(err.Error()) // Hide ErrDiskFull, because this error is permanent.
	}

	if w.file != nil {
		err = w.file.Close()
	}
	w.file = f
	w.segment = segment
	w.previous = w.synced
	return err
}

// undo truncates the partial write that a full disk has left. If that fails, the error is permanent.
func (w *writer) undo(j job, err error) error {
	if undone := w.file.Truncate(j.size); undone != nil {
		// The errors are not wrapped, because the core would take ErrDiskFull to mean that nothing was written.
		return fmt.Errorf("%v; cannot truncate the partial write: %v", err, undone)
	}
	return err
}

// Stopped closes the disk, so that the same process can open it again.
func (w *writer) Stopped() {
	if w.file != nil {
		_ = w.file.Close() // Every acknowledged record has been synced.
	}
	w.closing.leave(closingPart{written: []Sealed{w.previous, w.synced}})
}

func (w *writer) fail(j job, err error) {
	logcore.Runtime(w.node.Log()).Error("the journal cannot be written: " + err.Error())
	j.done.Fail(err)
}
