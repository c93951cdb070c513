// Package challenges prints a table that shows which challenges are met, with one row for each challenge.
package challenges

import (
	"slices"
	"strings"

	"eddy/internal/base/prose"
	"eddy/internal/base/setting"
	"eddy/internal/findings/margin"
	"eddy/internal/logformat/mistake"
	"eddy/internal/workloadkit/caveat"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// Row is the result of one challenge. Its JSON encoding is the output of
// --json.
type Row struct {
	Challenge string             `json:"challenge"`
	Workload  string             `json:"workload"`
	Valid     checker.Verdict    `json:"valid?"`
	Verdict   checker.Verdict    `json:"-"`       // see [checker.Results.Verdict]
	Met       bool               `json:"met"`     // whether every target is known to be met; true if there are none
	Targets   map[string]float64 `json:"targets"` // exclusive upper bounds
	Measured  map[string]float64 `json:"measured"`
	Failure   string             `json:"failure,omitempty"`
	Warnings  []string           `json:"warnings,omitempty"` // the warnings of the full report
	// Mistakes lists the mistakes that eddyvet or the runtime has found in the nodes' code.
	Mistakes []string `json:"mistakes,omitempty"`
	// Caveats holds the clauses that qualify the verdict; see package [caveat].
	Caveats []string `json:"caveats,omitempty"`
	// Errors lists the error replies of a user's program or of a failed run, by code.
	Errors []string `json:"errors,omitempty"`
	// Solved is set if the run is valid, and meets all targets but those that were added to the official challenge.
	Solved   bool     `json:"solved"`
	Untested []string `json:"untested,omitempty"` // the faults and operations that the run did not exercise
	// Findings lists the nodes' violations, followed by the findings that Maelstrom does not check.
	Findings []string `json:"findings,omitempty"`
	// FindingCommand is set if a run with another seed has failed, and reproduces it. That failure is the last finding.
	FindingCommand string `json:"finding-command,omitempty"`
	// Evidence lists the commands that show the evidence for the other findings, where Command does not.
	Evidence []string `json:"evidence,omitempty"`

	Cause        string   `json:"cause,omitempty"`         // why the challenge has failed, in one line
	Command      string   `json:"command,omitempty"`       // reproduces the run with its full report
	ChangedFlags []string `json:"changed-flags,omitempty"` // see [report.Meta]

	Status int `json:"-"`

	cells    []cells
	findings []Finding // the source of Findings, FindingCommand and Evidence
	missed   []report.Target
	cause    string // the part of the cause that the cells do not show
	dir      string // the directory of the run's files, if it has any
}

// Of returns the row for a run that attempted challenge c of the named workload. The first step in o.Meta.Next, if
// there is one, must reproduce the run. A second step must do so with --strict, which explains the
// findings of a valid run.
func Of(c workload.Challenge, name string, o *testbench.Outcome) Row {
	c.Targets = margin.Targets(c.Targets, o.Meta.Engine)
	row := Row{
		Challenge:    c.Number,
		Workload:     name,
		Valid:        o.Results.Valid,
		Verdict:      o.Results.Verdict(),
		Met:          o.Err == nil,
		Targets:      map[string]float64{},
		Measured:     map[string]float64{},
		Failure:      sim.Failure(o),
		Caveats:      caveat.Of(o.Results, o.Meta.Busy),
		Status:       o.ExitStatus(),
		ChangedFlags: o.Meta.ChangedFlags,
	}
	if o.Err != nil {
		row.Failure = setting.Flags(o.Err).Error()
	}

	hasMetrics := !o.Run.Storm.Early // The requests that were open at an early stop would count as failed.
	for _, metric := range metricsShown {
		value, known := metric.Measure(o.Results)
		if known && hasMetrics && o.Err == nil {
			setMetric(row.Measured, metric, value)
		}
	}

	official, solved := report.Official(o.Results, c.Targets)
	row.Solved = solved && o.Err == nil
	row.Untested = o.Untested
	for _, t := range c.Targets {
		setMetric(row.Targets, t, t.Below)
		switch {
		case !hasMetrics:
			row.Met = false
		case !t.Met(o.Results):
			row.Met = false
			row.missed = append(row.missed, t)
		}
	}

	verdict := row.words(official, o.Err)
	if len(row.ChangedFlags) > 0 {
		verdict += " (with " + strings.Join(row.ChangedFlags, " ") + ")"
	}
	row.cells = cellsOf(c, name, verdict, o)
	if !row.Met {
		row.Status = max(row.Status, 1)
	}

	cause := prose.ShortParagraph(causeOf(c, o)) // what the cells do not show
	if row.Status != 0 {
		row.Cause = oneLine(missedTargets(c, o) + " " + cause)
	}

	row.Mistakes = mistake.Merge(o.Meta.Actors, o.Results.Mistakes)
	row.Warnings = warningsOf(c, o)
	if row.Status != 0 || o.Options.Bin != "" {
		row.Errors = o.Meta.Errors
	}
	if len(o.Meta.Next) > 0 {
		row.Command = o.Meta.Next[0].Command
	}
	for _, f := range findingsOf(o) {
		row.add(f)
	}

	row.cause = oneLine(cause)
	row.dir = o.Meta.Dir
	return row
}

// cellsOf returns a line for each target. The first line also has the verdict of the row, so missed targets come first.
func cellsOf(c workload.Challenge, name, verdict string, o *testbench.Outcome) []cells {
	var missed, others []cells
	for _, t := range c.Targets {
		value, known := t.Measure(o.Results)
		switch {
		case !known || o.Err != nil || o.Results.Stopped:
			missed = append(missed, cells{2: bound(t), 3: "-"})
		case o.Results.Verdict() != checker.Valid:
			others = append(others, cells{2: bound(t), 3: measurement(t, value)})
		case !t.Met(o.Results):
			missed = append(missed, cells{2: bound(t), 3: measurement(t, value), 4: "missed"})
		default:
			others = append(others, cells{2: bound(t), 3: measurement(t, value), 4: "met"})
		}
	}

	lines := slices.Concat(missed, others)
	if value, known := messages.Measure(o.Results); known && showsMessages(c) && !o.Results.Stopped {
		lines = append(lines, cells{2: metricName(messages), 3: measurement(messages, value)})
	}
	if len(lines) == 0 && o.Err != nil {
		lines = []cells{{2: "valid", 3: "-"}}
	} else if len(lines) == 0 {
		lines = []cells{{2: "valid", 3: o.Results.Verdict().String()}}
	}
	lines[0] = cells{c.Number, name, lines[0][2], lines[0][3], verdict}
	return lines
}

// messages measures the messages per operation. Its bound is not used.
var messages = report.ServerMessagesPerOp(0)

// showsMessages reports whether a row adds the messages per operation to its targets' metrics. It does so for a
// cluster, because a later challenge may ask for fewer, as 5c does after 5b.
func showsMessages(c workload.Challenge) bool {
	isBounded := slices.ContainsFunc(c.Targets, func(t report.Target) bool { return t.Name == messages.Name })
	return len(c.Targets) > 0 && !isBounded && !slices.Contains(c.Flags, "node-count=1")
}

// words returns the verdict of the row. official is the name that [report.Official] returns, and err is the
// reason why the challenge could not run.
func (r *Row) words(official string, err error) string {
	switch {
	case err != nil:
		return sim.CouldNotRun
	case r.Failure != "":
		return r.Verdict.String() + ": " + r.Failure
	case r.Met && len(r.Untested) > 0:
		return "met, but not fully tested"
	case r.Met:
		return "met"
	case r.Solved:
		return "valid, but missed; " + official + " is solved"
	}
	return "valid, but missed"
}

// metricsShown are the metrics that --json reports for every run.
var metricsShown = []report.Target{
	report.ServerMessagesPerOp(0), report.MedianStableLatency(0), report.MaxStableLatency(0), report.NotOK(0),
	{
		Name:    "ok fraction",
		Measure: func(r checker.Results) (float64, bool) { return float64(r.Availability.OKFraction), true },
	},
}

func setMetric(metrics map[string]float64, t report.Target, value float64) {
	key := strings.ReplaceAll(strings.TrimSpace(t.Name+" "+t.Unit), " ", "-")
	metrics[key] = value
}
