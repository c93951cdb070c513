package cluster

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"eddy/internal/base/jsontext"
	"eddy/internal/cluster/nemesis"
	"eddy/internal/cluster/network"
	"eddy/internal/workloadkit/exits"
	"eddy/internal/workloadkit/faults"
	"eddy/workload"
	"eddy/workload/report"
)

// KindSilence is the kind of problem where a node stops answering.
const KindSilence = exits.KindSilence

// silenceMin is how long a node may take to recover from a fault, which allows for several elections. It is also how
// long all nodes must be silent before the run ends early. Two client timeouts are used instead if that is longer.
const silenceMin = 10 * time.Second

// SilenceDetector finds nodes that stopped replying for a reason other than an
// injected fault. A request counts only if no fault was active while its client
// was waiting. With --p-loss, no request counts.
//
// After a fault, a node may need time to recover. Its silence is therefore reported only once a request has timed out
// after that time. This may be a retry of the progress check, which follows the operations. That time no longer
// excuses a type of request once the node has served one; see [SilenceDetector.hasResumed].
type SilenceDetector struct {
	clock   network.Clock
	Timeout time.Duration // client timeout
	lossy   bool          // whether any message may be lost

	active     map[string]bool // active faults, and restarts in progress
	calmSince  time.Duration   // when the last fault or stall ended
	faultEnded time.Duration   // when the last fault ended
	recovered  time.Duration   // when the nodes have had time to recover from the last fault
	lastReply  time.Duration   // when any node last replied to a client
	mute       bool            // whether every node is unable to reply
}

// unanswered summarises the requests that have timed out since the last reply that
// counts for a node; see [Cluster.creditReply].
type unanswered struct {
	requests    int
	firstType   string        // type of the first request, if it is known
	types       []string      // the types of all these requests
	firstNumber int           // see [Client.number]
	calm        bool          // whether no fault was active during the latest request
	since, last time.Duration // when the first was sent, and when the latest timed out
	replied     time.Duration // when that reply was sent
	recovered   time.Duration // when a node that has not replied since its restart has had time to recover
	confirmed   bool          // whether the silence is too long to be the recovery from a fault
}

func (s *SilenceDetector) FaultChanged(f string, now time.Duration) {
	if fault, _, begins := nemesis.Begins(f); begins {
		s.begin(fault)
	} else if fault, ends := nemesis.Ends(f); ends {
		s.end(fault, now)
	}
}

// starting records whether a node is stopping, or is between its restart and its reply to init. It serves no requests
// meanwhile, so that time counts as a fault, even if the nemesis has already ended the kill.
func (s *SilenceDetector) starting(n *Node, is bool) {
	if fault := "restart of " + n.ID; is {
		s.begin(fault)
	} else if s.active[fault] {
		s.end(fault, s.clock.Now())
	}
}

func (s *SilenceDetector) begin(fault string) {
	if s.active == nil {
		s.active = make(map[string]bool)
	}
	s.active[fault] = true
}

func (s *SilenceDetector) end(fault string, now time.Duration) {
	if s.active[fault] {
		s.allowRecovery(now)
	}
	delete(s.active, fault)
	s.Disturbed(now)
}

// allowRecovery gives the nodes time to recover from a fault that has just ended, or from the loss of a node.
func (s *SilenceDetector) allowRecovery(now time.Duration) {
	s.faultEnded = now
	s.recovered = now + s.limit()
}

// hasResumed reports whether a node has served a type of request since the last fault. A node notices a short fault
// only when its own calls time out, so the replies in the first client timeout after a fault prove nothing.
func (s *SilenceDetector) hasResumed(r typeRecord) bool { return r.resumed > s.faultEnded+s.Timeout }

// wasRecovering reports whether a node may have been recovering from a fault when it got a request that has just timed
// out. r is its record for the type of that request.
func (s *SilenceDetector) wasRecovering(r typeRecord, sent time.Duration) bool {
	hadResumed := s.hasResumed(r) && r.resumed <= sent
	return s.clock.Now() < s.recovered && !hadResumed
}

