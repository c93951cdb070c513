package cluster

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc64"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
	"eddy/internal/cluster/network"
	"eddy/internal/logformat/crash"
	"eddy/internal/logformat/tracemark"
	"eddy/internal/nodekit/kvservice"
	"eddy/workload"
	"eddy/workload/checker"
	"eddy/workload/history"
)

// These are the kinds of findings about well-formed messages.
const (
	kindReplyID     = "reply id"
	kindSecondReply = "second reply"
	kindStrayReply  = "stray reply"
	kindReusedID    = "reused msg_id"
	kindEarly       = "early message"
)

// KindUntyped is the kind of the finding that a node sent a message without a type.
const KindUntyped = "untyped message"

// inspector validates the output of nodes and passes it to the network.
type inspector struct {
	cluster     *Cluster
	lateReplies bool // whether a fault may delay replies past the client timeout
	// Lists stores the long lists that nodes have sent to clients, so that a
	// reply can omit the part that it shares with an earlier one. It is nil if
	// replies must be kept whole.
	Lists  *history.Lists
	Errors errorCounts
}

// Line handles a line of a node's output, and takes ownership of it.
func (i *inspector) Line(n *Node, line []byte) { i.line(n, line, false) }

// BorrowedLine is like Line, but copies the parts of the line that it keeps.
func (i *inspector) BorrowedLine(n *Node, line []byte) { i.line(n, line, true) }

func (i *inspector) line(n *Node, line []byte, borrowed bool) {
	n.output.printed = true
	if n.output.ignoring {
		n.output.ignored++
		return
	}

	parsed, shortened, err := i.parse(n, line, borrowed)
	if err != nil {
		i.ignoreOutput(n, malformedLine(line, err.Error()))
		return
	}
	if parsed.Tolerated != "" {
		about := "tolerated"
		if parsed.Tolerated == network.SecondMessage {
			about = AboutSharedLine
		}
		i.cluster.Findings.Add(n, Finding{
			Kind:     kindMalformedLine,
			About:    about,
			Line:     line,
			Warning:  true,
			Expected: network.LineForm,
			What:     "printed a line that is not JSON, but that Maelstrom accepts: " + parsed.Tolerated,
		})
	}

	i.checkUp(n, parsed.Dest)
	i.checkType(n, parsed.Dest, parsed.Body)
	if parsed.Src != n.ID && i.cluster.ByID[parsed.Src] != nil {
		what := fmt.Sprintf("sent a message with %s as its src; it is delivered, as in Maelstrom", parsed.Src)
		i.cluster.Findings.Add(n, Finding{
			Kind:     kindForeignSource,
			Line:     line,
			Warning:  true,
			Expected: sourceForm(n),
			What:     what,
		})
	}

	var unknown *network.UnknownEndpointError
	if err := i.pass(n, parsed, shortened, line); errors.As(err, &unknown) {
		i.undeliverable(n, line, parsed.Body, unknown)
	}
}

// undeliverable reports a message whose src or dest is not in the network.
func (i *inspector) undeliverable(n *Node, line, body []byte, unknown *network.UnknownEndpointError) {
	if why := i.mayBeLate(unknown.ID); unknown.Field == "dest" && why != "" {
		i.cluster.Findings.Add(n, Finding{
			Kind:    kindUnknownAddress,
			Line:    line,
			Warning: true,
			What:    "replied after the client had timed out; the reply is ignored, because " + why,
		})
		return
	}

	if f, second := repeatedSetup(n, line, unknown.ID, body); second && unknown.Field == "dest" {
		i.ignoreOutput(n, f)
		return
	}
	i.ignoreOutput(n, i.unknownAddress(n, line, unknown))
}

// LineAfterEnd checks only that a line is a message, because the run is over and nothing is delivered.
func (i *inspector) LineAfterEnd(n *Node, line []byte) {
	if _, err := network.ParseLine(line); err != nil && !n.output.ignoring {
		i.ignoreOutput(n, malformedLine(line, err.Error()))
	}
}

