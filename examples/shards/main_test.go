package main

import (
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"eddy/internal/test/testscale"
	"eddy/simtest"
	"eddy/testbench"
	"eddy/workload/kafka"
)

// runMain is the environment variable that makes the test binary behave as the command.
const runMain = "SHARDS_RUN_MAIN"

func TestMain(m *testing.M) {
	if os.Getenv(runMain) != "" {
		main()
		return
	}
	os.Exit(m.Run())
}

// command runs the program in a directory, and checks its exit status and that its output matches the patterns. A space
// in a pattern stands for any white space.
func command(t *testing.T, dir, args string, status int, patterns ...string) {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(self, strings.Fields(args)...)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), runMain+"=1")
	output, _ := cmd.CombinedOutput()
	if got := cmd.ProcessState.ExitCode(); got != status {
		t.Errorf("%s: exit status %d, want %d\n%s", args, got, status, output)
	}
	for _, pattern := range patterns {
		if !regexp.MustCompile(strings.ReplaceAll(pattern, " ", `\s+`)).Match(output) {
			t.Errorf("%s: the output does not match %s\n%s", args, pattern, output)
		}
	}
}

func TestValidWithAnyNumberOfShards(t *testing.T) {
	for _, shards := range []int{1, 3, 16} {
		t.Run(fmt.Sprint(shards), func(t *testing.T) {
			simtest.Run(t, simtest.Cluster{
				Service:      serve,
				Workload:     kafka.New(),
				Nodes:        1,
				Rate:         500,
				TimeLimit:    time.Second,
				Seeds:        6,
				Stalls:       simtest.StallsOn,
				StrictActors: true,
				Options: func(o *testbench.Options) {
					o.Concurrency = "4"
					o.Overrides = []string{fmt.Sprint("log:shards=", shards)}
				},
			})
		})
	}
}

const skewed = " --node-count 1 --concurrency 16 --max-writes-per-key 100000 --quiet "

func TestBenchKeepsFourShardsAndNamesTheBusyOne(t *testing.T) {
	testscale.WideOnly(t)
	tasks, err := os.ReadFile("../../Taskfile.yml")
	args := regexp.MustCompile(`go run .*\./examples/shards bench (.*) \{\{`).FindSubmatch(tasks)
	if args == nil {
		t.Fatal("the task bench-shards is missing:", err)
	}
	dir := t.TempDir()
	command(t, dir, "bench "+string(args[1]), 0, `Use shards=4`)

	// Half of the sends go to one key, so eight shards are no better than four.
	withEight := "bench " + strings.Replace(string(args[1]), "shards=1,2,4", "shards=1,2,4,8", 1)
	want := []string{`shards=4 beats shards=2: `, `Keep\s+shards=4\s+for\s+log,\s+which\s+is\s+the\s+default`, `log/\* \d+ %`, `shards=4: n0 log/\d is much busier`}
	command(t, dir, withEight+" --csv stored.csv", 0, want...)
	command(t, dir, withEight+" --seeds 32", 0, want...)
	command(t, dir, "bench stored.csv", 0, want...)
	command(t, dir, "bench --rate 100 --time-limit 1 --seeds 2 --vary log:shards=1,2"+skewed, 0, `Simulated handlers take no time, so add --actor 'log:service-time`)
}

func TestSimulatedCapacityFollowsTheServiceTime(t *testing.T) {
	testscale.CheckOnly(t)
	const search = "bench --goal throughput,p99<200ms --seeds 2 --time-limit 5" + skewed
	dir := t.TempDir()
	// A shard handles 100 messages a second. Every operation needs one, and a poll that commits needs two.
	command(t, dir, search+"--actor log:service-time=10ms --vary log:shards=1,4", 0, `Use shards=4`,
		`(?m)^\S+ 1 [4-9]\d(\.\d)? `, `shards=1: limited by the node's actor log/0`)
	command(t, dir, search+"--vary log:shards=1,4", 2, `--goal throughput needs actors that take time`)
}

func TestToolsFoldTheGroup(t *testing.T) {
	testscale.CheckOnly(t)
	dir := t.TempDir()
	command(t, dir, "sim --seed 1 --rate 500 --time-limit 2 --trace full --actor log:shards=8"+skewed, 0)
	command(t, dir, "trace", 0, `(?m)^\s*log/\* 8 `, `n0 log/\d is much busier than the rest of log/\*`)
	command(t, dir, "trace --state n0 --at 1s --actor log", 0, `log/0`, `log/7`)
	command(t, dir, "top", 0, `n0 log/\* 8 `, `n0 log/\d is much busier than the rest of log/\*`)
}

func TestProcessesAreValidAndReplay(t *testing.T) {
	testscale.CheckOnly(t)
	for _, shards := range []int{1, 3, 16} {
		dir := t.TempDir()
		command(t, dir, fmt.Sprint("test --challenge 5a --engine builtin --time-limit 2 --recovery 1s --actor log:shards=", shards), 0)
		command(t, dir, "replay", 0)
	}
}

func TestWrongSettingsAreErrors(t *testing.T) {
	testscale.CheckOnly(t)
	dir := t.TempDir()
	for setting, want := range map[string]string{
		"log:shards=0":      "from 1 to 256",
		"log:shards=257":    "from 1 to 256",
		"log:shards=many":   "from 1 to 256",
		"log/*:shards=2":    "matched no group of shards",
		"handlers:shards=2": "matched no group of shards",
		"lag:mailbox=2":     "matched no actor",
	} {
		command(t, dir, "sim --seed 1 --time-limit 1 --no-store --actor "+setting+skewed, 2, want)
	}
	command(t, dir, "test --engine builtin --time-limit 2 --recovery 1s --actor log/*:shards=2"+skewed, 2, "matched no group of shards")
}