// limit returns the longest silence that is tolerated; see [silenceMin].
func (s *SilenceDetector) limit() time.Duration { return max(silenceMin, 2*s.Timeout) }

// Disturbed records that a fault lasts until the given time.
func (s *SilenceDetector) Disturbed(until time.Duration) { s.calmSince = max(s.calmSince, until) }

// Calm reports whether no fault has been active since the given time.
func (s *SilenceDetector) Calm(since time.Duration) bool {
	return !s.lossy && len(s.active) == 0 && s.calmSince <= since
}

// Overdue reports whether no fault is active, and the clients' timeout has passed since both the given time and the end
// of the last fault.
func (s *SilenceDetector) Overdue(since time.Duration) bool {
	return len(s.active) == 0 && s.clock.Now()-max(since, s.calmSince) >= s.Timeout
}

// creditReply records a message to a client. The first reply to a request counts for the node that received the
// request, whoever sends it. Any other message shows only that its sender is not silent. sender is nil for a service.
func (c *Cluster) creditReply(sender *Node, client string, r *workload.Reply) {
	n := sender
	if cl := c.Clients.open[client]; cl != nil && r.Answers && slices.Contains(cl.open, r.InReplyTo) {
		n = c.ByID[cl.node]
		cl.open = slices.DeleteFunc(cl.open, func(id int64) bool { return id == r.InReplyTo })
		c.Unanswered.onReply(cl, r.InReplyTo)
		c.Silence.onReply(n, cl, r)
	}
	if n != nil {
		c.Silence.replied(n)
	}
}

// firstDataError is the lowest of Maelstrom's error codes that follow from the data, such as a missing key. The lower
// ones mean that a node could not serve the request.
const firstDataError = 20

// isServed reports whether a reply is the result of its request.
func isServed(r *workload.Reply) bool {
	if r.Type != "error" {
		return true
	}
	code, _ := strconv.Atoi(string(workload.ParseError(*r).Code)) // A malformed code is 0.
	return code >= firstDataError
}

// replied ends the silence of a node.
func (s *SilenceDetector) replied(n *Node) {
	s.lastReply = s.clock.Now()
	n.unanswered = unanswered{replied: s.lastReply}
}

// typeRecord summarises how a node has treated one type of request.
type typeRecord struct {
	hasReplied bool          // whether the node has ever replied to such a request
	replied    time.Duration // when it last did
	ignored    int           // number of the requests sent since then that have timed out
	since      time.Duration // when the first of those was sent

	resumed      time.Duration // when the node first served one after a fault; see [SilenceDetector.hasResumed]
	excused      int           // how many have timed out since its last reply, while it could be recovering
	firstExcused time.Duration // when the first of those was sent
}

// requestTypesMax limits the types that are kept for a node, which may invent any number of them.
const requestTypesMax = 64

func (n *Node) setType(typ string, r typeRecord) {
	if n.requestTypes == nil {
		n.requestTypes = make(map[string]typeRecord)
	}
	if _, known := n.requestTypes[typ]; known || len(n.requestTypes) < requestTypesMax {
		n.requestTypes[typ] = r
	}
}

// onReply records that one of cl's requests to n has got a reply.
func (s *SilenceDetector) onReply(n *Node, cl *Client, r *workload.Reply) {
	typ, ok := strings.CutSuffix(r.Type, "_ok") // The client keeps only its last request.
	if r.InReplyTo == cl.lastID && !(ok && n.requestTypes[typ].hasReplied) {
		typ, _ = jsontext.Text(jsontext.Field(cl.request, "type"))
	}

	now := s.clock.Now()
	record := typeRecord{hasReplied: true, replied: now, resumed: n.requestTypes[typ].resumed}
	if isServed(r) && !s.hasResumed(record) {
		record.resumed = now
	}
	n.setType(typ, record)
}

