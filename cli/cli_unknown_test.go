package cli

import (
	"strings"
	"testing"

	"eddy/internal/cli/flagset"

	"github.com/spf13/pflag"
)

func TestNamesThatAreNearlyRightAreCorrected(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ line, want string }{
		{"tset broadcast", `unknown command "tset"; did you mean test? The choices are bench, `},
		{"test brodcast", `there is no workload "brodcast"; did you mean broadcast?`},
		{"test zzz", `there is no workload "zzz"; choose one of echo, `},
		{"test 3a", "3a is a challenge, not a workload: use --challenge 3a"},
		{"serve kafak", "did you mean kafka?"},
		{"sim broadcast --tim-limit 3", "unknown flag: --tim-limit; did you mean --time-limit?"},
		{"test broadcast -node-count 3", "unknown shorthand flag: 'n' in -node-count; did you mean --node-count?"},
		{"test broadcast --seeds 3", "unknown flag: --seeds; it is a flag of eddy sim"},
		{"sim broadcast --keep-going", "--keep-going requires --seeds"},
		{"bench broadcast --vary-test kill-target=one", "did you mean kill-targets?"},
		{"bench --replay /no/such", "--replay: "},
		{"sim broadcast -- --log-level foo", "unknown level"},
		{"runs prune --keep -1", "--keep -1: expected 0 or more"},
		{"faults", "help faults, or "},
		{"help FAULTS", "help faults, or "},
		{"help partition", `unknown command or help topic "partition"; see `},
		{"help mailbox", "help actors, or "},
		{"benchmark", `unknown command "benchmark"; did you mean bench?`},
		{"runs diff a b", "runs diff: unknown command; choose one of compare, prune"},
		{"sim broadcast --search exhaustive --json x", "--search exhaustive cannot be used with --json or --html: "},
		{"trace --list -1", "--list -1: expected 0 or more"},
		{"test broadcast --engine builtin --store /dev/null/x", "--store /dev/null/x: "},
		{"sim echo --log-level info", "--log-level is a flag of the nodes, not of sim: put it after --, as in eddy sim echo -- --log-level"},
		{"sim --log-level info", "--log-level is a flag of the nodes, not of sim: put it after --, as in eddy sim ... -- --log-level"},
		{"test broadcast --strategy flood", "--strategy is a flag of the nodes, not of test: put it after --, as in eddy test broadcast -- --strategy"},
		{"sim broadcast -- --stratgy flood", "strategy flags of broadcast: unknown flag: --stratgy; did you mean --strategy?"},
		{"sim broadcast --search foo", "--search foo: expected one of mixed, random, swarm, priorities, coverage, exhaustive"},
	} {
		if err := (commandLine{eddy, strings.Fields(c.line)}).execute(); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("eddy %s: %v; want %s", c.line, err, c.want)
		}
	}
}

func TestValuesThatMakeNoSenseAreToldWithoutTheParsersWords(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ flag, want string }{
		{"--rate=abc", "--rate abc: expected a number, such as 0.5"},
		{"--node-count=x", "--node-count x: expected a whole number, such as 5"},
		{"--seed=-1", "--seed -1: expected a non-negative whole number, such as 5"},
		{"--recovery=5", "--recovery 5: expected a duration with a unit, such as 5s or 200ms"},
		{"--strict=maybe", "--strict maybe: expected true or false"},
		{"--latency=x", `--latency: "x" is not a valid latency: expected a whole number of milliseconds, such as 100`},
	} {
		root := commandLine{program: eddy}.rootCommand()
		root.SetArgs([]string{"sim", "echo", c.flag})
		if err := root.Execute(); err == nil || err.Error() != c.want {
			t.Errorf("%s: got the error %v, want %q", c.flag, err, c.want)
		}
	}
}

// Every flag type must have its own error message for an invalid value, rather than a raw parser error.
func TestEveryTypeOfFlagHasItsWords(t *testing.T) {
	t.Parallel()
	checked := 0
	for _, cmd := range (commandLine{program: eddy}).rootCommand().Commands() {
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			old := f.Value.String()
			if err := cmd.Flags().Set(f.Name, "\x00no such thing"); err != nil {
				checked++
				if text := flagset.ExplainInvalid(err).Error(); strings.Contains(text, "strconv") || strings.Contains(text, "invalid") || strings.Contains(text, "missing unit") {
					t.Errorf(`%s --%s: got %q, want an explanation without "strconv", "invalid" or "missing unit"`,
						cmd.Name(), f.Name, text)
				}
				return
			}
			_ = cmd.Flags().Set(f.Name, old)
		})
	}
	if checked < 20 {
		t.Errorf("only %d flags refused the value", checked)
	}
}
