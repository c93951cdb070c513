package program

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"eddy/cli/cmdline"
	"eddy/cli/service"
	"eddy/internal/stalls"
	"eddy/internal/suggest"
	"eddy/testbench"
	"eddy/workload"
)

// Challenge is a challenge of a workload, with the best strategy of Eddy's own service for it.
type Challenge struct {
	workload.Challenge
	Workload string
	Best     service.Strategy
}

// StrategyOn returns the flags of the nodes for an engine whose nodes are processes, or simulated. The given flags come
// last, so that they override those of the challenge's strategy. A given --strategy replaces all of them.
func (c Challenge) StrategyOn(processes bool, given ...string) []string {
	isStrategy := func(arg string) bool { return arg == "--strategy" || strings.HasPrefix(arg, "--strategy=") }
	if slices.ContainsFunc(given, isStrategy) || c.Best.Default && len(given) > 0 {
		return given
	}
	best := c.Best.Flags
	if processes && c.Best.Processes != nil {
		best = c.Best.Processes
	}
	return slices.Concat(best, given)
}

// Challenge returns the challenge with a number.
func (p *Program) Challenge(number string) (Challenge, error) {
	i := slices.IndexFunc(p.Challenges, func(c Challenge) bool { return c.Number == number })
	if i < 0 {
		return Challenge{}, fmt.Errorf("--challenge %s: no such challenge%s", number, suggest.Among(number, p.ChallengeNumbers()))
	}
	return p.Challenges[i], nil
}

// ChallengeNumbers returns the numbers of all challenges, in order.
func (p *Program) ChallengeNumbers() []string {
	var numbers []string
	for _, c := range p.Challenges {
		numbers = append(numbers, c.Number)
	}
	return numbers
}

// Apply sets the flags of the challenge, except those that the command line sets. Eddy's own services are also held to
// what Maelstrom does not check, unless the challenge is lenient: --strict. A program of the user gets Maelstrom's
// verdict on every engine.
func (c Challenge) Apply(flags *pflag.FlagSet) error {
	strict := !c.Lenient && !flags.Changed("bin")
	for _, flag := range append([]string{fmt.Sprintf("strict=%v", strict)}, c.Flags...) {
		name, value, _ := strings.Cut(flag, "=")
		if flags.Changed(name) {
			continue
		}
		if err := flags.Set(name, value); err != nil {
			return fmt.Errorf("challenge %s: --%s %s: %w", c.Number, name, value, err)
		}
	}
	return nil
}

// neutral lists the flags that do not change the task of a challenge.
var neutral = []string{"seed", "pauses", "pause-modules", "race", "actor", "strict", "strict-actors", "no-actor-checks", "bin", "log-stderr", "log-net-send", "log-net-recv", "store-max"}

// ApplyTo is [Challenge.Apply]. It returns the given flags that deviate from the official ones.
func (c Challenge) ApplyTo(flags *pflag.FlagSet, workloads workload.Workloads) (unofficial []string, err error) {
	o, official := testbench.Defaults(workloads), pflag.NewFlagSet("official", pflag.ContinueOnError)
	cmdline.Declare(official, &o)
	if err := c.Apply(official); err != nil {
		return nil, err
	}
	flags.Visit(func(f *pflag.Flag) {
		isNeutral := slices.Contains(neutral, f.Name) || f.Name == "stalls" && f.Value.String() == stalls.Off
		if other := official.Lookup(f.Name); other != nil && !isNeutral && other.Value.String() != f.Value.String() {
			unofficial = append(unofficial, "--"+f.Name+" "+strings.Trim(f.Value.String(), "[]"))
		}
	})
	return unofficial, c.Apply(flags)
}