// ignored records that a request to n, which was sent at the given time, has timed out.
func (n *Node) ignored(typ string, sent time.Duration) {
	r := n.requestTypes[typ]
	if sent < r.replied {
		return
	}

	r.ignored++
	if r.ignored == 1 {
		r.since = sent
	}
	n.setType(typ, r)
}

// ignoredTypes combines the records of the types that have timed out since n's last reply. It reports whether n ignores
// just those types: it has never replied to them, or went on replying to others after it had begun to ignore them.
func (n *Node) ignoredTypes() (all typeRecord, only bool) {
	for i, typ := range n.unanswered.types {
		r := n.requestTypes[typ]
		stoppedWithOthers := r.hasReplied && r.since >= n.unanswered.replied
		if r.ignored == 0 || stoppedWithOthers {
			return typeRecord{}, false
		}

		if i == 0 || r.since < all.since {
			all.since = r.since
		}
		all.hasReplied = all.hasReplied || r.hasReplied
		all.ignored += r.ignored
	}
	return all, all.ignored > 0
}

// joined records that a restarted node has replied to init. Its silence is measured from one client timeout later.
func (s *SilenceDetector) joined(n *Node) {
	n.unanswered = unanswered{replied: s.clock.Now(), recovered: s.clock.Now() + s.Timeout}
	for typ, r := range n.requestTypes {
		r.excused = 0
		n.requestTypes[typ] = r
	}
}

// TimedOut records that a request to n timed out. It reports whether all nodes
// have stopped replying.
func (s *SilenceDetector) TimedOut(n *Node) (all bool) {
	now := s.clock.Now()
	sent := now - s.Timeout
	if n.State != NodeUp || n.Paused {
		return false
	}

	if n.unanswered.requests == 0 {
		n.unanswered.since = sent
	}
	n.unanswered.requests++
	n.unanswered.last = now
	n.unanswered.calm = s.Calm(sent)
	s.confirm(n)

	return s.Calm(now-s.limit()) && now-s.lastReply >= s.limit()
}

// confirm is called when any request to n times out, even one that belongs to no operation. It confirms the node's
// silence if operations have had no reply for two client timeouts, and the node has had time to recover.
func (s *SilenceDetector) confirm(n *Node) {
	u := &n.unanswered
	now := s.clock.Now()
	if s.isLong(u) && now >= s.recovered && s.Calm(now-s.Timeout) {
		u.confirmed = true
	}
}

// Suspects reports whether n would count as silent if it had had the time to recover from the last fault.
func (s *SilenceDetector) Suspects(n *Node) bool { return n.unanswered.calm && s.isLong(&n.unanswered) }

func (s *SilenceDetector) isLong(u *unanswered) bool {
	return u.requests > 1 && u.last-max(u.since, u.replied, u.recovered) >= 2*s.Timeout
}

// TimedOut reports whether a request to a node has timed out since the last reply that counts for it.
func (n *Node) TimedOut() bool { return n.unanswered.requests > 0 }

// Mute reports whether a node can never reply again: it has exited, or its output is ignored.
func (n *Node) Mute() bool { return n.exited || n.output.ignoring }

// AllMute reports whether none of the nodes can ever reply again.
func (s *SilenceDetector) AllMute(nodes []*Node) bool {
	s.mute = !slices.ContainsFunc(nodes, func(n *Node) bool { return !n.Mute() })
	return s.mute
}

