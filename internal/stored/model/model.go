// Package model opens a stored run, and joins its files. [Open] is the only way in which Eddy's own code above package
// trace opens a run. The explanations and the pages take their facts from here, and eddy trace --sql shows the same
// facts as tables.
//
//	history.jsonl ──┬─▶ Faults ◀──────────────┐
//	                └─▶ Operations ◀─┐        │ which fault lost or delayed a message
//	                                 │        │
//	messages.jsonl ─┬─▶ Requests ────┘        │
//	                └─▶ Messages ─────────────┘
//	                       │
//	node-logs/*.log ──▶ Records ──▶ Values ◀── the last read of each node
//	                       │          ▲
//	                       └──────▶ Causes
//
// The model keeps these invariants:
//
//   - All times count from the start of the run.
//   - Busy times, waits and rates describe the [Run.Load], and not the recovery or the final reads that follow it.
//     [Work] sums the busy times and the rates for all views.
//   - A [Request] is one message from a client, other than init and topology. Its outcome is what the client saw. A
//     reply that came after the client had given up is late, and does not change the outcome.
//   - The last request of an [Operation] has the outcome that the history records. Its earlier ones have succeeded.
//   - A [Message] is lost only if no copy of it arrived. None arrives at a node between its exit and its restart,
//     although the network's journal has such deliveries. [Run.Exits] lists the exits.
//   - A node gets a value when it records that it has learned it or, without such records, when a message carries it
//     there. Package carriers has the rule for messages. Whether a node has a value in the end is decided by its final
//     read, which is also what the checker sees. Only a node without a final read is checked by what it got. A
//     node does not get a value from a message that it may have failed to handle; see [exits.Doubts].
//   - Whatever an actor does has at most one origin: the message from the network with which its chain of [Causes]
//     began. The sender of that message is where a fact came from.
//   - A fault affects the nodes that it names, and both ends of each link on which it has lost, held or repeated a
//     message. A partition names no node in this sense, so one that has lost no message has affected nothing.
//
// Each part is read when it is first needed, and only once. A missing or damaged file leaves its part empty. The bodies
// of messages and the records are streamed; memory grows with the history, by 16 bytes for each message and for
// each arrival of a value at a node, and by 32 bytes for each message between actors.
//
// # Values
//
// A node gets a value when it records learned. Without such records, it gets it with the first message that carries it:
// in a field that the workload names, in the field in which nodes usually pass new values on, or in another list or a
// hub's own field if the node's next read confirms that. go doc ./internal/workloadkit/carriers has the exact rule. A
// list of other numbers can therefore make a value seem to arrive early, though not before the node's last read without
// it. A node's final read decides whether it has the value in the end. The verdict calls a value lost only if the very
// last read misses it, so it can be missing on a node of a valid run. If values travel in a store or in an encoding
// such as a bitmap, only reads bound their times.
//
// # Requests
//
// The history has no message IDs, so a request gets its operation by their times and their order. Under Maelstrom,
// whose clocks differ slightly, two clients of one node that each send only a few, simultaneous requests can be
// confused. The messages of the check for progress follow the history, and its requests count nowhere.
package model

import (
	"cmp"
	"context"
	"slices"
	"time"

	"eddy/internal/workloadkit/exits"
	"eddy/internal/workloadkit/faults"
	"eddy/internal/workloadkit/runfiles"
	"eddy/trace"
	"eddy/workload/checker"
	"eddy/workload/history"
)

// Forever is the time of an event that never happened.
const Forever = faults.Forever

// Run is the model of one run. It is not safe for concurrent use.
type Run struct {
	*shared
	only      string // see [Run.FollowOnly]
	callsOnly bool   // see [Run.CallsOnly]

	// These fields are set on first use.
	facts  *facts
	values *Items

	inferredTimes bool // see [Run.HasInferredTimes]
}

// shared holds the parts that a Run shares with the results of [Run.FollowOnly] and [Run.CallsOnly].
type shared struct {
	open func() (*trace.Run, error) // opens the files; nil once it has been called
	dir  string                     // the directory of the manifest; empty if there is none

	// The other fields are set on first use.
	files      *trace.Run
	filesErr   error
	manifest   *manifest
	faults     *faults.List
	history    *history.History
	damage     error
	operations []Operation
	results    *runfiles.Results
	journal    *journal
}

