package analysis

import (
	"encoding/json"

	"eddy/workload/history"
)

// Names of the anomalies. They are Jepsen's names, except for Unsent, on which Jepsen's checker fails, and
// CommitWentBack, which Jepsen does not look for.
const (
	// CommitWentBack: a node lists a lower committed offset than it has listed or acknowledged since its start.
	CommitWentBack = "commit-went-back"
	// Duplicate: a message has several offsets.
	Duplicate = "duplicate"
	// AbortedRead: a poll returns a message whose send failed.
	AbortedRead = "G1a"
	// FutureRead: a poll returns a message and completes before its send was invoked.
	FutureRead = "G1c-realtime"
	// InconsistentOffsets: an offset of a key has different messages.
	InconsistentOffsets = "inconsistent-offsets"
	// InternalNonmonotonicPoll: a poll returns a message of a key after the same or a later one.
	InternalNonmonotonicPoll = "int-nonmonotonic-poll"
	// InternalPollSkip: a poll returns two consecutive messages of a key, but the log has others between them.
	InternalPollSkip = "int-poll-skip"
	// LostWrite: an acknowledged message is never polled, although a later one of its key is.
	LostWrite = "lost-write"
	// NonmonotonicPoll: the first message of a process's poll is not after the last one of its previous poll of the
	// key.
	NonmonotonicPoll = "nonmonotonic-poll"
	// NonmonotonicSend: a process's send to a key gets a lower offset than its previous one.
	NonmonotonicSend = "nonmonotonic-send"
	// PollSkip: a process's poll of a key does not continue where its previous one ended, but skips messages.
	PollSkip = "poll-skip"
	// Unseen: an acknowledged message is never polled.
	Unseen = "unseen"
	// Unsent: a poll returns a message that no client sent to the key.
	Unsent = "unsent"
)

// Case is one occurrence of an anomaly. Which fields are set depends on the anomaly.
type Case struct {
	Key     string
	Value   json.RawMessage   // the message concerned
	Values  []json.RawMessage // the messages at one offset, or two that were polled or sent consecutively
	Delta   int               // distance between those two messages in the log, ignoring gaps in the offsets
	Skipped []json.RawMessage // the messages between those two
	Offset  int64             // set for InconsistentOffsets
	// Offsets holds the sorted offsets of a Duplicate. For CommitWentBack it holds the old and the new offset, with -1
	// for none.
	Offsets []int64
	Index   int // zero-based position of the offset or message in the log
	// MaxReadIndex is the index of the last polled message of the key.
	MaxReadIndex int
	// Ops holds the positions in the history of the operations that prove the case: first the one or two that are
	// wrong, then the ones that they contradict.
	Ops []int
}

// UnseenMessages lists the [Unseen] messages of one key.
type UnseenMessages struct {
	Key      string
	Messages []json.RawMessage // sorted
	Ops      []int             // positions in the history of the first sends
}

// Lag measures how far a poll is behind. For one key, it is the age, at the poll's invocation, of the oldest message
// that the process still had not polled when the poll completed. The lag of the poll is the maximum over the keys of
// its process.
type Lag struct {
	TimeNs  int64 // when the poll began
	Process int
	Key     string
	LagNs   int64
	Final   bool // this is a final poll, which starts at the beginning of the logs
}

// Analysis is the result of [Analyze].
type Analysis struct {
	Cases   map[string][]Case // by anomaly, without Unseen
	Unseen  []UnseenMessages
	EndNs   int64        // time of the last send or poll that succeeded
	Lag     *Lag         // the largest lag; nil if no key was polled
	Lags    []Lag        // the lag of each poll by a process that has keys
	Unknown []history.Op // sends and polls with an unknown outcome
	Sent    int          // number of acknowledged messages
	Polled  int          // number of acknowledged messages that were polled
	Keys    int
}

// Analyze finds the anomalies in a history. The function nodeOf returns the node of a process; if it is nil,
// [CommitWentBack] is not checked. Analyze returns an error if an operation is malformed.
func Analyze(h history.History, pairs history.Pairing, nodeOf func(process int) string) (*Analysis, error) {
	r := &reader{logs: map[string]*log{}, last: &log{}, known: map[uint32]answer{}}
	if err := r.read(h, pairs); err != nil {
		return nil, err
	}
	a := &analyzer{history: h, pairs: pairs, ops: r.ops, logs: r.all, found: &Analysis{Cases: map[string][]Case{}}}
	a.gather()
	for _, l := range a.logs {
		l.order()
		if len(l.facts) > 0 {
			a.found.Keys++
		}
		a.offsets(l)
		a.lost(l)
		a.unsent(l)
		a.unseen(l)
	}
	a.processes()
	a.commits(nodeOf)
	return a.found, nil
}

// analyzer holds the state of an analysis.
type analyzer struct {
	history history.History
	pairs   history.Pairing
	ops     []operation
	logs    []*log
	found   *Analysis
}

func (a *analyzer) add(anomaly string, c Case) {
	a.found.Cases[anomaly] = append(a.found.Cases[anomaly], c)
}

// at returns the positions of operations in the history.
func (a *analyzer) at(ops ...int32) []int {
	var all []int
	for _, op := range ops {
		if op != none {
			all = append(all, int(a.ops[op].at))
		}
	}
	return all
}

// gather records the send, the first poll and the offsets of each message, and how each log grows.
func (a *analyzer) gather() {
	for i := range a.ops {
		o := &a.ops[i]
		ns := int64(a.history[o.at].Time)
		switch o.f {
		case "send":
			m := o.messages[0]
			l := a.logs[m.log]
			l.facts[m.value].writer, l.facts[m.value].sent = int32(i), o.ended
			if o.placed {
				l.tail.reaches(m.offset, ns)
			}
			if o.placed && o.ended == history.OK {
				l.place(m.offset, m.value)
			}
		case "poll":
			if o.repeated {
				break // a repeated poll adds no information
			}
			for l, polled := range a.polled(o) {
				if o.ended != history.Fail {
					l.tail.reaches(highest(polled), ns)
				}
				for _, m := range polled {
					l.place(m.offset, m.value)
					if f := &l.facts[m.value]; f.reader == none && o.ended == history.OK {
						f.reader = int32(i)
					}
				}
			}
		default:
			continue
		}
		switch o.ended {
		case history.OK:
			a.found.EndNs = ns
		case history.Info:
			if op := a.history[o.at]; op.Type == history.Info {
				a.found.Unknown = append(a.found.Unknown, op)
			}
		}
	}
}
