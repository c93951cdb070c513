package stores

import (
	"errors"
	"fmt"
	"math/big"
	"slices"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/text/jsontext"
	"eddy/testbench/explain/internal/claim"
	"eddy/testbench/explain/internal/payload"
	"eddy/trace"
	"eddy/workload/report"
)

// course follows one key, and holds the writes that a sum of positive adds does not allow.
type course struct {
	raised   *Access  // the first write above the total of the adds sent until then; nil if there is none
	total    *big.Int // that total
	lowered  []*Access
	last     *big.Int // the amount that was written last
	lastRead *big.Int // the amount that the reader last got; nil if there is none
}

// ExcessWrite proposes the first write that raised a key above the total of all adds that clients had sent by then, and
// the first write that lowered it. sum is the wrong result that the reader returned at the given time, and must be the
// amount that it had last read from that key. ExcessWrite proposes nothing if an add is negative. It is intended for
// package explain, which checks the claims.
func ExcessWrite(r *trace.Run, reader string, sum *big.Int, at time.Duration) ([]claim.Claim, error) {
	adds, err := addsOf(r, false)
	if err != nil || len(adds) == 0 || r.Sampled > 0 || slices.ContainsFunc(adds, func(a *add) bool { return a.delta.Sign() < 0 }) {
		return nil, err
	}
	var keys []*course
	byKey, total := make(map[key]*course), new(big.Int)
	err = ReplayUntil(r, at, func(a *Access) {
		for ; len(adds) > 0 && adds[0].at <= a.At; adds = adds[1:] {
			total.Add(total, adds[0].delta)
		}
		e := byKey[key{a.Store, a.Key}]
		if e == nil {
			e = new(course)
			byKey[key{a.Store, a.Key}], keys = e, append(keys, e)
		}
		switch value, isAmount := payload.Amount(a.Value); {
		case a.Type == "read" && a.Node == reader:
			e.lastRead = value
		case a.Wrote && isAmount:
			if e.raised == nil && value.Cmp(total) > 0 {
				e.raised, e.total = a, new(big.Int).Set(total)
			}
			if e.last != nil && value.Cmp(e.last) < 0 && a.LosesUpdate() && !a.uncertain {
				e.lowered = append(e.lowered, a)
			}
			e.last = value
		}
	})
	if err != nil {
		return nil, err
	}
	var claims []claim.Claim
	for _, e := range keys {
		if e.lastRead == nil || e.lastRead.Cmp(sum) != 0 {
			continue
		}
		if len(e.lowered) > 0 && e.last.Cmp(total) < 0 { // Otherwise the nodes have repaired the loss.
			claims = append(claims, e.lowering(total))
		}
		if w := e.raised; w != nil && !w.uncertain {
			in, err := inputsOf(r, w)
			if err != nil {
				return nil, err
			}
			return append(claims, claim.Claim{Mechanism: claim.Miscounted, Events: []claim.Event{w.event()}, Effect: claim.Effect{Sign: 1},
				Text: fmt.Sprintf("the first write that raised key %s of %s above the total of all adds sent until then was at %s:"+
					" %s changed it from %s to %s, when clients had sent adds of %s in total. %s", clip(w.Key), w.Store,
					report.Seconds(w.At), w.Node, clip(w.replaced()), clip(w.Value), e.total, in.describe(w))}), nil
		}
	}
	return claims, nil
}

// lowering describes the writes that lowered the key. total is the sum of all adds.
func (e *course) lowering(total *big.Int) claim.Claim {
	w := e.lowered[0]
	return claim.Claim{Mechanism: claim.LostUpdate, Events: []claim.Event{w.event()}, Effect: claim.Effect{Sign: -1},
		Text: fmt.Sprintf("%s. Unlike a cas, a write succeeds even if the key has changed. No add was negative, but at least %s"+
			" the key in this way, and it ended at %s after adds of %s in total", w.LostText(),
			report.Plural(len(e.lowered), "write lowered", "writes lowered"), e.last, total)}
}

// inputs holds what a node had received when it sent a write.
type inputs struct {
	open map[string]string // the deltas of the clients' unanswered adds, keyed by client and msg_id
	last trace.Message     // the last message from a node, with its time of arrival; Body is nil if there is none
}

// inputsOf follows the order of the journal, because times may be equal.
func inputsOf(r *trace.Run, w *Access) (*inputs, error) {
	in, inFlight := &inputs{open: make(map[string]string)}, make(map[int64][]byte)
	err := r.EachMessage(func(m *trace.Message) error {
		switch {
		case m.ID == w.requestID:
			return errUntil
		case m.Kind != trace.MessageSent:
			if body := inFlight[m.ID]; body != nil && m.Kind == trace.MessageReceived {
				in.last = trace.Message{At: m.At, Src: m.Src, Body: body}
			}
			delete(inFlight, m.ID)
		case wire.IsClient(m.Dest):
			delete(in.open, m.Dest+"/"+string(jsontext.Field(m.Body, "in_reply_to")))
		case m.Dest != w.Node:
		case wire.IsNode(m.Src):
			inFlight[m.ID] = slices.Clone(m.Body)
		case wire.IsClient(m.Src) && jsontext.Field(m.Body, "delta") != nil:
			in.open[m.Src+"/"+string(jsontext.Field(m.Body, "msg_id"))] = string(jsontext.Field(m.Body, "delta"))
		}
		return nil
	})
	if errors.Is(err, errUntil) {
		err = nil
	}
	return in, err
}

// describe returns sentences about the inputs of a write, without the final full stop.
func (in *inputs) describe(w *Access) string {
	open := "no open add from a client"
	if len(in.open) > 1 {
		open = fmt.Sprintf("%d open adds from clients", len(in.open))
	}
	for _, delta := range in.open {
		if len(in.open) == 1 {
			open = "one open add from a client, of " + delta
		}
	}
	text := fmt.Sprintf("When %s sent that %s, it had %s", w.Node, w.Type, open)
	before, isAmount := payload.Amount(w.replaced())
	if !isAmount || in.last.Body == nil {
		return text
	}
	after, _ := payload.Amount(w.Value)
	step, found := new(big.Int).Sub(after, before).String(), false
	payload.EachScalar(in.last.Body, func(value []byte) { found = found || string(value) == step })
	if !found {
		return text
	}
	return text + fmt.Sprintf(". The last message that it had received from a node contains %s, the amount of that change:"+
		" %s from %s, at %s", step, clip(string(in.last.Body)), in.last.Src, report.Seconds(in.last.At))
}
