package durable_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/journal"
	"eddy/actor/node/nodetest"
	"eddy/internal/nodekit/limits"
	"eddy/internal/servicekit/durable"
)

// step is a message that the owner of the journal executes.
type step func(*actor.Context[step])

type runner struct{}

func (runner) Receive(c *actor.Context[step], s step) { s(c) }

// owner is a node with a journal and a writer.
type owner struct {
	*nodetest.Cluster
	ref      actor.Ref[step]
	journal  *journal.Journal[step]
	writer   *durable.Writer[step]
	replayed []string // the records in the journal at the last start
}

func newOwner(t *testing.T, seed uint64) *owner {
	o := &owner{}
	o.Cluster = nodetest.Empty(t, seed, func(n *node.Node) (err error) {
		o.replayed = nil
		o.journal, err = journal.Load[step](n, journal.Options{Dir: "simulated", Holds: "test", Format: 1},
			func(_ journal.Position, record []byte) error {
				o.replayed = append(o.replayed, string(record))
				return nil
			})
		o.writer = durable.NewWriter(o.journal, func(c *actor.Context[step]) { o.writer.Retry(c) })
		o.ref = actor.Spawn(n, "owner", func(*actor.Context[step]) actor.Actor[step] { return runner{} })
		return err
	})
	o.IDs, o.Options.Log = []string{"n0"}, zap.NewNop()
	o.StartAll()
	o.Run(time.Millisecond)
	return o
}

func (o *owner) do(s step, wait time.Duration) {
	o.ref.Send(s)
	o.Run(wait)
}

// restart returns the records that survive a kill.
func (o *owner) restart() []string {
	o.Healthy()
	o.Restart("n0")
	o.Run(time.Millisecond)
	return o.replayed
}

func code(err error) int {
	if coded, ok := errors.AsType[*node.Error](err); ok {
		return coded.Code
	}
	return -1
}

// A group is written entirely or, after a definite error, not at all. Background records are written once and in order.
func TestWritesUnderDrawnFaults(t *testing.T) {
	outcomes := map[int]int{}
	for seed := range uint64(200) {
		small := limits.Shrink(t, seed)
		r, o := rand.New(rand.NewPCG(seed, 0)), newOwner(t, seed)
		faults, permanent := &o.Disks["n0"].Faults, seed%4 == 0
		var background []string
		saved, groups, synced := 0, map[string]error{}, 0
		addBackground := func(c *actor.Context[step]) {
			i := len(background)
			background = append(background, fmt.Sprint("b", i))
			o.writer.Background(c, []byte(background[i]), func(_ journal.Position, err error) {
				if err == nil {
					saved++
				}
			})
			o.writer.Sync(func(err error) {
				if synced++; err == nil && saved <= i {
					t.Errorf("seed %d: Sync succeeded before record %d was durable", seed, i)
				}
			})
		}
		const rounds, groupSize = 40, 5
		for i := range rounds {
			faults.Full, faults.SyncFails = r.IntN(4) == 0, permanent && i > rounds/2
			o.do(func(c *actor.Context[step]) {
				for range r.IntN(4) {
					addBackground(c)
				}
				name := fmt.Sprintf("g%d;", i)
				o.writer.AppendAll(c, slices.Repeat([][]byte{[]byte(name)}, groupSize), func(int, journal.Position) {},
					func(err error) {
						if _, twice := groups[name]; twice {
							t.Errorf("seed %d: group %s has two results", seed, name)
						}
						groups[name] = err
						addBackground(c)
					})
			}, time.Duration(r.IntN(8000))*time.Microsecond)
		}
		faults.Full = false
		o.Run(5 * time.Second)
		if (o.writer.Err() != nil) != permanent || len(groups) != rounds || synced != len(background) {
			t.Fatalf("seed %d (%s): error %v, %d results of groups, %d of Sync", seed, small, o.writer.Err(), len(groups), synced)
		}
		records := o.restart()
		for name, err := range groups {
			outcomes[code(err)]++
			if n := strings.Count(strings.Join(records, ""), name); err == nil && n != groupSize || code(err) == 11 && n != 0 {
				t.Errorf("seed %d (%s): group %s has the result %v and %d records", seed, small, name, err, n)
			}
		}
		records = slices.DeleteFunc(records, func(r string) bool { return r[0] == 'g' })
		if len(records) < saved || !permanent && saved != len(background) || !slices.Equal(records, background[:len(records)]) {
			t.Errorf("seed %d (%s): %d of %d records were reported as durable, and the journal has %v",
				seed, small, saved, len(background), records)
		}
	}
	if outcomes[-1] == 0 || outcomes[11] == 0 || outcomes[13] == 0 {
		t.Errorf("the results by error code are %v, want successes and both errors", outcomes)
	}
}

