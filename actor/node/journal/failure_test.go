package journal_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/journal"
	"eddy/actor/node/nodetest"
	"eddy/internal/nodekit/disk"
	"eddy/internal/nodekit/limits"
)

// task is a message that the owner of a journal executes.
type task func(*actor.Context[task])

// owner is a node whose journal has ownerRecords records in several segments.
type owner struct {
	*nodetest.Cluster
	t        *testing.T
	ref      actor.Ref[task]
	journal  *journal.Journal[task]
	at       []journal.Position
	replayed int // number of records at the last start
}

const (
	ownerRecord  = "a record of some length"
	ownerRecords = 40
)

func newOwner(t *testing.T, dir string) *owner {
	o := &owner{t: t}
	o.Cluster = nodetest.Empty(t, 1, func(n *node.Node) (err error) {
		o.replayed = 0
		o.journal, err = journal.Load[task](n, journal.Options{Dir: dir, Holds: "test", Format: 1, SegmentBytes: 300},
			func(journal.Position, []byte) error { o.replayed++; return nil })
		o.ref = actor.Spawn(n, "owner", func(*actor.Context[task]) actor.Actor[task] {
			return actor.Func[task](func(c *actor.Context[task], do task) { do(c) })
		})
		return err
	})

	o.IDs = []string{"n0"}
	o.Options.Log = zap.NewNop()
	o.Disks["n0"] = &disk.Simulated{LikeWindows: true}
	o.StartAll()
	o.Run(time.Millisecond)
	o.appendRecords(ownerRecords)
	return o
}

func (o *owner) do(t task) {
	o.ref.Send(t)
	o.Run(time.Second)
}

func (o *owner) restart() error {
	o.Restart("n0")
	o.Run(time.Millisecond)
	return o.Nodes["n0"].Err()
}

// rewrite replaces the contents of a file. A nil result removes it.
func (o *owner) rewrite(suffix string, change func(data []byte) []byte) {
	root := o.Disks["n0"].Files().Root()
	f := root.Lookup(disk.Suffix + suffix)
	data := change(o.contents(suffix))
	if data == nil {
		root.Remove(disk.Suffix + suffix)
		root.Sync()
		return
	}
	f.Truncate(0)
	f.Write(data, 0)
	f.Sync()
}

func (o *owner) contents(suffix string) []byte {
	f := o.Disks["n0"].Files().Root().Lookup(disk.Suffix + suffix)
	data := make([]byte, f.Size())
	if _, err := f.ReadAt(data, 0); err != nil {
		o.t.Fatal(err)
	}
	return data
}

func (o *owner) fetch(at journal.Position) error {
	result := errors.New("no result")
	o.do(func(c *actor.Context[task]) {
		journal.Fetch(c, o.journal.Records(), []journal.Position{at}, func(_ [][]byte, err error) task {
			return func(*actor.Context[task]) { result = err }
		})
	})
	return result
}

// second returns the suffix of the second segment.
func (o *owner) second() string { return fmt.Sprint(".", o.journal.Sealed()[1].Segment) }

// newest returns the suffix of the newest segment. Without snapshots, segments have consecutive odd numbers.
func (o *owner) newest() string {
	root := o.Disks["n0"].Files().Root()
	n := 1
	for root.Lookup(fmt.Sprint(disk.Suffix, ".", n+2)) != nil {
		n += 2
	}
	return fmt.Sprint(".", n)
}

func removed([]byte) []byte { return nil }

