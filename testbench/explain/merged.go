package explain

import (
	"errors"
	"fmt"
	"strconv"

	"eddy/actor/node/wire"
	"eddy/internal/text/jsontext"
	"eddy/testbench/explain/internal/claim"
	"eddy/trace"
	"eddy/workload/report"
)

// This file tests whether the nodes of a counter keep a single total, and merge it with the totals that they receive.

// merge is a wrong way to combine a node's total with one that it has received.
type merge struct {
	does  string // a clause that describes it
	apply func(own, received int64) int64
}

var merges = []merge{
	{"keeps the larger of its own total and one that it receives", func(own, received int64) int64 { return max(own, received) }},
	{"replaces its own total with one that it receives", func(_, received int64) int64 { return received }},
}

// mergedReadsMin is the number of different results that a merge must predict.
const mergedReadsMin = 20

// mergedTotals proposes a merge that predicts nearly all reads of the run, including the wrong one.
func (d *diagnosis) mergedTotals() (all []claim.Claim) {
	sum := d.Symptom.Sum
	if d.Run == nil || d.Run.Sampled > 0 || len(d.requests) == 0 {
		return nil
	}
	for _, m := range merges {
		p := prediction{merge: m, totals: make(map[string]int64), inFlight: make(map[int64]int64), right: make(map[int64]bool)}
		if err := d.Run.EachMessage(p.follow); err != nil {
			if !errors.Is(err, errEnough) {
				d.warn(err)
			}
			return nil
		}
		// A node may handle concurrent messages in another order than the network delivered them.
		if len(p.right) < mergedReadsMin || 10*p.wrong > p.reads || p.merged == 0 ||
			!sum.Got.IsInt64() || p.totals[d.requests[0].node] != sum.Got.Int64() {
			continue
		}
		all = append(all, claim.Claim{Mechanism: claim.Miscounted, Effect: claim.Effect{Sign: sum.Got.Cmp(sum.Acknowledged)},
			Text: fmt.Sprintf("the nodes sent each other single numbers, as in %s. Eddy infers that a node %s, because that predicts"+
				" this read, and %s of the %s reads of the run. Such a merge drops adds that two nodes make without hearing from each other",
				p.example, m.does, report.Grouped(p.reads-p.wrong), report.Grouped(p.reads))})
	}
	return d.leadingToSymptom(all...)
}

// prediction computes the totals that the nodes would have if they used a merge.
type prediction struct {
	merge
	totals   map[string]int64
	inFlight map[int64]int64 // the numbers of adds and of the nodes' messages, keyed by network ID
	example  string          // a message between nodes

	merged       int            // number of totals that changed in a merge
	reads, wrong int            // numbers of all reads, and of those that the prediction missed
	right        map[int64]bool // the results that it predicted
}

// follow updates the prediction with an event. It returns errEnough if a node uses a store or sends several numbers.
func (p *prediction) follow(m *trace.Message) error {
	number, known := p.inFlight[m.ID]
	delete(p.inFlight, m.ID)
	switch {
	case m.Kind == trace.MessageReceived && known && wire.IsClient(m.Src):
		p.totals[m.Dest] += number
	case m.Kind == trace.MessageReceived && known:
		if total := p.apply(p.totals[m.Dest], number); total != p.totals[m.Dest] {
			p.totals[m.Dest], p.merged = total, p.merged+1
		}
	case m.Kind == trace.MessageSent:
		numbers := numbersOf(m.Body)
		switch {
		case wire.IsService(m.Dest), len(numbers) > 1 && !wire.IsClient(m.Dest):
			return errEnough
		case len(numbers) != 1:
		case !wire.IsClient(m.Dest):
			if p.inFlight[m.ID] = numbers[0]; wire.IsNode(m.Src) && p.example == "" {
				p.example = jsontext.Abbreviate(m.Body, bodyBytesMax)
			}
		case jsontext.Field(m.Body, "value") == nil:
		case numbers[0] == p.totals[m.Src]:
			p.reads, p.right[numbers[0]] = p.reads+1, true
		default:
			p.reads, p.wrong = p.reads+1, p.wrong+1
		}
	}
	return nil
}

// numbersOf returns the integers in the fields of a message, except those of the protocol.
func numbersOf(body []byte) (all []int64) {
	for field := jsontext.In(body); field.Next(); {
		if n, err := strconv.ParseInt(string(field.Value), 10, 64); err == nil && !trace.IsProtocolField(field.Name) {
			all = append(all, n)
		}
	}
	return all
}
