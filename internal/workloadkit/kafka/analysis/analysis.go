package analysis

import (
	"encoding/json"

	"eddy/workload/history"
)

// These constants name the anomalies. The names are Jepsen's, except for Unsent, which makes Jepsen's checker fail,
// and CommitWentBack, which Jepsen does not look for.
const (
	// CommitWentBack means that a node listed a committed offset lower than one that it had already listed or
	// acknowledged since it last started.
	CommitWentBack = "commit-went-back"
	// Duplicate means that the same message appears at several offsets.
	Duplicate = "duplicate"
	// AbortedRead means that a poll returned a message whose send failed.
	AbortedRead = "G1a"
	// FutureRead means that a poll returned a message, but completed before the message's send was invoked.
	FutureRead = "G1c-realtime"
	// InconsistentOffsets means that different messages were seen at the same offset of a key.
	InconsistentOffsets = "inconsistent-offsets"
	// InternalNonmonotonicPoll means that a single poll returned a key's messages out of order, or repeated one.
	InternalNonmonotonicPoll = "int-nonmonotonic-poll"
	// InternalPollSkip means that a single poll returned two messages in a row, although the log has others between
	// them.
	InternalPollSkip = "int-poll-skip"
	// LostWrite means that an acknowledged message was never polled, although a later message of the same key was.
	LostWrite = "lost-write"
	// NonmonotonicPoll means that a process's poll of a key started at or before the last message of its previous
	// poll.
	NonmonotonicPoll = "nonmonotonic-poll"
	// NonmonotonicSend means that a process's send to a key got a lower offset than its previous send.
	NonmonotonicSend = "nonmonotonic-send"
	// PollSkip means that a process's poll of a key skipped messages, instead of continuing where its previous poll
	// ended.
	PollSkip = "poll-skip"
	// Unseen means that an acknowledged message was never polled.
	Unseen = "unseen"
	// Unsent means that a poll returned a message that no client sent to the key.
	Unsent = "unsent"
)

// Case is one occurrence of an anomaly. Which fields are set depends on the anomaly.
type Case struct {
	Key     string
	Value   json.RawMessage   // the message concerned
	Values  []json.RawMessage // the messages at one offset, or two that were polled or sent consecutively
	Delta   int               // distance between those two messages in the log, ignoring gaps in the offsets
	Skipped []json.RawMessage // the messages between those two
	Offset  int64             // for InconsistentOffsets, the offset concerned
	// Offsets holds the sorted offsets of a Duplicate. For CommitWentBack it holds the old and the new offset, with -1
	// for none.
	Offsets []int64
	Index   int // zero-based position of the offset or message in the log
	// MaxReadIndex is the index of the last polled message of the key.
	MaxReadIndex int
	// Ops holds the history positions of the operations that prove the case. The one or two faulty operations come
	// first, followed by the operations that they contradict.
	Ops []int
}

// UnseenMessages lists the [Unseen] messages of one key.
type UnseenMessages struct {
	Key      string
	Messages []json.RawMessage // the messages, in sorted order
	Ops      []int             // history positions of the sends of the first few messages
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
	Cases   map[string][]Case // cases of each anomaly, except Unseen
	Unseen  []UnseenMessages
	EndNs   int64        // time of the last send or poll that succeeded
	Lag     *Lag         // the largest lag; nil if no key was polled
	Lags    []Lag        // the lag of each poll by a process that has assigned or polled keys
	Unknown []history.Op // sends and polls with an unknown outcome
	Sent    int          // number of acknowledged messages
	Polled  int          // number of acknowledged messages that were polled
	Keys    int
}

// Analyze finds the anomalies in a history. The function nodeOf returns the node of a process; if it is nil,
// [CommitWentBack] is not checked. Analyze returns an error if an operation is malformed.
func Analyze(h history.History, pairs history.Pairing, nodeOf func(process int) string) (*Analysis, error) {
	r := &reader{logs: map[string]*log{}, last: &log{}, known: map[uint32]parsedPoll{}}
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

// gather makes one pass over the operations. It records each message's send, first poll and offsets, and how each log
// grows over time.
func (a *analyzer) gather() {
	for i := range a.ops {
		o := &a.ops[i]
		ns := int64(a.history[o.at].Time)
		switch o.f {
		case "send":
			a.gatherSend(int32(i), ns)
		case "poll":
			if !o.repeated { // a repeated poll adds no information
				a.gatherPoll(int32(i), ns)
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

// gatherSend records the message of a send that completed at the time ns, and its offset if that is known.
func (a *analyzer) gatherSend(op int32, ns int64) {
	o := &a.ops[op]
	m := o.messages[0]
	l := a.logs[m.log]
	l.facts[m.value].writer = op
	l.facts[m.value].sent = o.ended

	if o.hasOffset {
		l.tail.reaches(m.offset, ns)
	}
	if o.hasOffset && o.ended == history.OK {
		l.put(m.offset, m.value)
	}
}

// gatherPoll records the messages and offsets of a poll that completed at the time ns.
func (a *analyzer) gatherPoll(op int32, ns int64) {
	o := &a.ops[op]
	for l, polled := range a.polled(o) {
		if o.ended != history.Fail {
			l.tail.reaches(highest(polled), ns)
		}
		for _, m := range polled {
			l.put(m.offset, m.value)
			if f := &l.facts[m.value]; f.reader == none && o.ended == history.OK {
				f.reader = op
			}
		}
	}
}
