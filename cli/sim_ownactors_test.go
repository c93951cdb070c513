package cli

import (
	"bytes"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/spf13/pflag"

	"eddy/actor/node"
	"eddy/cli/service"
	"eddy/cli/testdata/ownnode/services"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
	"eddy/trace"
	"eddy/workload/echo"
)

// ownNode returns the directory of a program on node.Run, whose argument is a key of [services.Named].
func ownNode(t *testing.T) string {
	t.Helper()
	testscale.CheckOnly(t) // It builds a program for the simulator.
	dir, err := filepath.Abs("testdata/ownnode")
	if err != nil {
		t.Fatal(err)
	}
	ownNodeBuilds[isWASM(t)].Do(func() {
		eddytest.Output(t, "sim echo --node-count 1 --time-limit 1 --seed 1 --no-store --quiet", engineFlag(t), "--bin", dir, "--", "echo")
	})
	return dir
}

// ownNodeBuilds lets one run on each engine fill the caches. Otherwise, parallel tests would all compile the same code.
var ownNodeBuilds = map[bool]*sync.Once{false: {}, true: {}}

// TestAsWebAssembly repeats the tests of a user's own actors on the engine that macOS has. The gate runs the first,
// and the set wide the rest of a sample.
func TestAsWebAssembly(t *testing.T) {
	t.Parallel()
	for i, c := range []struct {
		name   string
		test   func(*testing.T)
		sample bool
	}{
		{"trace changes no run", TestTraceDoesNotChangeARunWithoutPauses, true},
		{"trace changes no reading", TestTraceDoesNotChangeTheReadingsOfTheClock, true},
		{"stamps", TestLogLinesOfAProgramAreStampedDuringTheirCauses, true},
		{"pauses and actors", TestPausesAreNotTheTimeOfActors, true},
		{"states", TestStatesOfAProgramCanBeInspected, true},
		{"report", TestReportSaysWhatTheActorsOfAProgramDid, false},
		{"endless service", TestServiceOfAProgramThatNeverReturnsIsNamed, true},
		{"shards", TestShardsRankAlikeBuiltInAndAsAProgram, false},
		{"identical runs", TestTracedRunsOfAProgramAreIdentical, false},
		{"settings", TestActorSettingsOfAProgramAreChecked, false},
		{"memory limit", TestProgramAboveItsMemoryLimitKeepsRunning, false},
		{"diagram", TestDiagramOfAProgramDoesNotChangeItsRun, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			if !c.sample {
				testscale.DeepOnly(t)
			}
			testscale.WideUnless(t, i == 0)
			c.test(t)
		})
	}
}

// isWASM reports whether the test's programs run as WebAssembly.
func isWASM(t *testing.T) bool {
	return strings.HasPrefix(t.Name(), "TestAsWebAssembly/") || runtime.GOOS != "linux"
}

func engineFlag(t *testing.T) string { return fmt.Sprint("--wasm=", isWASM(t)) }

// ownShell returns a function that runs eddy in a new directory, with BIN standing for [ownNode]. It fails the test if
// the exit status is not the given one.
func ownShell(t *testing.T) func(status int, args string) string {
	bin, run := ownNode(t), eddytest.Shell(t)
	return func(status int, args string) string {
		t.Helper()
		text, got := run("set -f; 'my tools/eddy' " + strings.ReplaceAll(args, "BIN", "'"+bin+"' "+engineFlag(t)))
		if got != status {
			t.Fatalf("eddy %s: exit status %d, want %d\n%s", args, got, status, text)
		}
		return text
	}
}

// ownRun simulates [ownNode], and returns the directory of the run.
func ownRun(t *testing.T, flags, service string) string {
	t.Helper()
	store := t.TempDir()
	eddytest.Output(t, "sim --quiet "+flags, engineFlag(t), "--bin", ownNode(t), "--store", store, "--", service)
	return filepath.Join(store, "latest")
}

func fileOf(t *testing.T, parts ...string) []byte {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(parts...))
	if err != nil || len(text) == 0 {
		t.Fatalf("%d bytes, %v", len(text), err)
	}
	return text
}