// Open returns the model of the run in a directory, or of a list of log files. It reads nothing yet; [Run.Err] and
// [Run.HasManifest] report whether there is such a run.
func Open(paths ...string) *Run { return OpenContext(context.Background(), paths...) }

// OpenContext is like [Open], but every pass over the run's logs or messages fails once ctx is done.
func OpenContext(ctx context.Context, paths ...string) *Run {
	s := &shared{open: func() (*trace.Run, error) { return trace.OpenContext(ctx, paths...) }}
	if len(paths) == 1 {
		s.dir = paths[0]
	}
	return &Run{shared: s}
}

// Of returns a new model of files that are in memory, or already open. If files is nil, the run is empty.
func Of(files *trace.Run) *Run {
	files = cmp.Or(files, new(trace.Run))
	return &Run{shared: &shared{files: files, dir: files.Dir}}
}

// WithHistory returns a new model of the same files, for a caller that has the run's history in memory. It ignores the
// stored manifest. nodeOf may be nil.
func (m *Run) WithHistory(h history.History, nodeOf func(process int) string, engine string) *Run {
	other := Of(m.Files())
	other.history = &h
	other.faults = new(h.Faults())
	other.manifest = &manifest{Engine: engine, nodeOf: nodeOf}
	return other
}

// Files returns the run's logs, journal and history, which the model streams. It is empty if they cannot be found.
func (m *Run) Files() *trace.Run {
	if m.open == nil {
		return m.files
	}

	m.files, m.filesErr = m.open()
	m.open = nil
	if m.files == nil {
		m.files = new(trace.Run)
	} else if m.dir != m.files.Dir { // The path was a link such as store/latest, a log, or the directory of the logs.
		m.dir = m.files.Dir
		m.manifest = nil
	}
	return m.files
}

// Err opens the [Run.Files], and returns the reason why they cannot be read, or nil.
func (m *Run) Err() error {
	m.Files()
	return m.filesErr
}

// Faults returns the faults of the run. This is much faster than decoding the whole history.
func (m *Run) Faults() faults.List {
	if m.faults == nil {
		entries, err := m.Files().Faults()
		m.faults = new(entries.Faults())
		if m.history == nil { // Otherwise the damage of the whole history is known.
			m.damage = err
		}
	}
	return *m.faults
}

// History returns as much of the history as can be read. Long reads are in [history.Op.List].
func (m *Run) History() history.History {
	if m.history == nil {
		m.history = new(history.History)
		*m.history, m.damage = m.Files().OpsSharing()
	}
	return *m.history
}

// End returns the time of the last entry of the history, or 0.
func (m *Run) End() time.Duration {
	if h := m.History(); len(h) > 0 {
		return h[len(h)-1].Time
	}
	return 0
}

// Damage returns the error that has kept a part of the history from being read, or nil if there has been none so far.
func (m *Run) Damage() error {
	if m.history == nil {
		m.Faults()
	}
	return m.damage
}

func (m *Run) readResults() *runfiles.Results {
	if m.results == nil {
		m.results = new(runfiles.ReadResults(m.Files().Dir))
	}
	return m.results
}

// Problems returns the violations of the protocol that the run's results list, including the exits of nodes, whether
// or not they have decided the verdict.
func (m *Run) Problems() []checker.Problem {
	return slices.Concat(m.readResults().Problems, m.readResults().Later)
}

// Exits returns the exits of nodes, starting with the earliest.
func (m *Run) Exits() []exits.Exit { return m.Files().Exits(m.Problems()) }

// AfterTest reports whether the message with a number in the network was sent after the last operation, while the test
// bench checked that the nodes make progress again. The history and the report leave such messages out.
func (m *Run) AfterTest(number int64) bool {
	net := m.readResults().Net // Eddy's network numbers its messages from 0.
	return net != nil && !m.underMaelstrom() && number >= int64(net.All.MsgCount+net.Packets)
}

// Stops returns the times at which each node was killed or exited.
func (m *Run) Stops() map[string][]time.Duration {
	stops := make(map[string][]time.Duration)
	for _, f := range m.Faults() {
		if isKill(&f) {
			for _, node := range f.Nodes {
				stops[node] = append(stops[node], f.From)
			}
		}
	}
	for _, exit := range m.Exits() {
		stops[exit.Node] = append(stops[exit.Node], exit.At)
	}
	return stops
}

func (m *Run) underMaelstrom() bool { return m.Manifest().Engine == "Maelstrom" }
