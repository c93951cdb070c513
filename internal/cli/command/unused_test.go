package command

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"eddy/cli/builtin"
	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/flagset"
	"eddy/internal/cli/program"
	"eddy/internal/cli/serve"
	"eddy/internal/test/testscale"
	"eddy/testbench"
	"eddy/workload/report"
)

func eddy(t *testing.T) *program.Program {
	p, err := program.New(builtin.Services(), "broadcast", func(*pflag.FlagSet) {})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Loader.Close)
	return p
}

// parsed returns the options of a command line, in which an underscore stands for a space, and its warnings.
func parsed(t *testing.T, p *program.Program, engine, line string) (o testbench.Options, nodeArgs, warnings []string) {
	t.Helper()
	args := strings.Fields(line)
	for i := range args {
		args[i] = strings.ReplaceAll(args[i], "_", " ")
	}
	cmd, task, meta := &cobra.Command{}, Task{Processes: engine != Simulator}, report.Meta{}
	task.Declare(p, cmd, &o)
	new(Outputs).Declare(cmd.Flags())
	serve.DeclareTrace(cmd.Flags())
	if err := cmd.ParseFlags(args); err != nil {
		t.Fatal(err)
	}
	args, nodeArgs = SplitAtDash(cmd, cmd.Flags().Args())
	nodeArgs, err := task.Resolve(cmd.Flags(), args, nodeArgs, &o, &meta)
	if err != nil {
		t.Fatal(err)
	}
	return o, nodeArgs, slices.Concat(meta.Warnings, cmdline.Unused(p.Workloads, cmd.Flags(), &o),
		Unused(cmd.Flags(), &o, engine), task.UnusedDiskLatency(&o, nodeArgs))
}

func TestFlagsWithoutEffectAreWarnedOf(t *testing.T) {
	p := eddy(t)
	for _, c := range []struct{ engine, flags, want string }{
		{"sim", "--wasm", "--wasm has no effect without --bin."},
		{"sim", "--pauses often", "--pauses has no effect without --bin."},
		{"sim", "--race", "--race has no effect without --bin"},
		{"sim", "--bin . --pauses never --pause-modules a", "--pause-modules has no effect with --pauses never."},
		{"sim", "--bin . --pause-modules a --race --strict-actors", ""},
		{"sim", "--strict-actors --no-actor-checks", "--strict-actors has no effect with --no-actor-checks."},
		{"builtin", "--bin . --no-actor-checks", ""},
		{"sim", "--nemesis partition --kill-process", "--kill-process has no effect without a fault that kills nodes"},
		{"sim", "--actions 1s_kill_n1 --kills-forget --crash-model ext4", ""},
		{"sim", "--nemesis kill --kill-process --crash-model ext4", "--crash-model has no effect with --kill-process"},
		{"sim", "--nemesis-interval 2", "--nemesis-interval has no effect without --nemesis."},
		{"sim", "--latency-dist uniform", "--latency-dist has no effect with --latency 0."},
		{"sim", "--no-store --store-max 5", "--store-max has no effect on a run that is not stored."},
		{"sim", "--trace-sample 5", "--trace-sample has no effect without --trace."},
		{"sim", "--trace-sample 5 --html a", ""},
		{"sim", "--challenge 3c", ""},
		{"sim", "-- --data x --disk-latency 5ms", ""},
		{"builtin", "-- --data x --disk-latency 5ms", "--disk-latency has no effect on real processes"},
		{"builtin", "--rate 7 --max-work 10", "--max-work has no effect on real processes; it works only in eddy sim."},
		{"sim", "--stop-early", "--stop-early has no effect on this workload"},
		{"builtin", "--race", "--race has no effect on real processes"},
		{"builtin", "--seed 1 --nemesis kill --kill-process", ""},
		{"maelstrom", "--seed 1", "--seed has no effect under Maelstrom"},
		{"maelstrom", "--nemesis kill --kill-process", "--kill-process has no effect under Maelstrom"},
	} {
		_, _, got := parsed(t, p, c.engine, "broadcast "+c.flags)
		if len(got) != min(1, len(c.want)) || len(got) > 0 && !strings.HasPrefix(got[0], c.want) {
			t.Errorf("%s %s: got %q, want %q", c.engine, c.flags, got, c.want)
		}
	}
}

