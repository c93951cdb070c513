package bench

import (
	"fmt"
	"slices"
	"strings"

	"eddy/internal/bench/ranking"
	"eddy/workload/report"
)

// applyTargets adds the targets of the challenge to the goal. If the challenge's flags were changed, it only warns that
// they do not apply.
func (c *Command) applyTargets() {
	targets := c.targets()
	goal := ranking.TargetsOf(c.meta.Targets).Goal()
	verb := "add"
	if c.goal != "" {
		goal = keepingTargets(c.trial.Goal, targets)
		verb = "use"
	}

	if len(c.meta.ChangedFlags) == 0 {
		goal.Shown = slices.DeleteFunc(targets, func(b ranking.Bound) bool { return slices.Contains(goal.Bounds, b) })
		c.trial.Goal = goal
	} else if len(goal.Bounds) > len(c.trial.Goal.Bounds) {
		c.meta.Warnings = append(c.meta.Warnings, fmt.Sprintf(
			"The targets of challenge %s do not apply, because its flags were changed (%s). "+
				"To rank by them anyway, %s --goal '%s'.",
			c.task.Challenge, strings.Join(c.meta.ChangedFlags, " "), verb, goal))
	}
}

// targets returns a bound for each target of the challenge.
func (c *Command) targets() []ranking.Bound {
	goal := ranking.TargetsOf(c.meta.Targets).Goal()
	all := slices.Concat(goal.Bounds, goal.Shown)
	for _, t := range c.meta.Targets {
		if t.Name == report.NotOK(0).Name {
			failures, _ := ranking.ParseGoal(fmt.Sprint("failed-requests < ", t.Below/1e4)) // The target is in ppm.
			all = append(all, failures.Bounds...)
		}
	}
	return all
}

// keepingTargets adds to a goal the targets that it does not replace with an upper bound on the same metric.
func keepingTargets(goal ranking.Goal, targets []ranking.Bound) ranking.Goal {
	own := goal.Bounds
	goal.Bounds = slices.Clone(own)
	for _, target := range targets {
		replaces := func(b ranking.Bound) bool { return b.Metric == target.Metric && !b.Above }
		if !slices.ContainsFunc(own, replaces) {
			goal.Bounds = append(goal.Bounds, target)
		}
	}
	return goal
}