func TestShardsRankAlikeBuiltInAndAsAProgram(t *testing.T) {
	t.Parallel()
	bin := ownNode(t)
	builtIn := Service{Workload: echo.New(), Flags: func(*pflag.FlagSet) service.Build {
		return func() (node.Service, error) { return services.Named["echo"], nil }
	}}
	bench := func(seed uint64, more ...string) (ranks []string, rows []map[string]any) {
		file, table := filepath.Join(t.TempDir(), "rows.json"), filepath.Join(t.TempDir(), "table.md")
		args := strings.Fields(fmt.Sprint("bench echo --node-count 1 --concurrency 32 --rate 900 --time-limit 1 --seeds 5 --quiet ",
			"--actor echo:service-time=1ms --vary echo:shards=1,2,8 --seed ", seed))
		if status := Run(slices.Concat(args, []string{"--json", file, "--markdown", table}, more), builtIn); status != 0 {
			t.Fatalf("exit status %d", status)
		}
		ranks = regexp.MustCompile(`(?m)^\| *\d[^|]*\|[^|]*\|`).FindAllString(string(fileOf(t, table)), -1) // with the number of shards
		return ranks, decoded[struct{ Rows []map[string]any }](t, string(fileOf(t, file))).Rows
	}
	for seed := range testscale.Sweep(1, 1, 1, 10) {
		wantRanks, want := bench(1 + 5*seed)
		gotRanks, got := bench(1+5*seed, engineFlag(t), "--bin", bin, "--", "echo")
		if len(wantRanks) != 3 || !slices.Equal(gotRanks, wantRanks) || want[2]["echo:shards"] != "1" {
			t.Fatalf("seed %d: the ranks are %q, but %q built in", seed, gotRanks, wantRanks)
		}
		for i := range want {
			for _, key := range []string{"request_median_ms", "request_p99_ms"} {
				if a, b := got[i][key].(float64), want[i][key].(float64); b < 1 || math.Abs(a/b-1) > 0.05 {
					t.Errorf("seed %d, row %d: %s is %v, but %v built in", seed, i, key, a, b)
				}
			}
		}
	}
}

const faultySet = "g-set --node-count 3 --rate 50 --time-limit 3 --recovery 2s --latency 20 --latency-dist exponential " +
	"--nemesis partition,pause,skew --nemesis-interval 1"

func TestTracedRunsOfAProgramAreIdentical(t *testing.T) {
	t.Parallel()
	for seed := range testscale.Sweep(1, 2, 2, 30) {
		flags := fmt.Sprint(faultySet, " --trace full --seed ", seed+1)
		first, second := ownRun(t, flags, "unruly"), ownRun(t, flags, "unruly")
		for _, name := range []string{"history.jsonl", "messages.jsonl", "node-logs/n0.log", "node-logs/n2.log"} {
			if !bytes.Equal(fileOf(t, first, name), fileOf(t, second, name)) {
				t.Errorf("seed %d: the two %s differ", seed+1, name)
			}
		}
	}
}

// The service unruly depends on the order of its maps and on package rand, which a trace must not disturb either. It
// also logs, so a trace stamps its lines.
func TestTraceDoesNotChangeARunWithoutPauses(t *testing.T) {
	t.Parallel()
	for seed := range testscale.Sweep(1, 2, 2, 30) {
		flags := fmt.Sprint(faultySet, " --pauses never --seed ", seed+1)
		if seed%2 == 1 {
			flags += " --actor set:service-time=1ms"
		}
		want := fileOf(t, ownRun(t, flags, "unruly"), "history.jsonl")
		for _, traced := range []string{" --trace full", " --trace messages", " --trace full --trace-sample 3"} {
			if !bytes.Equal(fileOf(t, ownRun(t, flags+traced, "unruly"), "history.jsonl"), want) {
				t.Errorf("seed %d:%s changes the history", seed+1, traced)
			}
		}
	}
}

