package journal_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/journal"
	"eddy/actor/node/nodetest"
	"eddy/internal/nodekit/disk"
	"eddy/internal/test/testscale"
)

// list returns a service that stores the numbers that it receives, in order.
func list(o journal.Options) node.Service {
	o.Dir = cmp.Or(o.Dir, "simulated")
	o.Holds = "lists"

	type (
		message any
		adding  = node.Request[struct {
			N int `json:"n"`
		}, node.None]
		reading = node.Request[node.None, struct {
			All []int `json:"all"`
		}]
	)

	return func(n *node.Node) error {
		var all []int
		j, err := journal.Load[message](n, o, func(_ journal.Position, record []byte) error {
			var some []int
			err := json.Unmarshal(record, &some)
			all = append(all, some...)
			return err
		})
		if err != nil {
			return err
		}

		encoded := func(some []int) []byte {
			text, _ := json.Marshal(some)
			return text
		}
		j.SnapshotBy(func() [][]byte { return [][]byte{encoded(all)} })

		to := actor.Spawn(n, "list", func(*actor.Context[message]) actor.Actor[message] {
			return actor.Func[message](func(c *actor.Context[message], m message) {
				switch m := m.(type) {
				case adding:
					j.Append(c, encoded([]int{m.Body.N}), func(err error) {
						if err != nil {
							m.Fail(err)
							return
						}
						all = append(all, m.Body.N)
						m.Reply(node.None{})
					})
				case reading:
					m.Reply(struct {
						All []int `json:"all"`
					}{all})
				}
			})
		}, actor.Restarts(0, 0))
		node.Handle(n, "add", to, func(m adding) message { return m })
		node.Handle(n, "read", to, func(m reading) message { return m })
		return nil
	}
}

// lab is one node with a disk that runs the list service.
type lab struct {
	*nodetest.Cluster
	next int
	sent map[int64]int // the number that a request adds
}

func newLab(t *testing.T, seed uint64, o journal.Options) *lab {
	l := &lab{Cluster: nodetest.Empty(t, seed, list(o)), sent: map[int64]int{}}
	l.IDs = []string{"n1"}
	l.Disks["n1"] = &disk.Simulated{LikeWindows: true}
	l.StartAll()
	return l
}

func (l *lab) add() int64 {
	l.next++
	id := l.Ask("n1", fmt.Sprintf(`"type":"add","n":%d`, l.next))
	l.sent[id] = l.next
	return id
}

func (l *lab) restart() {
	l.Kill("n1")
	l.Start("n1")
}

func (l *lab) all() []int {
	var body struct{ All []int }
	if m := l.Call("n1", `"type":"read"`); m == nil || m.Decode(&body) != nil {
		return nil
	}
	return body.All
}

// lost returns the acknowledged numbers that are missing from the list.
func (l *lab) lost() (acknowledged int, lost []int) {
	all := l.all()
	for id, n := range l.sent {
		if m := l.Reply(id); m != nil && m.Type() == "add_ok" {
			acknowledged++
			if !slices.Contains(all, n) {
				lost = append(lost, n)
			}
		}
	}
	return acknowledged, lost
}

// storm repeatedly adds numbers and kills the node.
func storm(t *testing.T, seed uint64, o journal.Options) (acknowledged int, lost []int) {
	l := newLab(t, seed, o)
	rng := rand.New(rand.NewPCG(seed, 7))
	for range 20 {
		for range rng.IntN(20) {
			l.add()
			l.Run(time.Duration(rng.IntN(500)) * time.Microsecond)
		}

		l.Disks["n1"].Faults.SyncFails = rng.IntN(8) == 0
		l.Run(time.Duration(rng.IntN(2000)) * time.Microsecond)
		l.Disks["n1"].Faults.SyncFails = false

		if rng.IntN(2) == 0 {
			l.add()
			l.Run(time.Duration(rng.IntN(2000)) * time.Microsecond)
		}
		l.restart()
	}
	l.Run(time.Second)
	return l.lost()
}

