package journal_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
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

// The messages of an archive.
type (
	archiveMessage any
	adding         = node.Request[struct {
		N    int    `json:"n"`
		Text string `json:"text"`
	}, node.None]
	forgetting = node.Request[struct {
		Below int `json:"below"`
	}, node.None]
	reading = node.Request[node.None, struct {
		All []int `json:"all"`
	}]
	fetched struct {
		reading
		all     []int
		records [][]byte
		err     error
	}
)

type item struct {
	N     int    `json:"n"`
	Below int    `json:"below,omitempty"`
	Text  string `json:"text,omitempty"`
}

// archive keeps only the positions of its numbers in memory. It forgets numbers below a bound.
type archive struct {
	*journal.Journal[archiveMessage]
	at    map[int]journal.Position
	below int
	snaps bool
}

func (a *archive) learn(at journal.Position, record []byte) error {
	var i item
	if err := json.Unmarshal(record, &i); err != nil {
		return fmt.Errorf("%q: %w", record, err)
	}
	if i.Below > a.below {
		a.below = i.Below
	}
	if i.N > 0 {
		a.at[i.N] = at
	}
	for n := range a.at {
		if n < a.below {
			delete(a.at, n)
		}
	}
	return nil
}

func (a *archive) Receive(c *actor.Context[archiveMessage], m archiveMessage) {
	switch m := m.(type) {
	case adding:
		a.add(c, item{N: m.Body.N, Text: m.Body.Text}, m.Reply, m.Fail)
	case forgetting:
		a.add(c, item{Below: m.Body.Below}, m.Reply, m.Fail)
	case reading:
		numbers := slices.Sorted(keys(a.at))
		var at []journal.Position
		for _, n := range numbers {
			at = append(at, a.at[n])
		}
		journal.Fetch(c, a.Records(), at, func(records [][]byte, err error) archiveMessage {
			return fetched{m, numbers, records, err}
		})
	case fetched:
		for i, r := range m.records {
			var have item
			if json.Unmarshal(r, &have) != nil || have.N != m.all[i] {
				m.err = cmp.Or(m.err, fmt.Errorf("for %d the journal has %q", m.all[i], r))
			}
		}

		if m.err != nil {
			m.Fail(m.err)
			return
		}
		m.Reply(struct {
			All []int `json:"all"`
		}{m.all})
	}
}

func (a *archive) add(c *actor.Context[archiveMessage], i item, reply func(node.None), fail func(error)) {
	record, _ := json.Marshal(i)
	a.AppendAt(c, record, func(at journal.Position, err error) {
		if err != nil {
			fail(err)
			return
		}
		_ = a.learn(at, record)
		reply(node.None{})
		a.clean(c)
	})
}

// clean cleans the first segment that has few live records.
func (a *archive) clean(c *actor.Context[archiveMessage]) {
	if a.snaps {
		return
	}

	const maxLiveRecords = 3
	living := map[uint32]int{}
	for _, at := range a.at {
		living[at.Segment()]++
	}

	for _, s := range a.Sealed() {
		if living[s.Segment] > maxLiveRecords {
			continue
		}

		wroteBound := false
		a.Clean(c, s.Segment, func(at journal.Position, record []byte) bool {
			if !wroteBound && a.below > 0 { // The bound must outlive the segment.
				wroteBound = true
				summary, _ := json.Marshal(item{Below: a.below})
				a.Append(c, summary, func(error) {})
			}

			var i item
			_ = json.Unmarshal(record, &i)
			return i.N > 0 && a.at[i.N] == at
		}, func(from, to journal.Position, record []byte) {
			var i item
			_ = json.Unmarshal(record, &i)
			if a.at[i.N] == from {
				a.at[i.N] = to
			}
		})
		return
	}
}

func keys(m map[int]journal.Position) func(func(int) bool) {
	return func(yield func(int) bool) {
		for n := range m {
			if !yield(n) {
				return
			}
		}
	}
}

// The ways in which an archive reclaims space.
const (
	byCleaning  = false
	bySnapshots = true
)

// archives returns a service with an archive that either cleans segments or takes snapshots.
func archives(o journal.Options, snaps bool) node.Service {
	o.Dir = cmp.Or(o.Dir, "simulated")
	o.Holds = "lists"
	return func(n *node.Node) error {
		a := &archive{at: map[int]journal.Position{}, snaps: snaps}
		j, err := journal.Load[archiveMessage](n, o, func(at journal.Position, record []byte) error {
			return a.learn(at, record)
		})
		if err != nil {
			return err
		}
		a.Journal = j

		if snaps {
			j.SnapshotBy(func() (records [][]byte) {
				for _, n := range slices.Sorted(keys(a.at)) {
					text, _ := json.Marshal(item{N: n})
					records = append(records, text)
				}
				return records
			})
		}

		to := actor.Spawn(n, "archive", func(*actor.Context[archiveMessage]) actor.Actor[archiveMessage] { return a },
			actor.Restarts(0, 0))
		node.Handle(n, "add", to, func(r adding) archiveMessage { return r })
		node.Handle(n, "forget", to, func(r forgetting) archiveMessage { return r })
		node.Handle(n, "read", to, func(r reading) archiveMessage { return r })
		return nil
	}
}

func newArchive(t *testing.T, seed uint64, o journal.Options, snaps bool) *lab {
	l := &lab{Cluster: nodetest.Empty(t, seed, archives(o, snaps)), sent: map[int64]int{}}
	l.IDs = []string{"n1"}
	l.Disks["n1"] = &disk.Simulated{LikeWindows: true}
	l.StartAll()
	return l
}

