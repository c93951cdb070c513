package kv

import (
	"cmp"
	"time"

	"eddy/actor/node/journal"
	"eddy/internal/base/setting"
	"eddy/internal/servicekit/deadline"
	"eddy/internal/servicekit/stateful"
	"eddy/internal/services/kv/internal/exchange"
)

// Reads selects how a node ensures that a read is not stale.
type Reads string

// These are the read modes. All of them are linearizable, but ReadLease only while its assumption about clocks holds.
const (
	// ReadIndex asks the leader for its commit index. The leader first confirms with a round of heartbeats that it is
	// still the leader (Ongaro's thesis, section 6.4). The node that received the read replies once it has applied the
	// log up to that index.
	ReadIndex Reads = "index"
	// ReadLease skips the round of heartbeats for as long as no other leader can have been elected. It assumes that the
	// clock rates of different machines differ by less than 10%. It does not use the wall clock, so changing the time
	// of day is harmless.
	ReadLease Reads = "lease"
	// ReadLog sends reads through the log, like writes.
	ReadLog Reads = "log"
)

// Config configures a node. Fields with a zero value take their defaults. [Config.Settings] describes each field's
// meaning, default and limits.
type Config struct {
	Read Reads

	Latency   time.Duration // length of a tick, the unit of Heartbeat, Election and Silence
	Heartbeat int
	Election  int
	Silence   int // longest idle period of a leader; the election timeout starts after it

	Batch          time.Duration
	BatchBytes     int // maximum message size; a single log entry may exceed it
	ClientTimeout  time.Duration
	SnapshotEvery  int
	SnapshotBehind int
	Members        []string

	Owner       string // service that owns the records in Data, such as "lock"; default "lin-kv"
	Data        string
	DiskLatency time.Duration
	// Recover lets a node that has lost its data vote without being admitted by a majority, once all members have
	// reported to it. If a majority has lost its data, the cluster then continues with the most recent log that is
	// left, which may be missing acknowledged writes. The node waits for all members however long they take, so the
	// nodes of a cluster that is restored from backups may start in any order.
	Recover bool

	// Bug enables a deliberate bug, to verify that tests detect it.
	Bug Bug

	stateMachine StateMachine // executes transactions; nil for lin-kv
	wholeMax     int          // maximum size of a message between nodes that is sent unsplit; tests reduce it
}

// Settings describes the fields of c as settings, from which flags are derived. A setting whose default depends on
// other settings is listed after them.
func (c *Config) Settings() setting.List {
	defaultSilence := func() int { return max(c.Election*3/2, c.Heartbeat) }

	list := setting.List{
		{Name: "read", Field: &c.Read, Default: ReadIndex, Choices: setting.Names(ReadIndex, ReadLease, ReadLog)},
		{Name: "latency", Field: &c.Latency, Default: 10 * time.Millisecond, Help: "typical latency between nodes"},
		{
			Name:    "heartbeat",
			Field:   &c.Heartbeat,
			Default: 5,
			Max:     electionMax,
			Help:    "interval between the leader's heartbeats, as a multiple of {latency}",
		},
		{
			Name:    "election",
			Field:   &c.Election,
			Default: 20,
			Max:     electionMax,
			Help: "election timeout of the first node, as a multiple of {latency}; " +
				"the last node waits twice as long",
		},
		{
			Name:    "silence",
			Field:   &c.Silence,
			Default: setting.Rule("1.5 times {election}", defaultSilence),
			Max:     electionMax,
			Help:    "maximum interval between heartbeats in an idle cluster, as a multiple of {latency}",
		},
		{
			Name:    "batch",
			Field:   &c.Batch,
			Default: 10 * time.Millisecond,
			Help:    "minimum time between messages to the same node",
		},
		{Name: "batch-bytes", Field: &c.BatchBytes, Default: 1 << 20, Help: "maximum size of a message between nodes"},
		{
			Name:    "client-timeout",
			Field:   &c.ClientTimeout,
			Default: time.Second,
			Min:     deadline.MinMargin + time.Millisecond,
			Help:    "how long clients wait for a reply",
		},
		{
			Name:    "snapshot-every",
			Field:   &c.SnapshotEvery,
			Default: setting.Words("when the log is as large as the last snapshot"),
			Help:    "number of applied entries between snapshots",
		},
		{
			Name:    "snapshot-behind",
			Field:   &c.SnapshotBehind,
			Default: 100,
			Help:    "number of entries to keep from before a snapshot, for slow followers",
		},
		{
			Name:    "members",
			Field:   &c.Members,
			Default: setting.Words("all"),
			Help:    "comma-separated `nodes` that are the cluster's initial members",
		},
		{
			Name:  "recover",
			Field: &c.Recover,
			Help:  "wait for all members, then continue with the most recent log, even if a majority has lost data",
		},
	}

	return append(list, journal.Settings(&c.Data, &c.DiskLatency, "the log and snapshots")...)
}

func (c Config) filled() Config {
	c.Settings().Fill()
	c.Owner = cmp.Or(c.Owner, "lin-kv")
	return c
}

// Check returns an error that names any invalid fields.
func (c Config) Check() error {
	wrong := c.Settings().Check()
	electionGiven := c.Election != 0
	c = c.filled()

	switch {
	case wrong != nil:
		return wrong
	case c.Election < 2*c.Heartbeat && !electionGiven:
		return setting.Errorf("{heartbeat} %d: expected at most %d, half of {election}", c.Heartbeat, c.Election/2)
	case c.Election < 2*c.Heartbeat:
		return setting.Errorf("{election} %d: expected at least %d, twice {heartbeat}", c.Election, 2*c.Heartbeat)
	case c.Silence < c.Heartbeat:
		return setting.Errorf("{silence} %d: expected at least {heartbeat}, which is %d", c.Silence, c.Heartbeat)
	}
	return nil
}

const (
	// electionMax limits Election and Silence, to catch typos that would leave a cluster without a leader for hours.
	electionMax = 100_000
)

func (c Config) electionTimeout() time.Duration { return time.Duration(c.Election) * c.Latency }

// quorumCheck returns the number of ticks between the Raft library's checks that the leader is in contact with a
// majority. The interval is longer than the leader's longest idle period plus the wait for the next reply.
func (c Config) quorumCheck() int { return c.Election + 3*c.Silence }

// statefulMachine returns the state machine if it keeps its own state, and nil otherwise.
func (c *Config) statefulMachine() stateful.Machine {
	m, _ := c.stateMachine.(stateful.Machine)
	return m
}

// fitted returns c with its message sizes reduced, if necessary, to what fits into payloadMax bytes of a line.
func (c Config) fitted(payloadMax int) Config {
	const headerBytesMax, sizeMin = 4096, 64 // a header is longest with a snapshot; see termStarts
	fits := max((payloadMax-min(headerBytesMax, payloadMax/2))/4*3, sizeMin)
	if c.wholeMax == 0 && fits < exchange.WholeBytesMax {
		c.wholeMax = fits
	}
	c.BatchBytes = min(c.BatchBytes, fits/4*3) // the rest is for the framing of each Raft message
	return c
}
