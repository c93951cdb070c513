package stores

import (
	"fmt"
	"math/big"
	"slices"
	"strings"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/jsontext"
	"eddy/testbench/explain/internal/claim"
	"eddy/trace"
	"eddy/workload/report"
)

// add is a message to a node with a "delta" field. Nodes keep the sum of all
// deltas in a store.
type add struct {
	node     string
	delta    *big.Int
	fromNode bool // whether another node sent it, rather than a client
	at       time.Duration
	answered bool          // whether it was acknowledged
	until    time.Duration // when the client got a reply, or [claim.Forever]
	written  bool          // whether a write has been attributed to it
}

// open reports whether the add was waiting for its reply at the given time.
func (a *add) open(at time.Duration) bool { return a.at <= at && at <= a.until }

// addsOf returns the adds of clients. If withNodes is set, it includes those that nodes received from nodes.
func addsOf(r *trace.Run, withNodes bool) (all []*add, err error) {
	inFlight := make(map[int64]*add)
	open := make(map[string]*add) // keyed by client and msg_id
	err = r.EachMessage(func(m *trace.Message) error {
		switch {
		case m.Kind == trace.MessageReceived && inFlight[m.ID] != nil:
			inFlight[m.ID].at, all = m.At, append(all, inFlight[m.ID])
			delete(inFlight, m.ID)
		case m.Kind != trace.MessageSent:
		case wire.IsNode(m.Dest) && (wire.IsClient(m.Src) || withNodes && wire.IsNode(m.Src)):
			delta, ok := integer(string(jsontext.Field(m.Body, "delta")))
			switch a := (&add{node: m.Dest, delta: delta, fromNode: wire.IsNode(m.Src), at: m.At, until: claim.Forever}); {
			case !ok:
			case a.fromNode:
				inFlight[m.ID] = a
			default:
				all, open[m.Src+"/"+string(jsontext.Field(m.Body, "msg_id"))] = append(all, a), a
			}
		case wire.IsClient(m.Dest):
			if a := open[m.Dest+"/"+string(jsontext.Field(m.Body, "in_reply_to"))]; a != nil {
				typ, _ := jsontext.Text(jsontext.Field(m.Body, "type"))
				a.answered, a.until = typ == "add_ok", m.At
			}
		}
		return nil
	})
	return all, err
}

// change returns the number that an access started from and the amount by which
// it changed that number, or would have if it had succeeded.
func (a *Access) change() (from, by *big.Int, ok bool) {
	after, whole := integer(a.Value)
	if !whole {
		return nil, nil, false
	}
	from = new(big.Int)
	if a.Type == "cas" {
		from, _ = integer(a.From)
	} else if a.Held != nil {
		from, _ = integer(a.Held.Value)
	}
	if from == nil {
		from = new(big.Int)
	}
	return from, new(big.Int).Sub(after, from), true
}

// Dropped returns a clause that names the first add that a node acknowledged
// but never wrote to its store, because the store rejected its cas. It returns
// "" if there is no such add, or if the nodes' writes do not correspond to
// individual adds.
func Dropped(r *trace.Run) (string, error) { return firstText(dropped(r)) }

func dropped(r *trace.Run) ([]claim.Claim, error) {
	adds, err := addsOf(r, false)
	if err != nil || len(adds) == 0 {
		return nil, err
	}
	inOrder := adds
	refused := make(map[*add]*Access)
	open := make(map[string][]*add) // adds that have not been written yet, keyed by node
	err = Replay(r, func(a *Access) {
		for ; len(adds) > 0 && adds[0].at <= a.At; adds = adds[1:] {
			open[adds[0].node] = append(open[adds[0].node], adds[0])
		}
		_, change, whole := a.change()
		if a.Type == "read" || !whole || change.Sign() == 0 {
			return
		}
		all := open[a.Node]
		for i, of := range slices.Backward(all) {
			if of.delta.Cmp(change) != 0 {
				continue
			}
			if a.Wrote {
				open[a.Node] = slices.Delete(all, i, i+1)
			} else if refused[of] == nil {
				refused[of] = a
			}
			return
		}
		if a.Wrote {
			open[a.Node] = nil // Assume that the write combined several adds.
		}
	})
	var claims []claim.Claim
	for _, a := range inOrder {
		if cas := refused[a]; cas != nil && a.answered && slices.Contains(open[a.node], a) {
			claims = append(claims, claim.Claim{
				Mechanism: claim.RejectedCAS, Effect: claim.OnSum(new(big.Int).Neg(a.delta)),
				Events: []claim.Event{{Kind: claim.Sent, At: a.at, Dest: a.node}, cas.event()},
				Text: fmt.Sprintf("%s acknowledged the add of %s that a client sent at %s, but no write of that amount followed: %s rejected its cas of key %s from %s to %s at %s",
					a.node, a.delta, report.Seconds(a.at,
						cas.At), cas.Store, clip(cas.Key), cas.From, cas.Value, report.Seconds(cas.At, a.at)),
			})
		}
	}
	return withTotal(claims), err
}

func integer(text string) (*big.Int, bool) {
	if text == "" || strings.Trim(text, "-0123456789") != "" {
		return nil, false
	}
	return new(big.Int).SetString(text, 10)
}