func TestOfficialClientsUnderMaelstromAreWarnedOfUnlessAChallengeSetsThem(t *testing.T) {
	for line, want := range map[string]int{"kafka --official-clients": 1, "kafka --challenge 5b": 0} {
		if _, _, got := parsed(t, eddy(t), "maelstrom", line); len(got) != want {
			t.Errorf("%s: got %q, want %d warnings", line, got, want)
		}
	}
}

// runProbe has two values of a flag, and a run in which they give different results.
type runProbe struct{ a, b, run string }

const (
	everyRun  = "--seed 1 --time-limit 2 --recovery 2s --rate 30 --latency 10 --nemesis-interval 0.3"
	registers = "txn-rw-register"
)

// runProbes has an entry for each flag of a run. The workload is broadcast, unless the entry names another.
var runProbes = map[string]runProbe{
	"actions":             {"1s_kill_n1", "1s_kill_n2", ""},
	"actor":               {"gossip:service-time=1ms", "gossip:service-time=9ms", ""},
	"apart":               {"false", "true", "--p-loss 0.2"},
	"availability":        {"0.1", "total", "--nemesis kill"},
	"bandwidth":           {"1kB", "1MB", ""},
	"branch":              {"1s=1", "1s=2", ""},
	"concurrency":         {"1", "9", ""},
	"consistency-models":  {"read-uncommitted", "serializable", registers + " --key-count 2 --rate 200 --latency 100"},
	"disk-duration":       {"50ms", "1s", "--nemesis disk -- --data x"},
	"disk-harms":          {"full", "slow", "--nemesis disk -- --data x"},
	"disk-slowdown":       {"2", "200", "--nemesis disk --disk-harms slow -- --data x"},
	"disk-targets":        {"one", "all", "--nemesis disk -- --data x"},
	"duplicate-duration":  {"50ms", "1s", "--nemesis duplicate"},
	"duplicate-rate":      {"0.1", "0.9", "--nemesis duplicate"},
	"ideal-delivery":      {"false", "true", "--latency-dist exponential"},
	"jitter":              {"0s", "5ms", ""},
	"key-count":           {"1", "9", registers},
	"kill-duration":       {"50ms", "1s", "--nemesis kill"},
	"kill-process":        {"false", "true", "--nemesis kill -- --data x"},
	"kill-targets":        {"one", "all", "--nemesis kill"},
	"kills-forget":        {"false", "true", "--actions 1s_kill_n1,n2,n3,n4,n5;_1.1s_restart_n1,n2,n3,n4,n5"},
	"latency":             {"1", "50", ""},
	"latency-dist":        {"constant", "uniform", ""},
	"latency-duration":    {"50ms", "1s", "--nemesis latency"},
	"latency-factor":      {"2", "20", "--nemesis latency"},
	"loss-duration":       {"50ms", "1s", "--nemesis loss"},
	"loss-rate":           {"0.1", "0.9", "--nemesis loss"},
	"max-txn-length":      {"1", "9", registers},
	"max-writes-per-key":  {"1", "99", registers},
	"membership-duration": {"50ms", "1s", "lin-kv --nemesis membership"},
	"membership-targets":  {"one", "minority", "lin-kv --nemesis membership"},
	"min-txn-length":      {"1", "4", registers},
	"nemesis":             {"loss", "kill", ""},
	"nemesis-interval":    {"0.2", "1", "--nemesis loss"},
	"node-count":          {"2", "3", ""},
	"official-clients":    {"false", "true", "kafka"},
	"nodes":               {"a,b", "a,b,d", ""},
	"operations":          {"2", "4", ""},
	"p-loss":              {"0", "0.5", ""},
	"partition-duration":  {"50ms", "1s", "--nemesis partition"},
	"partition-shapes":    {"one", "majorities-ring", "--nemesis partition"},
	"pause-duration":      {"50ms", "1s", "--nemesis pause"},
	"pause-targets":       {"one", "all", "--nemesis pause"},
	"pauses":              {"never", "often", ""},
	"preempt":             {"0", "9", ""},
	"rate":                {"5", "50", ""},
	"recovery":            {"1s", "3s", ""},
	"reorder-delay":       {"5ms", "500ms", "--nemesis reorder"},
	"reorder-duration":    {"50ms", "1s", "--nemesis reorder"},
	"reorder-rate":        {"0.1", "0.9", "--nemesis reorder"},
	"same-world":          {"false", "true", "--p-loss 0.2"},
	"seed":                {"1", "2", ""},
	"service-time":        {"0s", "5ms", "--pauses never"},
	"skew-duration":       {"50ms", "1s", "unique-ids --nemesis skew -- --strategy snowflake"},
	"skew-max":            {"1s", "1h", "unique-ids --nemesis skew -- --strategy snowflake"},
	"skew-targets":        {"one", "all", "unique-ids --nemesis skew -- --strategy snowflake"},
	"skip-operations":     {"cas", "write", "lin-kv"},
	"stalls":              {"off", "random", ""},
	"time-limit":          {"1", "2", ""},
	"topology":            {"line", "total", "-- --topology given"},
	"wasm":                {"false", "true", ""},
}

