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

// The limits of the links between nodes.
var (
	// FlightBytes is the send window of a link: no further message is sent while this much is unacknowledged.
	FlightBytes = define("FlightBytes", 4<<20, 16, 512)
	// BurstBytes is the maximum size of the messages that a link sends at one instant.
	BurstBytes = define("BurstBytes", 1<<20, 1, 256)
	// BufferedFrames is the number of frames that a link keeps from an incarnation that it has challenged.
	BufferedFrames = define("BufferedFrames", 16, 1, 2)
	// BlindBytes is the most that is retransmitted after a mere timeout. If more is in flight, it may be waiting on a slow
	// link, so the sender first sends a ping, whose reply shows whether the data is lost.
	BlindBytes = define("BlindBytes", 16<<10, 1, 256)
)

// The limits of gossip and the counter.
var (
	// EachBytes is the cost of the values that a link holds with --ack each. Further ones wait in the log.
	EachBytes = define("EachBytes", 1<<20, 64, 1024)
	// EachMessages is the number of unacknowledged messages of such a link.
	EachMessages = define("EachMessages", 1024, 2, 16)
	// CumulativeBytes is like EachBytes, for --ack cumulative.
	CumulativeBytes = define("CumulativeBytes", 8<<20, 256, 4096)
	// StarFlightBytes is the initial send window of a link with the strategy paced.
	StarFlightBytes = define("StarFlightBytes", 128<<10, 32, 512)
	// GossipRecordBytes limits the size of the values in one record of the journal.
	GossipRecordBytes = define("GossipRecordBytes", 1<<20, 1, 64)
	// CounterMailbox is the capacity of the counter's mailbox.
	CounterMailbox = define("CounterMailbox", 256, 2, 16)
)

// The limits of kafka.
var (
	// KafkaQueueItems and KafkaQueueBytes limit the items that are queued for an unresponsive peer. A peer that misses
	// more gets them in a transfer.
	KafkaQueueItems = define("KafkaQueueItems", 1<<16, 128, 256)
	KafkaQueueBytes = define("KafkaQueueBytes", 12<<20, 8192, 16384)
	// KafkaBatchBytes limits the total size of the items in one message.
	KafkaBatchBytes = define("KafkaBatchBytes", 64<<10, 256, 1024)
	// KafkaPartBytes is how much of a log a transfer reads at a time.
	KafkaPartBytes = define("KafkaPartBytes", 64<<10, 1, 64)
	// KafkaBacklogItems and KafkaBacklogBytes limit what may be unacknowledged before a transfer pauses.
	KafkaBacklogItems = define("KafkaBacklogItems", 4096, 8, 32)
	KafkaBacklogBytes = define("KafkaBacklogBytes", 4<<20, 512, 2048)
	// KafkaUnsavedPromise is how far a node's own promise may be ahead of all promises in its journal. It limits how
	// many of its own entries the node is sent needlessly after a restart.
	KafkaUnsavedPromise = define("KafkaUnsavedPromise", 256, 1, 8)
	// KafkaPendingWrites is the number of messages of a key that may wait for lin-kv. Further ones are rejected.
	KafkaPendingWrites = define("KafkaPendingWrites", 10_000, 1, 8)
	// KafkaBlockEntries is the number of entries in a block of a log with the strategy raft.
	KafkaBlockEntries = define("KafkaBlockEntries", 256, 1, 4)
)

// The limits of package kv.
var (
	// RaftSnapshotEntries is the minimum number of entries between two snapshots, unless --snapshot-every is set.
	RaftSnapshotEntries = define("RaftSnapshotEntries", 1000, 2, 32)
	// RaftLargeBytes is the combined size of store and log above which another actor builds the snapshots.
	RaftLargeBytes = define("RaftLargeBytes", 1<<20, 64, 2048)
	// RaftInflightMessages is the number of unacknowledged messages with entries to one follower.
	RaftInflightMessages = define("RaftInflightMessages", 256, 1, 4)
	// RaftChunkBlocks limits the number of blocks in a chunk of a snapshot.
	RaftChunkBlocks = define("RaftChunkBlocks", 4096, 1, 4)
	// RaftChunkBytes is the size of the first chunk of a state machine's snapshot, and the minimum of the later ones.
	RaftChunkBytes = define("RaftChunkBytes", 1<<10, 16, 256)
	// RaftHistoryPositions limits the positions that identify a replica's log. Each term takes two.
	RaftHistoryPositions = define("RaftHistoryPositions", 2048, 4, 16)
	// RaftRequests limits the number of pending requests, and separately the queued reads and the proposals in flight.
	RaftRequests = define("RaftRequests", 10_000, 2, 16)
)

// The limits of package txn.
var (
	// TxnQueueBytes limits the items that are queued for an unresponsive peer. A transfer fills a quarter of it.
	TxnQueueBytes = define("TxnQueueBytes", 8<<20, 2048, 8192)
	// TxnPartBytes is the size of a part of a transfer, unless the line limit is lower or a single write is longer.
	TxnPartBytes = define("TxnPartBytes", 256<<10, 128, 512)
)

// RaftResultBytes limits the results that a Raft store keeps for duplicates of its clients' requests.
var RaftResultBytes = define("RaftResultBytes", 4<<20, 64, 2048)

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
