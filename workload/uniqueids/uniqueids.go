// Package uniqueids defines the unique-ids workload, which checks that nodes never generate the same ID twice. [New]
// returns it.
package uniqueids

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"eddy/workload"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// New returns the unique-ids workload.
func New() workload.Workload {
	return workload.Workload{
		Name: "unique-ids",
		Checker: checker.Checker{
			Fs:      []string{"generate"},
			Check:   check,
			Lasting: true,
			Empty:   func() checker.WorkloadResults { return &Results{} },
		},
		Challenges: []workload.Challenge{{
			Number: "2",
			Flags:  []string{"node-count=3", "time-limit=30", "rate=1000", "availability=total", "nemesis=partition"},
		}},
		KeepsClients: true,
		NewGenerator: workload.Always(workload.Repeating{F: "generate"}),
		Calls: []workload.Call{
			{F: "generate", Reply: workload.Schema{Type: "generate_ok", Field: "id", Kind: workload.Any}},
		},
	}
}

// Results records whether all generated IDs were unique.
type Results struct {
	Valid             checker.Verdict        `json:"valid?"`
	AttemptedCount    int                    `json:"attempted-count"`
	AcknowledgedCount int                    `json:"acknowledged-count"`
	DuplicatedCount   int                    `json:"duplicated-count"`
	Duplicated        checker.Multiplicities `json:"duplicated"` // at most DuplicatedMax of the most frequent

	// Range holds the lowest and the highest ID according to [history.Compare], or nulls if there are no IDs.
	Range [2]json.RawMessage `json:"range"`

	// Error holds the error from Maelstrom's checker, if that checker failed.
	Error json.RawMessage `json:"error,omitempty"`
}

// Verdict returns Invalid if an ID was generated twice.
func (u *Results) Verdict() checker.Verdict { return u.Valid }

// DuplicatedMax is the maximum number of duplicate IDs listed in the results. Jepsen has the same limit.
const DuplicatedMax = 48

func check(
	h history.History, _ history.Pairing, _ checker.Options,
) (checker.WorkloadResults, []checker.Witness, error) {
	var ids checker.Interner
	var times []int
	var repeated []json.RawMessage // in the order in which they were first duplicated
	u := &Results{}
	for _, op := range h {
		switch {
		case op.Process == history.Nemesis:
		case op.Type == history.Invoke:
			u.AttemptedCount++
		case op.Type == history.OK:
			u.AcknowledgedCount++
			id := ids.ID(op.Value)
			if int(id) == len(times) {
				times = append(times, 0)
			}
			times[id]++
			if times[id] == 2 && len(repeated) < checker.WitnessesMax {
				repeated = append(repeated, ids.Value(id))
			}
		}
	}

	duplicates := checker.Multiplicities{}
	for id, n := range times {
		if n > 1 {
			duplicates = append(duplicates, checker.Multiplicity{Value: ids.Value(int32(id)), Times: n})
		}
	}

	u.Valid = checker.VerdictOf(len(duplicates) == 0)
	u.DuplicatedCount = len(duplicates)
	u.Duplicated = mostFrequent(duplicates)
	u.Range = rangeOf(ids.Texts)
	return u, duplicateWitnesses(h, repeated), nil
}

// mostFrequent returns the DuplicatedMax most frequent duplicates, sorted by value. It selects the same ones as
// Jepsen.
func mostFrequent(all checker.Multiplicities) checker.Multiplicities {
	all.Sort()
	slices.SortStableFunc(all, func(a, b checker.Multiplicity) int { return a.Times - b.Times })
	slices.Reverse(all)
	top := all[:min(DuplicatedMax, len(all))]
	top.Sort()
	return top
}

// rangeOf returns the lowest and the highest of the given values, which must be in canonical form. It ignores null.
func rangeOf(texts []string) [2]json.RawMessage {
	low := "null"
	high := "null"

	for _, text := range texts {
		if text == "null" {
			continue
		}
		if low == "null" || history.Compare(text, low) < 0 {
			low = text
		}
		if history.Compare(text, high) > 0 {
			high = text
		}
	}
	return [2]json.RawMessage{json.RawMessage(low), json.RawMessage(high)}
}

// duplicateWitnesses returns, for each repeated ID, the operations that returned it.
func duplicateWitnesses(h history.History, repeated []json.RawMessage) []checker.Witness {
	var all []checker.Witness
	at := map[string]int{}
	for i, id := range repeated {
		at[string(id)] = i
		all = append(all, checker.Witness{Kind: checker.Duplicated, Value: id})
	}
	if len(all) == 0 {
		return nil
	}

	for _, op := range h {
		if op.Process == history.Nemesis || op.Type != history.OK {
			continue
		}
		if i, ok := at[history.Canonical(op.Value)]; ok && len(all[i].Events) < checker.WitnessesMax {
			all[i].Events = append(all[i].Events, *checker.EventOf(op))
		}
	}
	return all
}

// Summary reports how many IDs were generated.
func (u *Results) Summary() string {
	return fmt.Sprintf("%s generated, all unique", report.Plural(u.AcknowledgedCount, "id", "ids"))
}

// Reason reports the number of duplicate IDs.
func (u *Results) Reason() string {
	if u.DuplicatedCount > 0 {
		return report.Plural(u.DuplicatedCount, "duplicate id", "duplicate ids")
	}
	return checker.DefaultReason(u.Valid)
}

// FailureKind returns a constant, because this workload has only one kind of failure.
func (u *Results) FailureKind() string { return "duplicate ids" }

// WitnessTitle returns a heading and the number of duplicate IDs.
func (u *Results) WitnessTitle() (string, int) { return "Duplicate ids", u.DuplicatedCount }

// WriteFigures writes the number of IDs and their range.
func (u *Results) WriteFigures(p *report.Page) {
	p.Row("ids", fmt.Sprintf("%s requested, %s generated, %s duplicated",
		report.Grouped(u.AttemptedCount), report.Grouped(u.AcknowledgedCount), report.Grouped(u.DuplicatedCount)))
	p.Row("range", report.Clip(string(u.Range[0]))+" to "+report.Clip(string(u.Range[1])))
}

// WriteWitnesses lists the operations that returned each duplicate.
func (u *Results) WriteWitnesses(p *report.Page, loc report.Locator, witnesses []checker.Witness) {
	for _, w := range witnesses {
		var all []string
		for _, e := range w.Events {
			all = append(all, loc.Operation(&e))
		}
		text := fmt.Sprintf("%s: returned to %s", report.Clip(string(w.Value)), strings.Join(all, ", "))
		p.Paragraph("", "", text, "    ")
	}
}