// beyondResults lists the flags that change what a run prints or stores, or that act only on a faulty node. Each has a
// test of its own.
var beyondResults = []string{
	"bin", "crash-model", "log-net-recv", "log-net-send", "log-stderr", "max-work", "no-actor-checks", "order", "pause-modules", "race",
	"lenient", "stop-early", "store-max", "strict", "strict-actors",
}

// With each kind of node, a flag of a run is rejected, or has a warning and no effect, or has an effect and no warning.
func TestEveryFlagOfARunActsOrWarns(t *testing.T) {
	p, flags := eddy(t), flagset.New("")
	cmdline.Declare(flags, new(testbench.Defaults(p.Workloads)))
	flags.VisitAll(func(f *pflag.Flag) {
		probe, known := runProbes[f.Name]
		if known == slices.Contains(beyondResults, f.Name) {
			t.Errorf("--%s needs an entry in either runProbes or beyondResults", f.Name)
		}
		for kind, bin := range map[string]string{"actors": "", "program": "--bin testdata/node", "wasm": "--bin testdata/node --wasm"} {
			if !known || bin != "" && strings.HasPrefix(probe.run, "lin-kv") {
				continue
			}
			t.Run(kind+"/"+f.Name, func(t *testing.T) {
				if testscale.CheckOnly(t); bin != "" {
					testscale.DeepOnly(t)
				}
				a, _, err := resultsOf(t, p, bin, probe.run, "--"+f.Name+"="+probe.a)
				b, warnings, other := resultsOf(t, p, bin, probe.run, "--"+f.Name+"="+probe.b)
				if err = cmp.Or(err, other); err != nil && (bin == "" || strings.HasPrefix(err.Error(), "--bin ")) {
					t.Fatal(err) // A program may reject a flag, but it must load.
				}
				warned := slices.ContainsFunc(warnings, func(text string) bool { return strings.HasPrefix(text, "--"+f.Name+" has no effect") })
				if err == nil && (a != b) == warned {
					t.Errorf("%+v: different results: %v, warnings: %q", probe, a != b, warnings)
				}
			})
		}
	})
}

// resultsOf simulates a run, and returns its messages and its results as text. The error is that of a rejected flag.
func resultsOf(t *testing.T, p *program.Program, bin, run, flag string) (results string, warnings []string, err error) {
	own, ofNodes, _ := strings.Cut(run, "-- ")
	workload := "broadcast"
	if first, rest, _ := strings.Cut(own, " "); own != "" && own[0] != '-' {
		workload, own = first, rest
	}
	if bin != "" {
		ofNodes = workload + " " + ofNodes
	}
	o, nodeArgs, warnings := parsed(t, p, Simulator, strings.Join([]string{workload, everyRun, bin, own, flag, "--", ofNodes}, " "))
	s, err := p.NewSimulation(o, nodeArgs, report.Meta{})
	if err != nil {
		return "", nil, err
	}
	out := s.Run()
	text, err := json.Marshal(out.Results)
	if out.Err != nil || err != nil {
		t.Fatal(out.Err, err)
	}
	return fmt.Sprint(out.Run.Digest, string(text)), warnings, nil
}