// Finding returns a finding if n had stopped replying by the end of the run.
// allSilent indicates that the run ended early because all nodes were silent. A
// node that exited or whose output is ignored is skipped, because it already
// has a finding.
func (s *SilenceDetector) Finding(n *Node, allSilent bool) (f Finding, found bool) {
	u := n.unanswered
	since := max(u.since, u.replied) // The node may have replied to other requests while the first one was waiting.
	endedRun := allSilent && u.requests > 0
	long := endedRun || u.confirmed
	if !long || !u.calm || n.Mute() || n.State != NodeUp {
		return Finding{}, false
	}

	requests := report.Plural(u.requests, "request", "requests")
	if u.firstType != "" {
		requests += ", the first of type " + jsontext.Abbreviate([]byte(u.firstType), 40) + ","
	}
	what := fmt.Sprintf("stopped replying to clients at %.3f s: %s got no reply within %v, "+
		"although no fault was active at the end", since.Seconds(), requests, s.Timeout)
	about := "silent"

	if ignored, only := n.ignoredTypes(); only {
		since = ignored.since
		about = "never replied to a request of type "
		if ignored.hasReplied {
			about = "stopped replying to requests of type "
		}
		types := slices.Sorted(slices.Values(u.types))
		about += jsontext.Abbreviate([]byte(strings.Join(types, " or ")), 120)
		what = fmt.Sprintf("%s: from %.3f s on, %s got no reply within %v, although no fault was active at the end",
			about, since.Seconds(), report.Plural(ignored.ignored, "such request", "such requests"), s.Timeout)
	}

	if out := &n.output; out.unfinished > 0 {
		what += fmt.Sprintf("; its last %d bytes of output do not end with a newline: %s",
			out.unfinished, jsontext.Abbreviate(out.unfinishedStart, findingLineBytesMax))
	}
	return Finding{
		Kind:     KindSilence,
		About:    about,
		What:     what,
		Since:    since,
		Expected: "a reply to each request, even if it is an error, while the node is running",
	}, true
}

// AddSilences adds the [SilenceDetector.Finding] of each node that has one, and returns those nodes.
func (c *Cluster) AddSilences(allSilent bool) map[*Node]bool {
	silent := make(map[*Node]bool)
	silences := make(map[*Node]Finding)
	for _, n := range c.Nodes {
		if f, found := c.Silence.Finding(n, allSilent); found {
			silent[n] = true
			silences[n] = f
		}
	}

	// The report describes only the first silent node in detail.
	earlier := func(a, b *Node) int { return cmp.Compare(silences[a].Since, silences[b].Since) }
	for _, n := range slices.SortedStableFunc(slices.Values(c.Nodes), earlier) {
		if silent[n] {
			c.Findings.Add(n, silences[n])
		}
	}
	return silent
}

// Undecided returns a warning about the nodes that have not replied to a type of request since a fault, if the run has
// ended before their time to recover did. It leaves out the nodes that have a finding, such as the silent ones.
func (c *Cluster) Undecided(silent map[*Node]bool) (warnings []string) {
	var nodes []string
	requests := 0
	first := faults.Forever
	reported := c.Unanswered.Nodes()
	for _, n := range c.Nodes {
		if silent[n] || slices.Contains(reported, n.ID) || n.State != NodeUp || n.Mute() {
			continue
		}

		before := requests
		for _, r := range n.requestTypes {
			if r.excused > 0 {
				requests += r.excused
				first = min(first, r.firstExcused)
			}
		}
		if requests > before {
			nodes = append(nodes, n.ID)
		}
	}
	if len(nodes) == 0 {
		return nil
	}

	const format = "From %.3f s on, %s to %s went unanswered although no fault was active, and no later request of " +
		"the same type got a reply. A node has %v to recover from a fault, so the run ended too early to decide. " +
		"Try a longer --time-limit."
	return []string{fmt.Sprintf(format,
		first.Seconds(), report.Plural(requests, "request", "requests"), faults.Names(nodes), c.Silence.limit())}
}

func (s *SilenceDetector) Warning(limit time.Duration) string {
	if s.mute {
		return fmt.Sprintf("The run ended early, after %v of %v: no node was able to reply anymore. "+
			"There were no final reads.", report.Brief(s.clock.Now()), limit)
	}
	return fmt.Sprintf("The run ended early, after %v of %v: no node had replied for %v, "+
		"although no fault was active. There were no final reads.",
		report.Brief(s.clock.Now()), limit, report.Brief(s.clock.Now()-s.lastReply))
}
