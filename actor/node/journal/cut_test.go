package journal_test

import (
	"bytes"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"go.uber.org/zap"
	"go.uber.org/zap/zaptest/observer"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/journal"
	"eddy/internal/nodekit/crashmodel"
	"eddy/internal/nodekit/disk"
)

// These tests shorten the files of a journal, as an incomplete copy does.

// stop stops the node in an orderly way, and returns a copy of its files.
func (o *owner) stop() *crashmodel.Disk {
	o.Nodes["n0"].Stop(func() {})
	o.Run(time.Minute)

	backup := crashmodel.New()
	backup.CopyFrom(o.Disks["n0"].Files())
	return backup
}

func (o *owner) suffixes() (all []string) {
	for _, name := range o.Disks["n0"].Files().Root().Names() {
		all = append(all, strings.TrimPrefix(name, disk.Suffix))
	}
	return all
}

func cutTo(size int) func([]byte) []byte { return func(data []byte) []byte { return data[:size] } }

// withoutLengths returns the list of segments as earlier releases wrote it.
func withoutLengths(list []byte) []byte { return list[:bytes.IndexByte(list, '\n')+1] }

func TestEveryCutAfterAnOrderlyStopPreventsTheStart(t *testing.T) {
	o := newOwner(t, "simulated")
	backup := o.stop()
	for _, suffix := range o.suffixes() {
		o.Disks["n0"].Replace(backup)
		whole := o.contents(suffix)
		for size := range whole {
			o.Disks["n0"].Replace(backup)
			o.rewrite(suffix, cutTo(size))
			err := o.restart()

			isEarlierList := suffix == "" && size == len(withoutLengths(whole))
			switch {
			case isEarlierList && (err != nil || o.replayed != ownerRecords):
				t.Fatalf("a list without lengths: %d records and the error %v, want all records", o.replayed, err)
			case isEarlierList:
			case err == nil || !strings.Contains(err.Error(), "the simulated disk"+suffix):
				t.Fatalf("file %q cut to %d of %d bytes: got %v, want an error that names it",
					suffix, size, len(whole), err)
			case len(o.contents(suffix)) != size:
				t.Fatalf("file %q cut to %d bytes: the start has changed it", suffix, size)
			}
		}
	}
}

func TestOtherLossesAfterAnOrderlyStopPreventTheStart(t *testing.T) {
	for name, damage := range map[string]func(o *owner, last string){
		"the last segment is missing": func(o *owner, last string) { o.rewrite(last, removed) },
		"the last batch is zeros": func(o *owner, last string) {
			c, _ := journal.Parse(last, o.contents(last))
			o.rewrite(last, func(data []byte) []byte {
				clear(data[c.Batches[len(c.Batches)-1].Offset:])
				return data
			})
		},
		"all files are empty": func(o *owner, _ string) {
			for _, suffix := range o.suffixes() {
				o.rewrite(suffix, cutTo(0))
			}
		},
		"a kill follows the next start": func(o *owner, last string) {
			if err := o.restart(); err != nil {
				t.Fatal(err)
			}
			o.rewrite(last, func(data []byte) []byte { return data[:len(data)-1] })
		},
	} {
		o := newOwner(t, "simulated")
		o.stop()
		damage(o, fmt.Sprint(".", o.at[len(o.at)-1].Segment()))
		if err := o.restart(); err == nil {
			t.Errorf("%s: the node starts with %d of %d records", name, o.replayed, ownerRecords)
		}
	}
}

func TestEmptiedSealedSegmentPreventsTheStartAfterAKill(t *testing.T) {
	o := newOwner(t, "simulated")
	o.rewrite(o.second(), cutTo(0))
	if err := o.restart(); err == nil || !strings.Contains(err.Error(), "it has only 0 of the") {
		t.Errorf("got %v, want an error about the length", err)
	}
}

