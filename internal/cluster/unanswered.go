package cluster

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"eddy/internal/base/jsontext"
	"eddy/workload/report"
)

// unansweredRequests holds the requests that timed out although no fault could
// have delayed their replies.
type unansweredRequests struct {
	silence *SilenceDetector
	all     map[requestID]unansweredRequest
}

type requestID struct {
	client string
	msgID  int64
}

type unansweredRequest struct {
	f    string
	node *Node
	sent time.Duration
}

// TimedOut records that the client's last request to n, of type f, timed out. After a fault, a node gets one client
// timeout to recover, and more until it serves a request of that type; see [silenceMin].
func (u *unansweredRequests) TimedOut(n *Node, cl *Client, f string) {
	if n.unanswered.requests == 0 || cl.number < n.unanswered.firstNumber { // Equal deadlines expire in any order.
		n.unanswered.firstType = f
		n.unanswered.firstNumber = cl.number
	}
	if !slices.Contains(n.unanswered.types, f) {
		n.unanswered.types = append(n.unanswered.types, f)
	}

	s := u.silence
	sent := s.clock.Now() - s.Timeout
	n.ignored(f, sent)
	if !s.Calm(sent) || n.State != NodeUp || n.Paused || n.Mute() {
		return
	}

	if r := n.requestTypes[f]; s.wasRecovering(r, sent) {
		if r.excused == 0 {
			r.firstExcused = sent
		}
		if sent >= r.replied {
			r.excused++
			n.setType(f, r)
		}
		return
	}
	if s.calmSince > 0 && !s.Calm(sent-s.Timeout) {
		return
	}

	if u.all == nil {
		u.all = make(map[requestID]unansweredRequest)
	}
	u.all[requestID{cl.id, cl.lastID}] = unansweredRequest{f: f, node: n, sent: sent}
}

// onReply forgets a request whose reply came after its timeout.
func (u *unansweredRequests) onReply(cl *Client, msgID int64) {
	delete(u.all, requestID{cl.id, msgID})
}

// Nodes returns the nodes that left a request unanswered, ordered by the first such request.
func (u *unansweredRequests) Nodes() (ids []string) {
	bySending := func(a, b unansweredRequest) int {
		return cmp.Or(cmp.Compare(a.sent, b.sent), cmp.Compare(a.node.ID, b.node.ID))
	}
	for _, r := range slices.SortedFunc(maps.Values(u.all), bySending) {
		if !slices.Contains(ids, r.node.ID) {
			ids = append(ids, r.node.ID)
		}
	}
	return ids
}

// FirstTimeout returns the time at which the first unanswered request timed out, or 0 if there is none.
func (u *unansweredRequests) FirstTimeout() (first time.Duration) {
	for _, r := range u.all {
		if at := r.sent + u.silence.Timeout; first == 0 || at < first {
			first = at
		}
	}
	return first
}

// Finding returns a clause that describes the unanswered requests. It leaves
// out requests to the nodes in silent, which already have a finding.
func (u *unansweredRequests) Finding(silent map[*Node]bool) string {
	count := 0
	noun := "request"
	var firstID requestID
	var first unansweredRequest
	for id, r := range u.all {
		if silent[r.node] {
			noun = "other request"
			continue
		}

		order := cmp.Or(
			cmp.Compare(r.sent, first.sent),
			cmp.Compare(id.client, firstID.client),
			cmp.Compare(id.msgID, firstID.msgID),
		)
		count++
		if count == 1 || order < 0 {
			firstID = id
			first = r
		}
	}
	if count == 0 {
		return ""
	}

	return fmt.Sprintf("%s never answered although no fault was active; the first was %s %s/%d to %s at %.3f s",
		report.Plural(count, noun+" was", noun+"s were"), jsontext.Abbreviate([]byte(first.f), 40),
		firstID.client, firstID.msgID, first.node.ID, first.sent.Seconds())
}
