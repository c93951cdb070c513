package program

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"eddy/cli/service"
	"eddy/internal/actorkit/stalls"
	"eddy/internal/base/prose"
	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/flagset"
	"eddy/internal/cli/nodeflags"
	"eddy/internal/cli/serve"
	"eddy/internal/cluster/machine"
	"eddy/testbench"
	"eddy/workload"
)

// Challenge pairs one of a workload's challenges with the best strategy that Eddy's own service has for it.
type Challenge struct {
	workload.Challenge
	Workload string
	Best     service.Strategy
}

// StrategyOn returns the node flags for the challenge. processes specifies whether the nodes are real processes or
// simulated. The given flags come last, so that they override the challenge's strategy. If they include --strategy,
// they replace the challenge's flags entirely, and if they include a flag of [service.Strategy.Timing], its timing.
func (c Challenge) StrategyOn(processes bool, given ...string) []string {
	replacesDefault := c.Best.Default && changesProtocol(given)
	if replacesDefault || nodeflags.Has(given, "strategy") {
		return given
	}

	best := c.Best.Flags
	if processes && c.Best.Processes != nil {
		best = c.Best.Processes
	}
	if nodeflags.Has(given, c.Best.Timing...) {
		best = nodeflags.Without(best, c.Best.Timing...)
	}
	return slices.Concat(best, given)
}

// changesProtocol reports whether there are node flags other than those for logs, traces and actors.
func changesProtocol(args []string) bool {
	flags := flagset.New("node")
	serve.DeclareStrategy(flags, service.Service{Flags: service.Fixed(nil), Builtin: true})
	return flags.Parse(args) != nil
}

// Challenge returns the challenge with the given number.
func (p *Program) Challenge(number string) (Challenge, error) {
	i := slices.IndexFunc(p.Challenges, func(c Challenge) bool { return c.Number == number })
	if i < 0 {
		hint := prose.Suggest(number, p.ChallengeNumbers())
		return Challenge{}, fmt.Errorf("--challenge %s: no such challenge%s", number, hint)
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

// Apply sets the flags of the challenge, except for those already set on the command line. For Eddy's own services it
// also sets --strict, which enforces properties that Maelstrom does not check, unless the challenge or the command is
// lenient. A program of --bin does not get it on any engine.
func (c Challenge) Apply(flags *pflag.FlagSet) error {
	isLenient, _ := flags.GetBool("lenient")
	strict := !c.Lenient && !isLenient && !flags.Changed("bin")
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

// neutral lists the flags that can be changed without making a challenge unofficial.
var neutral = []string{
	"seed", "apart", "pauses", "pause-modules", "race", "wasm", "actor", "strict", "strict-actors", "no-actor-checks",
	"lenient", "bin", "log-stderr", "log-net-send", "log-net-recv", "store-max",
}

// isNeutral reports whether a challenge stays official with the flag's value.
func isNeutral(f *pflag.Flag) bool {
	switch f.Name {
	case "stalls":
		return f.Value.String() == stalls.Off
	case "jitter":
		return f.Value.String() == machine.Format(machine.Jitter)
	}
	return slices.Contains(neutral, f.Name)
}

// ApplyTo is like [Challenge.Apply], but also returns the flags that the user set to values other than the official
// ones.
func (c Challenge) ApplyTo(flags *pflag.FlagSet, workloads workload.Workloads) (unofficial []string, err error) {
	o := testbench.Defaults(workloads)
	official := pflag.NewFlagSet("official", pflag.ContinueOnError)
	cmdline.Declare(official, &o)
	if err := c.Apply(official); err != nil {
		return nil, err
	}

	flags.Visit(func(f *pflag.Flag) {
		other := official.Lookup(f.Name)
		if other != nil && !isNeutral(f) && other.Value.String() != f.Value.String() {
			value := strings.Trim(f.Value.String(), "[]")
			unofficial = append(unofficial, cmdline.Shell([]string{"--" + f.Name, value}))
		}
	})
	return unofficial, c.Apply(flags)
}