// A traced program collects garbage at other times, logs more lines, and reads the clock for its records. Requests pile
// up while the nemesis pauses the node, so that one step has many runnable goroutines and allocates up to 24 MiB.
func TestTraceDoesNotChangeTheReadingsOfTheClock(t *testing.T) {
	t.Parallel()
	const load = "unique-ids --node-count 1 --concurrency 16 --rate 200 --time-limit 2 --latency 5 " +
		"--nemesis pause --nemesis-interval 0.3 --pauses never"

	for _, service := range []string{"ids-allocating-little", "ids-allocating-much", "ids-reading-often"} {
		for seed := range testscale.Sweep(1, 1, 1, 10) {
			flags := fmt.Sprint(load, " --seed ", seed)
			want := fileOf(t, ownRun(t, flags, service), "history.jsonl")
			if ids := bytes.Count(want, []byte("n0[")); ids < 100 {
				t.Fatalf("%s, seed %d: the history has %d IDs, want at least 100", service, seed, ids)
			}

			for _, mode := range []string{"full", "messages"} {
				got := fileOf(t, ownRun(t, flags+" --trace "+mode, service), "history.jsonl")
				if !bytes.Equal(got, want) {
					t.Errorf("%s, seed %d: --trace %s changes the history", service, seed, mode)
				}
			}
		}
	}
}

func TestLogLinesOfAProgramAreStampedDuringTheirCauses(t *testing.T) {
	t.Parallel()
	type entry struct {
		Time                           int64
		Level, Event, Actor, ID, Cause string
		Eddy                           string
		Took                           int64 `json:"took_ns"`
		Paused                         int64 `json:"paused_ns"`
	}
	for _, flags := range []string{"--pauses never", "--pauses often --actor set:service-time=1ms"} {
		dir := ownRun(t, faultySet+" --seed 1 --trace full "+flags, "unruly")

		var stamped []entry
		records := make(map[string]entry)
		for text := range strings.Lines(string(fileOf(t, dir, "node-logs", "n0.log"))) {
			e := decoded[entry](t, text)
			if e.Eddy != "" {
				stamped = append(stamped, e)
			} else if strings.HasPrefix(e.Actor, "set/") {
				records[e.ID] = e
			}
		}
		if len(stamped) == 0 {
			t.Fatalf("%s: no line is stamped", flags)
		}

		for _, line := range stamped {
			cause := records[line.Cause]
			if line.Level != "warn" || line.Cause == "" || line.Actor != cause.Actor {
				t.Fatalf("%s: the line %+v has the cause %+v", flags, line, cause)
			}
			if line.Time < cause.Time || line.Time > cause.Time+cause.Took+cause.Paused {
				t.Fatalf("%s: the line %+v is not within its cause %+v", flags, line, cause)
			}
		}
	}
}

func TestStampsDoNotStopTheClockOfALoopThatLogs(t *testing.T) {
	t.Parallel()
	if isWASM(t) {
		t.Skip("reading the clock takes no time in WebAssembly without pauses")
	}

	lines := func(trace string) int {
		dir := ownRun(t, "echo --node-count 1 --time-limit 1 --seed 1 --pauses never --trace "+trace, "polling")
		return bytes.Count(fileOf(t, dir, "node-logs", "n0.log"), []byte("still waiting"))
	}
	untraced := lines("off")
	if traced := lines("full"); traced > 2*untraced {
		t.Errorf("the loop logs %d lines with a trace, and %d without", traced, untraced)
	}
}

