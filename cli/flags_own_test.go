package cli

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/spf13/pflag"

	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/playcmd"
	"eddy/internal/cli/program"
	"eddy/internal/cli/workers"
	"eddy/internal/show/play"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
)

const smallCluster = " --node-count 3 --time-limit 2 --seed 1 --quiet "

// flagCommand is a command whose output depends on --interval. SHORT, LONG and NEVER stand for the flag's values.
type flagCommand struct {
	line  string
	shows string // a pattern that the output matches if the flag has had its effect
}

// flagCommands run in this order and in one directory, because some read the files of others.
var flagCommands = []flagCommand{
	{"sim" + smallCluster + "--no-store", `broadcast: valid`},
	{"bench" + smallCluster + "--seeds 3 --vary interval=SHORT,LONG --csv rows.csv", `Use interval=`},
	{"bench" + smallCluster + "--seeds 2 --config --interval=LONG --config=", `Use --interval`},
	{"bench" + smallCluster + "--seeds 2 --vary latency=0,50", `Only the conditions vary`},
	{"bench" + smallCluster + "--seeds 2 --vary interval=NEVER,SHORT,LONG " +
		"--goal messages-per-op,max<1s", `met .* missed`},
	{"bench --replay rows.csv --quiet", `Use interval=`},
	{"glomers --only 3b,3c --seeds 1 --quiet", `3c`},
}

// furtherFlagCommands take longer, or use only one value of the flag.
var furtherFlagCommands = []flagCommand{
	{"sim" + smallCluster + "--store store -- --interval=LONG", `broadcast: valid`},
	{"trace store/latest --state n0 --at 3s", `rounds`},
	{"sim" + smallCluster + "--store store --seeds 3 -- --interval=NEVER", `lost`},
	{"cause store/latest", `Inevitable from the start`},
	{"bench --seed 1 --quiet --seeds 1 --node-count 2 --time-limit 1 --vary interval=SHORT,LONG " +
		"--actor set:service-time=20ms --goal throughput,p99<200ms", `ops/s`},
	{"bench" + smallCluster + "--seeds 3 --config --interval=SHORT --config --interval=LONG --config= " +
		"--on embedded", `Use --interval`},
}

// varyingText matches the parts of an output that depend on real time.
var varyingText = regexp.MustCompile(`\d{8}T[\d.]+\S*`)

// warningLine matches a warning on stderr.
var warningLine = regexp.MustCompile(`(?m)^warning: .*\n`)

// runForm runs a command of the program whose service has the named form, and returns all that it prints.
func runForm(t *testing.T, form, dir, line string) (output string, status int) {
	t.Helper()
	stdout, stderr, status := runFormApart(t, form, dir, line)
	return stdout + stderr, status
}

// runFormApart is like runForm, but returns the two streams separately.
func runFormApart(t *testing.T, form, dir, line string) (stdout, stderr string, status int) {
	t.Helper()
	values := flagValues[cmp.Or(flagForms[form].reference, "local")]
	line = strings.NewReplacer("SHORT", values[0], "LONG", values[1], "NEVER", values[2]).Replace(line)

	command := eddytest.Command(t, strings.Fields(line)...)
	command.Dir = dir
	command.Env = append(os.Environ(), projectVariable+"=flags "+form, "GOMAXPROCS=4", "GORACE=atexit_sleep_ms=0")
	stdout, stderr, status = eddytest.Finish(t, command)
	return varyingText.ReplaceAllString(stdout, "…"), stderr, status
}

func TestEveryFormOfAFlagGivesTheResultsOfALocalVariable(t *testing.T) {
	t.Parallel()
	expectResultsOfLocalVariables(t, flagCommands)
}

func TestEveryFormOfAFlagGivesTheResultsOfALocalVariableInRerunsAndOnWorkers(t *testing.T) {
	t.Parallel()
	testscale.WideOnly(t)
	expectResultsOfLocalVariables(t, furtherFlagCommands)
}

