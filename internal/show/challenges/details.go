package challenges

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"eddy/internal/base/lazy"
	"eddy/internal/base/setting"
	"eddy/internal/findings/margin"
	"eddy/internal/findings/withheld"
	"eddy/internal/logformat/mistake"
	"eddy/internal/workloadkit/caveat"
	"eddy/testbench"
	"eddy/workload"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// This file writes the lines under a row.

const (
	// lineRunesMax limits a finding, or the reason why a challenge could not run. The report of the run has all of it.
	lineRunesMax = 500
	// findingsShownMax limits the findings that are printed under a row.
	findingsShownMax = 5
)

// causeOf describes what went wrong in a run, apart from the targets that it has missed. The text may be empty.
func causeOf(c workload.Challenge, o *testbench.Outcome) string {
	missedNotOK := func(t report.Target) bool { return t.Name == report.NotOK(0).Name && !t.Met(o.Results) }

	switch {
	case o.Err != nil:
		return shortened(sentencesOf(o.Err))
	case o.Results.Verdict() != checker.Valid:
		return cmp.Or(o.Meta.Cause, report.Reasons(o.Results)+".")
	case slices.ContainsFunc(c.Targets, missedNotOK):
		return unsuccessful(o) + o.Meta.Cause
	}
	return o.Meta.Cause
}

// sentencesOf joins the lines of an error message as sentences.
func sentencesOf(err error) (text string) {
	for line := range strings.Lines(setting.Flags(err).Error()) {
		line = strings.TrimSpace(line)
		if strings.HasPrefix(line, "# ") { // The compiler names the package on such a line.
			continue
		}

		if line != "" && !strings.HasSuffix(line, ".") && !strings.HasSuffix(line, ":") {
			line += "."
		}
		text += line + " "
	}
	return text
}

// requestsOf names the requests of kafka's operations, where a node knows them by other names.
var requestsOf = map[string]string{"assign": " (list_committed_offsets)", "poll": " (poll, and then commit_offsets)"}

// unsuccessful returns sentences about the kinds of operations that did not succeed, and about the error replies.
func unsuccessful(o *testbench.Outcome) (text string) {
	for _, f := range slices.Sorted(maps.Keys(o.Results.Stats.ByF)) {
		if n := o.Results.Stats.ByF[f]; n.OKCount < n.Count && !slices.Contains(o.Results.MayFail, f) {
			text += fmt.Sprintf("%s of %s %s operations%s did not succeed. ",
				report.Grouped(n.Count-n.OKCount), report.Grouped(n.Count), f, requestsOf[f])
		}
	}
	if len(o.Meta.Errors) > 0 {
		text += "The clients got " + strings.Join(o.Meta.Errors, "; ") + ". "
	}
	return text
}

// missedTargets returns a sentence about the targets that a valid run has missed.
func missedTargets(c workload.Challenge, o *testbench.Outcome) string {
	if o.Err != nil || o.Results.Verdict() != checker.Valid {
		return ""
	}

	var missed []string
	for _, t := range c.Targets {
		if value, known := t.Measure(o.Results); !known {
			missed = append(missed, t.Name+" was not measured")
		} else if !t.Met(o.Results) {
			missed = append(missed, fmt.Sprintf("%s is %s, not below %s", t.Name, inUnit(t, value), inUnit(t, t.Below)))
		}
	}
	return strings.Join(missed, "; ") + "."
}

func inUnit(t report.Target, value float64) string {
	return strings.TrimSpace(report.Figure(value) + " " + t.Unit)
}