func TestPausesAreNotTheTimeOfActors(t *testing.T) {
	t.Parallel()
	const flags = "echo --node-count 1 --concurrency 16 --rate 100 --time-limit 3 --seed 1 --trace full --pauses often"
	for _, c := range []struct {
		service, flags string
		took           time.Duration
	}{
		{"echo", "", 0}, {"sleeping", "", 5 * time.Millisecond}, {"echo", " --actor echo:service-time=4ms", 4 * time.Millisecond},
		{"echo", " --service-time 2ms", 0},
	} {
		if c.service == "sleeping" && isWASM(t) {
			continue // A sleep that overlaps any pause counts as paused there.
		}
		dir := ownRun(t, flags+c.flags, c.service)
		run, err := trace.Open(dir)
		if err != nil {
			t.Fatal(err)
		}
		var paused, waited time.Duration
		if _, err = run.Records(func(e *trace.Record) error {
			want := time.Duration(0)
			if e.Actor == "echo/0" && e.Handled() {
				want = c.took
			}
			if e.Took != want || e.Waited > 16*c.took { // A request waits only for those of the other clients.
				t.Errorf("%s%s: got %s, want a handler that took %v and waited at most %v",
					c.service, c.flags, e.Raw, want, 16*c.took)
			}
			paused, waited = paused+e.Paused+e.PausedWaiting, waited+e.Waited
			return nil
		}); err != nil {
			t.Fatal(err)
		}
		if paused < 200*time.Millisecond || waited < 20*c.took {
			t.Errorf("%s%s: the records were paused for %v, and waited for %v", c.service, c.flags, paused, waited)
		}
		if c.took == 0 && c.flags == "" {
			eddytest.ExpectMatches(t, eddytest.Output(t, "trace", dir), `No actor is a bottleneck`)
			eddytest.ExpectMatches(t, eddytest.Output(t, "trace --actor echo/0", dir), `paused [\d.]+ ms`)
			slowest := decoded[struct {
				Requests []struct {
					Latency time.Duration            `json:"latency_ns"`
					Parts   map[string]time.Duration `json:"parts_ns"`
				}
			}](t, eddytest.Output(t, "trace --slowest 20 --json", dir))
			for _, r := range slowest.Requests {
				if r.Parts["pause"] < r.Latency*99/100 || len(slowest.Requests) != 20 {
					t.Errorf("the parts of %v are %v", r.Latency, r.Parts)
				}
			}
		}
	}
}

func TestPausesAreNotTheTimeOfTheNetwork(t *testing.T) {
	t.Parallel()
	dir := ownRun(t, "g-set --node-count 2 --rate 20 --time-limit 1 --recovery 1s --latency 0 --seed 1 --trace full", "set")
	var all string
	for _, of := range []string{"0", "1", "2", "3", "n0/5", "n0/6", "n0/7", "n0/8", "n0/9", "n0/10"} {
		all += eddytest.Output(t, "trace --follow "+of, dir)
	}
	eddytest.ExpectMatches(t, all, `including the simulator's pauses`, `stdin n0/\d+ merge from n0 paused`)
	eddytest.ExpectNone(t, all, `in flight`)
}

func TestActorSettingsOfAProgramAreChecked(t *testing.T) {
	t.Parallel()
	eddy := ownShell(t)
	const run = "echo --bin BIN --node-count 1 --time-limit 1 --seed 1 --quiet "
	eddytest.ExpectMatches(t, eddy(2, "sim "+run+"--actor ecco:mailbox=1 -- echo"), `matched no actor on any node\. The actors are: echo/0, rpc, stdout `)
	eddytest.ExpectMatches(t, eddy(2, "sim "+run+"--actor rpc:shards=2 -- echo"), `matched no group of shards`)
	eddytest.ExpectMatches(t, eddy(2, "sim "+run+"--actor echo:shards=3 -- fixed"), `number of shards of echo is fixed: its data is stored by shard`)
	eddytest.ExpectMatches(t, eddy(2, "bench "+run+"--vary echo:shards=2,3 -- fixed"), `number of shards of echo is fixed`)
	eddy(0, "sim "+run+"--actor echo:on-demand,shards=3 -- echo")
	seeds := eddy(0, "bench "+run+"--seeds 1 --vary echo:mailbox=2,64 --csv b.csv -- echo >/dev/null && cat b-seeds.csv")
	eddytest.ExpectMatches(t, seeds, `64,\S*,echo:mailbox=64`) // This marks the default.
	eddytest.ExpectNone(t, seeds, `echo:mailbox=2`)
	eddytest.ExpectMatches(t, eddy(0, "bench "+run+"--seeds 1 --goal 'throughput, p99 < 20ms' --actor echo:service-time=10ms -- echo"),
		`actor echo/0, which was busy`)
}

func TestProgramAboveItsMemoryLimitKeepsRunning(t *testing.T) {
	t.Parallel()
	ownShell(t)(0, "sim echo --bin BIN --node-count 1 --time-limit 1 --seed 1 --quiet -- limited")
}

