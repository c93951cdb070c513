package main

import (
	"encoding/json"
	"fmt"

	"eddy/workload"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// newWorkload returns the workload ticket. A client sends {"type": "take"} and gets {"type": "take_ok", "number": 7}.
// Numbers never repeat, and a client that asks after another one got its number gets a higher one.
func newWorkload() workload.Workload {
	return workload.Workload{
		Name:     "ticket",
		EddyOnly: true,
		Checker: checker.Checker{
			Fs:    []string{"take"},
			Check: check,
			Empty: func() checker.WorkloadResults { return &results{} },
		},
		NewGenerator: workload.Always(workload.Repeating{F: "take"}),
		Calls: []workload.Call{
			{F: "take", Reply: workload.Schema{Type: "take_ok", Field: "number", Kind: workload.Integer}},
		},
		Challenges: []workload.Challenge{{
			Number: "counter",
			Flags: []string{
				"node-count=3", "rate=50", "time-limit=10", "latency=10", "nemesis=partition", "nemesis-interval=3",
			},
			Targets: []report.Target{report.ServerMessagesPerOp(15)},
		}},
	}
}

// results holds the checker's verdict and counts.
type results struct {
	Valid    checker.Verdict `json:"valid?"`
	Given    int             `json:"given-count"`
	Repeated int             `json:"repeated-count"` // numbers that had been issued before
	Late     int             `json:"late-count"`     // numbers below one that was issued before their request began
}

func (r *results) Verdict() checker.Verdict { return r.Valid }

func (r *results) Summary() string {
	return report.Plural(r.Given, "number", "numbers") + " issued, in increasing order"
}

func (r *results) Reason() string {
	return fmt.Sprintf("of %s, %d were duplicates and %d were not higher than earlier ones",
		report.Plural(r.Given, "number", "numbers"), r.Repeated, r.Late)
}

func (r *results) FailureKind() string {
	if r.Repeated > 0 {
		return "numbers that came twice"
	}
	return "numbers that do not grow"
}

func (r *results) WitnessTitle() (string, int) { return "Numbers out of order", r.Repeated + r.Late }

// WriteWitnesses describes each pair of operations whose numbers are out of order.
func (r *results) WriteWitnesses(p *report.Page, loc report.Locator, witnesses []checker.Witness) {
	for _, w := range witnesses {
		text := fmt.Sprintf("%s: given to %s; %s, to %s",
			w.Value, loc.Operation(&w.Events[1]), w.Note, loc.Operation(&w.Events[0]))
		p.Paragraph("", "", text, "    ")
	}
}

// check checks that each number is higher than all that had been issued when its request began.
func check(
	h history.History, pairs history.Pairing, _ checker.Options,
) (checker.WorkloadResults, []checker.Witness, error) {
	r := &results{}
	var witnesses []checker.Witness
	seen := map[int64]checker.Event{} // the numbers so far, each with the operation that received it
	var highest int64                 // the highest number in seen
	before := map[int]int64{}         // the highest number when each operation began, by the index of its completion

	for i, op := range h {
		if op.Process == history.Nemesis {
			continue
		}
		if op.Type == history.Invoke {
			if end, ok := pairs.Of(i); ok {
				before[end] = highest
			}
			continue
		}
		if op.Type != history.OK {
			continue
		}

		var number int64
		if err := json.Unmarshal(op.Value, &number); err != nil {
			return nil, nil, fmt.Errorf("operation %d: the number is %s", op.Index, op.Value)
		}

		r.Given++
		earlier, again := seen[number]
		below := before[i] >= number
		switch {
		case again:
			r.Repeated++
		case below:
			r.Late++
			earlier = seen[before[i]]
		}

		if (again || below) && len(witnesses) < checker.WitnessesMax {
			note := "it had already been issued"
			if !again {
				note = fmt.Sprintf("%d had been issued before this request began", before[i])
			}
			witnesses = append(witnesses, checker.Witness{
				Kind:   r.FailureKind(),
				Value:  op.Value,
				Events: []checker.Event{earlier, *checker.EventOf(op)},
				Note:   note,
			})
		}

		seen[number] = *checker.EventOf(op)
		highest = max(highest, number)
	}

	r.Valid = checker.VerdictOf(r.Repeated+r.Late == 0)
	return r, witnesses, nil
}
