// Package challenges prints a table that shows which challenges are met, with one row for each challenge.
package challenges

import (
	"fmt"
	"slices"
	"strings"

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
	Warnings  []string           `json:"warnings,omitempty"` // those about wrong messages, or all if the challenge has failed
	Errors    []string           `json:"errors,omitempty"`   // the error replies of a user's program or a failed run, by code
	// Solved is set if the run is valid, and meets all targets but those that were added to the official challenge.
	Solved   bool     `json:"solved"`
	Untested []string `json:"untested,omitempty"` // the faults and operations that the run did not exercise
	// Findings lists the nodes' violations, followed by the findings that Maelstrom does not check.
	Findings []string `json:"findings,omitempty"`
	// FindingCommand is set if a run with another seed has failed, and reproduces it. That failure is the last finding.
	FindingCommand string `json:"finding-command,omitempty"`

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
	var cause string // what the row does not show yet
	if row.Status != 0 {
		cause = causeOf(c, o)
		row.Cause = shortened(missedTargets(c, o) + " " + cause)
	}
	row.Findings, row.Warnings = sentences(o.Results.Problems), warningsOf(o, row.Status != 0)
	if row.Status != 0 || slices.Contains(o.Meta.Flags, "--bin") {
		row.Errors = o.Meta.Errors
	}
	for _, finding := range o.Results.StrictFindings {
		row.Findings = append(row.Findings, finding+". Maelstrom does not check this.")
	}
	if len(o.Meta.Next) > 0 {
		row.Command = o.Meta.Next[0].Command
	}
	row.addLines(row.details(shortened(cause), o.Meta.Dir)...)
	return row
}

// AddFurther adds the result of the runs with further seeds: a finding and the command that reproduces it or, if command
// is empty, a warning.
func (r *Row) AddFurther(text, command string) {
	if command == "" {
		r.Warnings = append(r.Warnings, text)
		r.addLines("warning: " + text)
		return
	}
	r.Findings = append(r.Findings, text)
	r.FindingCommand = command
	r.addLines("finding: "+text, "reproduce: "+command)
}

// addLines prints lines under the row.
func (r *Row) addLines(lines ...string) {
	for _, line := range lines {
		r.Line += "\n  " + report.OneLine(line)
	}
}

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
	var wanting, untested, flaky, unofficial []string
	for _, r := range rows {
		if len(r.ChangedFlags) > 0 {
			unofficial = append(unofficial, r.Challenge)
		}
		if r.FindingCommand != "" {
			flaky = append(flaky, r.Challenge)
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
	if len(flaky) > 0 {
		text += "; a further seed fails: " + strings.Join(flaky, ", ")
	}
	if len(untested) > 0 {
		text += "; not fully tested: " + strings.Join(untested, ", ")
	}
	if len(unofficial) > 0 {
		text += "; differing from the official command: " + strings.Join(unofficial, ", ")
	}
	return text
}