func TestReportSaysWhatTheActorsOfAProgramDid(t *testing.T) {
	t.Parallel()
	eddy := ownShell(t)
	const run = "sim echo --bin BIN --node-count 1 --time-limit 1 --rate 20 --seed 1 --quiet "
	text := eddy(1, run+"-- panicking")
	eddytest.ExpectMatches(t, text, `INVALID: actor echo/0 on n0 panicked at services.go:\d+ \(the third request\)`)
	eddytest.ExpectMatches(t, text, `What the actors did \d+ panics at services.go:\d+ \(the third request\): \d+ in echo/0 on n0 from .* \d+ restarts`)
	eddytest.ExpectNone(t, text, `The runtime warned`)
	eddytest.ExpectMatches(t, eddy(0, run+"--seeds 2 --lenient -- panicking"),
		`panicked, restarted or rejected messages in 2 of 2 seeds`)
	eddytest.ExpectMatches(t, eddy(0, "sim g-set --bin BIN --node-count 1 --time-limit 1 --recovery 1s --rate 500 --concurrency 16 --seed 1 --quiet "+
		"--actor set:service-time=5ms,mailbox=1,overflow=reject -- set"), `What the actors did Full mailboxes rejected or dropped [\d,]+ messages: \d+ in set/`)
}

func TestServiceOfAProgramThatNeverReturnsIsNamed(t *testing.T) {
	t.Parallel()
	text := ownShell(t)(2, "sim echo --bin BIN --node-count 1 --time-limit 1 --seed 1 --quiet -- endless")
	eddytest.ExpectMatches(t, text, `the service has not returned \(error: select \(no cases\) at [^\n]*services.go:\d+`)
	eddytest.ExpectNone(t, text, `/proc/`)
}

func TestWatchdogOfAProgramCanBeSwitchedOff(t *testing.T) {
	testscale.WideOnly(t)
	// Not parallel, because it sets an environment variable.
	eddy := ownShell(t)
	t.Setenv("EDDY_WATCHDOG", "off")
	text := eddy(2, "sim echo --bin BIN --node-count 1 --time-limit 1 --seed 1 --quiet -- endless")
	eddytest.ExpectMatches(t, text, `init`)
	eddytest.ExpectNone(t, text, `the service has not returned`)
}

func TestPrintedCommandsOfAProgramKeepTheTrace(t *testing.T) {
	testscale.WideOnly(t)
	t.Parallel()
	bin, run := ownNode(t), eddytest.Shell(t)
	text, status := run("'my tools/eddy' sim g-set --bin '" + bin + "' --node-count 2 --time-limit 1 --recovery 1s --actions '0s cut n0 n1' " +
		"--p-loss 1 --seeds 2 --seed 1 --quiet --trace full --trace-body 99 -- set")
	commands := regexp.MustCompile(`'my tools/eddy' sim .*`).FindAllString(text, -1)
	if status != 1 || len(commands) < 2 {
		t.Fatalf("exit status %d\n%s", status, text)
	}
	for _, command := range commands {
		if text, status := run(command + " >/dev/null; s=$?; 'my tools/eddy' trace --type partner; exit $s"); status != 1 ||
			!strings.Contains(command, "--trace full --trace-body 99") || !strings.Contains(text, "partner: none -> n") {
			t.Errorf("%s: exit status %d\n%s", command, status, text)
		}
	}
}

func TestDiagramOfAProgramDoesNotChangeItsRun(t *testing.T) {
	t.Parallel()
	const flags = "g-set --node-count 2 --time-limit 1 --recovery 1s --seed 1 --pauses "
	for pauses, traced := range map[string]bool{"often": false, "never": true} {
		plain, drawn := ownRun(t, flags+pauses, "set"), ownRun(t, flags+pauses+" --html "+filepath.Join(t.TempDir(), "run.html"), "set")
		log, _ := os.ReadFile(filepath.Join(drawn, "node-logs/n0.log"))
		if !bytes.Equal(fileOf(t, plain, "history.jsonl"), fileOf(t, drawn, "history.jsonl")) || (len(log) > 0) != traced {
			t.Errorf("--pauses %s: the histories differ, or the log has %d bytes", pauses, len(log))
		}
	}
}