func TestClientsDoNotStarveBackgroundRecords(t *testing.T) {
	limits.JournalQueue.Set(t, 2)
	o, saved := newOwner(t, 1), false
	flood := func(c *actor.Context[step]) {
		for range 4 {
			o.writer.Append(c, []byte("client"), func(journal.Position, error) {})
		}
	}
	o.do(func(c *actor.Context[step]) {
		flood(c)
		o.writer.Background(c, []byte("copy"), func(_ journal.Position, err error) { saved = err == nil })
	}, 0)
	for range 500 {
		o.do(flood, 20*time.Microsecond)
	}
	if !saved {
		t.Error("the background record has not been written")
	}
}

// Callers merge their records while Err is set. If the first success cleared it, the backlog could grow without bound.
func TestErrorLastsUntilTheJournalHasAcceptedTheBacklog(t *testing.T) {
	limits.JournalQueue.Set(t, 1)
	const count = 10
	o := newOwner(t, 1)
	var errs []error // the result of Err when each record became durable
	o.do(func(c *actor.Context[step]) {
		for range count {
			o.writer.Background(c, []byte("copy"), func(journal.Position, error) { errs = append(errs, o.writer.Err()) })
		}
	}, time.Second)
	if len(errs) != count || slices.Contains(errs[:count/2], nil) || errs[count-1] != nil {
		t.Errorf("the errors after each record are %v, want one while records wait, and none at the end", errs)
	}
}

// A callback that appends must not cause a snapshot before the later callbacks of its write have run.
func TestSnapshotIncludesWholeWrite(t *testing.T) {
	limits.SnapshotBytes.Set(t, 256)
	o := newOwner(t, 1)
	var state [][]byte
	o.journal.SnapshotBy(func() [][]byte { return slices.Clone(state) })
	o.do(func(c *actor.Context[step]) {
		for i := range 100 {
			record := fmt.Appendf(nil, "record %d", i)
			o.writer.Append(c, record, func(journal.Position, error) {
				state = append(state, record)
				o.writer.Background(c, []byte("more"), nil)
			})
		}
	}, time.Second)
	records := o.restart()
	for _, record := range state {
		if !slices.Contains(records, string(record)) {
			t.Fatalf("%s was acknowledged, and is gone", record)
		}
	}
}

func TestCleaningKeepsSegmentIfSummaryIsRejected(t *testing.T) {
	limits.JournalQueue.Set(t, 1)
	limits.SegmentBytes.Set(t, 256)
	o := newOwner(t, 1)
	for range 30 {
		o.do(func(c *actor.Context[step]) { o.writer.Background(c, []byte("a record to summarize"), nil) }, time.Second)
	}
	first := o.journal.Sealed()[0].Segment
	o.do(func(c *actor.Context[step]) {
		o.journal.Clean(c, first, func(journal.Position, []byte) bool {
			o.journal.Append(c, []byte("summary"), func(error) {})
			return false
		}, nil)
	}, time.Second)
	if got := len(o.restart()); got < 30 {
		t.Errorf("%d records are left of 30", got)
	}
}