func expectResultsOfLocalVariables(t *testing.T, commands []flagCommand) {
	outputs := func(t *testing.T, form string) (all []string) {
		dir := t.TempDir()
		for _, c := range commands {
			// Apart from its warnings, stderr depends on the machine: it has the progress of a slow command, and a
			// notice if the NATS server is not in the cache yet.
			stdout, stderr, status := runFormApart(t, form, dir, c.line)
			warnings := strings.Join(warningLine.FindAllString(stderr, -1), "")
			all = append(all, fmt.Sprintf("%s%sstatus %d", stdout, warnings, status))
		}
		return all
	}

	names := slices.DeleteFunc(slices.Sorted(maps.Keys(flagForms)), func(name string) bool {
		return flagForms[name].reference == "" || flagForms[name].reference == name
	})
	references := make(map[string][]string)
	for _, name := range testscale.Cases(names, 3) {
		reference := flagForms[name].reference
		if references[reference] == nil {
			references[reference] = outputs(t, reference)
			for i, c := range commands {
				eddytest.ExpectMatches(t, references[reference][i], c.shows, `status [01]$`)
			}
		}

		want := references[reference]
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for i, got := range outputs(t, name) {
				if got != want[i] {
					t.Errorf("%s prints\n%s\nbut with a local variable\n%s", commands[i].line, got, want[i])
				}
			}
		})
	}
}

func TestFlagThatHidesItsValueGetsAWarningIfRunsDiffer(t *testing.T) {
	t.Parallel()
	testscale.CheckOnly(t) // It takes seconds.
	const (
		bench   = "bench" + smallCluster + "--seeds 2 "
		warning = `Caution: Eddy cannot reset --interval between runs.*?or run the nodes with --bin\. `
	)
	oneLine := func(text string) string { return strings.Join(strings.Fields(text), " ") }
	for _, form := range []string{"Func", "Func of package flag", "Func in a local set"} {
		t.Run(form, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			for line, warnings := range map[string]int{
				"sim" + smallCluster + "--no-store -- --interval=LONG": 0,
				bench + "--vary latency=0,50 -- --interval=LONG":       0,
				bench + "--vary mailbox=64,128 -- --interval=LONG":     0,
				bench + "--vary interval=SHORT,LONG":                   1,
			} {
				want, _ := runForm(t, "local", dir, line)
				got, _ := runForm(t, form, dir, line)
				want = oneLine(want)
				got = oneLine(got)
				if n := len(regexp.MustCompile(warning).FindAllString(got, -1)); n != warnings {
					t.Errorf("%s has %d warnings, want %d:\n%s", line, n, warnings, got)
				}
				if got = regexp.MustCompile(warning).ReplaceAllString(got, ""); got != want {
					t.Errorf("%s prints\n%s\nbut with a local variable\n%s", line, got, want)
				}
			}

			for _, line := range []string{
				bench + "--config= --config --interval=LONG",
				bench + "--config --interval=LONG --config=",
				"glomers --only 3b,3c --seeds 0 --quiet",
			} {
				got, status := runForm(t, form, dir, line)
				eddytest.ExpectMatches(t, got, `(Caution|warning): Eddy cannot reset --interval`, `rank|3c`)
				if status == 2 {
					t.Errorf("%s could not run:\n%s", line, got)
				}
			}
		})
	}
}

func TestFlagThatShowsTheValueOfAnotherRunIsRejected(t *testing.T) {
	t.Parallel()
	got, status := runForm(t, "growing Value", t.TempDir(), "bench"+smallCluster+"--config= --config --interval=LONG")
	eddytest.ExpectMatches(t, got, `--interval keeps its value in a package-level variable`, `Give the flag to every run`)
	eddytest.ExpectNone(t, got, `rank`)
	if status != 2 {
		t.Errorf("the exit status is %d, want 2", status)
	}
}

