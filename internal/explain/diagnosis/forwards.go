package diagnosis

import (
	"fmt"
	"math/big"
	"slices"
	"strconv"
	"strings"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
	"eddy/internal/explain/claim"
	"eddy/trace"
	"eddy/workload/history"
	"eddy/workload/report"
)

// forwards records what happened to the messages that informed one node of other
// nodes' adds, with one add per message.
type forwards struct {
	count       int
	lost        []string // descriptions of the lost messages
	firstLoss   claim.Event
	lostSum     int64
	repeated    []string // descriptions of the messages that were retransmitted after their reply was lost
	repeatedSum int64
	// undelivered maps each different message to its add, or to 0 once a copy of it has arrived.
	undelivered map[string]int64
	adds        int64 // number of adds made on other nodes
}

// neverArrived returns the number of messages of which no copy arrived, and the total of their adds.
func (t *forwards) neverArrived() (count int, sum int64) {
	for _, value := range t.undelivered {
		if value != 0 {
			count++
			sum += value
		}
	}
	return count, sum
}

// forwardedAdd is a message that informs another node of one add.
type forwardedAdd struct {
	name, content string // content is the message without its msg_id
	whole         string // the sender and the whole message
	value         int64
}

// forwardedAdds explains a wrong sum by messages that informed nodes of other nodes'
// adds and were either lost or delivered twice. It returns nil unless those
// messages exactly account for the errors in the final reads of all nodes.
func (d *diagnosis) forwardedAdds() []claim.Claim {
	reader := d.NodeOf(d.witness.Known.Process)
	sum := d.Symptom.Sum.Acknowledged.Int64()
	nodes := d.readForwards()
	if nodes[reader] == nil || !d.Covers(claim.Forever) {
		return nil
	}

	// Each of these stays true as long as its kind of event explains all final reads.
	lost := true
	undelivered := true
	repeated := true
	for _, op := range d.out.History {
		value, err := strconv.ParseInt(string(op.Value), 10, 64)
		if !op.Final || op.Type != history.OK || err != nil {
			continue
		}
		t := nodes[d.NodeOf(op.Process)]
		if t == nil {
			return nil // The run's options do not list this node.
		}

		_, missing := t.neverArrived()
		sentOnce := int64(t.count) == t.adds // No message was retransmitted.
		lost = lost && sum-value == t.lostSum && sentOnce
		undelivered = undelivered && sum-value == missing
		repeated = repeated && value-sum == t.repeatedSum
	}

	switch t := nodes[reader]; {
	case (lost || undelivered) && len(t.lost) > 0:
		return d.leadingToSymptom(d.lostForwards(nodes, reader, lost))
	case repeated && len(t.repeated) > 0:
		return d.leadingToSymptom(t.repeatedForwards(reader))
	}
	return nil
}

// lostForwards claims that the reader is missing the adds whose messages to it were lost. sentOnce is true if no
// message was retransmitted; otherwise the claim counts only the messages of which every copy was lost.
func (d *diagnosis) lostForwards(nodes map[string]*forwards, reader string, sentOnce bool) claim.Claim {
	t := nodes[reader]
	count, missing := t.neverArrived()
	if sentOnce {
		missing = t.lostSum
	}

	var detail, text string
	switch {
	case !sentOnce:
		detail = "all copies lost"
		text = fmt.Sprintf("the network lost every copy of %s to %s, with adds of %d in total",
			report.Plural(count, "message", "messages"), reader, missing)
	case len(t.lost) > 1:
		text = fmt.Sprintf("%d messages to %s were lost and never retransmitted, not counting adds of 0."+
			" The first was %s", len(t.lost), reader, t.lost[0])
	default:
		text = fmt.Sprintf("a message to %s was lost and never retransmitted: %s", reader, t.lost[0])
	}

	// The claim is tested by a rerun without the fault that it blames; see [claim.Rerun]. That rerun passes only if the
	// messages to the other nodes arrive too, so the claim blames the earliest loss to any node.
	fault := t.firstLoss
	for _, node := range d.out.Options.Nodes() {
		if other := nodes[node]; len(other.lost) > 0 && other.firstLoss.At < fault.At {
			fault = other.firstLoss
		}
	}

	return claim.Claim{
		Mechanism: claim.LostMessage,
		Detail:    detail,
		Text:      text,
		Events:    []claim.Event{t.firstLoss},
		Fault:     &fault,
		Effect:    claim.OnSum(big.NewInt(-missing)),
	}
}

