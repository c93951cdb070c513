// Package challenges prints a table that shows which challenges are met, with one row for each challenge.
package challenges

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"eddy/internal/setting"
	"eddy/testbench"
	"eddy/testbench/checker"
	"eddy/testbench/engine/sim"
	"eddy/workload"
	"eddy/workload/report"
)

// Row is the result of one challenge. Its JSON encoding is the output of
// --json.
type Row struct {
	Challenge string             `json:"challenge"`
	Workload  string             `json:"workload"`
	Valid     checker.Verdict    `json:"valid?"`
	Met       bool               `json:"met"`     // whether every target was met; true if there are none
	Targets   map[string]float64 `json:"targets"` // exclusive upper bounds
	Measured  map[string]float64 `json:"measured"`
	Failure   string             `json:"failure,omitempty"`
	Warnings  []string           `json:"warnings,omitempty"` // the run's warnings, if the challenge has failed
	// Solved is set if the run is valid, and meets all targets but those that were added to the official challenge.
	Solved   bool     `json:"solved"`
	Untested []string `json:"untested,omitempty"` // the faults and operations that the run did not exercise
	// Findings lists the nodes' violations, followed by the findings that Maelstrom does not check.
	Findings []string `json:"findings,omitempty"`

	Cause        string   `json:"cause,omitempty"`         // why the challenge has failed, in one line
	Command      string   `json:"command,omitempty"`       // reproduces the run with its full report
	ChangedFlags []string `json:"changed-flags,omitempty"` // see [report.Meta]

	Line   string `json:"-"` // the formatted table row, followed by its cause, findings, warnings and command
	Status int    `json:"-"`
}

// Head returns the table's header line.
func Head() string { return fmt.Sprintf(form, "", "workload", "target", "measured", "verdict") }

// Of returns the row for a run that attempted challenge c of the named workload. The first step in o.Meta.Next, if
// there is one, must reproduce the run.
func Of(c workload.Challenge, name string, o *testbench.Outcome) Row {
	row := Row{
		Challenge: c.Number, Workload: name, Valid: o.Results.Valid, Met: o.Err == nil,
		Targets: map[string]float64{}, Measured: map[string]float64{}, Failure: sim.Failure(o), Status: o.ExitStatus(),
		ChangedFlags: o.Meta.ChangedFlags,
	}
	if o.Err != nil {
		row.Failure = setting.Flags(o.Err).Error()
	}
	for _, figure := range figuresShown {
		if value, known := figure.Measure(o.Results); known && o.Err == nil {
			setFigure(row.Measured, figure, value)
		}
	}
	official, solved := report.Official(o.Results, c.Targets)
	row.Solved, row.Untested = solved && o.Err == nil, o.Untested
	var asked, measured []string
	for i, t := range c.Targets {
		setFigure(row.Targets, t, t.Below)
		row.Met = row.Met && t.Met(o.Results)
		figure := "-"
		if value, known := t.Measure(o.Results); known && o.Err == nil {
			figure = strings.TrimSpace(fmt.Sprintf("%.3g %s", value, t.Unit))
			if value >= 1000 {
				figure = fmt.Sprintf("%.0f %s", value, t.Unit)
			}
		}
		asked = append(asked, strings.TrimSpace(fmt.Sprintf("%s < %g %s", shortName(t), t.Below, t.Unit)))
		if t.SetBy != "" && (i == 0 || c.Targets[i-1].SetBy != t.SetBy) {
			asked[i] = t.SetBy + "'s: " + asked[i]
		}
		measured = append(measured, figure)
	}
	if len(c.Targets) == 0 {
		asked, measured = []string{"valid"}, []string{o.Results.Valid.String()}
		if o.Err != nil {
			measured[0] = "-"
		}
	}
	row.Line = fmt.Sprintf(form, c.Number, name, strings.Join(asked, ", "), strings.Join(measured, ", "), row.words(official, o.Err))
	if len(row.ChangedFlags) > 0 {
		row.Line += " (with " + strings.Join(row.ChangedFlags, " ") + ")"
	}
	if !row.Met {
		row.Status = max(row.Status, 1)
	}
	if row.Status != 0 { // A warning may show that the machine is to blame, rather than the nodes.
		row.Cause, row.Warnings = causeOf(c, o), o.Meta.Warnings
	}
	for _, p := range o.Results.Problems {
		row.Findings = append(row.Findings, strings.TrimSpace(p.Node+" "+p.Text))
	}
	for _, finding := range o.Results.StrictFindings {
		row.Findings = append(row.Findings, finding+". Maelstrom does not check this.")
	}
	if len(o.Meta.Next) > 0 {
		row.Command = o.Meta.Next[0].Command
	}
	for _, line := range row.details(o.Meta.Dir) {
		row.Line += "\n  " + report.OneLine(line)
	}
	return row
}

// lineRunesMax limits the line with a cause or a finding. The report of the run has all of it.
const lineRunesMax = 500

