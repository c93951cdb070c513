package counter

import (
	"encoding/json"
	"fmt"
	"math/big"
	"slices"
	"strings"

	"eddy/workload/checker"
	"eddy/workload/history"
)

// Results records whether the final reads returned a possible sum. A sum is possible if it includes all acknowledged
// adds and any subset of the adds with an unknown outcome.
type Results struct {
	Valid      checker.Verdict   `json:"valid?"`
	Errors     []history.Op      `json:"errors"`      // wrong final reads; null if there are none
	FinalReads []json.RawMessage `json:"final-reads"` // values of the final reads
	Acceptable sumSet            `json:"acceptable"`  // possible sums, as ranges [lowest, highest]

	// ReadStaleness stores the result of [Results.Staleness]. Maelstrom's results do not have it.
	ReadStaleness *checker.Quantiles `json:"staleness,omitempty"`
	// StalestRead describes the read with the largest staleness. It is nil if no read is stale.
	StalestRead *stalestRead `json:"stalest-read,omitempty"`
	// LowerBound is set with ReadStaleness, so that stored results say what [Results.StalenessIsLowerBound] does.
	LowerBound bool `json:"staleness-is-lower-bound,omitempty"`

	// Unchanged is set if adds other than 0 were tried, and only adds of 0 succeeded. The final reads then prove
	// nothing, although Maelstrom accepts them.
	Unchanged bool `json:"only-zero-added,omitempty"`

	// Error holds the error from Maelstrom's checker, if that checker failed.
	Error json.RawMessage `json:"error,omitempty"`

	unmarked bool // the history has reads, but none is marked as final
	excused  bool // Unchanged would be set, but the check is lenient
}

// Verdict returns Invalid if a final read returned an impossible sum. It returns Unknown if there are no final reads, a
// case that Maelstrom calls valid, or if Unchanged is set.
func (c *Results) Verdict() checker.Verdict {
	if c.Unchanged {
		return checker.Merge(c.Valid, checker.Unknown)
	}
	return c.Valid
}

// MaelstromsVerdict returns Valid, which depends on Unchanged only in a strict check.
func (c *Results) MaelstromsVerdict() checker.Verdict { return c.Valid }

// Expected returns the acceptable counter values as text.
func (c *Results) Expected() string {
	const rangesMax = 4
	var all []string
	for i, r := range c.Acceptable {
		if i == rangesMax {
			all = append(all, "...")
			break
		}
		all = append(all, r.String())
	}
	return strings.Join(all, ", ")
}

// Off returns the distance from sum to the nearest acceptable counter value.
func (c *Results) Off(sum *big.Int) *big.Int {
	var least *big.Int
	for _, r := range c.Acceptable {
		off := new(big.Int)
		if r.low.Cmp(sum) > 0 {
			off.Sub(r.low, sum)
		} else if r.high.Cmp(sum) < 0 {
			off.Sub(sum, r.high)
		}
		if least == nil || off.Cmp(least) < 0 {
			least = off
		}
	}
	return least
}

// check verifies that every final read returned a possible sum, using the same rules as Maelstrom's
// src/maelstrom/workload/pn_counter.clj. An add that never completed has an unknown outcome.
func check(
	h history.History, pairs history.Pairing, o checker.Options,
) (checker.WorkloadResults, []checker.Witness, error) {
	fold := counterFold{sum: new(big.Int), byProcess: map[int]*addsOf{}}
	if err := fold.collect(h, pairs); err != nil {
		return nil, nil, err
	}
	acceptable, err := sumsOf(fold.sum, fold.doubtful)
	if err != nil {
		return nil, nil, err
	}

	c := &Results{FinalReads: []json.RawMessage{}, Acceptable: acceptable}
	c.checkFinalReads(h)
	if c.Valid == checker.Valid && onlyZeroAdded(h) {
		c.excused = o.Lenient && !o.Strict
		c.Unchanged = !c.excused
	}
	if o.Strict {
		c.Valid = c.Verdict()
	}

	c.ReadStaleness, c.StalestRead = stalenessOf(h, pairs)
	if c.StalestRead != nil {
		c.StalestRead.addCandidates(h, o)
	}
	c.LowerBound = c.ReadStaleness != nil
	return c, fold.witnesses(c.Errors), nil
}

// checkFinalReads compares the final reads with the acceptable sums, and sets the verdict.
func (c *Results) checkFinalReads(h history.History) {
	hasReads := false
	for _, op := range h {
		if op.F != "read" || op.Type != history.OK {
			continue
		}
		hasReads = true
		if !op.Final {
			continue
		}
		c.FinalReads = append(c.FinalReads, op.Value)
		if n, _ := integerOf(op); !c.Acceptable.holds(n) {
			c.Errors = append(c.Errors, op)
		}
	}

	c.Valid = checker.VerdictOf(len(c.Errors) == 0)
	if len(c.FinalReads) == 0 {
		c.Valid = checker.Unknown
	}
	c.unmarked = hasReads && !slices.ContainsFunc(h, func(op history.Op) bool { return op.Final })
}

