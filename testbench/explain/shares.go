package explain

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/text/jsontext"
	"eddy/testbench"
	"eddy/testbench/explain/internal/claim"
	"eddy/trace"
	"eddy/workload"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// share is one node's total, as reported in a message between nodes. Counters
// that do not use a store exchange such totals, for example {"inc": {"n0": 7,
// "n1": 3}, "dec": {"n1": 2}}.
type share struct {
	at       time.Duration
	by, of   string
	field    string // the enclosing field, such as "inc"
	value    int64
	typ, msg string // type and name of the message
}

// ownAdd is an add that a client sent to a node.
type ownAdd struct {
	node         string
	value        int64
	asked, acked time.Duration // acked is negative if the outcome is unknown
}

// sharing compares the shares in a run's messages with the adds that its
// clients made.
type sharing struct {
	run    *trace.Run
	out    *testbench.Outcome
	adds   []ownAdd
	byNode map[string][]ownAdd
	shares []share
}

// wrongShares proposes as causes the messages in which nodes report wrong
// totals to each other, or lose or repeat adds.
func (d *diagnosis) wrongShares() []claim.Claim {
	if d.Run == nil {
		return nil
	}
	return d.leadingToSymptom(wrongShares(d.Run, d.out)...)
}

func wrongShares(run *trace.Run, out *testbench.Outcome) []claim.Claim {
	w := firstWitness(out.Results)
	if w == nil || w.Kind != checker.WrongSum || w.Known == nil || out.Meta.NodeOf == nil || run.Sampled > 0 {
		return nil
	}
	s := sharing{run: run, out: out, byNode: make(map[string][]ownAdd)}
	if s.readAdds() != nil || s.readShares() != nil {
		return nil
	}
	if len(s.shares) >= sharesMax || len(s.shares)*len(s.adds)/(len(s.byNode)+1) > comparisonsMax {
		return nil
	}
	if len(s.shares) == 0 {
		return s.toldAdds(out.Meta.NodeOf(w.Known.Process))
	}
	var fields []string
	for _, x := range s.shares {
		if !slices.Contains(fields, x.field) {
			fields = append(fields, x.field)
		}
	}
	var wrong []claim.Claim
	for _, field := range fields {
		if counts, known := s.meaning(field); known {
			for _, node := range out.Options.Nodes() {
				wrong = append(wrong, s.wrongOwn(field, node, counts)...)
			}
			wrong = append(wrong, s.tooMuch(field, counts)...)
		}
	}
	slices.SortStableFunc(wrong, func(a, b claim.Claim) int { return cmp.Compare(a.Began(), b.Began()) })
	return wrong
}

// Runs that exceed these limits are not explained by shares, because comparing
// each share with all earlier adds would take too long.
const (
	sharesMax      = 1 << 18
	comparisonsMax = 1 << 27
)

// claim returns a claim that the share is too high if excess is positive, or
// too low if it is negative.
func (x *share) claim(text string, excess int64, counts counting) claim.Claim {
	sign := cmp.Compare(excess, 0)
	if counts(-1) > 0 { // The field counts decrements.
		sign = -sign
	}
	return claim.Claim{Mechanism: claim.Miscounted, Text: text,
		Events: []claim.Event{{Kind: claim.Sent, At: x.at, Src: x.by}}, Effect: claim.Effect{Sign: sign}}
}

func (s *sharing) readAdds() error {
	pairs, err := s.out.History.Pair()
	if err != nil {
		return err
	}
	for i, op := range s.out.History {
		if op.F != "add" || op.Type != history.Invoke {
			continue
		}
		value, err := strconv.ParseInt(string(op.Value), 10, 64)
		if err != nil {
			return err
		}
		a := ownAdd{s.out.Meta.NodeOf(op.Process), value, op.Time, -1}
		if end, ended := pairs.Of(i); ended && s.out.History[end].Type == history.OK {
			a.acked = s.out.History[end].Time
		}
		s.adds, s.byNode[a.node] = append(s.adds, a), append(s.byNode[a.node], a)
	}
	return nil
}

func (s *sharing) readShares() error {
	return s.run.EachMessage(func(m *trace.Message) error {
		if m.Kind == trace.MessageSent && wire.IsNode(m.Src) && wire.IsNode(m.Dest) && m.Src != m.Dest {
			s.find(m.Body, share{at: m.At, by: m.Src, typ: workload.ParseReply(m.Body).Type, msg: m.Name()})
		}
		return nil
	})
}

// find records a share for each integer field, at any depth, that is named
// after a node.
func (s *sharing) find(body []byte, x share) {
	nodes := s.out.Options.Nodes()
	for part := jsontext.In(body); part.Next() && len(s.shares) < sharesMax; {
		if value, err := strconv.ParseInt(string(part.Value), 10, 64); err == nil && slices.Contains(nodes, string(part.Name)) {
			x.of, x.value = string(part.Name), value
			s.shares = append(s.shares, x)
		} else if part.Value[0] == '{' {
			deeper := x
			deeper.field = string(part.Name)
			s.find(part.Value, deeper)
		}
	}
}

// counting returns how much an add contributes to a share: its whole value,
// only an increment, or only a decrement.
type counting func(value int64) int64