// causeOf returns a line that says why a run has failed its challenge.
func causeOf(c workload.Challenge, o *testbench.Outcome) string {
	var text string
	switch {
	case o.Err != nil:
		for line := range strings.Lines(setting.Flags(o.Err).Error()) {
			if strings.HasPrefix(line, "# ") { // The compiler names the package.
				continue
			}
			if line = strings.TrimSpace(line); line != "" && !strings.HasSuffix(line, ".") && !strings.HasSuffix(line, ":") {
				line += "."
			}
			text += line + " "
		}
	case o.Results.Valid != checker.Valid:
		text = cmp.Or(o.Meta.Cause, report.Reasons(o.Results)+".")
	default:
		var missed []string
		for _, t := range c.Targets {
			if value, known := t.Measure(o.Results); !known {
				missed = append(missed, t.Name+" was not measured")
			} else if !t.Met(o.Results) {
				missed = append(missed, fmt.Sprintf("%s is %s, not below %s", t.Name, inUnit(t, value), inUnit(t, t.Below)))
			}
		}
		text = strings.Join(missed, "; ") + ". " + o.Meta.Cause
	}
	return shortened(strings.Join(strings.Fields(text), " "))
}

// shortened limits text to lineRunesMax runes, and ends it after a sentence if it can.
func shortened(text string) string {
	if utf8.RuneCountInString(text) <= lineRunesMax {
		return text
	}
	text = report.ClipRunes(text, lineRunesMax)
	if end := strings.LastIndex(text, ". "); end > 0 {
		return text[:end] + ". …"
	}
	return text
}

func inUnit(t report.Target, value float64) string {
	return strings.TrimSpace(report.Figure(value) + " " + t.Unit)
}

// details returns the lines under the row. dir is the directory of the run's files, if it has any.
func (r *Row) details(dir string) (lines []string) {
	if r.Cause != "" {
		lines = append(lines, "cause: "+r.Cause)
	}
	for i, finding := range r.Findings {
		if i == findingsShownMax {
			lines = append(lines, fmt.Sprintf("and %d more, which --json lists", len(r.Findings)-i))
			break
		}
		lines = append(lines, "finding: "+shortened(finding))
	}
	warnings := r.Untested
	if r.Status != 0 { // What a run has not tested does not explain its failure.
		warnings = slices.DeleteFunc(slices.Clone(r.Warnings), func(text string) bool { return slices.Contains(r.Untested, text) })
	}
	for _, warning := range warnings {
		lines = append(lines, "warning: "+warning)
	}
	if len(lines) > 0 && dir != "" {
		lines = append(lines, "files: "+dir)
	}
	if len(lines) > 0 && r.Command != "" {
		lines = append(lines, "reproduce: "+r.Command)
	}
	return lines
}

// findingsShownMax limits the findings that are printed under a row.
const findingsShownMax = 5

// form is the format string for a table row.
const form = "%-11s %-15s %-54s %-24s %s"

// words returns the verdict of the row. official is the name that [report.Official] returns, and err is the
// reason why the challenge could not run.
func (r *Row) words(official string, err error) string {
	switch {
	case err != nil:
		return sim.CouldNotRun
	case r.Failure != "":
		return r.Valid.String() + ": " + r.Failure
	case r.Met && len(r.Untested) > 0:
		return "met, but not fully tested"
	case r.Met:
		return "met"
	case r.Solved:
		return "valid, but missed; " + official + " is solved"
	}
	return "valid, but missed"
}

// shortName returns a target's name without the words that all targets share.
func shortName(t report.Target) string {
	return strings.NewReplacer("server ", "", " stable latency", "").Replace(t.Name)
}

// figuresShown are the metrics that --json reports for every run.
var figuresShown = []report.Target{
	report.ServerMessagesPerOp(0), report.MedianStableLatency(0), report.MaxStableLatency(0), report.NotOK(0),
	{Name: "ok fraction", Measure: func(r checker.Results) (float64, bool) { return float64(r.Availability.OKFraction), true }},
}

// oldKeys maps JSON keys to the names that an earlier release used for them.
// --json reports both.
var oldKeys = map[string]string{"server-messages-per-op": "server-messages-an-op"}

func setFigure(figures map[string]float64, t report.Target, value float64) {
	key := strings.ReplaceAll(strings.TrimSpace(t.Name+" "+t.Unit), " ", "-")
	figures[key] = value
	if old := oldKeys[key]; old != "" {
		figures[old] = value
	}
}

// Summary returns a line that reports how many challenges were met. all is the
// total number of challenges.
func Summary(rows []Row, all int) string {
	var wanting, untested, unofficial []string
	for _, r := range rows {
		if len(r.ChangedFlags) > 0 {
			unofficial = append(unofficial, r.Challenge)
		}
		switch {
		case r.Status != 0 && r.Solved:
			wanting = append(wanting, r.Challenge+" (only an unofficial target)")
		case r.Status != 0:
			wanting = append(wanting, r.Challenge)
		case len(r.Untested) > 0:
			untested = append(untested, r.Challenge)
		}
	}
	if len(rows) < all {
		return fmt.Sprintf("glomers: interrupted after %d of %d challenges, %d of them valid and within their targets", len(rows), all, len(rows)-len(wanting))
	}
	text := fmt.Sprintf("glomers: %d of %d challenges valid and within their targets", len(rows)-len(wanting), len(rows))
	if len(wanting) > 0 {
		text += "; failed: " + strings.Join(wanting, ", ")
	}
	if len(untested) > 0 {
		text += "; not fully tested: " + strings.Join(untested, ", ")
	}
	if len(unofficial) > 0 {
		text += "; differing from the official command: " + strings.Join(unofficial, ", ")
	}
	return text
}