func malformedLine(line []byte, reason string) Finding {
	return Finding{
		Kind:     kindMalformedLine,
		Line:     line,
		Expected: network.LineForm,
		What:     "printed a line to stdout that is not a message: " + reason,
	}
}

// AllowLateReplies stops treating a reply after a client's timeout as a protocol violation.
func (i *inspector) AllowLateReplies() { i.lateReplies = true }

// mayBeLate returns the reason why a reply that arrives after the client's
// timeout is acceptable, or "" if it is a mistake.
func (i *inspector) mayBeLate(client string) string {
	switch {
	case !i.cluster.Clients.had(client):
		return ""
	case i.lateReplies:
		return "the run has faults that delay nodes"
	case i.cluster.Clients.readsFinally(client):
		return "final reads may be slow"
	}
	return ""
}

// parse parses a line of output. If the line is a reply to a client and
// contains a long list, parse skips the part that the node has sent before.
// The results do not share memory with a borrowed line.
func (i *inspector) parse(
	n *Node, line []byte, borrowed bool,
) (m network.Parsed, shortened history.Shortened, err error) {
	if i.Lists != nil && len(line) >= i.Lists.BytesMin && n.Ready {
		shortened = i.Lists.Shorten(n.ID, line)
		if shortened.Bytes > 0 {
			m, err = network.ParseLine(shortened.Text)
			if err == nil && m.Tolerated == "" && i.cluster.Clients.open[m.Dest] != nil {
				return m, shortened, nil
			}
		}
	}

	if borrowed {
		line = bytes.Clone(line)
	}
	m, err = network.ParseLine(line)
	return m, history.Shortened{}, err
}

// LineSharing is like Line, but the list at the end of the body is left empty
// in line, and its elements are passed separately.
func (i *inspector) LineSharing(n *Node, line, elements []byte) {
	shortened := i.Lists.Insert(n.ID, line, len(line)-len("]}}"), elements)
	m, err := network.ParseLine(shortened.Text)
	cl := i.cluster.Clients.open[m.Dest]
	r := workload.ParseReply(m.Body)

	toOwnClient := err == nil && m.Src == n.ID && cl != nil && cl.node == n.ID
	expected := toOwnClient && r.MsgID == nil && slices.Contains(cl.open, r.InReplyTo)
	if shortened.Bytes == 0 || !expected || !n.Ready || n.output.ignoring {
		i.Line(n, shortened.Whole()) // A finding would have to quote the whole line.
		return
	}

	n.output.printed = true
	if err := i.pass(n, m, shortened, nil); err != nil {
		panic("testbench: " + err.Error()) // Both endpoints are known to be in the network.
	}
}

// pass checks a message's IDs and sends it over the network.
func (i *inspector) pass(n *Node, m network.Parsed, shortened history.Shortened, line []byte) error {
	toClient := wire.IsClient(m.Dest)
	starts := n.State == NodeUp && !n.Ready
	if !toClient && !starts { // Most messages take this path and need no further parsing.
		msgID := jsontext.Field(m.Body, "msg_id")
		i.checkID(n, line, m, msgID)
		i.cluster.trackPeerRequest(n, m, msgID)
		return i.cluster.Network.Send(m.Src, m.Dest, m.Body)
	}

	r := workload.ParseReply(m.Body)
	r.Lacks = shortened
	if toClient {
		i.checkReply(n, m.Dest, line, &r)
		i.cluster.creditReply(n, m.Dest, &r)
	} else {
		i.checkID(n, line, m, r.MsgID)
	}

	if starts && r.Type == workload.InitReply.Type {
		i.checkInitReply(n, m.Dest, &r)
	}
	return i.cluster.Network.SendReply(m.Src, m.Dest, &r)
}

// startSpread is the longest expected gap between the start times of two nodes
// under Maelstrom, which starts nodes concurrently and sends init to each as
// soon as it is running.
const startSpread = 100 * time.Millisecond

const expectedAfterStart = "messages to other nodes only after the first client request, " +
	"or retries some time after init"

