// Package margin decides whether a run gets the allowance of its targets, and warns of a target that it has only just
// met. It gives no such advice while another target is missed, because more margin for one usually costs the other.
package margin

import (
	"fmt"
	"slices"
	"strings"

	"eddy/internal/base/prose"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// fewerShareMax is the largest fraction by which Maelstrom has been seen to fall short of the requested rate on a
// laptop.
const fewerShareMax = 0.18

// Targets returns the targets as they apply to a run on the given engine. An allowance makes up for a slow machine. A
// simulation has none, so there it would only reward a node that keeps its clients waiting.
func Targets(targets []report.Target, engine string) []report.Target {
	if engine != prose.SimulatorEngine {
		return targets
	}

	exact := slices.Clone(targets)
	for i := range exact {
		exact[i].Allowance = 0
	}
	return exact
}

// Warning returns a warning about the targets that a valid run meets only by their allowance, or that it might miss
// under Maelstrom. It returns "" if there are none.
func Warning(results checker.Results, targets []report.Target) string {
	if results.Verdict() != checker.Valid {
		return ""
	}

	var sentences []string
	for _, t := range targets {
		if !t.Met(results) {
			continue
		}

		metric, _ := t.Result(results)
		isMessages := t.Name == report.ServerMessagesPerOp(0).Name
		stricter := t
		stricter.Below *= 1 - fewerShareMax
		switch {
		case metric >= t.Below:
			sentences = append(sentences, fmt.Sprintf(
				"The target for the %s is met only by its allowance: a run with few operations may have %s in total.",
				t.Name, report.Grouped(t.Allowance)))
		case isMessages && !stricter.Met(results) && meetsAll(results, targets):
			sentences = append(sentences, fmt.Sprintf(
				"The %s are close to the target. Maelstrom may start up to %.0f %% fewer operations. "+
					"If the nodes send on a timer, they may miss the target there.",
				t.Name, 100*fewerShareMax))
		}
	}
	return strings.Join(sentences, " ")
}

// Narrow returns the latencies that are narrow, if the run was simulated, is valid and has met all targets.
func Narrow(results checker.Results, meta report.Meta, targets []report.Target) (all []Latency) {
	if meta.Engine != prose.SimulatorEngine || meta.Interrupted || results.Verdict() != checker.Valid {
		return nil
	}
	if !meetsAll(results, targets) {
		return nil
	}

	for _, t := range targets {
		if !t.IsLatency() {
			continue
		}
		value, _ := t.Result(results)
		if IsNarrow(value, t.Below) {
			all = append(all, Latency{Name: t.Name, Value: value, Target: t.Below})
		}
	}
	return all
}

func meetsAll(results checker.Results, targets []report.Target) bool {
	return !slices.ContainsFunc(targets, func(t report.Target) bool { return !t.Met(results) })
}
