package journal_test

import (
	"errors"
	"testing"

	"eddy/actor"
	"eddy/actor/node/journal"
	"eddy/internal/nodekit/disk"
	"eddy/internal/nodekit/limits"
)

// These tests check the deletion of segments on a disk that, like Windows, cannot remove an open file.

func (o *owner) exists(suffix string) bool {
	return o.Disks["n0"].Files().Root().Lookup(disk.Suffix+suffix) != nil
}

func (o *owner) appendRecords(count int) {
	for range count {
		o.do(func(c *actor.Context[task]) {
			o.journal.AppendAt(c, []byte(ownerRecord), func(at journal.Position, _ error) { o.at = append(o.at, at) })
		})
	}
}

func TestSnapshotEmptiesOpenSegmentAndRemovesItOnceClosed(t *testing.T) {
	limits.SnapshotBytes.Set(t, 256)
	limits.JournalOpenFiles.Set(t, 1)
	o := newOwner(t, "simulated")
	if err := o.fetch(o.at[0]); err != nil {
		t.Fatal(err)
	}

	o.journal.SnapshotBy(func() [][]byte { return [][]byte{[]byte(ownerRecord)} })
	o.appendRecords(2)
	if !o.exists(".1") {
		t.Fatal("the disk allowed the removal of an open segment")
	}
	if size := len(o.contents(".1")); size > 0 {
		t.Errorf("the replaced segment still has %d bytes, want 0", size)
	}
	if err := o.fetch(o.at[0]); !errors.Is(err, journal.ErrGone) {
		t.Errorf("got %v, want ErrGone", err)
	}

	if err := o.fetch(o.at[len(o.at)-1]); err != nil { // This closes the first segment.
		t.Fatal(err)
	}
	o.appendRecords(20)
	if o.exists(".1") {
		t.Error("the replaced segment remains after it was closed")
	}
}

func TestAbandonedCleaningLeavesNoFileOpen(t *testing.T) {
	limits.JournalPieceBytes.Set(t, 1)
	o := newOwner(t, "simulated")
	for _, full := range []bool{true, false} {
		o.Disks["n0"].Faults.Full = full
		o.do(func(c *actor.Context[task]) {
			keepAll := func(journal.Position, []byte) bool { return true }
			o.journal.Clean(c, 1, keepAll, func(_, _ journal.Position, _ []byte) {})
		})
		if exists := o.exists(".1"); exists != full {
			t.Errorf("the disk is full: %v; the segment exists after cleaning: %v, want %v", full, exists, full)
		}
	}
}
