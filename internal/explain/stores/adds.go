package stores

import (
	"cmp"
	"fmt"
	"math/big"
	"slices"
	"sort"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
	"eddy/internal/explain/claim"
	"eddy/internal/stored/model"
	"eddy/workload/report"
)

// add is a message to a node with a "delta" field. Nodes keep the sum of all
// deltas in a store.
type add struct {
	node         string
	delta        *big.Int
	fromNode     bool // whether another node sent it, rather than a client
	at           time.Duration
	acknowledged bool          // whether its reply was add_ok
	until        time.Duration // when the client got a reply, or [claim.Forever]
	written      bool          // whether a write has been attributed to it
}

// open reports whether the add was waiting for its reply at the given time.
func (a *add) open(at time.Duration) bool { return a.at <= at && at <= a.until }

// addsOf returns the adds of clients, in chronological order. If withNodes is set, it includes those that nodes
// received from nodes.
func addsOf(r *model.Run, withNodes bool) (all []*add, err error) {
	open := make(map[*model.Request]*add)
	err = r.Messages(func(m *model.Message) error {
		// RequestOf also returns the request for its first reply. So a message with a request is the request itself if
		// it goes to a node, and otherwise the reply that closes the add.
		request := r.RequestOf(m.ID)
		isFromNode := withNodes && wire.IsNode(m.Src) && m.Delivered

		switch {
		case wire.IsNode(m.Dest) && (request != nil || isFromNode):
			delta, ok := integer(string(jsontext.Field(m.Body, "delta")))
			if !ok {
				return nil
			}

			a := &add{node: m.Dest, delta: delta, fromNode: wire.IsNode(m.Src), at: m.At, until: claim.Forever}
			all = append(all, a)
			if a.fromNode {
				a.at = m.Ended
			} else {
				open[request] = a
			}
		case open[request] != nil:
			typ, _ := jsontext.Text(jsontext.Field(m.Body, "type"))
			open[request].acknowledged = typ == "add_ok"
			open[request].until = m.At
		}
		return nil
	})

	// An add from a node counts from its delivery, but the messages come in the order in which they were sent.
	slices.SortStableFunc(all, func(a, b *add) int { return cmp.Compare(a.at, b.at) })
	return all, err
}

// change returns the number that an access started from and the amount by which
// it changed that number, or would have if it had succeeded.
func (a *Access) change() (from, by *big.Int, ok bool) {
	after, whole := integer(a.Value)
	if !whole {
		return nil, nil, false
	}

	from, _ = integer(a.Replaced())
	if a.Type == "cas" {
		from, _ = integer(a.From)
	}
	if from == nil {
		from = new(big.Int)
	}
	return from, new(big.Int).Sub(after, from), true
}

// dropped returns a claim for each add that a node acknowledged although the store had rejected its cas.
func dropped(r *model.Run) ([]claim.Claim, error) {
	adds, err := addsOf(r, false)
	if err != nil || len(adds) == 0 || r.Files().Sampled > 0 {
		return nil, err
	}

	l := newLedger(adds)
	err = Replay(r, l.record)
	if err != nil || len(l.rejected) == 0 {
		return nil, err
	}

	sent, err := peerMessagesOf(r)
	var claims []claim.Claim
	for _, a := range adds {
		if !l.isDropped(a) {
			continue
		}
		during := sent[a.node].between(a.at, a.until+claim.Slack)
		if during.anyArrived() { // Another node may have written the add.
			continue
		}

		cas := l.rejected[a]
		amount := amountOf{a.node, a.delta.String()}
		c := claim.Claim{
			Mechanism: claim.RejectedCAS,
			Effect:    claim.OnSum(new(big.Int).Neg(a.delta)),
			Events:    []claim.Event{{Kind: claim.Sent, At: a.at, Dest: a.node}, cas.Event()},
			Text:      a.describeRejection(cas, l.acknowledged[amount], l.written[amount]),
		}

		if len(during) > 0 {
			c.Text += fmt.Sprintf(". %s sent %s to other nodes from %s to %s, but none arrived",
				a.node, report.Plural(len(during), "message", "messages"),
				report.Seconds(a.at), report.Seconds(a.until+claim.Slack))
		}
		if sent[a.node].between(a.at, claim.Forever).anyArrived() { // A later message may have passed the add on.
			c.Effect.Change = nil
		}
		claims = append(claims, c)
	}
	return claims, err
}

// ledger attributes the writes of the nodes to the adds of the same amount during a replay.
type ledger struct {
	coming   []*add            // the adds that were sent after the last access
	open     map[string][]*add // the adds that have not been written yet, keyed by node
	rejected map[*add]*Access  // the first access for each add that did not change the store

	acknowledged map[amountOf]int  // number of adds that were acknowledged
	tried        map[amountOf]int  // number of writes, whether or not they succeeded
	written      map[amountOf]int  // number of writes that succeeded
	background   map[amountOf]bool // whether a write was sent after the reply to the add that it was attributed to
}