func TestStatesOfAProgramCanBeInspected(t *testing.T) {
	t.Parallel()
	eddy := ownShell(t)
	eddy(0, "sim g-set --bin BIN --node-count 2 --time-limit 2 --recovery 2s --seed 1 --quiet --trace full --actions '0.1s kill n1; 0.5s restart n1' --kills-forget -- set")
	eddytest.ExpectMatches(t, eddy(0, "trace --state n0,n1 --at 0.3s"), `n0 at 0.300 s .*set/2 .*ticks \d.*n1 at 0.300 s .*It has no actors`)
	eddytest.ExpectMatches(t, eddy(0, "trace --state n0 --growth"), `set/0 .* held`)
	learned := regexp.MustCompile(`(set/\d) +\+value (\d+) +because of (n1\.1:\S+)`).FindStringSubmatch(eddy(0, "trace --node n1 --type learned"))
	if learned == nil {
		t.Fatal("the second incarnation of n1 learned nothing")
	}
	eddytest.ExpectMatches(t, eddy(0, "trace --state n1 --at "+learned[3]), learned[1]+` handles services.message `+learned[3]+`.* held.*\b`+learned[2]+`\b`)
	eddytest.ExpectMatches(t, eddy(2, "trace --state n1 --at n1:9.999"), `no actor of n1 has handled`)
}

// The run is long enough for several garbage collections, which the inspection must not move.
func TestStateAroundALateMessageOfAProgramCanBeInspected(t *testing.T) {
	t.Parallel()
	testscale.CheckOnly(t) // It builds a program for the simulator.
	store := t.TempDir()
	dir := filepath.Join(store, "latest")
	eddytest.Output(t, "sim g-set --bin ../examples/gset --node-count 3 --rate 100 --time-limit 20 --latency 20 --seed 1 --trace full --quiet --store", store)
	ids := regexp.MustCompile(`because of (\S+)`).FindAllStringSubmatch(eddytest.Output(t, "trace --list 0 --node n0 --type learned", dir), -1)
	for _, id := range []string{ids[0][1], ids[len(ids)-1][1]} {
		eddytest.ExpectMatches(t, eddytest.Output(t, "trace --state n0 --at", id, dir), `set handles \S+ `+id)
	}
}

func TestProgramWithoutActorsSaysSoOnlyIfAsked(t *testing.T) {
	t.Parallel()
	eddy := ownShell(t)
	flood, err := filepath.Abs(floodNode)
	if err != nil {
		t.Fatal(err)
	}

	const why = "not built on Eddy"
	for _, bin := range []string{"'" + flood + "'", "'" + flood + "' --wasm"} {
		run := "sim broadcast --node-count 2 --time-limit 1 --seed 1 --quiet --pauses never --bin " + bin
		eddytest.ExpectNone(t, eddy(0, run+" --html run.html"), `--trace|`+why)
		text := eddy(0, run+" --trace full")
		eddytest.ExpectNone(t, text, `(?s)--trace records.*--trace records`)
		eddytest.ExpectMatches(t, text, `warning: --trace records only the network's messages for .+: it [^.]*`+why)
		eddytest.ExpectMatches(t, eddy(2, "trace --state n0"), `--state cannot inspect .+: it [^.]*`+why)
		eddytest.ExpectMatches(t, eddy(2, run+" --actor a:mailbox=1"),
			`--actor cannot be used with --bin .+: it [^.]*`+why)
	}
}

func TestNodesThatHaveExitedAreNotSaidToHaveNoActors(t *testing.T) {
	t.Parallel()
	report := ownShell(t)(1, "sim echo --bin BIN --node-count 1 --rate 30 --time-limit 1 --seed 1 --pauses never --trace full --quiet -- crashing")
	if strings.Contains(report, "found no actors") || !strings.Contains(report, "exited") {
		t.Errorf("want an exit, and no warning about actors:\n%s", report)
	}
}

// A power cut undoes the creation of a file unless its directory has been synced.
func TestJournalSurvivesPowerCutsAsWebAssembly(t *testing.T) {
	testscale.CheckOnly(t) // It builds a program for the simulator.
	t.Parallel()
	const flags = "sim g-set --wasm --node-count 1 --rate 2 --time-limit 5 --nemesis kill --nemesis-interval 1 " +
		"--pauses never --seed 6 --no-store --bin ./testdata/ownnode -- durable"
	if report := eddytest.Output(t, flags); strings.Contains(report, "path_link") {
		t.Errorf("the journal has made a call that the simulator does not implement:\n%s", report)
	}
}
