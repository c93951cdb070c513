package cli

import (
	"cmp"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/internal/cli/rundir"
	"eddy/internal/engine/maelstrom"
	"eddy/internal/recheck"
	"eddy/internal/stored"
	"eddy/internal/test/eddytest"
	"eddy/internal/workloadkit/runfiles"
)

// loggedStart is the beginning of the log of a test of Maelstrom.
const loggedStart = "2020-01-03 08:46:00,000{GMT}\tINFO\t[jepsen test runner] jepsen.core: Command line:\n" +
	"lein run test -w echo --bin node --node-count 1\n"

// loggedOperations is the log of a test of Maelstrom that has not got further than its first operation.
const loggedOperations = loggedStart +
	"2020-01-03 08:46:03,150{GMT}\tINFO\t[jepsen test runner] jepsen.util: Relative time begins now\n" +
	"2020-01-03 08:46:03,200{GMT}\tINFO\t[jepsen worker 0] jepsen.util: 0\t:invoke\t:echo\t\"a\"\n" +
	"2020-01-03 08:46:03,210{GMT}\tINFO\t[jepsen worker 0] jepsen.util: 0\t:ok\t:echo\t{:echo \"a\"}\n"

const loggedShutdown = "2120-01-03 08:46:04,000{GMT}\tINFO\t[Jepsen shutdown hook] jepsen.core: Downloading DB logs\n"

const thrownResults = `{:workload {:valid? :unknown, :error "java.lang.IndexOutOfBoundsException"}, :valid? :unknown}`

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// backdate makes a run look as if nothing had written to it for an hour.
func backdate(t *testing.T, dir string) {
	t.Helper()
	old := time.Now().Add(-time.Hour)
	for _, path := range filesBelow(t, dir) {
		must(t, os.Chtimes(path, old, old))
	}
}

// A runMaker creates a store with one run, and returns the run's directory.
type runMaker func(t *testing.T) (dir string)

// then returns a maker that also changes the run.
func (create runMaker) then(change func(t *testing.T, dir string)) runMaker {
	return func(t *testing.T) string {
		dir := create(t)
		change(t, dir)
		return dir
	}
}

func fixtureRun(fixture, workload string) runMaker {
	return func(t *testing.T) string { return filepath.Join(maelstromStore(t, fixture, workload)) }
}

func runOfFiles(files map[string]string) runMaker {
	return func(t *testing.T) string {
		dir := filepath.Join(t.TempDir(), "echo", "run")
		writeRun(t, dir, "", files)
		return dir
	}
}

func builtinRun(flags ...string) runMaker {
	return func(t *testing.T) string {
		store := t.TempDir()
		args := strings.Fields("test echo --engine builtin --node-count 1 --rate 50 --time-limit 1 --quiet --store")
		eddytest.Run(t, append(append(args, store), flags...)...)

		dir, err := filepath.EvalSymlinks(filepath.Join(store, "latest"))
		must(t, err)
		return dir
	}
}

// unfinish gives a run of Eddy the files that it has before its end.
func unfinish(t *testing.T, dir string) {
	manifest, _, err := runfiles.ReadManifest(dir)
	must(t, err)

	manifest.Interrupted = true
	must(t, manifest.Write(dir))
	must(t, os.Remove(filepath.Join(dir, stored.ResultsFile)))
}

// holdSilently marks a run as running, although it has written nothing for a long time.
func holdSilently(t *testing.T, dir string) {
	if runtime.GOOS == "windows" {
		t.Skip("Windows has no flock")
	}
	t.Cleanup(recheck.MarkRunning(dir))
	backdate(t, dir)
}