func (l *lab) forget(below int) { l.Call("n1", fmt.Sprintf(`"type":"forget","below":%d`, below)) }

// lostFrom returns the acknowledged numbers at or above a bound that are missing from the archive.
func (l *lab) lostFrom(t *testing.T, below int) (acknowledged int, lost []int) {
	t.Helper()
	m := l.Call("n1", `"type":"read"`)
	if m == nil || m.Type() != "read_ok" {
		t.Fatalf("got the reply %+v, want read_ok; the node's error is %v", m, l.Nodes["n1"].Err())
	}
	var body struct{ All []int }
	if err := m.Decode(&body); err != nil {
		t.Fatal(err)
	}

	for id, n := range l.sent {
		if r := l.Reply(id); r != nil && r.Type() == "add_ok" {
			acknowledged++
			if n >= below && !slices.Contains(body.All, n) {
				lost = append(lost, n)
			}
		}
	}
	return acknowledged, lost
}

func TestCleanedJournalSurvivesKillsAndStaysSmall(t *testing.T) {
	for seed := range testscale.Seeds(20, 20, 60) {
		l := newArchive(t, seed, journal.Options{SegmentBytes: 300}, byCleaning)
		rng := rand.New(rand.NewPCG(seed, 7))
		for range 12 {
			for range rng.IntN(30) {
				l.add()
				l.Run(time.Duration(rng.IntN(2000)) * time.Microsecond)
			}
			if rng.IntN(3) == 0 {
				l.Disks["n1"].Faults.SyncFails = true
				l.add()
				l.Run(time.Duration(rng.IntN(4000)) * time.Microsecond)
			}
			l.restart()
			l.Run(time.Duration(rng.IntN(4000)) * time.Microsecond)
			l.forget(l.next - 10)
		}

		for range 30 {
			l.add()
			l.Run(10 * time.Millisecond)
		}
		l.forget(l.next - 9)
		l.Run(time.Second)

		acknowledged, lost := l.lostFrom(t, l.next-9)
		if len(lost) > 0 {
			t.Fatalf("seed %d: lost %v of %d acknowledged numbers, want none", seed, lost, acknowledged)
		}
		if acknowledged < 50 {
			t.Fatalf("seed %d: %d numbers were acknowledged, want at least 50", seed, acknowledged)
		}
		if size := l.Disks["n1"].Size(); size > 3000 {
			t.Errorf("seed %d: ten numbers take %d bytes, want at most 3000", seed, size)
		}
	}
}

func TestCleaningSurvivesDiskFailureAtAnyStep(t *testing.T) {
	failures := failAtEachStep(t, failureSweep{
		steps:  60,
		rounds: 3,
		errs:   []error{syscall.ENOSPC, syscall.EIO},
		open:   func(seed uint64) *lab { return newArchive(t, seed, journal.Options{SegmentBytes: 200}, byCleaning) },
		use: func(l *lab) {
			for range 12 {
				l.add()
				l.add()
				l.Run(10 * time.Millisecond)
				l.forget(l.next - 6)
			}
		},
		lost: func(l *lab) (int, []int) { return l.lostFrom(t, l.next-5) },
	})
	if failures < 200 {
		t.Errorf("%d operations failed, want at least 200", failures)
	}
}

// A snapshot replaces all earlier segments. Records that are appended while it is written come after it.
func TestSnapshotsSurviveDiskFailureAtAnyStep(t *testing.T) {
	snapshots := 0
	failures := failAtEachStep(t, failureSweep{
		steps:  50,
		rounds: 4,
		errs:   []error{syscall.ENOSPC, syscall.EIO},
		open:   func(seed uint64) *lab { return newArchive(t, seed, journal.Options{SnapshotBytes: 400}, bySnapshots) },
		use: func(l *lab) {
			for range 30 {
				l.add()
				l.Run(time.Duration(l.Simulator.Rand().IntN(3000)) * time.Microsecond)
			}
		},
		lost: func(l *lab) (int, []int) {
			if suffixes, _ := l.Disks["n1"].Open().Suffixes(); suffixes[0] != ".1" {
				snapshots++ // it replaced the first segment
			}
			return l.lostFrom(t, 0)
		},
	})

	if failures < 200 {
		t.Errorf("%d operations failed, want at least 200", failures)
	}
	if snapshots < 80 {
		t.Errorf("snapshots replaced segments in %d of 100 runs, want at least 80", snapshots)
	}
}

// Before segments, most services kept their records in one file.
func TestJournalInOneFileBecomesTheFirstSegment(t *testing.T) {
	dir := t.TempDir()
	if _, err := inDirectory(t, journal.Options{Dir: dir}, `"type":"add","n":7`); err != nil {
		t.Fatal(err)
	}
	first := filepath.Join(dir, "n1.journal")
	if err := os.Rename(first+".1", first); err != nil {
		t.Fatal(err)
	}
	old, _ := os.ReadFile(first)

	for range 2 {
		output, err := inDirectory(t, journal.Options{Dir: dir}, `"type":"read"`)
		if want := `"all":[7]`; err != nil || !strings.Contains(output, want) {
			t.Errorf("got %s, %v, want %s", output, err, want)
		}
	}

	if now, _ := os.ReadFile(first + ".1"); string(now) != string(old) {
		t.Errorf("the segment has %q, want the contents of the file, %q", now, old)
	}
}