// warningsOf returns the warnings of the full report. Several challenges may share a run, which then has no targets of
// its own.
func warningsOf(c workload.Challenge, o *testbench.Outcome) []string {
	warnings := slices.Concat(mistake.Without(o.Meta.Actors), o.Meta.Warnings)
	if o.Meta.Busy != "" {
		warnings = slices.Insert(warnings, 0, caveat.BusyWarning(o.Meta.Busy))
	}

	latencies := margin.Narrow(o.Results, o.Meta, c.Targets)
	for _, text := range []string{margin.Warning(o.Results, c.Targets), margin.NarrowWarning(latencies)} {
		if text != "" && !slices.Contains(warnings, text) {
			warnings = append(warnings, text)
		}
	}

	if w, ok := o.Results.Workload.(report.Warner); ok {
		warnings = slices.Concat(warnings, w.Warnings(report.Locator{NodeOf: o.Meta.NodeOf}))
	}
	return warnings
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

// shortened puts text on one line of at most lineRunesMax runes, and ends it after a sentence if it can.
func shortened(text string) string {
	text = oneLine(text)
	if utf8.RuneCountInString(text) <= lineRunesMax {
		return text
	}
	text = report.ClipRunes(text, lineRunesMax)
	if whole, _, found := strings.CutLast(text, ". "); found && whole != "" {
		return whole + ". …"
	}
	return text
}

// notes returns the notes under the row: those about the official run, and then the findings of further runs.
func (r *Row) notes() []note {
	var official []string
	var evidence string
	var further []note
	for _, f := range r.findings {
		if f.Kind == ofOfficialRun {
			official = append(official, f.Text)
			evidence = f.Command
		} else {
			further = append(further, note{"finding", f.Text}, note{"reproduce", f.Command})
		}
	}
	return append(r.details(distinct(official), evidence), further...)
}

// details returns the notes about the official run. They omit what the cause contains. evidence is the command for the
// run's findings, if they have their own.
func (r *Row) details(findings []string, evidence string) (notes []note) {
	add := func(label string, texts ...string) {
		for _, text := range texts {
			if n := (note{label, text}); text != "" && (n.isVerbatim() || !strings.Contains(r.cause, text)) {
				notes = append(notes, n)
			}
		}
	}

	if more := len(findings) - findingsShownMax; more > 0 {
		findings = append(findings[:findingsShownMax], fmt.Sprintf("and %d more, which --json lists", more))
	}
	add(mistake.Label, mistake.Shown(r.Mistakes)...)
	if slices.Contains(r.Caveats, caveat.Overlooked) { // A busy machine has a warning, which gives the details.
		add("caveat", caveat.Overlooked+".")
	}
	if r.cause != "" {
		notes = append(notes, note{"cause", r.cause})
	}
	if evidence == "" {
		add("finding", findings...)
	}
	add("replies", r.Errors...)

	isUntested := func(text string) bool { return slices.Contains(r.Untested, text) }
	add("warning", slices.DeleteFunc(slices.Clone(r.Warnings), isUntested)...)
	for _, text := range r.Untested {
		// An untested fault does not explain a failure, but a withheld environment variable may.
		if r.Status == 0 || withheld.IsWarning(text) {
			add("warning", text)
		}
	}
	if len(notes)+len(findings) == 0 && r.Status == 0 {
		return nil
	}

	add("files", r.dir)
	if r.Status != 0 || evidence == "" {
		add("reproduce", r.Command)
	}
	if evidence != "" { // The findings are printed above their own command.
		add("finding", findings...)
		add("reproduce", evidence)
	}
	return notes
}

// numbers matches a number, and captures it if it is the line of a source file.
var numbers = lazy.Regexp(`(\.[a-z]+:\d+)|\d+(?:[,.]\d+)*`)

// distinct shortens findings, and merges those that differ only in their nodes, times and values.
func distinct(findings []string) (shown []string) {
	kindOf := func(finding string) string { return numbers().ReplaceAllString(finding, "$1") }
	counts := make(map[string]int)
	for _, finding := range findings {
		counts[kindOf(finding)]++
	}

	for _, finding := range findings {
		switch kind := kindOf(finding); counts[kind] {
		case 0: // An earlier finding stands for this one.
		case 1:
			shown = append(shown, shortened(finding))
		default:
			shown = append(shown, fmt.Sprintf("%s (and %d more like it)", shortened(finding), counts[kind]-1))
			counts[kind] = 0
		}
	}
	return shown
}