// meaning infers what a field counts. It returns false if no node started out
// by reporting correct totals for itself, because the field may then hold only
// deltas.
func (s *sharing) meaning(field string) (counting, bool) {
	all := []counting{func(v int64) int64 { return v }}
	if slices.ContainsFunc(s.adds, func(a ownAdd) bool { return a.value < 0 }) {
		all = append(all, func(v int64) int64 { return max(v, 0) }, func(v int64) int64 { return max(-v, 0) })
	}
	var best counting
	most, tied := 0, false
	for _, counts := range all {
		right, begun := 0, make(map[string][]int64) // begun holds each node's first correct values
		for _, x := range s.shares {
			if x.field != field || x.of != x.by || x.value == 0 {
				continue
			}
			if !s.right(x, counts) {
				begun[x.by] = append(begun[x.by], make([]int64, valuesFirst)...)[:valuesFirst]
				continue
			}
			right++
			if first := begun[x.by]; len(first) < valuesFirst && !slices.Contains(first, x.value) {
				begun[x.by] = append(first, x.value)
			}
		}
		known := false
		for _, first := range begun {
			known = known || len(first) == valuesFirst && !slices.Contains(first, 0)
		}
		if known && right >= most {
			best, most, tied = counts, right, right == most
		}
	}
	return best, most > 0 && !tied
}

// valuesFirst is the number of distinct values that a node must report
// correctly before their meaning is considered known.
const valuesFirst = 3

// added returns the total of the adds that a node had acknowledged by the given
// time. It also returns the lowest and highest totals that are possible given
// the adds whose outcome was still unknown.
func (s *sharing) added(node string, at time.Duration, counts counting) (sum, least, most int64) {
	for _, a := range s.byNode[node] {
		v := counts(a.value)
		switch {
		case a.asked > at:
		case a.acked >= 0 && a.acked <= at:
			sum, least, most = sum+v, least+v, most+v
		default:
			least, most = least+min(v, 0), most+max(v, 0)
		}
	}
	return sum, least, most
}

func (s *sharing) right(x share, counts counting) bool {
	_, least, most := s.added(x.of, x.at, counts)
	return x.value >= least && x.value <= most
}

// wrongOwn explains why the last share that a node reports for itself is wrong.
// It points to the wrong share from which the node never recovered.
func (s *sharing) wrongOwn(field, node string, counts counting) []claim.Claim {
	var wrong *share
	lastRight := time.Duration(0)
	for i := range s.shares {
		x := &s.shares[i]
		switch {
		case x.field != field || x.by != node || x.of != node:
		case s.right(*x, counts):
			wrong, lastRight = nil, x.at
		case wrong == nil:
			wrong = x
		}
	}
	if wrong == nil {
		return nil
	}
	sum, _, _ := s.added(node, wrong.at, counts)
	text := fmt.Sprintf("%s reported a wrong total of its own adds from %s on: its %s (message %s) had the total %d instead of %d",
		node, report.Seconds(wrong.at), wrong.typ, wrong.msg, wrong.value, sum)
	var all []claim.Claim
	if kills := (&claim.Recording{History: s.out.History}).Kills(node, lastRight+1, wrong.at); len(kills) > 0 {
		c := wrong.claim(fmt.Sprintf("%s. %s had been killed at %s", text, node, report.Seconds(kills[0].At)),
			wrong.value-sum, counts)
		c.Mechanism, c.Fault, c.Events = claim.Kill, &kills[0], []claim.Event{kills[0], c.Events[0]}
		all = append(all, c)
	}
	// A retransmitted or delayed message has a total that was once right, and that the node has since replaced.
	own := func(x share) bool {
		return x.field == field && x.by == node && x.of == node && x.at <= lastRight && s.right(x, counts)
	}
	if i := slices.IndexFunc(s.shares, func(x share) bool { return own(x) && x.value == wrong.value }); i >= 0 &&
		slices.ContainsFunc(s.shares[i:], func(x share) bool { return own(x) && x.value == sum }) {
		text += fmt.Sprintf(". It had sent %d at %s, when that was right, and had since sent %d", wrong.value,
			report.Seconds(s.shares[i].at, wrong.at), sum)
		return append(all, wrong.claim(text, wrong.value-sum, counts))
	}
	var equal []ownAdd // adds whose value equals the error
	for _, a := range s.byNode[node] {
		if a.acked > lastRight && a.acked <= wrong.at && max(sum-wrong.value, wrong.value-sum) == max(counts(a.value), -counts(a.value)) {
			equal = append(equal, a)
		}
	}
	if len(equal) == 1 {
		text += fmt.Sprintf(". The difference equals the add of %d that it acknowledged at %s", equal[0].value,
			report.Seconds(equal[0].acked))
	}
	return append(all, wrong.claim(text, wrong.value-sum, counts))
}

// tooMuch names the first message that reports a higher total for a node than
// that node could have added.
func (s *sharing) tooMuch(field string, counts counting) []claim.Claim {
	for _, x := range s.shares {
		if x.field != field {
			continue
		}
		if _, _, most := s.added(x.of, x.at, func(v int64) int64 { return max(counts(v), 0) }); x.value > most {
			text := fmt.Sprintf("%s reported in its %s at %s (message %s) that %s had added %d, although %[5]s had added at most %[7]d",
				x.by, x.typ, report.Seconds(x.at), x.msg, x.of, x.value, most)
			return []claim.Claim{x.claim(text, 1, counts)}
		}
	}
	return nil
}
