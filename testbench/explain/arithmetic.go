package explain

import (
	"fmt"
	"math/big"
	"slices"
	"strconv"

	"eddy/testbench/explain/internal/claim"
	"eddy/workload/history"
	"eddy/workload/report"
)

// This file compares the results of a counter's reads with simple arithmetic on the adds in the history.

// formula is a wrong way to compute a counter's value.
type formula struct {
	name string
	// term returns what an add contributes. own reports whether the reading node acknowledged it.
	term func(delta int64, own bool) int64
}

func ifOwn(own bool, delta, otherwise int64) int64 {
	if own {
		return delta
	}
	return otherwise
}

func formulas(nodes int) []formula {
	return []formula{
		{"the number of acknowledged adds", func(int64, bool) int64 { return 1 }},
		{"the sum of only the positive deltas", func(v int64, _ bool) int64 { return max(v, 0) }},
		{"the sum of only the negative deltas", func(v int64, _ bool) int64 { return min(v, 0) }},
		{"the sum of the absolute values of the deltas", func(v int64, _ bool) int64 { return max(v, -v) }},
		{"twice the sum of the deltas", func(v int64, _ bool) int64 { return 2 * v }},
		{fmt.Sprintf("%d times the sum of the deltas", nodes), func(v int64, _ bool) int64 { return int64(nodes) * v }},
		{"the sum of only the deltas that the reading node acknowledged itself",
			func(v int64, own bool) int64 { return ifOwn(own, v, 0) }},
		{"the sum of only the deltas that the other nodes acknowledged",
			func(v int64, own bool) int64 { return ifOwn(own, 0, v) }},
		{"the sum of the deltas, with those that the reading node acknowledged counted twice",
			func(v int64, own bool) int64 { return ifOwn(own, 2*v, v) }},
		{"the sum of all positive deltas and of only those negative deltas that the reading node acknowledged itself",
			func(v int64, own bool) int64 { return ifOwn(own, v, max(v, 0)) }},
		{"the sum of all positive deltas plus the absolute values of the negative deltas that the reading node acknowledged itself",
			func(v int64, own bool) int64 { return ifOwn(own, max(v, -v), max(v, 0)) }},
	}
}

// formulaAddsMin is the number of acknowledged adds below which a formula may well match by chance.
const formulaAddsMin = 20

// omittedAddsMax is the number of its last adds that a node may have taken with it when it exited.
const omittedAddsMax = 10

// unlikelyFormula is like wrongFormula, but proposes nothing if the error is small. A match may then be a coincidence,
// so the other causes come first.
func (d *diagnosis) unlikelyFormula() []claim.Claim {
	if sum := d.Symptom.Sum; new(big.Int).Sub(sum.Got, sum.Acknowledged).CmpAbs(big.NewInt(100)) < 0 {
		return nil
	}
	return d.wrongFormula()
}

// wrongFormula proposes a formula that yields exactly the result of every final read.
func (d *diagnosis) wrongFormula() []claim.Claim {
	if d.NodeOf == nil {
		return nil
	}
	var adds []ownAdd
	for i := range d.History {
		if op := &d.History[i]; op.F == "add" && op.Type == history.OK {
			delta, err := strconv.ParseInt(string(op.Value), 10, 32)
			if err != nil {
				return nil
			}
			adds = append(adds, ownAdd{node: d.NodeOf(op.Process), value: delta, acked: op.Time})
		}
	}
	if len(adds) < formulaAddsMin {
		return nil
	}
	exit := slices.IndexFunc(d.Stops, func(s claim.Stop) bool { return s.Exited })
	for omitted := 0; omitted <= omittedAddsMax; omitted++ {
		for _, f := range formulas(len(d.out.Options.Nodes())) {
			matches := d.finalReadsMatching(f, adds)
			if matches == 0 || omitted > 0 && matches < 2 {
				continue
			}
			text := fmt.Sprintf("%s That result is exactly %s", d.failure, f.name)
			if omitted > 0 {
				text += fmt.Sprintf(", except for %s that %s acknowledged last before it exited",
					report.Plural(omitted, "add", "adds"), d.Stops[exit].Node)
			}
			if matches > 1 {
				text += fmt.Sprintf(". The same holds for all %d successful final reads", matches)
			}
			return []claim.Claim{{Mechanism: claim.Miscounted, Text: text + ".",
				Effect: claim.OnSum(new(big.Int).Sub(d.Symptom.Sum.Got, d.Symptom.Sum.Acknowledged))}}
		}
		last := len(adds) - 1
		for last >= 0 && (exit < 0 || adds[last].node != d.Stops[exit].Node || adds[last].acked > d.Stops[exit].At) {
			last--
		}
		if last < 0 {
			break
		}
		adds = slices.Delete(adds, last, last+1)
	}
	return nil
}

// finalReadsMatching returns the number of successful final reads if the formula yields the result of each, and that
// result is neither the plain sum nor 0, which many formulas yield. Otherwise it returns 0.
func (d *diagnosis) finalReadsMatching(f formula, adds []ownAdd) (matches int) {
	if known := d.witness.Known; known == nil || known.Index >= len(d.History) || !d.History[known.Index].Final {
		return 0
	}
	for i := range d.History {
		op := &d.History[i]
		if !op.Final || op.Type != history.OK {
			continue
		}
		result, plain, reader := int64(0), int64(0), d.NodeOf(op.Process)
		for _, a := range adds {
			result, plain = result+f.term(a.value, a.node == reader), plain+a.value
		}
		if result == 0 || result == plain || string(op.Value) != strconv.FormatInt(result, 10) {
			return 0
		}
		matches++
	}
	return matches
}
