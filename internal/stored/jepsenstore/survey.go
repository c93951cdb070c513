package jepsenstore

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"eddy/actor/node/wire"
	"eddy/workload"
	"eddy/workload/history"
)

// survey holds the facts about a whole journal that are needed to interpret each of its events.
type survey struct {
	firstRequest time.Duration              // when the first operation was sent to a node
	requests     map[string][]time.Duration // send times of the clients' requests, by type
	lastIDs      map[string]int64           // the msg_id of each client's last request
	unread       map[int64]time.Duration    // send times of the unreceived messages between nodes, by message ID
	longest      time.Duration              // longest delivery time of a message between nodes
	end          time.Duration
	counts       messageCounts
}

func (s *survey) add(e *journalEvent) {
	if s.unread == nil {
		s.unread = make(map[int64]time.Duration)
		s.requests = make(map[string][]time.Duration)
		s.lastIDs = make(map[string]int64)
	}
	s.end = max(s.end, e.at)
	s.counts.add(e)

	sent, inFlight := s.unread[e.id]
	switch {
	case e.involvesClient():
		if !e.received && wire.IsClient(e.src) && !IsSetup(e.body) {
			s.addRequest(e)
		}
	case !e.received:
		s.unread[e.id] = e.at
	case inFlight:
		s.longest = max(s.longest, e.at-sent)
		delete(s.unread, e.id)
	}
}

// addRequest counts a client's request, unless a node has only forwarded it in the client's name. The client itself
// uses each msg_id once, in ascending order.
func (s *survey) addRequest(e *journalEvent) {
	request := workload.ParseReply(e.body)
	if id, err := strconv.ParseInt(string(request.MsgID), 10, 64); err == nil {
		if last, known := s.lastIDs[e.src]; known && id <= last {
			return
		}
		s.lastIDs[e.src] = id
	}

	s.firstRequest = cmp.Or(s.firstRequest, e.at)
	s.requests[request.Type] = append(s.requests[request.Type], e.at)
}

// IsSetup reports whether a request belongs to the setup, which precedes all operations.
func IsSetup(body []byte) bool {
	typ := workload.ParseReply(body).Type
	return typ == "init" || typ == "topology"
}

// latestStart returns the latest time on the journal's clock at which the history can have started, given that no
// request is sent before its invocation. An operation sends at most one request whose type is the operation's name,
// so the nth such request cannot precede the nth such invocation. The JVM is slow to send its first requests, so
// latestStart uses the smallest difference between a request and its invocation.
func (s *survey) latestStart(h history.History) time.Duration {
	invoked := make(map[string][]time.Duration) // invocation times, by operation name
	latest := s.firstRequest
	for _, op := range h {
		if op.Process == history.Nemesis || op.Type != history.Invoke {
			continue
		}
		if len(invoked) == 0 {
			latest -= op.Time
		}
		invoked[op.F] = append(invoked[op.F], op.Time)
	}

	for typ, sent := range s.requests {
		slices.Sort(sent)
		for i, at := range invoked[typ][:min(len(invoked[typ]), len(sent))] {
			latest = min(latest, sent[i]-at)
		}
	}
	return latest
}

// origin is the start time of a history on each of the two clocks that a run uses.
type origin struct {
	wall    time.Time     // on the clock of the nodes' logs; zero if unknown
	journal time.Duration // on the clock of Maelstrom's message journal
}

// originOf combines the announced start time with latest, the latest possible start on the journal's clock. It uses
// the announced time unless a request would then precede its invocation, which happens if the JVM was slow to log
// the start. The argument zero is the wall-clock time at which the journal's clock was 0.
func originOf(announced time.Time, latest time.Duration, zero time.Time) origin {
	early := zero.Add(latest).Sub(announced)
	switch {
	case announced.IsZero() || early.Abs() >= time.Second: // The run is from another machine, or from before a reboot.
		return origin{announced, latest}
	case early >= 0:
		return origin{announced, latest - early}
	}
	return origin{zero.Add(latest), latest}
}