func TestBenchmarkWarnsIfRowsWithDifferentFlagsHaveEqualRuns(t *testing.T) {
	t.Parallel()
	const bench = "bench" + smallCluster + "--seeds 2 "
	for _, c := range []struct {
		form, line string
		warns      bool
	}{
		{"conditional copy", bench + "--config= --config --interval=LONG", true},
		{"local", bench + "--config= --config --interval=LONG", false},
		{"local", bench + "--vary interval=SHORT,LONG --vary mailbox=64,128", false},
	} {
		got, _ := runForm(t, c.form, t.TempDir(), c.line)
		eddytest.ExpectMatches(t, got, `rank`)
		got = strings.Join(strings.Fields(got), " ")
		const warning = "Caution: the nodes sent exactly the same messages with no flags as with --interval=2s."
		if strings.Contains(got, "exactly the same") != c.warns || strings.Contains(got, warning) != c.warns {
			t.Errorf("%s, %s: want a warning: %v; got\n%s", c.form, c.line, c.warns, got)
		}
	}
}

func TestProcessesGetAFlagThatCannotBeReset(t *testing.T) {
	t.Parallel()
	testscale.CheckOnly(t) // It takes several seconds.
	line := "bench --engine builtin --node-count 2 --time-limit 1 --recovery 1s --seeds 1 --quiet " +
		"--config --interval=SHORT --config="
	got, _ := runForm(t, "Func", t.TempDir(), line)
	eddytest.ExpectMatches(t, got, `rank`)
	eddytest.ExpectNone(t, got, `package-level`)
}

