package maelstrom

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/faults"
	"eddy/testbench/cluster/network"
	"eddy/testbench/stored"
	"eddy/trace"
	"eddy/workload"
	"eddy/workload/history"
)

// journalEvent is an event in Maelstrom's journal. Maelstrom records each message when it is sent and when it is
// received, in the directory net-journal. Each thread writes its own file, and event numbers are unique across
// files.

type journalEvent struct {
	number   int64
	at       time.Duration // time on the JVM's clock
	received bool
	message  network.Message
}

// recordTest converts the history and the journal files of a test into the records that the other engines write. It
// interleaves both in time order, so that the size limit takes effect at the point where the run reached it.
//
// The journal does not mark lost messages. A message between nodes counts as lost if it was not received within the
// longest delivery time of any other message. recordTest returns the start time of the history, which is the
// announced time unless the journal contradicts it.
func recordTest(to *stored.Recording, paths []string, h history.History, latency time.Duration,
	announced time.Time) (started time.Time, err error) {
	ops := h // operations that have not been recorded yet
	recordOps := func(until time.Duration) {
		for ; len(ops) > 0 && ops[0].Time <= until; ops = ops[1:] {
			to.Op(ops[0])
		}
	}
	defer recordOps(1<<63 - 1)
	var j journal
	if err := eachEvent(paths, j.survey); err != nil || len(paths) == 0 {
		return announced, err
	}
	start := originOf(announced, j.latestStart(h), jvmOrigin())
	injected := h.Faults()
	latency = max(latency, time.Millisecond)
	var lost []journalEvent // lost messages whose loss has not been recorded yet
	recordLosses := func(until time.Duration) {
		for len(lost) > 0 && lost[0].at+latency <= until {
			sent, due := lost[0].at, lost[0].at+latency
			why := "never received"
			cuts := func(f faults.Fault) bool { return f.Cuts(lost[0].message.Src, lost[0].message.Dest) }
			if slices.ContainsFunc(injected.During(sent-nemesisDelay, due+nemesisDelay), cuts) {
				why = trace.LostInPartition
			}
			to.Lost(due, &lost[0].message, why)
			lost = lost[1:]
		}
	}
	err = eachEvent(paths, func(e *journalEvent) error {
		isLost := !e.received && j.isLost(e)
		e.at -= start.journal // The result is negative for events during setup.
		recordOps(e.at)
		recordLosses(e.at)
		if e.received {
			to.Received(e.at, &e.message)
		} else {
			to.Sent(e.at, &e.message)
		}
		if isLost {
			lost = append(lost, *e)
		}
		return nil
	})
	recordLosses(1<<63 - 1)
	return start.wall, err
}

// latestStart returns the latest time on the journal's clock at which the history can have started, given that no
// request is sent before its invocation. An operation sends at most one request whose type is the operation's name,
// so the nth such request cannot precede the nth such invocation. The JVM is slow to send its first requests, so
// latestStart uses the smallest difference between a request and its invocation.
func (j *journal) latestStart(h history.History) time.Duration {
	invoked := make(map[string][]time.Duration) // invocation times, by operation name
	latest := j.firstRequest
	for _, op := range h {
		if op.Process == history.Nemesis || op.Type != history.Invoke {
			continue
		}
		if len(invoked) == 0 {
			latest -= op.Time
		}
		invoked[op.F] = append(invoked[op.F], op.Time)
	}
	for typ, sent := range j.requests {
		slices.Sort(sent)
		for i, at := range invoked[typ][:min(len(invoked[typ]), len(sent))] {
			latest = min(latest, sent[i]-at)
		}
	}
	return latest
}

// journal holds the information that the first pass over the files collects for the second pass.
type journal struct {
	firstRequest time.Duration              // when the first operation was sent to a node
	requests     map[string][]time.Duration // send times of the clients' requests, by type
	lastIDs      map[string]int64           // the msg_id of each client's last request
	unread       map[int64]time.Duration    // send times of messages between nodes that were not received, by message ID
	longest      time.Duration              // longest delivery time of a message between nodes
	end          time.Duration
	counts       messageCounts
}