func TestEveryCommandSaysTheSameAboutEachEnding(t *testing.T) {
	t.Parallel()
	const onlySimulations = "eddy cause can reproduce only runs of eddy sim"
	const onlyEddy = "ran on Maelstrom: " + onlySimulations

	logged := func(log string) runMaker {
		return runOfFiles(map[string]string{"jepsen.log": log, "node-logs/n0.log": "started\n"})
	}
	recentOperations := strings.ReplaceAll(loggedOperations, "2020-", "2120-")
	postdate := func(t *testing.T, dir string) { // The run must stay recent on a slow machine.
		later := time.Now().Add(time.Hour)
		must(t, os.Chtimes(filepath.Join(dir, "jepsen.log"), later, later))
	}
	const manifest = `{"workload":"echo","engine":"Maelstrom","nodes":1,"concurrency":"1n","interrupted":true}`
	startedByEddy := runOfFiles(map[string]string{
		stored.RunFile:                   manifest,
		"node-logs/n0.log":               "started\n",
		"store/current/jepsen.log":       loggedOperations,
		"store/current/node-logs/n0.log": "started\n",
	})
	leaveLock := func(t *testing.T, dir string) { writeRun(t, dir, "", map[string]string{"running.lock": ""}) }
	saveResults := func(t *testing.T, dir string) {
		out := checked(t, dir)
		must(t, out.Save())
	}
	removeResults := func(t *testing.T, dir string) { must(t, os.Remove(filepath.Join(dir, "results.edn"))) }
	throw := func(t *testing.T, dir string) { writeRun(t, dir, "", map[string]string{"results.edn": thrownResults}) }

	for _, c := range []struct {
		name   string
		create runMaker
		status int    // the exit status of check
		check  string // a part of its report
		listed string // the verdict in the list
		shown  string // the verdict on the run's page and in a comparison
		ending string // what trace and a comparison say about the ending; empty for a run that simply finished
		cause  string // a part of the error of cause, if that is not the ending
	}{
		{"built-in/running", builtinRun().then(unfinish).then(holdSilently),
			2, "RUNNING", stored.Running, stored.Running, "is still running", ""},
		{"built-in/could not start", builtinRun("--bin", "false"),
			2, "COULD NOT RUN: node n0", stored.NotJudged, stored.NotJudged, "could not run", ""},
		{"built-in/interrupted", builtinRun().then(unfinish).then(backdate).then(saveResults),
			2, "INTERRUPTED", "interrupted", "interrupted", "was interrupted", ""},
		{"built-in/killed", builtinRun().then(unfinish).then(leaveLock),
			2, "INTERRUPTED", stored.NotJudged, stored.NotJudged, "was interrupted", ""},
		{"built-in/finished", builtinRun(), 0, "VALID", "valid", "valid", "", onlySimulations},

		{"started by Eddy/running", startedByEddy.then(holdSilently),
			2, "RUNNING", stored.Running, stored.Running, "is still running", ""},
		{"started by Eddy/killed", startedByEddy.then(leaveLock),
			2, "Maelstrom did not finish", stored.NotJudged, stored.NotJudged, "was interrupted", ""},

		{"Maelstrom/running", logged(recentOperations).then(postdate),
			2, "RUNNING", stored.Running, stored.Running, "is still running", ""},
		{"Maelstrom/could not start", fixtureRun("no-init", "broadcast"),
			2, "COULD NOT RUN", stored.NotJudged, stored.NotJudged, "could not run", ""},
		{"Maelstrom/interrupted", logged(recentOperations + loggedShutdown),
			2, "INTERRUPTED", stored.NotJudged, "interrupted", "was interrupted", ""},
		{"Maelstrom/interrupted before it started a node", runOfFiles(map[string]string{"jepsen.log": loggedStart}),
			2, "INTERRUPTED", stored.NotJudged, "interrupted", "was interrupted", ""},
		{"Maelstrom/killed, and just copied", logged(loggedOperations),
			2, "INTERRUPTED", stored.NotJudged, "interrupted", "was interrupted", ""},
		{"Maelstrom/finished", fixtureRun("invalid", "broadcast"), 1, "INVALID", "invalid", "invalid", "", onlyEddy},
		{"Maelstrom/finished without analysis", fixtureRun("invalid", "broadcast").then(removeResults).then(backdate),
			1, "has not finished its analysis", stored.NotJudged, "invalid", "", onlyEddy},
		{"Maelstrom/checker threw", fixtureRun("behind", "echo").then(throw),
			0, "The verdict of Maelstrom's checker is unknown", "unknown", "unknown", "whose checker failed", onlyEddy},
		{"Maelstrom/checker threw on an invalid history", fixtureRun("invalid", "broadcast").then(throw),
			1, "INVALID", "unknown", "invalid", "whose checker failed", onlyEddy},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			dir := c.create(t)
			store := filepath.Dir(filepath.Dir(dir))
			name := filepath.Base(filepath.Dir(dir)) + "/" + filepath.Base(dir)

			expectOutput(t, []string{"runs", "--store", store, "--json", "-"}, 0, `"verdict": "`+c.listed+`"`)
			expectOutput(t, []string{"check", dir}, c.status, c.check)
			verdictInJSON := map[int]string{0: "true", 1: "false", 2: `"unknown"`}[c.status]
			expectOutput(t, []string{"check", dir, "--json", "-"}, c.status, `{ "valid?": `+verdictInJSON)
			expectOutput(t, []string{"cause", dir}, 2, cmp.Or(c.cause, c.ending))

			summary := expectOutput(t, []string{"trace", dir}, 0, c.ending)
			comparison := expectOutput(t, []string{"runs", "compare", dir, dir}, 0, "verdict "+c.shown)
			for _, ending := range []string{"is still running", "was interrupted", "whose checker failed"} {
				for _, text := range []string{summary, comparison} {
					if got := strings.Contains(text, ending); got != (ending == c.ending) {
						t.Errorf("%q is mentioned: %v, but the ending is %q:\n%s", ending, got, c.ending, text)
					}
				}
			}
			if strings.Contains(summary, "restore them") || strings.Contains(summary, "an op of 0") {
				t.Errorf("the summary takes missing operations or messages for a fact:\n%s", summary)
			}

			fetch := browse(t, store)
			for _, view := range [][2]string{{"/", c.listed}, {"/runs/" + name + "/", c.shown}, {"/", c.shown}} {
				_, page := fetch(view[0])
				if found := verdictOnPage.FindStringSubmatch(page); found == nil || found[1] != view[1] {
					t.Errorf("%s has the verdict %q, want %s", view[0], found, view[1])
				}
			}
		})
	}
}

