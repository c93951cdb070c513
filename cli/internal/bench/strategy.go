package bench

import (
	"slices"

	"eddy/cli/cmdline"
	"eddy/cli/internal/flagargs"
	"eddy/internal/text/redact"
	"eddy/testbench/many/sweep"
)

// combineWithChallenge returns the function that makes a row's node flags, or nil if they are simply appended to the
// common ones. A row's strategy or timing replaces the timing of a challenge, as it does among the given flags.
func (c *Command) combineWithChallenge(given []string) func(ofRow []string) []string {
	if c.task.Challenge == "" || c.options.Bin != "" {
		return nil
	}

	challenge, _ := c.program.Challenge(c.task.Challenge) // The task has been settled, so the challenge exists.
	if challenge.Best.Timing == nil {
		return nil
	}
	return func(ofRow []string) []string {
		return challenge.StrategyOn(c.task.Processes, slices.Concat(given, ofRow)...)
	}
}

// replacedFlags returns those flags of the challenge that some row omits, because it has its own strategy or timing.
func (c *Command) replacedFlags() []flagargs.Flag {
	return slices.DeleteFunc(flagargs.Split(c.all.NodeArgs), func(f flagargs.Flag) bool {
		omits := func(r sweep.Row) bool {
			return r.Skipped == "" && !flagargs.Has(c.all.At(r.Values).NodeArgs, f.Name)
		}
		return !slices.ContainsFunc(c.trial.Rows, omits)
	})
}

// commonNodeArgs returns the node flags that every row has or overrides.
func (c *Command) commonNodeArgs() []string {
	args := c.all.NodeArgs
	for _, f := range c.replacedFlags() {
		args = flagargs.Without(args, f.Name)
	}
	return args
}

// strategyNote returns a line with the flags that all rows start from, which include the strategy of a challenge.
func (c *Command) strategyNote() string {
	args := c.task.WithStrategyName(c.all.NodeArgs)
	if c.options.Bin != "" || len(args) == 0 {
		return ""
	}
	note := "Unless a row sets otherwise, the nodes run with " + cmdline.Shell(redact.Args(args)) + ".\n"

	var replaced []string
	for _, f := range c.replacedFlags() {
		replaced = append(replaced, f.Args...)
	}
	if len(replaced) > 0 {
		note += "A row with its own strategy or timing omits " + cmdline.Shell(replaced) + ".\n"
	}
	return note
}