// checkUp warns if n sends a message to a node that Maelstrom might not have
// started yet.
func (i *inspector) checkUp(n *Node, dest string) {
	peer := i.cluster.ByID[dest]
	peerStarts := peer != nil && peer != n && peer.State == NodeUp && !peer.Ready
	if !peerStarts || i.cluster.clock.Now()-n.initAt >= startSpread {
		return
	}

	what := fmt.Sprintf("sent a message to %s before %s had replied to init; "+
		"if Maelstrom has not started %s by then, it ignores all further output of %s", dest, dest, dest, n.ID)
	i.cluster.Findings.Add(n, Finding{
		Kind:     kindEarly,
		About:    "early",
		Warning:  true,
		What:     what,
		Expected: expectedAfterStart,
	})
}

// checkType warns if n sends a node a message without a type. A reply needs none, because libraries dispatch it by its
// in_reply_to, which some of them set to 0 in other messages.
func (i *inspector) checkType(n *Node, dest string, body []byte) {
	if i.cluster.ByID[dest] == nil {
		return
	}
	if typ := jsontext.NonNull(body, "type"); typ != nil && string(typ) != `""` {
		return
	}
	if id := jsontext.NonNull(body, "in_reply_to"); id != nil && string(id) != "0" {
		return
	}

	shown := jsontext.Abbreviate(body, findingLineBytesMax)
	i.cluster.Findings.Add(n, Finding{
		Kind:     KindUntyped,
		About:    "untyped",
		Warning:  true,
		What:     fmt.Sprintf("sent %s a message without a type: %s", dest, shown),
		Expected: `a "type" in the body, by which the receiver chooses a handler`,
	})
}

func (i *inspector) LineTooLong(n *Node, start []byte, limit int) {
	if !n.output.ignoring {
		i.ignoreOutput(n, Finding{
			Kind:     kindMalformedLine,
			Line:     start,
			Expected: network.LineForm,
			What:     fmt.Sprintf("printed a line of more than %d MiB to stdout", limit>>20),
		})
	}
}

// ignoreOutput reports a problem that makes Maelstrom ignore the node's output
// for the rest of the test, and likewise ignores that output from here on.
func (i *inspector) ignoreOutput(n *Node, f Finding) {
	n.output.ignoring = true
	f.What += "; all its further output is ignored, as in Maelstrom"
	i.cluster.Findings.Add(n, f)

	if n.State == NodeUp && !n.Ready {
		what := "sent no valid reply to init: "
		if i.hasSentInitReply(n) {
			what = "violated the protocol just after replying to init: "
		}
		i.cluster.Ending.abort(n, what+i.cluster.Findings.last(n.ID))
	}
}

// hasSentInitReply reports whether n has sent a reply to init that its client has not received yet.
func (i *inspector) hasSentInitReply(n *Node) bool {
	cl := i.cluster.Clients.open[n.initClient]
	return n.State == NodeUp && cl != nil && len(cl.open) == 0
}

func (i *inspector) unknownAddress(n *Node, line []byte, e *network.UnknownEndpointError) Finding {
	f := Finding{Kind: kindUnknownAddress, Line: line}
	switch {
	case e.Field == "src":
		f.What = fmt.Sprintf("sent a message from %q, which is not a node of this run", e.ID)
		f.Expected = sourceForm(n)
	case wire.IsClient(e.ID):
		f.What = fmt.Sprintf("sent a message to client %q, which does not exist", e.ID)
		if i.cluster.Clients.had(e.ID) {
			f.What = fmt.Sprintf("replied to client %s, which had already closed (clients wait at most %v for a reply)",
				e.ID, i.cluster.Silence.Timeout)
			f.detail = AboutLateReply
		}
		f.Expected = `one reply to each request, with the request's "src" as its "dest", before the client's timeout`
	default:
		f.What = fmt.Sprintf("sent a message to %q, which does not exist", e.ID)
		const format = `a "dest" that is one of the node_ids from init (%s to %s), a service (%s) ` +
			`or the "src" of a request`
		nodes := i.cluster.Nodes
		f.Expected = fmt.Sprintf(format, nodes[0].ID, nodes[len(nodes)-1].ID, strings.Join(kvservice.Names(), ", "))
	}
	return f
}

