package bench

import (
	"slices"

	"eddy/internal/bench/ranking"
	"eddy/internal/cli/nodeflags"
)

// combineWithChallenge returns the function that makes a row's node flags, or nil if they are simply appended to the
// common ones. A row's strategy or timing replaces the timing of a challenge, as it does among the given flags.
func (c *Command) combineWithChallenge(given []string) func(ofRow []string) []string {
	if c.task.Challenge == "" || c.options.Bin != "" {
		return nil
	}

	challenge, _ := c.program.Challenge(c.task.Challenge) // The task has been resolved, so the challenge exists.
	if challenge.Best.Timing == nil {
		return nil
	}
	return func(ofRow []string) []string {
		return challenge.StrategyOn(c.task.Processes, slices.Concat(given, ofRow)...)
	}
}

// challengeStrategy returns the node flags with which Eddy's own service runs the challenge, or nil if there is none.
func (c *Command) challengeStrategy() []string {
	challenge, err := c.program.Challenge(c.task.Challenge)
	if err != nil {
		return nil
	}
	return challenge.StrategyOn(c.task.Processes)
}

// commonNodeArgs returns the node flags that every row has or overrides.
func (c *Command) commonNodeArgs() []string {
	args := c.all.NodeArgs
	for _, f := range nodeflags.Split(args) {
		omits := func(r ranking.Row) bool {
			return r.Skipped == "" && !nodeflags.Has(c.all.At(r.Values).NodeArgs, f.Name)
		}
		if slices.ContainsFunc(c.trial.Rows, omits) {
			args = nodeflags.Without(args, f.Name)
		}
	}
	return args
}