func (j *journal) survey(e *journalEvent) error {
	if j.unread == nil {
		j.unread = make(map[int64]time.Duration)
		j.requests = make(map[string][]time.Duration)
		j.lastIDs = make(map[string]int64)
	}
	j.end = max(j.end, e.at)
	j.counts.add(e)
	m := &e.message
	switch sent, open := j.unread[m.ID]; {
	case m.InvolvesClient():
		if !e.received && wire.IsClient(m.Src) && !isSetup(m.Body) {
			j.addRequest(e)
		}
	case !e.received:
		j.unread[m.ID] = e.at
	case open:
		j.longest = max(j.longest, e.at-sent)
		delete(j.unread, m.ID)
	}
	return nil
}

// addRequest counts a client's request, unless a node has only forwarded it in the client's name. The client itself uses
// each msg_id once, in ascending order.
func (j *journal) addRequest(e *journalEvent) {
	request := workload.ParseReply(e.message.Body)
	if id, err := strconv.ParseInt(string(request.MsgID), 10, 64); err == nil {
		if last, known := j.lastIDs[e.message.Src]; known && id <= last {
			return
		}
		j.lastIDs[e.message.Src] = id
	}

	j.firstRequest = cmp.Or(j.firstRequest, e.at)
	j.requests[request.Type] = append(j.requests[request.Type], e.at)
}

func (j *journal) isLost(e *journalEvent) bool {
	_, open := j.unread[e.message.ID]
	return open && e.at+j.longest < j.end
}

// isSetup reports whether a request belongs to the setup, which precedes all operations.
func isSetup(body []byte) bool {
	typ := workload.ParseReply(body).Type
	return typ == "init" || typ == "topology"
}

// nemesisDelay is how long Maelstrom's nemesis may take to record that it has cut or healed a link.
const nemesisDelay = 500 * time.Millisecond

// eachEvent merges the events of all files in order of event number, and calls the given function for each one.
func eachEvent(paths []string, each func(*journalEvent) error) error {
	var open []*journalFile
	defer func() {
		for _, f := range open {
			f.file.Close()
		}
	}()
	for _, path := range paths {
		file, err := os.Open(path)
		if err != nil {
			return err
		}
		f := &journalFile{file: file, events: newFressian(file)}
		open = append(open, f)
		if err := f.advance(); err != nil {
			return err
		}
	}
	for {
		var next *journalFile
		for _, f := range open {
			if !f.ended && (next == nil || f.next.number < next.next.number) {
				next = f
			}
		}
		if next == nil {
			return nil
		}
		if err := each(&next.next); err != nil {
			return err
		}
		if err := next.advance(); err != nil {
			return err
		}
	}
}

// journalFile reads one file of the journal. Its field next holds the first event that has not been consumed.
type journalFile struct {
	file   *os.File
	events *fressian
	next   journalEvent
	ended  bool
}

// advance reads the next event. It ignores a truncated final event, which Maelstrom leaves behind if it is killed.
func (f *journalFile) advance() error {
	object, err := f.events.read()
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		f.ended = true
		return nil
	}
	if err == nil {
		f.next, err = eventOf(object)
	}
	if err != nil {
		return fmt.Errorf("read %s: %w", f.file.Name(), err)
	}
	return nil
}

// eventOf decodes an event (number, time, kind, message) and its message (ID, source, destination, body).
func eventOf(object any) (e journalEvent, err error) {
	event, _ := object.(record)
	if event.tag != "ev" || len(event.parts) != 4 {
		return e, fmt.Errorf("%v is not an event: this version of Maelstrom uses a different journal format", object)
	}
	m, _ := event.parts[3].(record)
	if m.tag != "msg" || len(m.parts) != 4 {
		return e, fmt.Errorf("%v is not a message: this version of Maelstrom uses a different journal format", event.parts[3])
	}
	number, _ := event.parts[0].(int64)
	at, _ := event.parts[1].(int64)
	id, _ := m.parts[0].(int64)
	src, _ := m.parts[1].(string)
	dest, _ := m.parts[2].(string)
	return journalEvent{
		number: number, at: time.Duration(at), received: event.parts[2] == "recv",
		message: network.Message{ID: id, Src: src, Dest: dest, Body: appendJSON(nil, m.parts[3])},
	}, nil
}