func sourceForm(n *Node) string {
	return fmt.Sprintf(`"src": %q, the node_id that it received in init`, n.ID)
}

// ClosedOutput handles a node that has closed its stdout but is still running.
func (i *inspector) ClosedOutput(n *Node) {
	if n.exited || n.output.ignoring {
		return
	}

	n.output.ignoring = true
	i.cluster.Findings.Add(n, Finding{
		Kind:     kindClosedOutput,
		About:    "closed",
		Expected: "a node that keeps stdout open for its messages",
		What:     "closed its stdout but keeps running, so it can no longer reply",
	})
}

// stderrLines is the number of lines of a node's stderr that a report shows.
const stderrLines = 10

// Exited handles a node whose process exited on its own. lastStderr holds the
// last lines of its stderr. There must be enough of them to include the reason
// for the exit, which may precede a long stack trace.
func (i *inspector) Exited(n *Node, status string, lastStderr []string) {
	if n.exited {
		return
	}
	n.exited = true
	i.cluster.Changes++

	what := fmt.Sprintf("exited during the run with %s", status)
	switch {
	case i.hasSentInitReply(n):
		what = fmt.Sprintf("exited with %s just after replying to init", status)
	case !n.Ready:
		what = fmt.Sprintf("exited with %s before replying to init", status)
	case n.topologyPending:
		what = fmt.Sprintf("exited with %s before replying to topology", status)
	}

	silent := len(lastStderr) == 0
	lastStderr = crash.Condense(lastStderr)
	f := Finding{
		Kind:     checker.Exit,
		detail:   status,
		What:     what,
		stderr:   crash.Excerpt(lastStderr, stderrLines),
		Expected: "a node that keeps running until the end of the test, whatever requests it receives",
	}
	if reason := crash.Reason(lastStderr); reason != "" {
		f.What += " (" + reason + ")"
	} else if silent {
		f.What += "; it wrote nothing to stderr"
	}
	if n.Harmed { // Exiting is a correct response to a disk failure; see [Cluster.RepairDisks].
		f.Warning = true
		f.Expected = "a node that may exit during a disk fault, and restarts when the disk is repaired"
	}
	i.cluster.Findings.Add(n, f)

	if n.State == NodeUp && (!n.Ready || n.topologyPending) {
		if !n.output.printed && silent && status == "exit status 0" {
			what += ", without any output. Check that main runs the loop that reads stdin, such as the library's Run"
		}
		if len(lastStderr) > 0 {
			what += "; last lines on stderr:" + stderrIndent + strings.Join(f.stderr, stderrIndent)
		}
		i.cluster.Ending.abort(n, what)
	}
}

// LineBegun records that a node has printed part of a line. waiting is the
// number of bytes printed so far, and start is a prefix of them.
func (i *inspector) LineBegun(n *Node, waiting int, start []byte) {
	out := &n.output
	out.unfinished = waiting
	out.unfinishedStart = start
	out.unfinishedAt = i.cluster.clock.Now()
	if waiting == 0 || n.Ready {
		return
	}

	at := out.unfinishedAt
	i.cluster.clock.At(at+unfinishedTimeout, func() {
		unchanged := out.unfinished == waiting && out.unfinishedAt == at
		if n.State == NodeUp && !n.Ready && unchanged && json.Valid(start) {
			i.cluster.Ending.abort(n, "did not reply to init: "+out.unfinishedText())
		}
	})
}

// checkInitReply ends the run if a node's reply to init has the wrong dest or
// in_reply_to, because the node will not send another.
func (i *inspector) checkInitReply(n *Node, dest string, r *workload.Reply) {
	const expected = `expected the request's src as "dest" and its msg_id, 1, as "in_reply_to"`
	switch {
	case dest != n.initClient:
		what := fmt.Sprintf("sent its reply to init to %q, which had not sent the request: %s", dest, expected)
		i.cluster.Ending.abort(n, what)
	case !r.Answers || r.InReplyTo != 1:
		body := jsontext.Abbreviate(r.Body(), 200)
		what := fmt.Sprintf("replied to init with %s, whose in_reply_to matches no request: %s", body, expected)
		i.cluster.Ending.abort(n, what)
	}
}