func programWithFlag(t *testing.T, declare flagDeclaration) *program.Program {
	t.Helper()
	p, err := newProgram([]Service{flagForm{declare: declare}.service()}, "")
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func TestWorkerGivesConcurrentSweepsTheirOwnFlags(t *testing.T) {
	t.Parallel()
	const seeds = 4
	sweeps := [][][]string{{{"--interval=100ms"}, nil}, {{"--interval=2s"}}, {{"--interval=1s"}, {"--interval=100ms"}}}
	results := func(p *program.Program) [][]string {
		all := make([][]string, len(sweeps))
		preparer, commands := workers.Preparer{Program: p}, workers.Commands{Program: p}
		var running sync.WaitGroup
		for i, rows := range sweeps {
			work := workers.Work{First: 1, Seeds: seeds}
			for _, args := range rows {
				work.Runs = append(work.Runs, cmdline.Arguments(eddytest.ShortOptions("broadcast", 3), args))
			}
			text, _ := json.Marshal(work)
			jobs, err := preparer.Jobs(text)
			if err != nil {
				t.Fatal(err)
			}

			all[i] = make([]string, seeds*len(rows))
			for job := range all[i] {
				running.Go(func() { all[i][job] = string(jobs.Do(job)) })
			}

			node := fmt.Sprintf(`{"workload":"broadcast","args":["--interval=%dh"]}`, i+1)
			if _, err := commands.Command(json.RawMessage(node), t.TempDir()); err != nil {
				t.Error(err)
			}
		}
		running.Wait()
		return all
	}

	want := results(programWithFlag(t, declaredLocally(declareDuration)))
	got := results(programWithFlag(t, declaredOnce(declareDuration)))
	if want[0][0] == want[1][0] {
		t.Fatalf("the interval has no effect: %s", want[0][0])
	}
	for i := range sweeps {
		if !slices.Equal(got[i], want[i]) {
			t.Errorf("sweep %v gives\n%v\nbut with a local variable\n%v", sweeps[i], got[i], want[i])
		}
	}
}

// lookAt returns the request with which the page shows a node of a small cluster.
func lookAt(at time.Duration, nodeArgs ...string) play.Request {
	flags := map[string]string{"node-count": "3", "time-limit": "4"}
	scene := play.Scene{Version: play.Version, Workload: "broadcast", Flags: flags, Args: nodeArgs}
	return play.Request{Do: play.DoLook, Scene: scene, Seed: 1, Node: "n0", At: new(int64(at))}
}

// The test is not parallel, because another command in this process would clear the record of the flag.
func TestPausedRunOfThePageReportsAFlagThatCannotBeReset(t *testing.T) {
	b := playcmd.Bench(programWithFlag(t, declareGrowing), playcmd.Opened{})
	defer b.Close()
	eddytest.Ask[play.NodeView](t, b, lookAt(time.Second))
	eddytest.Ask[play.NodeView](t, b, lookAt(time.Second, "--interval=2s"))

	request, _ := json.Marshal(lookAt(2 * time.Second))
	eddytest.ExpectMatches(t, string(b.Answer(request)), `^{"error":"--interval keeps its value`)
}

func TestPausedRunOfThePageKeepsItsFlagsDuringOtherRuns(t *testing.T) {
	t.Parallel()
	outputs := func(p *program.Program) (all []string) {
		b := playcmd.Bench(p, playcmd.Opened{})
		defer b.Close()
		for _, at := range []time.Duration{time.Second, 3 * time.Second} {
			for _, args := range [][]string{{"--interval=100ms"}, nil} {
				all = append(all, fmt.Sprint(eddytest.Ask[play.NodeView](t, b, lookAt(at, args...)).Actors))
			}
		}
		return all
	}

	want := outputs(programWithFlag(t, declaredLocally(declareDuration)))
	got := outputs(programWithFlag(t, declaredOnce(declareDuration)))
	if want[2] == want[3] {
		t.Fatalf("the interval has no effect: %s", want[2])
	}
	if !slices.Equal(got, want) {
		t.Errorf("the page shows\n%v\nbut with a local variable\n%v", got, want)
	}
}

func TestWorkGivesEachRunItsSeedsTogether(t *testing.T) {
	t.Parallel()
	work := workers.Work{Runs: [][]string{{"a"}, {"b"}}, Seeds: 5, Together: 2}
	var got []string
	for job := range 11 {
		run, seed := work.Job(job)
		got = append(got, fmt.Sprint(work.Runs[run][0], seed))
	}

	// The last job is beyond the sweep, which a worker detects by its seed.
	if want := strings.Fields("a0 a1 b0 b1 a2 a3 b2 b3 a4 b4 a5"); !slices.Equal(got, want) {
		t.Errorf("the jobs are %v, want %v", got, want)
	}
}

// Each change of the flags waits for all runs in flight, so the number of builds measures how much parallelism is lost.
func TestBenchmarkRunsTheSeedsOfARowTogether(t *testing.T) {
	testscale.CheckOnly(t) // It takes seconds.
	// The test is not parallel, because any other command in this process would make it build its service again.
	builds := 0
	s := flagForm{declare: func(f *pflag.FlagSet) (func(), func() time.Duration) {
		return func() { builds++ }, declareDuration(f)
	}}.service()
	buildsOf := func(flags string) int {
		builds = 0
		if status := Run(strings.Fields("bench"+smallCluster+flags), s); status != 0 {
			t.Fatalf("%s exits with %d", flags, status)
		}
		return builds
	}

	// One core runs the jobs exactly in their order.
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	const rows = "--vary interval=100ms,1s "
	if one, four := buildsOf(rows+"--seeds 1"), buildsOf(rows+"--seeds 4"); four != one {
		t.Errorf("four seeds need %d builds, but one needs %d", four, one)
	}

	const mailboxes = "--vary mailbox=1000,2000 "
	if one, many := buildsOf(mailboxes+"--seeds 1"), buildsOf(mailboxes+"--seeds 9"); many != one {
		t.Errorf("with an axis of actor options, nine seeds need %d builds, but one needs %d", many, one)
	}

	const latencies = "--vary latency=0,10 --seeds 1 "
	if inner, outer := buildsOf(rows+latencies), buildsOf(latencies+rows); inner != outer {
		t.Errorf("the order of the axes changes the builds from %d to %d", inner, outer)
	}
}