// onlyZeroAdded reports whether adds other than 0 were invoked, and all successful adds were adds of 0. It returns
// false if no add succeeded, because the run's statistics already fail for that.
func onlyZeroAdded(h history.History) bool {
	triedOther := false
	addedZero := false
	for _, op := range h {
		if op.F != "add" || op.Process == history.Nemesis {
			continue
		}

		delta, err := integerOf(op)
		isZero := err == nil && delta.Sign() == 0
		switch {
		case op.Type == history.OK && !isZero:
			return false
		case op.Type == history.OK:
			addedZero = true
		case op.Type == history.Invoke && !isZero:
			triedOther = true
		}
	}
	return triedOther && addedZero
}

// integerOf parses the value of an operation as an integer of any size.
func integerOf(op history.Op) (*big.Int, error) {
	n, ok := new(big.Int).SetString(string(op.Value), 10)
	if !ok {
		question := ""
		if strings.HasPrefix(string(op.Value), "[") {
			question = "; is this history from a set workload?"
		}
		return nil, fmt.Errorf("operation %d: the value of %s is %.40s: expected an integer%s",
			op.Index, op.F, history.Canonical(op.Value), question)
	}
	return n, nil
}

// counterFold collects the adds of a history.
type counterFold struct {
	sum       *big.Int // sum of the acknowledged adds
	doubtful  []*big.Int
	unknown   []history.Op // the adds with an unknown outcome
	byProcess map[int]*addsOf
	processes []int // processes in the order of their first acknowledged add
}

// addsOf summarises the acknowledged adds of one process.
type addsOf struct {
	sum         *big.Int
	count       int
	first, last history.Op
}

// collect records every add that did not fail. It returns an error if the value of such an add, or the result of a
// read, is not an integer.
func (f *counterFold) collect(h history.History, pairs history.Pairing) error {
	for i, op := range h {
		if op.Process == history.Nemesis {
			continue
		}

		_, completed := pairs.Of(i)
		mayHaveHappened := op.Type == history.OK || op.Type == history.Info || !completed
		var err error
		switch {
		case op.F == "add" && mayHaveHappened:
			err = f.add(op)
		case op.F == "read" && op.Type == history.OK:
			_, err = integerOf(op)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (f *counterFold) add(op history.Op) error {
	delta, err := integerOf(op)
	if err != nil {
		return err
	}
	if op.Type != history.OK {
		f.doubtful = append(f.doubtful, delta)
		f.unknown = append(f.unknown, op)
		return nil
	}

	f.sum.Add(f.sum, delta)
	adds := f.byProcess[op.Process]
	if adds == nil {
		adds = &addsOf{sum: new(big.Int), first: op}
		f.byProcess[op.Process] = adds
		f.processes = append(f.processes, op.Process)
	}
	adds.sum.Add(adds.sum, delta)
	adds.count++
	adds.last = op
	return nil
}

// witnesses returns the wrong reads, the sum of each process's adds, and the adds with an unknown outcome.
func (f *counterFold) witnesses(wrong []history.Op) []checker.Witness {
	if len(wrong) == 0 {
		return nil
	}

	var all []checker.Witness
	for _, op := range wrong[:min(checker.WitnessesMax, len(wrong))] {
		all = append(all, checker.Witness{
			Kind:  checker.WrongSum,
			Value: op.Value,
			Known: checker.EventOf(op),
			Note:  f.difference(op),
		})
	}
	for _, p := range f.processes[:min(checker.WitnessesMax, len(f.processes))] {
		adds := f.byProcess[p]
		all = append(all, checker.Witness{
			Kind:   checker.AddsOf,
			Value:  json.RawMessage(adds.sum.String()),
			Count:  adds.count,
			Events: []checker.Event{*checker.EventOf(adds.first), *checker.EventOf(adds.last)},
		})
	}
	for _, op := range f.unknown[:min(checker.WitnessesMax, len(f.unknown))] {
		all = append(all, checker.Witness{Kind: checker.AddInDoubt, Value: op.Value, Known: checker.EventOf(op)})
	}
	return all
}

// fewProcesses is the largest number of processes for which a small difference is attributed to one of them.
const fewProcesses = 3

// difference describes how a read differs from the acknowledged sum, and names any process whose adds account for the
// difference.
func (f *counterFold) difference(read history.Op) string {
	n, _ := integerOf(read)
	off := new(big.Int).Sub(n, f.sum)
	note := fmt.Sprintf("%s less than the %s acknowledged", new(big.Int).Neg(off), f.sum)
	if off.Sign() > 0 {
		note = fmt.Sprintf("%s more than the %s acknowledged", off, f.sum)
	}

	if own := f.byProcess[read.Process]; own != nil && own.sum.Cmp(n) == 0 && len(f.processes) > 1 {
		return note + fmt.Sprintf("; this process alone added %s", n)
	}

	missing := new(big.Int).Neg(off)
	if many := int64(len(f.processes)); many > fewProcesses && missing.CmpAbs(big.NewInt(many*many)) < 0 {
		return note // Among many processes, one is likely to have any small total by chance.
	}
	for _, p := range f.processes {
		isSoleAdder := len(f.processes) == 1 && p == read.Process
		if f.byProcess[p].sum.Cmp(missing) == 0 && !isSoleAdder {
			return note + fmt.Sprintf(", which equals the total that process %d added", p)
		}
	}
	return note
}