// checkReply checks a message to a client, if that client is open. Maelstrom ignores a message that does not match a
// request, so the client keeps waiting.
func (i *inspector) checkReply(n *Node, client string, line []byte, r *workload.Reply) {
	cl := i.cluster.Clients.open[client]
	if cl == nil {
		return
	}

	f := Finding{
		Line:     line,
		Warning:  true,
		Ignored:  true,
		Expected: `"in_reply_to": the request's integer "msg_id", and one reply to each request`,
	}
	switch {
	case r.Answered == nil:
		f.Kind = kindReplyID
		f.About = "no in_reply_to"
		f.What = fmt.Sprintf("sent messages without in_reply_to to clients, which ignore them; the first went to %s",
			cl.id)
	case !r.Answers:
		f.Kind = kindReplyID
		f.About = "not an integer"
		f.What = fmt.Sprintf("replied to %s with \"in_reply_to\": %s, which is not an integer and matches no request",
			cl.id, jsontext.Abbreviate(r.Answered, 40))
	case r.InReplyTo < 1 || r.InReplyTo > cl.lastID:
		f.Kind = kindStrayReply
		f.About = "no such request"
		f.What = fmt.Sprintf("replied to %s with \"in_reply_to\": %d, but %s sent no such request "+
			"(its last msg_id is %d)", cl.id, r.InReplyTo, cl.id, cl.lastID)
		f.What += i.meantFor(n, cl, r.InReplyTo)
	case !slices.Contains(cl.open, r.InReplyTo):
		f.Kind = kindSecondReply
		f.About = "second reply"
		f.What = fmt.Sprintf("sent a duplicate reply to request %d from %s; the client used the first reply",
			r.InReplyTo, cl.id)
		f.What += i.meantFor(n, cl, r.InReplyTo)
	default:
		if r.Type == "error" {
			i.Errors.count(n, *r, i.cluster.clock.Now())
		}
		if cl.node == n.ID {
			return
		}
		what := fmt.Sprintf("replied to a request that %s had sent to %s; clients accept such a reply, as in Maelstrom",
			cl.id, cl.node)
		f = Finding{Kind: kindStrayReply, About: AboutForeignReply, Line: line, Warning: true, What: what}
	}

	i.cluster.Findings.Add(n, f)
}

// meantFor returns a clause that names another client that is waiting for n's
// reply to a request with the same msg_id, or "" if there is no such client.
func (i *inspector) meantFor(n *Node, got *Client, id int64) string {
	if other := i.cluster.Clients.waiting(n.ID, id, got); other != nil {
		return fmt.Sprintf("; %s is waiting for a reply to its own request %d, so this reply may have the wrong dest",
			other.id, id)
	}
	return ""
}

// repeatedSetup detects a duplicate reply to init, sent after the requesting client has closed.
func repeatedSetup(n *Node, line []byte, client string, body []byte) (Finding, bool) {
	if client != n.initClient || !n.Ready || jsontext.Field(body, "in_reply_to") == nil {
		return Finding{}, false
	}

	f := Finding{
		Kind: kindSecondReply,
		Line: line,
		What: fmt.Sprintf("sent a duplicate reply to init after client %s had closed", client),
		Expected: "one reply to each request; the official libraries reply to init themselves, " +
			"after the node's own handler",
	}
	if n.initReply != nil {
		f.What += "; the first reply was " + jsontext.Abbreviate(n.initReply, 100)
	}
	return f, true
}

// unfinishedTimeout is how long a line may remain unterminated before it is
// reported.
const unfinishedTimeout = 2 * time.Second

// UnfinishedBytesMax is the number of bytes of an unterminated line that
// [eddy/testbench.Runner.Unfinished] needs.
const UnfinishedBytesMax = 4096

func (o *output) unfinishedText() string {
	return fmt.Sprintf("its last %d bytes of output do not end with a newline: %s: "+
		"write a newline after each message, and flush stdout",
		o.unfinished, jsontext.Abbreviate(o.unfinishedStart, findingLineBytesMax))
}

