package cli

import (
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"eddy/actor/node"
	"eddy/actor/node/task"
	"eddy/cli/service"
	"eddy/internal/base/redact"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
	"eddy/workload/echo"
)

// rightValue is the value that every flag of [serviceWithFlags] needs.
const rightValue = "7"

// serviceWithFlags returns an echo service whose replies are right only if each of the named flags has [rightValue].
// The first flag has the shorthand -h.
func serviceWithFlags(names []string) Service {
	type text struct {
		Echo string `json:"echo"`
	}
	declare := func(flags *pflag.FlagSet) service.Build {
		values := []*string{flags.StringP(names[0], "h", "unset", "")}
		for _, name := range names[1:] {
			values = append(values, flags.String(name, "unset", ""))
		}

		return func() (node.Service, error) {
			suffix := ""
			for i, value := range values {
				if *value != rightValue {
					suffix += " --" + names[i] + "=" + *value
				}
			}
			return func(n *node.Node) error {
				task.Handle(n, "echo", func(_ *task.Task, q text) (text, error) { return text{q.Echo + suffix}, nil })
				return nil
			}, nil
		}
	}
	return Service{Workload: echo.New(), Flags: declare}
}

// eddysFlagNames returns the names of the flags of all commands and services.
func eddysFlagNames() []string {
	names := make(map[string]bool)
	var visit func(*cobra.Command)
	visit = func(cmd *cobra.Command) {
		cmd.InitDefaultHelpFlag()
		cmd.Flags().VisitAll(func(f *pflag.Flag) { names[f.Name] = true })
		for _, sub := range cmd.Commands() {
			visit(sub)
		}
	}
	visit(commandLine{program: eddy}.rootCommand())
	return slices.Sorted(maps.Keys(names))
}

// namedFlags is a program that runs [serviceWithFlags].
type namedFlags []string

// run runs a command of the program in dir. The arguments that give each flag its right value follow the line.
func (names namedFlags) run(t *testing.T, dir, line string) (output string, status int) {
	t.Helper()
	args := strings.Fields(line)
	for _, name := range names {
		args = append(args, "--"+name+"="+rightValue)
	}

	command := eddytest.Command(t, args...)
	command.Dir = dir
	command.Env = append(os.Environ(), projectVariable+"=names "+strings.Join(names, " "))
	stdout, stderr, status := eddytest.Finish(t, command)
	return stdout + stderr, status
}

const briefEcho = " --node-count 1 --rate 20 --time-limit 0.3 --seed 1 --no-actor-checks "

func TestEveryFlagNameOfEddyIsTheProgramsInTheSimulator(t *testing.T) {
	t.Parallel()
	names := namedFlags(eddysFlagNames())
	for _, name := range []string{"log-level", "trace", "id", "nodes", "data", "help", "topology", "bin"} {
		if !slices.Contains(names, name) {
			t.Fatalf("--%s is missing from %v", name, names)
		}
	}

	dir := t.TempDir()
	got, _ := names.run(t, dir, "sim"+briefEcho+"--trace full --topology line --")
	eddytest.ExpectMatches(t, got, `\bVALID: `)
	eddytest.ExpectNone(t, got, `--topology given`)
	expectTraceOfActors(t, dir)
}

func TestEveryFlagNameOfEddyIsTheProgramsInProcesses(t *testing.T) {
	t.Parallel()
	testscale.CheckOnly(t) // It runs in real time.
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}

	all := namedFlags(eddysFlagNames())
	withHelp := slices.DeleteFunc(slices.Clone(all), func(name string) bool { return name == "help" })
	for _, names := range []namedFlags{all, withHelp, {"id", "nodes", "trace-body"}} {
		for _, nodes := range []string{"--", "--bin " + self + " -- serve echo"} {
			dir := t.TempDir()
			got, _ := names.run(t, dir, "test --engine builtin --trace full --trace-body 99"+briefEcho+nodes)
			eddytest.ExpectMatches(t, got, `\bVALID: `)
			eddytest.ExpectNone(t, got, `--disk-latency has no effect`)
			expectTraceOfActors(t, dir)

			got, status := names.run(t, dir, "bench --engine builtin --seeds 1 --vary-test rate=20,30 --time-limit 0.3 "+nodes)
			if status != 0 {
				t.Errorf("bench %s exits with %d:\n%s", nodes, status, got)
			}
		}
	}
}

