package explain

import (
	"fmt"
	"math/big"
	"strings"
	"time"

	"eddy/actor/node/wire"
	"eddy/testbench/explain/internal/claim"
	"eddy/trace"
	"eddy/workload/history"
	"eddy/workload/report"
)

// lastWord describes the end of the messages from one node to the reader of a wrong sum.
type lastWord struct {
	sent      time.Duration // when the last message that arrived was sent; -1 if none did
	lost      int           // the number of later messages, all of which were lost
	firstLoss claim.Event
}

// unheardAdds proposes the adds that each node acknowledged after it sent the last message that reached the node with the
// wrong sum, if they are exactly what that sum lacks. It does not look at the contents of messages, so it applies to any
// way of sending totals.
func (d *diagnosis) unheardAdds() []claim.Claim {
	pairs, err := d.History.Pair()
	if err != nil || d.Run == nil || d.NodeOf == nil || d.witness.Known == nil || d.Run.Sampled > 0 {
		return nil
	}
	reader := d.NodeOf(d.witness.Known.Process)
	links, err := lastWords(d.Run, reader, d.Symptom.At)
	if err != nil {
		d.warn(err)
		return nil
	}
	missed := make(map[string]*big.Int)
	for i, op := range d.History {
		begin, paired := pairs.Of(i)
		delta, isNumber := integer(op.Value)
		if op.F != "add" || op.Type != history.OK || !paired || !isNumber {
			continue
		}
		if node := d.NodeOf(op.Process); links[node] != nil && d.History[begin].Time > links[node].sent {
			if missed[node] != nil {
				delta.Add(delta, missed[node])
			}
			missed[node] = delta
		}
	}
	c, change := claim.Claim{Mechanism: claim.NotSent}, new(big.Int)
	var sentences []string
	for _, node := range d.out.Options.Nodes() {
		if missed[node] == nil || missed[node].Sign() == 0 {
			continue
		}
		l := links[node]
		change.Sub(change, missed[node])
		sentences = append(sentences, l.describe(node, reader, missed[node]))
		if l.lost > 0 && (c.Fault == nil || l.firstLoss.At < c.Fault.At) {
			c.Mechanism, c.Events, c.Fault = claim.LostMessage, []claim.Event{l.firstLoss}, &l.firstLoss
		}
	}
	if c.Effect = claim.OnSum(change); len(sentences) == 0 || d.Symptom.Sum.Fit(c.Effect) != claim.Exactly {
		return nil
	}
	const nodesShown = 3
	if more := len(sentences) - nodesShown; more > 0 {
		sentences = append(sentences[:nodesShown], "The last adds of "+report.Plural(more, "other node", "other nodes")+" did not get through either")
	}
	c.Text = strings.Join(sentences, ". ")
	return d.leadingToSymptom(c)
}

// describe returns a sentence, without its full stop, about the adds that a node made after its last word to the reader.
func (l *lastWord) describe(node, reader string, missed *big.Int) string {
	text := fmt.Sprintf("%s acknowledged adds of %s in total, and no message from it reached %s", node, missed, reader)
	if l.sent >= 0 {
		text = fmt.Sprintf("%s acknowledged adds of %s after %s, when it sent the last message that reached %s before that read", node,
			missed, report.Seconds(l.sent), reader)
	}
	if l.lost > 0 {
		text += fmt.Sprintf("; the network lost %s on that link from %s on", report.Plural(l.lost, "message", "messages"),
			report.Seconds(l.firstLoss.At))
	}
	return text
}

// lastWords follows the messages of each node to the reader until the given time.
func lastWords(run *trace.Run, reader string, until time.Duration) (map[string]*lastWord, error) {
	links, sentAt := make(map[string]*lastWord), make(map[int64]time.Duration)
	err := run.EachMessage(func(m *trace.Message) error {
		if m.At > until || m.Dest != reader || m.Src == reader || !wire.IsNode(m.Src) {
			return nil
		}
		if links[m.Src] == nil {
			links[m.Src] = &lastWord{sent: -1}
		}
		switch l := links[m.Src]; m.Kind {
		case trace.MessageSent:
			sentAt[m.ID] = m.At
			return nil
		case trace.MessageReceived:
			*l = lastWord{sent: max(l.sent, sentAt[m.ID])}
		case trace.MessageLost:
			if l.lost++; l.lost == 1 {
				l.firstLoss = claim.Event{Kind: claim.Lost, At: m.At, Src: m.Src, Dest: reader}
			}
		}
		delete(sentAt, m.ID)
		return nil
	})
	return links, err
}