func TestMixedUpFilesStopTheStart(t *testing.T) {
	for want, damage := range map[string]func(o *owner){
		"is missing": func(o *owner) { o.rewrite(o.second(), removed) },
		"is not segment": func(o *owner) {
			o.rewrite(o.second(), func([]byte) []byte { return o.contents(".1") })
		},
		"later batches exist": func(o *owner) {
			o.rewrite("", withoutLengths)
			o.rewrite(o.second(), func(data []byte) []byte { return data[:len(data)-3] })
		},
		"is empty": func(o *owner) { o.rewrite(o.newest(), func([]byte) []byte { return []byte{} }) },
		"does not list it": func(o *owner) {
			old := o.contents("")
			for range 30 {
				o.do(func(c *actor.Context[task]) { o.journal.Append(c, []byte(ownerRecord), func(error) {}) })
			}
			o.rewrite("", func([]byte) []byte { return old })
		},
	} {
		o := newOwner(t, "simulated")
		damage(o)
		if err := o.restart(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}

func TestFetchAndCleanOfDamagedSegment(t *testing.T) {
	for name, damage := range map[string]func([]byte) []byte{
		"removed":     removed,
		"overwritten": func(data []byte) []byte { return slices.Repeat([]byte{0xff}, len(data)) },
	} {
		o := newOwner(t, "simulated")
		o.rewrite(".1", damage)
		if err := o.fetch(o.at[0]); err == nil || errors.Is(err, journal.ErrGone) != (name == "removed") {
			t.Errorf("%s: Fetch returned %v, want an error, and ErrGone only for a removed segment", name, err)
		}

		o.do(func(c *actor.Context[task]) {
			o.journal.Clean(c, 1, func(journal.Position, []byte) bool { return false }, nil)
		})
		if o.journal.Sealed()[0].Segment != 1 {
			t.Errorf("%s: a segment that could not be read has been dropped", name)
		}
	}
}

func TestFetchFromCleanedSegmentThatIsOpen(t *testing.T) {
	o := newOwner(t, "simulated")
	if err := o.fetch(o.at[0]); err != nil {
		t.Fatal(err)
	}

	o.do(func(c *actor.Context[task]) {
		o.journal.Clean(c, 1, func(journal.Position, []byte) bool { return false }, nil)
	})
	if err := o.fetch(o.at[0]); !errors.Is(err, journal.ErrGone) {
		t.Errorf("got %v, want ErrGone", err)
	}
}

func TestFailedStepOfLongSnapshotLosesNothing(t *testing.T) {
	limits.SnapshotBytes.Set(t, 256)
	limits.SnapshotWriteBytes.Set(t, 256)
	limits.JournalBatchBytes.Set(t, 100)
	for step := 1; step <= 20; step++ {
		o := newOwner(t, "simulated")
		durable := len(o.at)
		o.journal.SnapshotBy(func() [][]byte { return slices.Repeat([][]byte{[]byte(ownerRecord)}, durable) })

		o.Disks["n0"].Faults = disk.Faults{Step: step, Err: syscall.ENOSPC}
		o.do(func(c *actor.Context[task]) {
			o.journal.AppendBy(c, func() []byte { return []byte(ownerRecord) }, func(error) {})
			o.journal.After(func(err error) {
				if err == nil {
					durable++
				}
			})
		})

		o.Disks["n0"].Faults = disk.Faults{}
		if err := o.restart(); err != nil {
			t.Errorf("step %d: the restart failed with %v, want no error", step, err)
		}
		if appended := len(o.at) + 1; o.replayed < durable || o.replayed > appended {
			t.Errorf("step %d: %d records are left, want %d to %d", step, o.replayed, durable, appended)
		}
	}
}

func TestNilJournalSucceedsAndHoldsNothing(t *testing.T) {
	o := newOwner(t, "")
	if len(o.at) != ownerRecords {
		t.Errorf("%d appends succeeded, want %d", len(o.at), ownerRecords)
	}

	calls := 0
	count := func(err error) {
		if err == nil {
			calls++
		}
	}
	o.do(func(c *actor.Context[task]) {
		o.journal.AppendBy(c, nil, count)
		o.journal.After(count)
	})
	if calls != 2 {
		t.Errorf("%d other calls succeeded, want 2", calls)
	}

	if err := o.journal.Failed(); err != nil {
		t.Errorf("Failed returned %v, want nil", err)
	}
	if sealed := o.journal.Sealed(); sealed != nil {
		t.Errorf("Sealed returned %v, want nil", sealed)
	}
	if o.fetch(1) == nil {
		t.Error("Fetch succeeded, want an error")
	}
}