// repeatedForwards claims that the reader counted the adds twice whose messages were retransmitted to it.
func (t *forwards) repeatedForwards(reader string) claim.Claim {
	text := fmt.Sprintf("judging by its final sum, %s counted %s", reader, t.repeated[0])
	if len(t.repeated) > 1 {
		text += fmt.Sprintf(". In total, %s received %d retransmissions of adds after its reply had been lost",
			reader, len(t.repeated))
	}
	return claim.Claim{Mechanism: claim.Miscounted, Text: text, Effect: claim.OnSum(big.NewInt(t.repeatedSum))}
}

// readForwards collects, for each node, the messages that informed it of other nodes' adds.
func (d *diagnosis) readForwards() map[string]*forwards {
	nodes := make(map[string]*forwards)
	for _, node := range d.out.Options.Nodes() {
		nodes[node] = &forwards{undelivered: make(map[string]int64)}
	}

	requested := make(map[string]*operation) // the first add of each value, keyed by node and value
	for _, op := range slices.Backward(d.ops) {
		if op.f != "add" {
			continue
		}

		requested[op.node+" "+string(op.value)] = op
		for node, t := range nodes {
			if node != op.node && string(op.value) != "0" {
				t.adds++
			}
		}
	}

	sent := make(map[int64]forwardedAdd)     // keyed by network ID
	replies := make(map[int64]string)        // the request of each reply, keyed by network ID
	arrived := make(map[string]forwardedAdd) // keyed by request
	unanswered := make(map[string]string)    // messages whose reply was lost, keyed by receiver and content
	for m := range d.Messages(0, claim.Forever) {
		t := sent[m.ID]
		receiver := nodes[m.Dest]
		switch {
		case !wire.IsNode(m.Src) || receiver == nil || m.Src == m.Dest:
		case m.Kind == trace.MessageSent && len(jsontext.NonNull(m.Body, "in_reply_to")) > 0:
			replies[m.ID] = m.Dest + " " + m.Src + string(jsontext.NonNull(m.Body, "in_reply_to"))
		case m.Kind == trace.MessageSent:
			t = forwardedAddOf(m, requested)
			if t.value != 0 {
				receiver.addSent(t)
				sent[m.ID] = t
				arrived[m.Src+" "+m.Dest+string(jsontext.NonNull(m.Body, "msg_id"))] = t
			}
		case m.Kind == trace.MessageLost && t.value != 0:
			receiver.addLost(t, m)
		case m.Kind == trace.MessageLost:
			if request := arrived[replies[m.ID]]; request.value != 0 {
				unanswered[m.Src+request.content] = request.name
			}
		case t.value != 0:
			receiver.undelivered[t.whole] = 0
			if first := unanswered[m.Dest+t.content]; first != "" {
				receiver.addRepeated(t, first)
				delete(unanswered, m.Dest+t.content)
			}
		}
	}
	return nodes
}

// addSent records that a message with an add was sent to the node.
func (t *forwards) addSent(add forwardedAdd) {
	if _, known := t.undelivered[add.whole]; !known {
		t.undelivered[add.whole] = add.value
	}
	t.count++
}

// addLost records that a message with an add was lost on its way to the node.
func (t *forwards) addLost(add forwardedAdd, loss *trace.Message) {
	if len(t.lost) == 0 {
		t.firstLoss = claim.Event{Kind: claim.Lost, At: loss.At, Src: loss.Src, Dest: loss.Dest, Name: add.name}
	}
	t.lostSum += add.value
	t.lost = append(t.lost, fmt.Sprintf("%s, with an add of %d, at %s", add.name, add.value, report.Seconds(loss.At)))
}

// addRepeated records that the node received an add again, after its reply to the message named first was lost.
func (t *forwards) addRepeated(add forwardedAdd, first string) {
	text := fmt.Sprintf("an add of %d twice: its reply to %s was lost, and it was retransmitted in %s",
		add.value, first, add.name)
	t.repeated = append(t.repeated, text)
	t.repeatedSum += add.value
}

// forwardedAddOf returns the add that a node's message forwards. Its value is 0 if the
// message does not mention an add.
func forwardedAddOf(m *trace.Message, requested map[string]*operation) forwardedAdd {
	t := forwardedAdd{name: m.Name(), content: m.Src + withoutID(m.Body), whole: m.Src + " " + string(m.Body)}
	for part := jsontext.In(m.Body); part.Next(); {
		a, is := requested[m.Src+" "+string(part.Value)]
		if is && a.began <= m.At && !trace.IsProtocolField(part.Name) {
			t.value, _ = strconv.ParseInt(string(a.value), 10, 64)
		}
	}
	return t
}

// withoutID returns the fields of a message other than msg_id, in a form that can be compared.
func withoutID(body []byte) string {
	var text strings.Builder
	for field := jsontext.In(trace.WithoutMark(body)); field.Next(); {
		if string(field.Name) != "msg_id" {
			fmt.Fprintf(&text, " %s:%s", field.Name, field.Value)
		}
	}
	return text.String()
}
