package kafkalogs

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
	"eddy/internal/explain/claim"
	"eddy/internal/stored/model"
	"eddy/trace"
	"eddy/workload"
	"eddy/workload/history"
)

// request is a client's request, with what its bodies say about the logs. Its reply counts only if it was sent before
// the progress check; see readTraffic.
type request struct {
	*model.Request
	node      string        // the node that replied, or else the one that received the request
	forwarded bool          // whether a node other than the receiver replied
	replied   time.Duration // [claim.Forever] if there was no reply
	ok        bool          // whether the request succeeded
	failed    bool          // whether the reply is a definite error
	stay      stay          // when the request was open on the node that received it

	key, message string   // set only for a send
	offset       int64    // set only for a send that succeeded
	polled       bool     // whether a poll has returned the message
	polledAt     int64    // the offset at which it did
	polledBy     *request // a poll that returned it and counts, or else the first that returned it
	missedBy     *poll    // the last poll that should have returned the message

	offsets string   // the "offsets" field of a poll or a commit
	commit  *request // the commit with which the client completed a poll, if any
	fault   string   // what is wrong with the reply to a commit
}

// open reports whether the node was handling the request at the given time.
func (r *request) open(at time.Duration) bool { return r.Sent <= at && at <= r.replied }

// log holds the sends to one key.
type log struct {
	byMessage map[string]*request
	byOffset  map[int64]*request // the first send that was acknowledged with each offset
	acked     []*request         // the values of byOffset, sorted by offset
}

// traffic holds the requests of a run, in the order in which they were sent.
type traffic struct {
	*claim.Recording
	anomalies    []string
	requests     []*request
	polls        map[int64]*request // keyed by the network ID of the reply
	logs         map[string]*log
	contacts     map[string][]int // the positions of each node's messages to nodes and services
	usesStore    bool
	betweenNodes bool              // whether any node sent a message to a node
	probed       time.Duration     // when the progress check first repeated a send, or [claim.Forever]
	collision    [2]*request       // the first two sends that were acknowledged with the same offset
	anyPolled    bool              // whether the reply to any poll had an entry
	missed       map[*request]bool // the polls that left out a message which had been acknowledged before they began
	position     int               // the index in the journal of the message that readTraffic is visiting
	recent       *window           // see replay
}

// readTraffic collects the requests of a run. It stops where the progress check repeats a send, because the checker
// does not see that send or its effects.
func readTraffic(r *claim.Recording) *traffic {
	t := &traffic{
		Recording: r,
		polls:     make(map[int64]*request),
		logs:      make(map[string]*log),
		contacts:  make(map[string][]int),
		missed:    make(map[*request]bool),
		probed:    claim.Forever,
	}

	known := make(map[*model.Request]*request)
	inFlight := make(map[int64]*request)
	last := make(map[string]*request) // keyed by client
	for m := range t.Messages(0, claim.Forever) {
		if m.At > t.probed {
			break
		}

		t.position++
		switch q := t.Run.RequestOf(m.ID); {
		case m.Kind != trace.MessageSent:
			if r := inFlight[m.ID]; r != nil {
				delete(inFlight, m.ID)
				r.stay.from = t.position
			}
		case wire.IsClient(m.Src) && q == nil:
			// The message begins a test, or a node has forwarded a request in its client's name.
			if r := known[t.Run.RequestNamed(m.Name())]; r != nil {
				t.contacts[r.stay.node] = append(t.contacts[r.stay.node], t.position)
				t.betweenNodes = true
			}
		case wire.IsClient(m.Src):
			r := t.addRequest(q, m.Body)
			if p := last[m.Src]; p != nil && r != nil && p.Type == "poll" && r.Type == "commit_offsets" {
				p.commit = r
			}
			last[m.Src] = r
			known[q] = r
			inFlight[m.ID] = r
		case wire.IsClient(m.Dest):
			if r := known[q]; r != nil {
				t.addReply(r, m)
			}
		default:
			t.contacts[m.Src] = append(t.contacts[m.Src], t.position)
			t.usesStore = t.usesStore || wire.IsService(m.Dest)
			if wire.IsNode(m.Src) && wire.IsNode(m.Dest) {
				t.betweenNodes = true
			}
		}
	}

	for _, l := range t.logs {
		slices.SortFunc(l.acked, func(a, b *request) int { return cmp.Compare(a.offset, b.offset) })
	}
	return t
}

func (t *traffic) log(key string) *log {
	if t.logs[key] == nil {
		t.logs[key] = &log{byMessage: make(map[string]*request), byOffset: make(map[int64]*request)}
	}
	return t.logs[key]
}

// addRequest records a client's request. It returns nil for a send that the progress check has repeated.
func (t *traffic) addRequest(q *model.Request, body []byte) *request {
	r := &request{Request: q, node: q.Node, replied: claim.Forever, stay: stay{q.Node, t.position, never}}

	switch r.Type {
	case "send":
		r.key, _ = jsontext.Text(jsontext.Field(body, "key"))
		r.message = history.Canonical(jsontext.Field(body, "msg"))
		if l := t.log(r.key); l.byMessage[r.message] == nil {
			l.byMessage[r.message] = r
		} else { // Clients send each message once.
			t.probed = q.Sent
			return nil
		}
	case "poll", "commit_offsets":
		r.offsets = string(jsontext.Field(body, "offsets"))
	}

	t.requests = append(t.requests, r)
	return r
}

// addReply records the reply to a client's request.
func (t *traffic) addReply(r *request, m *trace.Message) {
	r.replied = m.At
	r.forwarded = m.Src != r.node
	r.node = m.Src
	r.stay.until = t.position

	reply := workload.ParseReply(m.Body)
	r.ok = reply.Type == r.Type+"_ok"
	r.failed = reply.Type == "error" && workload.ParseError(reply).Definite()

	if r.ok && r.Type == "poll" {
		t.polls[m.ID] = r
		t.anyPolled = t.anyPolled || hasEntries(m.Body)
	}
	if r.Type == "commit_offsets" {
		r.fault = commitFault(r, m.Body)
	}

	if !r.ok || r.Type != "send" {
		return
	}

	offset, err := strconv.ParseInt(string(jsontext.Field(m.Body, "offset")), 10, 64)
	r.offset = offset
	r.ok = err == nil
	switch l := t.log(r.key); {
	case !r.ok:
	case l.byOffset[offset] == nil:
		l.byOffset[offset] = r
		l.acked = append(l.acked, r)
	case t.collision[0] == nil:
		t.collision = [2]*request{l.byOffset[offset], r}
	}
}

// hasEntries reports whether the reply to a poll has an entry for any key.
func hasEntries(reply []byte) bool {
	for list := jsontext.In(jsontext.Field(reply, "msgs")); list.Next(); {
		if entries := jsontext.In(list.Value); entries.Next() {
			return true
		}
	}
	return false
}

// alone reports whether a node sent nothing to another node or a service while it handled a request.
func (t *traffic) alone(r *request) bool {
	positions := t.contacts[r.node]
	i, _ := slices.BinarySearch(positions, r.stay.from)
	return !r.forwarded && (i == len(positions) || positions[i] > r.stay.until)
}

// never is the position of an event that did not happen.
const never = math.MaxInt

// stay is the part of the journal during which a request was open on a node.
type stay struct {
	node        string
	from, until int
}

func (s stay) overlaps(other stay) bool { return s.from < other.until && other.from < s.until }
