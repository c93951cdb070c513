// Package limits lists the sizes of the internal queues, batches, windows and caches of the journal and the services.
//
// An ordinary run rarely reaches such a limit, so the code that handles it would go untested. The tests of Eddy's
// services therefore draw small values for a share of their seeds, as FoundationDB's simulator does; see [Shrink].
// Outside those tests the values never change. Limits that users can set, such as --batch-bytes, are not listed here.
package limits

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
)

// The limits of package journal.
var (
	// JournalQueue is the number of records that may wait for the disk. Further ones are rejected with error 11.
	JournalQueue = define("JournalQueue", 16384, 1, 16)
	// JournalBatchBytes limits the size of one write, because the next append has to wait for it.
	JournalBatchBytes = define("JournalBatchBytes", 1<<20, 1, 512)
	// JournalReads is the capacity of the mailbox of the actor that reads records.
	JournalReads = define("JournalReads", 1024, 1, 4)
	// JournalOpenFiles is the number of files that this actor keeps open.
	JournalOpenFiles = define("JournalOpenFiles", 64, 1, 2)
	// JournalPieceBytes is how much of a segment is cleaned at a time, except that a record is never split.
	JournalPieceBytes = define("JournalPieceBytes", 256<<10, 1, 512)
	// SegmentBytes is the default size of a segment.
	SegmentBytes = define("SegmentBytes", 64<<20, 256, 4096)
	// SnapshotBytes is the default length below which a journal is never replaced by a snapshot.
	SnapshotBytes = define("SnapshotBytes", 1<<20, 256, 4096)
	// SnapshotWriteBytes is the amount of a snapshot that is encoded, written and synced at a time.
	SnapshotWriteBytes = define("SnapshotWriteBytes", 4<<20, 128, 1024)
)

// Limit is the size of one queue, batch, window or cache.
type Limit struct {
	name         string
	value, usual int
	least, most  int // the range of the small values
}

// all holds the limits in the order of their declarations.
var all []*Limit

func define(name string, usual, least, most int) *Limit {
	l := &Limit{name, usual, usual, least, most}
	all = append(all, l)
	return l
}

// Get returns the value of the limit.
func (l *Limit) Get() int { return l.value }

// Test is a *testing.T. This package does not import package testing, because programs import it.
type Test interface {
	Setenv(key, value string)
	Cleanup(func())
}

// Set changes the limit until the test ends. The limits belong to the process, so the test must not be parallel, and no
// node may be running.
func (l *Limit) Set(t Test, value int) {
	t.Setenv("EDDY_TEST_LIMITS", "small") // Nothing reads the variable, but Setenv panics in a parallel test.
	l.value = value
	t.Cleanup(func() { l.value = l.usual })
}

// Shrink sets about half of the limits to small values that the seed selects, and describes them. The others keep their
// usual values, so that one limit does not always hide the next.
func Shrink(t Test, seed uint64) string {
	r := rand.New(rand.NewPCG(seed, 1))
	var changed []string
	for _, l := range all {
		value := l.usual
		if r.IntN(2) == 0 {
			value = int(math.Round(float64(l.least) * math.Pow(float64(l.most)/float64(l.least), r.Float64())))
			changed = append(changed, fmt.Sprintf("%s=%d", l.name, value))
		}
		l.Set(t, value)
	}
	return strings.Join(changed, " ")
}
