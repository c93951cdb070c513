package testbench

import (
	"strings"

	"eddy/testbench/cluster"
	"eddy/workload/checker"
)

// After the history of a test is complete, Eddy may extend the run with requests that Maelstrom does not make: final
// reads of its own, and the probes of the progress check. Whatever goes wrong in this extension is a finding, which
// changes the verdict only with [Options.Strict].

// These clauses describe the parts of the extension.
const (
	whileReading = "while it waited for its own final reads"
	whileProbing = "while it waited for failed requests to succeed again"
)

// extending returns the clause that describes the current part of the extension, or "" if the test is still running.
func (c *Conductor) extending() string {
	switch {
	case c.Probing():
		return whileProbing
	case c.phase == phaseFinal && c.workload.Checker.OwnFinals:
		return whileReading
	}
	return ""
}

// extend notes that Eddy's own requests begin. Unless the nodes have already failed, those requests may have caused all
// problems from now on.
func (c *Conductor) extend() {
	c.cluster.PollExits()
	c.extended = c.extended || !c.nodesFailed()
}

// nodesFailed reports whether a node has made the run invalid.
func (c *Conductor) nodesFailed() bool {
	silent := func(n *cluster.Node) bool { _, found := c.cluster.Silence.Finding(n, false); return found }
	return len(c.cluster.Findings.Problems(false)) > 0 || c.cluster.Any(silent)
}

// problems returns the problems of the nodes that decide the verdict, and the text of a finding for each of the others.
func (r *Run) problems(strict bool) (deciding []checker.Problem, findings []string) {
	if strict || !r.extended {
		return r.Problems, nil
	}
	for _, p := range r.Problems {
		subject := p.Node
		if subject == "" {
			subject = p.Kind + " is broken"
		}
		findings = append(findings, "after the history was complete, when Eddy made requests of its own, "+subject+" "+strings.TrimSuffix(p.Text, "."))
	}
	return nil, findings
}