// Unfinished adds a finding if a node's last line is still unterminated at the
// end of the run.
func (i *inspector) Unfinished(n *Node) {
	unterminated := n.output.unfinished > 0 && n.Ready && n.State == NodeUp
	if unterminated && i.cluster.clock.Now()-n.output.unfinishedAt > unfinishedTimeout {
		what := "printed an unterminated line: " + n.output.unfinishedText()
		i.cluster.Findings.Add(n, Finding{Kind: kindMalformedLine, Warning: true, What: what})
	}
}

// usedIDs holds a node's most recent msg_ids, each with a checksum of the
// message body.
type usedIDs struct {
	used     map[string]uint64
	order    []string
	reported bool
}

// usedIDsMax bounds how many msg_ids are remembered.
const usedIDsMax = 1024

// checkID reports a node that uses one msg_id for two different messages. The same body may be sent repeatedly, and to
// several nodes. Replies do not count, because nothing replies to them, and neither do requests that the node forwards
// in a client's name.
func (i *inspector) checkID(n *Node, line []byte, m network.Parsed, raw []byte) {
	ids := &n.output.usedIDs
	if ids.reported || raw == nil || string(raw) == "null" {
		return
	}
	if wire.IsClient(m.Src) || jsontext.NonNull(m.Body, "in_reply_to") != nil {
		return
	}

	id := string(raw)
	var digest uint64
	table := crc64.MakeTable(crc64.ECMA)
	jsontext.EachField(m.Body, func(name string, value []byte) {
		// Eddy's runtime adds these fields, and they may differ in a retransmission.
		if name != tracemark.Key && name != "cluster" {
			digest = crc64.Update(digest, table, []byte(name))
			digest = crc64.Update(digest, table, value)
		}
	})

	before, used := ids.used[id]
	switch {
	case used && before != digest:
		ids.reported = true
		what := fmt.Sprintf("used msg_id %s for two different messages, so a reply to it is ambiguous; "+
			"Maelstrom ignores this", jsontext.Abbreviate(raw, 40))
		i.cluster.Findings.Add(n, Finding{
			Kind:     kindReusedID,
			About:    "reused",
			Line:     line,
			Warning:  true,
			What:     what,
			Expected: "a unique msg_id in each message that expects a reply, and no msg_id in other messages",
		})
	case !used:
		if ids.used == nil {
			ids.used = make(map[string]uint64)
		}
		ids.used[id] = digest
		ids.order = append(ids.order, id)
		if len(ids.order) > usedIDsMax {
			delete(ids.used, ids.order[0])
			ids.order = ids.order[1:]
		}
	}
}

// AddServices adds Maelstrom's services to the network. As in Maelstrom, their
// messages have latency, count as messages between servers, queue behind one
// another, and are subject to message faults. Partitions, kills and pauses
// affect only nodes.
func (i *inspector) AddServices(random *rand.Rand) {
	for _, name := range kvservice.Names() {
		s := kvservice.New(name)
		i.cluster.Network.Add(name, func(m *network.Message, _ time.Duration) { i.serve(name, s, m, random) })
	}
}

// serve passes a request to a service and sends the reply. An unknown request
// gets no reply, because in Maelstrom it only causes an error in the log.
func (i *inspector) serve(name string, s kvservice.Service, m *network.Message, random *rand.Rand) {
	reply, err := s.Handle(m.Src, m.Body, random)
	if err != nil {
		i.unserved(m, err)
		return
	}

	if wire.IsClient(m.Src) { // A node has forwarded the request in its client's name.
		i.cluster.creditReply(nil, m.Src, new(workload.ParseReply(reply)))
	}
	// Send fails only if the node used the src of a client that has closed.
	_ = i.cluster.Network.Send(name, m.Src, reply)
}

// unserved reports a request that a service has rejected with err.
func (i *inspector) unserved(m *network.Message, err error) {
	if n := i.cluster.ByID[m.Src]; n != nil {
		what := fmt.Sprintf("sent %s an unsupported request: %v", m.Dest, err)
		i.cluster.Findings.Add(n, Finding{Kind: kindUnserved, Line: m.Body, Warning: true, What: what})
	}
}