func expectTraceOfActors(t *testing.T, dir string) {
	t.Helper()
	logs, _ := filepath.Glob(filepath.Join(dir, "store", "latest", "node-logs", "*.log"))
	if len(logs) != 1 {
		t.Fatalf("the logs are %q, want one", logs)
	}
	log, err := os.ReadFile(logs[0])
	if err != nil {
		t.Fatal(err)
	}
	eddytest.ExpectMatches(t, string(log), `"actor":"handlers"`)
}

func TestEveryFlagNameOfEddyIsTheProgramsInVary(t *testing.T) {
	t.Parallel()
	for _, name := range testscale.Cases(eddysFlagNames(), 3) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			names := namedFlags{name}
			got, _ := names.run(t, dir, "bench"+briefEcho+"--seeds 1 --csv rows.csv --vary "+name+"=6,7 --")
			if strings.Contains(got, redact.Mark) { // The values of a credential are neither printed nor stored.
				eddytest.ExpectMatches(t, got, `Use `+name+`=`+redact.Mark+`2`)
				return
			}
			eddytest.ExpectMatches(t, got, `Use `+name+`=7`)

			command := eddytest.Command(t, "bench", "--replay", "rows.csv", "--json", "-")
			command.Dir = dir
			command.Env = append(os.Environ(), projectVariable+"=names "+name)
			stdout, stderr, _ := eddytest.Finish(t, command)
			eddytest.ExpectMatches(t, stderr, `Use `+name+`=7`)
			if !json.Valid([]byte(stdout)) {
				t.Errorf("the replay prints %s", stdout)
			}
		})
	}
}

func TestCommandWithBinKeepsTheProgramsFlagsAwayFromTheTest(t *testing.T) {
	t.Parallel()
	line := "bench" + briefEcho + "--seeds 1 --vary trace=6,7 --vary latency=6,7 --"
	got, _ := namedFlags{"trace", "latency"}.run(t, t.TempDir(), line)
	eddytest.ExpectMatches(t, got, `--config '--trace=6 --latency=6' --config '--trace=6 --latency=7' `+
		`--config '--trace=7 --latency=6' --config '--trace=7 --latency=7' --bin `)
}

func TestClusterNeedsEddysFlagForTheID(t *testing.T) {
	t.Parallel()
	got, status := namedFlags{"id"}.run(t, t.TempDir(), "serve echo --cluster demo --nodes n1")
	eddytest.ExpectMatches(t, got, `^eddy: a node needs Eddy's flag --id .*rename the service's flag$`)
	if status != 2 {
		t.Errorf("the exit status is %d, want 2", status)
	}
}

func TestVaryWithBinSaysThatItVariesTheTestsFlag(t *testing.T) {
	t.Parallel()
	testscale.CheckOnly(t) // It runs in real time.
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}

	const note = `Varying the test's --topology\. If the program has such a flag too, give each of its values as in --config --topology=`
	bench := func(axis string) string {
		line := "bench --engine builtin --seeds 1" + briefEcho + axis + " --bin " + self + " -- serve echo"
		got, _ := namedFlags{"topology"}.run(t, t.TempDir(), line)
		return got
	}
	eddytest.ExpectMatches(t, bench("--vary topology=line,total"), note+`line`, `rank`)
	eddytest.ExpectMatches(t, bench("--vary topology=line,star"), `--vary topology=star: `, note+`star`)
	eddytest.ExpectNone(t, bench("--vary-test topology=line,total"), `Varying`)
	eddytest.ExpectMatches(t, bench("--vary seed=1,2"), `use --config '--seed=1'`)
}