func newLedger(adds []*add) *ledger {
	l := &ledger{
		coming:       adds,
		open:         make(map[string][]*add),
		rejected:     make(map[*add]*Access),
		acknowledged: make(map[amountOf]int),
		tried:        make(map[amountOf]int),
		written:      make(map[amountOf]int),
		background:   make(map[amountOf]bool),
	}

	for _, a := range adds {
		if a.acknowledged {
			l.acknowledged[amountOf{a.node, a.delta.String()}]++
		}
	}
	return l
}

// record attributes a write or a cas to its node's latest unwritten add of the same amount.
func (l *ledger) record(a *Access) {
	for len(l.coming) > 0 && l.coming[0].at <= a.At {
		next := l.coming[0]
		l.open[next.node] = append(l.open[next.node], next)
		l.coming = l.coming[1:]
	}

	_, change, whole := a.change()
	if a.Type == "read" || !whole || change.Sign() == 0 {
		return
	}

	amount := amountOf{a.Node, change.String()}
	l.tried[amount]++
	if a.Wrote {
		l.written[amount]++
	}

	open := l.open[a.Node]
	for i, candidate := range slices.Backward(open) {
		if candidate.delta.Cmp(change) != 0 || candidate.at > a.requested {
			continue
		}

		if candidate.until < a.requested {
			l.background[amount] = true
		}
		if a.Wrote {
			l.open[a.Node] = slices.Delete(open, i, i+1)
		} else if l.rejected[candidate] == nil {
			l.rejected[candidate] = a
		}
		return
	}

	if a.Wrote {
		l.open[a.Node] = nil // Assume that the write combined several adds.
	}
}

// isDropped reports whether an add was acknowledged, had its cas rejected, and was never written by its node.
func (l *ledger) isDropped(a *add) bool {
	if l.rejected[a] == nil || !a.acknowledged {
		return false
	}

	amount := amountOf{a.node, a.delta.String()}
	if l.written[amount] >= l.acknowledged[amount] || !slices.Contains(l.open[a.node], a) {
		return false
	}

	// If the node retries in the background, nothing shows which add a cas or a write belongs to.
	retriesInBackground := l.tried[amount] > l.acknowledged[amount] && l.background[amount]
	return !retriesInBackground
}

// amountOf identifies the adds or the writes of one amount on one node.
type amountOf struct{ node, amount string }

// describeRejection returns sentences about an add and a rejected cas of the same amount. Messages do not show which
// add a write belongs to, so the text compares the node's totals for that amount.
func (a *add) describeRejection(cas *Access, acknowledged, written int) string {
	writes := "no write"
	if written > 0 {
		writes = "only " + report.Plural(written, "write", "writes")
	}

	return fmt.Sprintf("%s acknowledged the add of %s that a client sent at %s,"+
		" but %s rejected its cas of key %s from %s to %s at %s."+
		" In the whole run, %[1]s acknowledged %[9]s of %[2]s, and itself made %[10]s of that amount",
		a.node, a.delta, report.Seconds(a.at, cas.At), cas.Store, clip(cas.Key), cas.From, cas.Value,
		report.Seconds(cas.At, a.at), report.Plural(acknowledged, "add", "adds"), writes)
}

// peerMessage is a message from one node to another.
type peerMessage struct {
	sent    time.Duration
	arrived bool
}

// peerMessages holds the messages of one node, in the order in which it sent them.
type peerMessages []*peerMessage

// peerMessagesOf returns the messages between nodes, keyed by sender.
func peerMessagesOf(r *model.Run) (map[string]peerMessages, error) {
	all := make(map[string]peerMessages)
	err := r.Messages(func(m *model.Message) error {
		if m.Src != m.Dest && wire.IsNode(m.Src) && wire.IsNode(m.Dest) {
			all[m.Src] = append(all[m.Src], &peerMessage{sent: m.At, arrived: m.Delivered})
		}
		return nil
	})
	return all, err
}

// between returns the messages that were sent in a period, including both of its ends.
func (all peerMessages) between(from, until time.Duration) peerMessages {
	first := sort.Search(len(all), func(i int) bool { return all[i].sent >= from })
	end := sort.Search(len(all), func(i int) bool { return all[i].sent > until })
	return all[first:end]
}

func (all peerMessages) anyArrived() bool {
	return slices.ContainsFunc(all, func(m *peerMessage) bool { return m.arrived })
}

func integer(text string) (*big.Int, bool) { return new(big.Int).SetString(text, 10) }
