package testbench

import (
	"slices"
	"strings"
	"time"

	"eddy/internal/cluster"
	"eddy/workload/checker"
)

// After the history of a test is complete, Eddy may extend the run with phases that Maelstrom does not have: the
// recovery and final reads of transactions, and the probes of the progress check. Whatever goes wrong in this extension
// is a finding, which changes the verdict only with [Options.Strict].

// These clauses describe the parts of the extension.
const (
	whileRecovering = "while it waited for the nodes to recover"
	whileReading    = "while it waited for its own final reads"
	whileProbing    = "while it waited for failed requests to succeed again"
)

// extending returns the clause that describes the current part of the extension, or "" if the test is still running.
func (c *Runner) extending() string {
	switch {
	case c.Probing():
		return whileProbing
	case !c.workload.Checker.OwnFinals || c.phase < phaseHeal:
		return ""
	case c.phase == phaseFinal:
		return whileReading
	}
	return whileRecovering
}

// extensionDelay separates the operations from the extension, so that an exit that the last operation has caused still
// decides the verdict.
const extensionDelay = time.Second

// extend notes that the extension begins. Unless the nodes have already failed, it may have caused all problems from
// now on.
func (c *Runner) extend() {
	if c.phase == phaseOver {
		return
	}

	c.cluster.PollExits()
	if !c.extended && !c.nodesFailed() {
		c.extended = true
		c.suspects = slices.DeleteFunc(slices.Clone(c.cluster.Nodes), func(n *cluster.Node) bool {
			return !c.cluster.Silence.Suspects(n)
		})
	}
}

// onlyConfirms reports whether one of the silences began during the test, so that the extension has only shown that the
// node does not recover.
func (c *Runner) onlyConfirms(silent map[*cluster.Node]bool) bool {
	return slices.ContainsFunc(c.suspects, func(n *cluster.Node) bool { return silent[n] })
}

// nodesFailed reports whether a node has made the run invalid.
func (c *Runner) nodesFailed() bool {
	silent := func(n *cluster.Node) bool {
		_, found := c.cluster.Silence.Finding(n, false)
		return found
	}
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
		findings = append(findings, "after the history was complete, "+subject+" "+strings.TrimSuffix(p.Text, "."))
	}
	return nil, findings
}