func TestAcknowledgedRecordsSurviveKillsAndFailedSyncs(t *testing.T) {
	total := 0
	seeds := testscale.Seeds(30, 30, 100)
	for seed := range seeds {
		acknowledged, lost := storm(t, seed, journal.Options{SnapshotBytes: 200})
		if len(lost) > 0 {
			t.Errorf("seed %d: lost %v of %d acknowledged, want none", seed, lost, acknowledged)
		}
		total += acknowledged
	}
	if least := 50 * int(seeds); total < least {
		t.Errorf("%d records were acknowledged, want at least %d", total, least)
	}
}

// failureSweep describes the runs of failAtEachStep. There is one run for each error and each step.
type failureSweep struct {
	steps  int // number of disk operations that fail in turn
	rounds int // number of failures in each run
	errs   []error

	open func(seed uint64) *lab
	use  func(*lab)                                // adds numbers while the failure is armed
	lost func(*lab) (acknowledged int, lost []int) // reports which numbers are missing at the end
}

// failAtEachStep makes a disk fail at each of its operations in turn, several times per run, with a restart after each
// failure. It returns the number of disk operations that failed.
func failAtEachStep(t *testing.T, sweep failureSweep) (failures int) {
	t.Helper()
	for _, fault := range sweep.errs {
		for step := 1; step <= sweep.steps; step++ {
			l := sweep.open(uint64(step))
			for range sweep.rounds {
				l.add()
				l.Run(10 * time.Millisecond)

				l.Disks["n1"].Faults = disk.Faults{Step: step, Err: fault}
				sweep.use(l)
				if l.Disks["n1"].Faults.Step == 0 {
					failures++
				}

				l.Disks["n1"].Faults = disk.Faults{}
				l.restart()
				l.Run(10 * time.Millisecond)
				if err := l.Nodes["n1"].Err(); err != nil {
					t.Fatalf("%v at step %d: the restart failed with %v, want no error", fault, step, err)
				}
			}

			acknowledged, lost := sweep.lost(l)
			if len(lost) > 0 {
				t.Fatalf("%v at step %d: lost %v of %d acknowledged, want none", fault, step, lost, acknowledged)
			}
			if acknowledged < sweep.rounds {
				t.Fatalf("%v at step %d: %d acknowledged, want at least %d", fault, step, acknowledged, sweep.rounds)
			}
		}
	}
	return failures
}

// A sync that fails for lack of space leaves the file in an unknown state, like any other failed sync. A node that
// continued with its old offsets would write a journal that it rejects at its next start.
func TestAcknowledgedRecordsSurviveDiskFailureAtAnyStep(t *testing.T) {
	failures := failAtEachStep(t, failureSweep{
		steps:  40,
		rounds: 4,
		errs:   []error{syscall.ENOSPC, syscall.EDQUOT, syscall.EIO},
		open:   func(seed uint64) *lab { return newLab(t, seed, journal.Options{SnapshotBytes: 150}) },
		use: func(l *lab) {
			for range 8 {
				l.add()
				l.add()
				l.Run(10 * time.Millisecond)
			}
		},
		lost: (*lab).lost,
	})
	if failures < 100 {
		t.Errorf("%d operations failed, want at least 100", failures)
	}
}

func TestDeliberateBugsLoseRecords(t *testing.T) {
	for _, bug := range []journal.Bug{journal.AckBeforeSync, journal.SkipLast, journal.IgnoreSyncError} {
		found := false
		for seed := uint64(0); seed < 300 && !found; seed++ {
			_, lost := storm(t, seed, journal.Options{SnapshotBytes: 200, Bug: bug})
			found = len(lost) > 0
		}
		if !found {
			t.Errorf("%s: not found in 300 seeds", bug)
		}
	}
}

// With checksums, a journal with a flipped bit fails to load. Without them, it may load with wrong contents.
func TestChecksumsAreNeededToDetectFlippedBit(t *testing.T) {
	wrong := 0
	for seed := range uint64(300) {
		for _, bug := range []journal.Bug{"", journal.NoChecksum} {
			l := newLab(t, seed, journal.Options{Bug: bug})
			for range 10 {
				l.add()
				l.Run(5 * time.Millisecond)
			}

			want := l.all()
			l.Kill("n1")
			l.Disks["n1"].Flip(rand.New(rand.NewPCG(seed, 1)))
			l.Start("n1")
			l.Run(time.Second)

			err := l.Nodes["n1"].Err()
			switch {
			case bug == "" && err == nil:
				t.Fatalf("seed %d: a flipped bit was not found", seed)
			case bug != "" && err == nil && !slices.Equal(l.all(), want):
				wrong++
			}
		}
	}

	if wrong == 0 {
		t.Error("without checksums no flipped bit changed the list in 300 seeds")
	}
}

