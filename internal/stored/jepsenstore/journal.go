package jepsenstore

import (
	"math"
	"slices"
	"time"

	"eddy/internal/base/glob"
	"eddy/internal/cluster/network"
	"eddy/internal/workloadkit/faults"
	"eddy/trace"
	"eddy/workload/checker"
	"eddy/workload/history"
)

// Journal holds the messages of a test, on the time axis of its history.
//
// Its files are decoded once, and the events stay in memory for every later pass. Only a journal that would take more
// than keptBytesMax is decoded again for each pass, so that memory is bounded.
type Journal struct {
	// Started is the time at which the history starts. It is the announced time, unless the journal contradicts that.
	Started time.Time
	// Err is the reason why the files cannot be decoded. The journal then has no events.
	Err error

	paths     []string
	kept      [][]journalEvent // in chunks, so that growing copies nothing
	keptBytes int
	survey    survey
	start     time.Duration // the start of the history on the journal's clock
	faults    faults.List
	latency   time.Duration
}

// keptBytesMax is about five times the size of the journal of challenge 3d. It is a variable for tests.
var keptBytesMax = 160 << 20

// chunkEvents is the number of kept events that are allocated together.
const chunkEvents = 1024

// Event says that a message was sent, received or lost.
type Event struct {
	At      time.Duration // negative during the setup
	Kind    trace.MessageKind
	Message network.Message // has a body only if the message is sent
	Unread  bool            // the message is sent between nodes, and is never received
	Why     string          // the reason for a loss
}

// ReadJournal decodes the journal of a test, which has the history h and the given mean latency. announced is the time
// at which Maelstrom has announced the start of the history.
func (t *Test) ReadJournal(h history.History, latency time.Duration, announced time.Time) *Journal {
	j := &Journal{Started: announced, faults: h.Faults(), latency: max(latency, time.Millisecond)}
	j.paths = glob.In(t.Dir, "net-journal/*.fressian")
	if !j.Exists() {
		return j
	}

	j.Err = eachEvent(j.paths, j.add)
	if j.Err == nil {
		start := originOf(announced, j.survey.latestStart(h), jvmOrigin())
		j.Started = start.wall
		j.start = start.journal
	}
	return j
}

func (j *Journal) add(e *journalEvent) {
	j.survey.add(e)
	j.keptBytes += eventBytes + cap(e.body)
	if !j.isKept() {
		j.kept = nil
		return
	}

	if len(j.kept) == 0 || len(j.kept[len(j.kept)-1]) == chunkEvents {
		j.kept = append(j.kept, make([]journalEvent, 0, chunkEvents))
	}
	last := &j.kept[len(j.kept)-1]
	*last = append(*last, *e)
}

func (j *Journal) isKept() bool { return j.keptBytes <= keptBytesMax }

// Exists reports whether the test has the files of a journal.
func (j *Journal) Exists() bool { return len(j.paths) > 0 }

// HasRequests reports whether the journal has a request of an operation.
func (j *Journal) HasRequests() bool { return len(j.survey.requests) > 0 }

// Counts returns the message counts of the test with the history h, or nil if the journal is empty or missing.
func (j *Journal) Counts(h history.History) *checker.Net { return j.survey.counts.results(h) }

// nemesisDelay is how long Maelstrom's nemesis may take to record that it has cut or healed a link.
const nemesisDelay = 500 * time.Millisecond

// Each calls each for every event, in order. An event is valid only during the call, but its body stays valid.
//
// The files do not mark lost messages. A message between nodes counts as lost if it was not received within the longest
// delivery time of any other message.
func (j *Journal) Each(each func(*Event)) error {
	if j.Err != nil {
		return j.Err
	}

	var losses []Event // the losses that are not due yet
	passLosses := func(until time.Duration) {
		for len(losses) > 0 && losses[0].At <= until {
			each(&losses[0])
			losses = losses[1:]
		}
	}

	var event Event
	err := j.eachDecoded(func(e *journalEvent) {
		event = Event{At: e.at - j.start, Kind: trace.MessageReceived}
		event.Message = network.Message{ID: e.id, Src: e.src, Dest: e.dest, Body: e.body}
		if !e.received {
			event.Kind = trace.MessageSent
			_, event.Unread = j.survey.unread[e.id]
		}

		passLosses(event.At)
		each(&event)
		if event.Unread && e.at+j.survey.longest < j.survey.end {
			losses = append(losses, j.lossOf(&event))
		}
	})
	passLosses(math.MaxInt64)
	return err
}

func (j *Journal) eachDecoded(each func(*journalEvent)) error {
	if !j.isKept() {
		return eachEvent(j.paths, each)
	}
	for _, chunk := range j.kept {
		for i := range chunk {
			each(&chunk[i])
		}
	}
	return nil
}

// lossOf returns the loss of a message, at the time when it was due.
func (j *Journal) lossOf(sent *Event) Event {
	loss := Event{At: sent.At + j.latency, Kind: trace.MessageLost, Message: sent.Message, Why: "never received"}
	loss.Message.Body = nil

	cuts := func(f faults.Fault) bool { return f.Cuts(sent.Message.Src, sent.Message.Dest) }
	if slices.ContainsFunc(j.faults.During(sent.At-nemesisDelay, loss.At+nemesisDelay), cuts) {
		loss.Why = trace.LostInPartition
	}
	return loss
}
