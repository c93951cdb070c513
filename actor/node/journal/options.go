package journal

import (
	"cmp"
	"time"

	"eddy/internal/base/setting"
)

// Options configure a journal.
type Options struct {
	// Dir is the directory for the node's files. If it is empty, there is no journal, except that a node of
	// "serve --cluster" then uses its default directory. In the simulator each node has its own disk, and any non-empty
	// value enables the journal.
	Dir string
	// Holds and Format identify the service and the version of its record format. They are written to the [Header] of
	// each new file, and must match the Header of an existing one.
	Holds  string
	Format int
	// OldestFormat is the oldest record format that the owner can still read. If it is 0, that is Format. A journal in
	// an older format keeps its records, and is marked with Format when it is opened, so that earlier versions reject
	// it.
	OldestFormat int
	// Earlier imports the data of an earlier version if the journal has no records. It may be nil.
	Earlier *Earlier
	// SyncLatency is the mean duration of a sync on a simulated disk. The default is 1 ms.
	SyncLatency time.Duration
	// SnapshotBytes is the length below which a journal is never replaced by a snapshot. The default is 1 MiB.
	SnapshotBytes int64
	// SegmentBytes is the size at which a segment is sealed and a new one is started. The default is
	// SegmentBytesDefault.
	SegmentBytes int64
	// Bug breaks the journal deliberately, to check that tests detect it.
	Bug Bug
}

func (o Options) oldestFormat() int { return cmp.Or(o.OldestFormat, o.Format) }

// Settings returns the command-line settings for a journal's directory and its simulated sync latency. The argument
// what describes the journal's contents in the help text.
func Settings(dir *string, syncLatency *time.Duration, what string) setting.List {
	return setting.List{
		{
			Name:  "data",
			Field: dir,
			Help: "`directory` for " + what +
				" (default: only memory, except in a real cluster). In the simulator any value gives each node a disk",
		},
		{
			Name:    "disk-latency",
			Field:   syncLatency,
			Default: syncLatencyDefault,
			Common:  true,
			Help:    "simulator: mean time of a sync",
		},
	}
}

// Bug identifies a bug that can be injected into the journal, to verify that tests detect it.
type Bug string

// These bugs can be injected with [Options.Bug].
const (
	// AckBeforeSync reports a record as durable before it has been synced.
	AckBeforeSync Bug = "ack-before-sync"
	// SkipLast omits the last record when the journal is replayed.
	SkipLast Bug = "skip-last"
	// NoChecksum skips the verification of checksums.
	NoChecksum Bug = "no-checksum"
	// IgnoreSyncError treats a failed sync as a successful one.
	IgnoreSyncError Bug = "ignore-sync-error"
)

// SegmentBytesDefault is the default segment size in bytes; see [Options.SegmentBytes].
const SegmentBytesDefault = 64 << 20

const (
	syncLatencyDefault = time.Millisecond
	// diskTimeout is the timeout of a disk operation. It is long because a process may be paused while it writes.
	diskTimeout = time.Hour
)