func TestFullDiskRejectsAddsAndServesReads(t *testing.T) {
	l := newLab(t, 1, journal.Options{})
	first := l.add()
	l.Run(time.Second)

	l.Disks["n1"].Faults.Full = true
	var rejected []int64
	for range 5 {
		rejected = append(rejected, l.add())
	}
	l.Run(time.Second)

	const wantText = "the simulated disk.1: the disk is full: nothing was written. Free some disk space"
	for _, id := range rejected {
		m := l.Reply(id)
		if m == nil {
			t.Error("an add on a full disk got no reply, want error 11")
			continue
		}
		if m.Text("code") != "11" || !strings.Contains(m.Text("text"), wantText) {
			t.Errorf("an add on a full disk got %s, want error 11 with %q", m.Data, wantText)
		}
	}
	if got := l.all(); !slices.Equal(got, []int{1}) {
		t.Errorf("the list is %v, want [1]", got)
	}
	if got := l.Reply(first).Type(); got != "add_ok" {
		t.Errorf("the first add got %s, want add_ok", got)
	}

	l.Disks["n1"].Faults.Full = false
	l.add()
	l.Run(time.Second)
	l.restart()
	l.Run(time.Second)
	if got := l.all(); !slices.Equal(got, []int{1, 7}) {
		t.Errorf("with free space again, and after a kill, the list is %v, want [1 7]", got)
	}
}

func TestFailedSyncRejectsRecordsUntilRestart(t *testing.T) {
	l := newLab(t, 1, journal.Options{})
	l.Run(time.Second)

	l.Disks["n1"].Faults.SyncFails = true
	first := l.add()
	l.Run(time.Second)
	l.Disks["n1"].Faults.SyncFails = false
	second := l.add()
	l.Run(time.Second)
	if got := l.Reply(first).Text("code") + " " + l.Reply(second).Text("code"); got != "13 11" {
		t.Errorf("adds around a failed sync got the errors %s, want 13 11", got)
	}

	l.restart()
	if m := l.Must("n1", `"type":"add","n":3`); m == nil {
		t.Error("an add after a restart got no reply, want add_ok")
	}
}

func TestGroupCommitSharesSyncs(t *testing.T) {
	const records = 1000
	l := newLab(t, 1, journal.Options{SyncLatency: 10 * time.Millisecond})
	for range records {
		l.add()
		l.Run(time.Millisecond)
	}
	l.Run(time.Second)

	acknowledged, lost := l.lost()
	if acknowledged != records {
		t.Errorf("%d records were acknowledged, want %d", acknowledged, records)
	}
	if len(lost) > 0 {
		t.Errorf("lost %v, want none", lost)
	}

	segment, err := l.Disks["n1"].Open().Beside(".1")
	if err != nil {
		t.Fatal(err)
	}
	all, err := segment.Read()
	if err != nil {
		t.Fatal(err)
	}
	kept, err := journal.Read("n1", all)
	if err != nil {
		t.Fatal(err)
	}
	if n := len(kept.Batches); n < 50 || n > 250 {
		t.Errorf("%d records were written in %d batches, want 50 to 250", records, n)
	}
}

func TestSnapshotsBoundJournalSize(t *testing.T) {
	const bytesPerRecord = 10
	l := newLab(t, 1, journal.Options{SnapshotBytes: 500})
	longest := 0
	for i := range 300 {
		l.add()
		l.Run(10 * time.Millisecond)
		longest = max(longest, l.Disks["n1"].Size()-bytesPerRecord*i)
	}

	if _, lost := l.lost(); len(lost) > 0 {
		t.Errorf("lost %v, want none", lost)
	}
	if longest > 1000 {
		t.Errorf("the journal had %d bytes more than %d for each record, want at most 1000", longest, bytesPerRecord)
	}
}