func TestEngineHoldsTheLockOnlyWhileItRuns(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("Windows has no flock")
	}

	// The script stands in for a node and for Maelstrom. Its output becomes part of the error.
	store := t.TempDir()
	script := filepath.Join(t.TempDir(), "list-files")
	must(t, os.WriteFile(script, []byte("#!/bin/sh\nls '"+store+"/latest/' >&2\nexit 1\n"), 0o755))
	t.Setenv(maelstrom.Variable, script)

	for _, engine := range []string{"builtin", "maelstrom"} {
		args := []string{"test", "echo", "--engine", engine, "--bin", script, "--node-count", "1", "--store", store}
		expectOutput(t, args, 2, "running.lock")
		if rundir.Exists(filepath.Join(store, "latest", "running.lock")) {
			t.Errorf("%s has left its lock", engine)
		}
	}
}

func TestSummaryOfARunWithoutOperationsHasNoRate(t *testing.T) {
	t.Parallel()
	const read = `{"src":"n0","dest":"seq-kv","body":{"type":"read","key":1,"msg_id":1}}`
	if runtime.GOOS == "windows" {
		t.Skip("the node is a shell script")
	}

	script := filepath.Join(t.TempDir(), "node")
	must(t, os.WriteFile(script, []byte("#!/bin/sh\nread init\necho '"+read+"'\nread reply\nexit 1\n"), 0o755))
	dir := builtinRun("--bin", script)(t)
	expectOutput(t, []string{"trace", dir}, 0, "Messages between nodes: 2, and no operations")
}

func TestTraceQuotesTheLastLinesOfANodeThatCouldNotStart(t *testing.T) {
	t.Parallel()
	dir := runOfFiles(map[string]string{
		"node-logs/n0.log": "",
		stored.ErrorFile:   "node n0 exited; last lines on stderr:\n  cannot load the total\n",
	})(t)
	expectOutput(t, []string{"trace", dir}, 0, "last lines on stderr: cannot load the total")
}

func TestCheckNamesTheKeyThatBreaksMaelstromsCheckerForKafka(t *testing.T) {
	t.Parallel()
	store := t.TempDir()
	writeRun(t, store, "kafka/run", map[string]string{
		"results.edn": thrownResults,
		"history.edn": `{:type :invoke, :process 0, :f :send, :value [[:send "1" 5]]}
{:type :ok, :process 0, :f :send, :value [[:send "1" [0 5]]]}
{:type :invoke, :process 0, :f :poll, :value [[:poll]]}
{:type :ok, :process 0, :f :poll, :value [[:poll {"1" [[0 5]], "4" nil}]]}
`,
	})
	expectOutput(t, []string{"check", filepath.Join(store, "kafka/run")}, 0, "all polls of key 4 returned null or []")
}

func TestOptionsOfATestWithoutItsLogAreUnknown(t *testing.T) {
	t.Parallel()
	dir := fixtureRun("invalid", "broadcast")(t)
	want := checked(t, dir).Options
	must(t, os.Remove(filepath.Join(dir, "jepsen.log")))

	expectOutput(t, []string{"check", dir}, 1, "The options are unknown, because jepsen.log is missing")
	if got := checked(t, dir).Options; !slices.Equal(got.Nodes(), want.Nodes()) {
		t.Errorf("the nodes are %q, want %q", got.Nodes(), want.Nodes())
	}
}

func TestComparisonSeesTheFaultsOfMaelstrom(t *testing.T) {
	t.Parallel()
	calm := fixtureRun("behind", "echo")(t)
	cut := fixtureRun("behind", "echo")(t)
	writeRun(t, cut, "", map[string]string{
		"history.edn": `{:type :info, :process :nemesis, :f :start-partition, :value :one, :time 1000}` + "\n",
	})
	expectOutput(t, []string{"runs", "compare", calm, cut}, 0, "different faults", "the second has start-partition")
}

func TestCauseOfARunThatDoesNotReproduceHasTheVerdictOfCheck(t *testing.T) {
	t.Parallel()
	store := t.TempDir()
	args := strings.Fields("sim broadcast --seed 1 --time-limit 10 --rate 30 --node-count 3 --availability total")
	expectOutput(t, append(args, "--actions", "1s pause n0; 8s resume n0", "--store", store), 1)

	dir := filepath.Join(store, "latest")
	manifest, _, err := runfiles.ReadManifest(dir)
	must(t, err)
	manifest.Again[slices.Index(manifest.Again, "--seed")+1] = "2"
	must(t, manifest.Write(dir))

	expectOutput(t, []string{"cause", dir, "--quiet"}, 0, "uses only the run's stored files", "What went wrong first")
}
