package challenges

import (
	"slices"
	"strings"

	"eddy/testbench"
	"eddy/workload/checker"
)

// Finding is something that a run has revealed, apart from the verdict and the metrics of a row.
type Finding struct {
	Kind    string // the words under which the summary lists the challenge
	Text    string
	Command string // shows the evidence; empty if the row's own command does
}

// These kinds of findings are treated specially. Callers of [Row.Add] name the others.
const (
	ofOfficialRun = "findings that Maelstrom does not check"
	ofFurtherSeed = "a further seed fails"
)

// findingsOf returns the findings of a challenge's official run.
func findingsOf(o *testbench.Outcome) (all []Finding) {
	command := ""
	if len(o.Meta.Next) > 1 && o.Results.Verdict() == checker.Valid {
		command = o.Meta.Next[1].Command
	}

	for _, p := range o.Results.Problems {
		all = append(all, Finding{ofOfficialRun, strings.TrimSpace(p.Node + " " + p.Text), command})
	}
	for _, text := range o.Results.StrictFindings {
		all = append(all, Finding{ofOfficialRun, text + ". Maelstrom does not check this.", command})
	}
	return all
}

// Add adds the finding of a further run, and the command that shows it. kind is the phrase under which [Summary] lists
// the challenge, such as "not deterministic".
func (r *Row) Add(kind, text, command string) {
	r.add(Finding{kind, text, command})
}

// AddFurther adds the result of the runs with further seeds: a finding and the command that reproduces it or, if
// command is empty, a warning.
func (r *Row) AddFurther(text, command string) {
	if command != "" {
		r.Add(ofFurtherSeed, text, command)
		return
	}
	r.Warnings = append(r.Warnings, text)
}

// add adds a finding to the list, and to the exported fields. Those may already have entries that the list does not,
// if the caller has set them or decoded the row from JSON.
func (r *Row) add(f Finding) {
	following := 0
	if r.FindingCommand != "" && f.Kind != ofFurtherSeed {
		following = 1 // FindingCommand belongs to the last finding.
	}
	r.findings = slices.Insert(r.findings, max(0, len(r.findings)-following), f)
	r.Findings = slices.Insert(r.Findings, max(0, len(r.Findings)-following), f.Text)

	if f.Kind == ofFurtherSeed {
		r.FindingCommand = f.Command
	} else if f.Command != "" && !slices.Contains(r.Evidence, f.Command) {
		r.Evidence = append(r.Evidence, f.Command)
	}
}
