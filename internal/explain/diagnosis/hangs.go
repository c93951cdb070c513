package diagnosis

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
	"eddy/internal/cluster"
	"eddy/internal/explain/claim"
	"eddy/internal/logformat/crash"
	"eddy/trace"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// This file describes nodes whose process keeps running after one of its threads or handlers has failed.

// logBytesMax is the total size of the logs that are searched for an error. Each node gets an equal share.
const logBytesMax = 64 << 20

// loggedError returns a sentence about the first report of an error in the log of a node that did not exit, or "" if
// there is none. It prefers the nodes that left requests unanswered.
func (d *diagnosis) loggedError() string {
	if d.Run.Files().Dir == "" { // A run in memory has no log files.
		return ""
	}

	var nodes []string
	for _, p := range d.out.Results.Problems {
		if p.Kind == cluster.KindSilence {
			nodes = append(append(nodes, p.Node), p.Others...)
		}
	}
	for _, x := range d.requests {
		nodes = append(nodes, x.node)
	}

	searched := make(map[string]bool)
	for _, node := range slices.Concat(nodes, d.out.Run.Hang.Nodes, d.out.Options.Nodes()) {
		i := slices.IndexFunc(d.Run.Files().Logs, func(path string) bool { return filepath.Base(path) == node+".log" })
		hasExited := slices.ContainsFunc(d.Stops, func(s claim.Stop) bool { return s.Exited && s.Node == node })
		if i < 0 || searched[node] || hasExited {
			continue
		}
		searched[node] = true

		if reason := firstErrorIn(d.Run.Files().Logs[i], logBytesMax/int64(len(d.Run.Files().Logs))); reason != "" {
			const reasonBytesMax = 300
			return fmt.Sprintf(" The log of %s reports an error at some point in the run: %s.", node,
				strings.TrimSuffix(jsontext.Abbreviate([]byte(reason), reasonBytesMax), "."))
		}
	}
	return ""
}

// firstErrorIn returns the first report of an error at the start of a file, or "" if there is none or the file cannot
// be read.
func firstErrorIn(path string, bytesMax int64) string {
	file, err := os.Open(path)
	if err != nil {
		return ""
	}
	defer file.Close()

	text, _ := io.ReadAll(io.LimitReader(file, bytesMax))
	return crash.First(strings.FieldsFunc(string(text), func(c rune) bool { return c == '\n' || c == '\r' }))
}

// lastOutput returns a sentence about a node that has stopped replying, if it then sent nothing at all, and its last
// message went to a node or a store. The node may be waiting for the reply. If the node kept sending and no goroutine
// is known to wait, it describes the node's last step for the first such request. Otherwise it returns "".
func (d *diagnosis) lastOutput(p *checker.Problem) string {
	if p.Kind != cluster.KindSilence {
		return ""
	}

	at, text := d.lastExchange(p.Node, 0, func(*trace.Message) bool { return false })
	if text != "" && at <= p.First+lastOutputDelay {
		return fmt.Sprintf(" The last message that %s sent in the whole run was %s", p.Node, text)
	}

	if hang := &d.out.Run.Hang; len(p.Stack) > 0 || len(hang.Nodes) == 0 || hang.Nodes[0] != p.Node {
		return ""
	}
	if own := d.about("", d.firstUnanswered()); len(own.requests) > 0 && d.lastStep(&own.requests[0]) != "" {
		return own.facts("")
	}
	return ""
}

// lastOutputDelay is how long after a request a message may be sent that is shown as the node's last step for it.
const lastOutputDelay = time.Second

// lastStep returns a sentence about a request that got no reply, if its node sent a message to a node or a store before
// the next request arrived. Otherwise it returns "".
func (d *diagnosis) lastStep(x *request) string {
	at, text := d.lastExchange(x.node, x.sent, func(m *trace.Message) bool {
		isNextRequest := m.Kind == trace.MessageSent && m.At > x.sent && m.Dest == x.node && wire.IsClient(m.Src)
		return m.At > x.ended || isNextRequest
	})
	if text == "" || at > x.sent+lastOutputDelay {
		return ""
	}
	return fmt.Sprintf(" Until that request ended or the next one came, the last message that %s sent was %s",
		x.node, text)
}

// lastExchange describes the last message that a node sent from a time until the first event for which ends returns
// true, and the reply to it. The text is the end of a sentence, and further sentences. It is empty if there is no such
// message, or if it is a reply or went to a client.
func (d *diagnosis) lastExchange(
	node string, from time.Duration, ends func(*trace.Message) bool,
) (at time.Duration, text string) {
	var (
		last      trace.Message
		reply     string // the body of the reply to last
		replyID   int64
		outcome   string // a sentence about the loss of last, or about the delivery of its reply
		delivered time.Duration
		ended     bool
	)
	for m := range d.Messages(from, claim.Forever) {
		ended = ended || ends(m)
		if ended && (last.Body == nil || m.At > last.At+lastOutputDelay) {
			break
		}

		switch {
		case m.Kind == trace.MessageSent && m.Src == node && !ended:
			last = *m
			last.Body = slices.Clone(m.Body)
			reply = ""
			outcome = ""
			delivered = m.At
		case m.Kind == trace.MessageLost && m.ID == last.ID && m.Src == node:
			outcome = " It was " + trace.LossWords(m.Why) + "."
		case m.Kind == trace.MessageSent && m.Src == last.Dest && m.Dest == node && reply == "":
			if id := jsontext.NonNull(last.Body, "msg_id"); id != nil && isReplyTo(m.Body, string(id)) {
				reply = jsontext.Abbreviate(m.Body, bodyBytesMax)
				replyID = m.ID
			}
		case m.Kind == trace.MessageReceived && reply != "" && m.ID == replyID:
			outcome = fmt.Sprintf(" The reply, %s, was delivered at %s.", reply, report.Seconds(m.At, last.At))
			delivered = m.At
		}
	}

	if !d.Covers(claim.Forever) || last.Body == nil {
		return 0, ""
	}
	if wire.IsClient(last.Dest) || jsontext.NonNull(last.Body, "in_reply_to") != nil {
		return 0, ""
	}

	text = fmt.Sprintf("%s, to %s at %s.%s", quoted(last.Body), last.Dest, report.Seconds(last.At, delivered), outcome)
	return last.At, text
}
