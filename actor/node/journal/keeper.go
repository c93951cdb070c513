package journal

import (
	"errors"
	"io"
	"slices"

	"eddy/actor"
	"eddy/actor/internal/logcore"
	"eddy/actor/node"
	"eddy/internal/nodekit/disk"
	"eddy/internal/nodekit/limits"
)

// volume is a disk that can hold further files next to its first one.
type volume interface {
	node.Disk
	io.ReaderAt
	io.Closer
	Size() int64
	Create(suffix string, p []byte) error
	Link(suffix string) error
	Beside(suffix string) (*disk.File, error)
	Remove(suffix string) error
	Suffixes() ([]string, error)
}

// changeRequest asks the keeper to apply a change. The reply is the length of the snapshot, if the change has one.
type changeRequest struct {
	change
	done actor.Reply[int64]
}

// keeper is the actor that creates and removes segments, so that no append waits for it.
type keeper struct {
	node    *node.Node
	volume  volume
	closing closing
	header  Header
	list    *listFile // nil once a failure has left the list on the disk unknown
}

func (k *keeper) Receive(_ *actor.Context[changeRequest], j changeRequest) {
	list := k.list
	k.list = nil // This also holds if the disk panics.
	size, err := k.apply(j.change, list)
	if err == nil || errors.Is(err, node.ErrDiskFull) {
		k.list = list
	}

	if err != nil {
		logcore.Runtime(k.node.Log()).Error("the segments of the journal cannot be changed: " + err.Error())
		j.done.Fail(err)
		return
	}
	j.done.Send(size)
}

// apply changes the files, and returns the length of the snapshot, if any. A kill may interrupt it at any step. So a
// new segment is durable before the list names it, and an old one is removed only when the list no longer does.
func (k *keeper) apply(c change, list *listFile) (size int64, err error) {
	if c.create != 0 {
		if err := k.volume.Create(suffixOf(c.create), k.header.segment(c.create)); err != nil {
			return 0, err
		}
	}

	next := listing{k.header, c.list, storedNodes(k.node), slices.Clone(c.synced)}
	if c.snapshot != 0 {
		size, err = k.writeSnapshot(c.snapshot, c.records)
		if err != nil {
			return 0, err
		}
		next.Synced[slices.Index(c.list, c.snapshot)] = size
	} else {
		// A full disk may have no space for the new list, so the dropped segments free theirs first. That is safe only
		// without a snapshot: the records that a snapshot replaces are needed until the list names it.
		for _, n := range c.drop {
			if err := list.release(k.volume, n); err != nil {
				return 0, err
			}
			if err := empty(k.volume, n); err != nil {
				return 0, err
			}
		}
	}

	if err := list.replace(k.volume, next); err != nil {
		return 0, err
	}
	k.removeUnlisted(c.list)
	return size, nil
}

// removeUnlisted removes the segments that are not in the durable list. Windows cannot remove a segment that the
// writer, the reader or another program still has open. Such a segment is truncated instead, which frees its space.
// Errors are ignored, because the next change or the next start tries again.
func (k *keeper) removeUnlisted(list []uint32) {
	suffixes, _ := k.volume.Suffixes()
	for _, suffix := range suffixes {
		n := segmentOf(suffix)
		if n == 0 || slices.Contains(list, n) {
			continue
		}
		if err := k.volume.Remove(suffix); err != nil {
			k.freeSpace(suffix)
		}
	}
}

// freeSpace tries to truncate an unlisted segment, unless it is already empty.
func (k *keeper) freeSpace(suffix string) {
	f, err := k.volume.Beside(suffix)
	if err != nil {
		return
	}
	defer f.Close()
	if f.Size() > 0 {
		_ = f.Truncate(0)
	}
}

// writeSnapshot creates a segment with the given records, without holding a copy of them all, and returns its length.
func (k *keeper) writeSnapshot(segment uint32, records [][]byte) (size int64, err error) {
	suffix := suffixOf(segment)
	batches := pieces(records, limits.JournalBatchBytes.Get())
	// fill encodes the next batches for one write. Encoding all at once would take as much memory again as the state.
	fill := func(buffer []byte) []byte {
		for len(batches) > 0 && len(buffer) < limits.SnapshotWriteBytes.Get() {
			buffer = AppendBatch(buffer, size+int64(len(buffer)), batches[0])
			batches = batches[1:]
		}
		size += int64(len(buffer))
		return buffer
	}

	buffer := fill(k.header.segment(segment))
	err = k.volume.Create(suffix, buffer)
	if err != nil || len(batches) == 0 { // A short snapshot fits into the first write.
		return size, err
	}

	// The segment is not listed yet, so a partial one does no harm. After a failure, it is removed to free its space.
	f, err := k.volume.Beside(suffix)
	if err != nil {
		return 0, errors.Join(err, k.volume.Remove(suffix))
	}
	for err == nil && len(batches) > 0 {
		buffer = fill(buffer[:0])
		// Like Create, this syncs each piece, so that no sync delays those of other files for long.
		err = f.Append(buffer)
		if err == nil {
			err = f.Sync()
		}
	}
	err = errors.Join(err, f.Close())
	if err != nil {
		return 0, errors.Join(err, k.volume.Remove(suffix))
	}
	return size, nil
}

// empty truncates a segment to length 0. A listed segment without a header counts as deleted.
func empty(d volume, segment uint32) error {
	f, err := d.Beside(suffixOf(segment))
	if err != nil {
		return err
	}
	return errors.Join(f.Truncate(0), f.Close())
}

// pieces splits records into groups of about the given size in bytes.
func pieces(records [][]byte, bytes int) (groups [][][]byte) {
	var begin, sum int
	for i, r := range records {
		sum += len(r)
		if sum >= bytes || i == len(records)-1 {
			groups = append(groups, records[begin:i+1])
			begin = i + 1
			sum = 0
		}
	}
	return groups
}

// Stopped releases the disk.
func (k *keeper) Stopped() { k.closing.leave(closingPart{list: k.list}) }