func TestTornWriteAfterAKillIsLogged(t *testing.T) {
	o := newOwner(t, "simulated")
	o.stop()
	if err := o.restart(); err != nil {
		t.Fatal(err)
	}
	o.appendRecords(1)

	last := fmt.Sprint(".", o.at[len(o.at)-1].Segment())
	o.rewrite(last, func(data []byte) []byte { return data[:len(data)-1] })
	c, _ := journal.Parse(last, o.contents(last))
	core, logs := observer.New(zap.WarnLevel)
	o.Options.Log = zap.New(core)
	if err := o.restart(); err != nil || o.replayed != ownerRecords {
		t.Fatalf("%d records and the error %v, want %d and none", o.replayed, err, ownerRecords)
	}

	found := logs.FilterField(zap.String("file", "the simulated disk"+last)).
		FilterField(zap.Int64("offset", int64(c.End))).FilterField(zap.Int64("bytes", int64(c.Torn)))
	if found.Len() != 1 {
		t.Errorf("the log has %v, want a warning about %d bytes at offset %d", logs.All(), c.Torn, c.End)
	}
}

func TestDiskFailureAtAnyStepOfAStopOrADeletionLosesNothing(t *testing.T) {
	for _, failure := range []error{syscall.ENOSPC, syscall.EIO} {
		for step := 1; step <= 15; step++ {
			for _, isOrderly := range []bool{false, true} {
				o := newOwner(t, "simulated")
				kept := len(slices.DeleteFunc(o.at, func(at journal.Position) bool { return at.Segment() == 1 }))
				o.Disks["n0"].Faults = disk.Faults{Step: step, Err: failure}
				o.do(func(c *actor.Context[task]) {
					o.journal.Clean(c, 1, func(journal.Position, []byte) bool { return false }, nil)
				})
				if isOrderly {
					o.stop()
				}

				o.Disks["n0"].Faults = disk.Faults{}
				if err := o.restart(); err != nil || o.replayed < kept {
					t.Errorf("%v at step %d, orderly: %v: %d records and the error %v, want at least %d and none",
						failure, step, isOrderly, o.replayed, err, kept)
				}
			}
		}
	}
}

func TestFetchComparesALengthWithTheFile(t *testing.T) {
	o := newOwner(t, "simulated")
	c, _ := journal.Parse(".1", o.contents(".1"))
	o.rewrite(".1", func(data []byte) []byte {
		const headBytes = 13
		copy(data[c.Batches[0].Offset+headBytes:], "\xff\xff\xff\xff\x03") // 1 GiB
		return data
	})

	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	err := o.fetch(o.at[0])
	runtime.ReadMemStats(&after)
	if allocated := after.TotalAlloc - before.TotalAlloc; err == nil || allocated > 1<<29 {
		t.Errorf("Fetch allocated %d bytes and returned %v, want few and an error", allocated, err)
	}
}

func TestFetchReadsALongRecordThatIsNewerThanItsOpenFile(t *testing.T) {
	o := newOwner(t, "simulated")
	for range 3 { // One of the records follows a short one in its segment.
		o.appendRecords(1)
		err := o.fetch(o.at[len(o.at)-1])
		o.do(func(c *actor.Context[task]) {
			o.journal.AppendAt(c, make([]byte, 10_000), func(at journal.Position, _ error) { o.at = append(o.at, at) })
		})
		if err := errors.Join(err, o.fetch(o.at[len(o.at)-1])); err != nil {
			t.Error(err)
		}
	}
}

func TestCutSegmentIsNotTakenForCleaned(t *testing.T) {
	o := newOwner(t, "simulated")
	c, _ := journal.Parse(".1", o.contents(".1"))
	o.rewrite(".1", cutTo(c.Batches[1].Offset))
	if err := o.fetch(o.at[1]); err == nil || errors.Is(err, journal.ErrGone) {
		t.Errorf("Fetch returned %v, want an error other than ErrGone", err)
	}

	o.do(func(c *actor.Context[task]) {
		o.journal.Clean(c, 1, func(journal.Position, []byte) bool { return false }, nil)
	})
	if o.journal.Sealed()[0].Segment != 1 {
		t.Error("the segment has been dropped")
	}
}

func TestAppendToASegmentThatWasCutSinceTheStartFails(t *testing.T) {
	o := newOwner(t, "simulated")
	if err := o.restart(); err != nil {
		t.Fatal(err)
	}

	o.rewrite(o.newest(), func(data []byte) []byte { return data[:len(data)-1] })
	o.appendRecords(1)
	if err := o.journal.Failed(); err == nil {
		t.Error("the journal has accepted a record that no start can read")
	}
}

// oneFile hides all methods of a disk but those of [node.Disk], so that the journal keeps its segments in one file.
type oneFile struct{ node.Disk }

// runOnOneFile starts a node that appends some records, and returns it with the number of records that it has replayed.
func runOnOneFile(sim *actor.Simulator, d node.Disk, appends int) (s *node.Simulated, replayed int) {
	s = node.Simulate(sim, "n0", func(n *node.Node) error {
		j, err := journal.Load[task](n, journal.Options{Dir: "any", SegmentBytes: 300},
			func(journal.Position, []byte) error { replayed++; return nil })
		owner := actor.Spawn(n, "owner", newTaskRunner)
		for range appends {
			owner.Send(func(c *actor.Context[task]) { j.Append(c, []byte(ownerRecord), func(error) {}) })
		}
		return err
	}, func(node.Line) {}, node.Options{Disk: oneFile{d}, Log: zap.NewNop()})

	s.Feed([]byte(`{"src":"c0","dest":"n0","body":{"type":"init","msg_id":1,"node_id":"n0","node_ids":["n0"]}}`))
	sim.Run(time.Second)
	return s, replayed
}

func TestDiskWithOneFileIsWrittenAtAStopButNotAfterAKill(t *testing.T) {
	sim := actor.NewSimulator(1)
	d := new(disk.Simulated).Open()
	s, _ := runOnOneFile(sim, d, 2)
	before, _ := d.Read()
	s.Kill()
	sim.Run(time.Second)
	if after, err := d.Read(); err != nil || !bytes.Equal(after, before) {
		t.Errorf("the disk has changed since the kill, or cannot be read: %v", err)
	}

	for _, want := range []int{2, 3} {
		s, replayed := runOnOneFile(sim, d, 1)
		if s.Err() != nil || replayed != want {
			t.Fatalf("%d records and the error %v, want %d and none", replayed, s.Err(), want)
		}
		s.Stop(func() {})
		sim.Run(time.Minute)
	}

	if err := d.Truncate(d.Size() - 1); err != nil {
		t.Fatal(err)
	}
	if s, replayed := runOnOneFile(sim, d, 0); s.Err() == nil {
		t.Errorf("the node starts on a cut disk, with %d records", replayed)
	}
}

func TestDueSnapshotChangesNoFileAfterAFailedChange(t *testing.T) {
	o := newOwner(t, "simulated")
	for fmt.Sprint(".", o.at[len(o.at)-1].Segment()) == o.newest() {
		o.appendRecords(1) // The next segment must be ready, or no snapshot could begin anyway.
	}

	o.Disks["n0"].Faults = disk.Faults{Step: 1, Err: syscall.EIO}
	o.do(func(c *actor.Context[task]) {
		o.journal.Clean(c, 1, func(journal.Position, []byte) bool { return false }, nil)
	})
	before := o.suffixes()
	list := o.contents("")

	o.journal.SnapshotBy(func() [][]byte { return nil })
	o.do(func(c *actor.Context[task]) { o.journal.Append(c, make([]byte, 2<<20), func(error) {}) })
	o.stop()
	if after := o.suffixes(); !slices.Equal(after, before) || !bytes.Equal(o.contents(""), list) {
		t.Errorf("the files %q have become %q, or the list has changed", before, after)
	}
}
