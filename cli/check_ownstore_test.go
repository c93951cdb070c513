package cli

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"eddy/internal/stored"
	"eddy/internal/test/eddytest"
	"eddy/workload/checker"
)

const crashedName = "g-counter/20270102T184107.349Z"

// crashedStore returns a store of Maelstrom 0.2.3 and its only run, in which n1 has panicked. The log is shortened.
func crashedStore(t *testing.T) (store, dir string) {
	t.Helper()
	store = t.TempDir()
	dir = filepath.Join(store, crashedName)
	if err := os.CopyFS(dir, os.DirFS("testdata/maelstrom-crashed")); err != nil {
		t.Fatal(err)
	}
	if err := stored.PointLatest(store, dir); err != nil {
		t.Fatal(err)
	}
	return store, dir
}

// loggedRecording returns a run in Maelstrom's store with the history and the results of a recording.
func loggedRecording(t *testing.T, recording, flags string) (dir string) {
	t.Helper()
	dir = filepath.Join(t.TempDir(), "run")
	if err := os.CopyFS(dir, os.DirFS("../internal/test/workloadtest/testdata/recordings/"+recording)); err != nil {
		t.Fatal(err)
	}
	writeRun(t, dir, "", map[string]string{"jepsen.log": "Command line:\nlein run test --bin ./node " + flags + "\n"})
	return dir
}

func removeFiles(t *testing.T, dir string, names ...string) {
	t.Helper()
	for _, name := range names {
		if err := os.RemoveAll(filepath.Join(dir, name)); err != nil {
			t.Fatal(err)
		}
	}
}

// rewrite replaces the text of a file with the result of change.
func rewrite(t *testing.T, dir, name string, change func(string) string) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(dir, name))
	if err != nil {
		t.Fatal(err)
	}
	writeRun(t, dir, "", map[string]string{name: change(string(text))})
}

func cutAt(marker string) func(string) string {
	return func(text string) string {
		before, _, _ := strings.Cut(text, marker)
		return before + "\n"
	}
}

// expectOutput runs eddy, and checks its exit status and that its output has each phrase. It returns the output with
// single spaces between the words.
func expectOutput(t *testing.T, args []string, wantStatus int, phrases ...string) string {
	t.Helper()
	stdout, stderr, status := eddytest.Run(t, args...)
	text := strings.Join(strings.Fields(stderr+stdout), " ")
	if status != wantStatus {
		t.Errorf("%q: exit status %d, want %d:\n%s", args, status, wantStatus, stderr+stdout)
	}
	for _, phrase := range phrases {
		if !strings.Contains(text, phrase) {
			t.Errorf("%q: %q is missing from:\n%s", args, phrase, stderr+stdout)
		}
	}
	if strings.Contains(text, "eddy-import") {
		t.Errorf("%q names a temporary directory:\n%s", args, stderr+stdout)
	}
	return text
}

func filesBelow(t *testing.T, dir string) (paths []string) {
	t.Helper()
	err := filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		paths = append(paths, path)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return paths
}

func TestCheckNamesTheNodeThatCrashedUnderMaelstrom(t *testing.T) {
	t.Parallel()
	store, dir := crashedStore(t)
	before := filesBelow(t, store)

	for _, args := range [][]string{
		{"check", filepath.Join(store, "latest")},
		{"check", dir},
		{"check", "g-counter", filepath.Join(dir, "history.edn")},
	} {
		expectOutput(t, args, 1, "INVALID: 1 node exited",
			"n1 exit: exited during the run with exit status 2 (panic: no slot for this node, at main.go:21)",
			"messages per op 2.40 between nodes (36 messages), 4.53 in total",
			"What went wrong first n1 panicked some time after 1.593 s", crashedName, "g-counter: invalid")
	}
	expectOutput(t, []string{"check", "g-counter", filepath.Join(dir, "jepsen.log")}, 1, "(panic: no slot for this node")

	stdout, _, _ := eddytest.Run(t, "check", dir, "--json", "-")
	results := decoded[map[string]any](t, stdout)
	if results["valid?"] != false {
		t.Errorf("valid? is %v, want false", results["valid?"])
	}
	for _, key := range []string{"stats", "availability", "latencies", "workload", "net", "problems", "cause"} {
		if results[key] == nil {
			t.Errorf("the key %s is missing from %s", key, stdout)
		}
	}

	if after := filesBelow(t, store); !slices.Equal(after, before) {
		t.Errorf("the store has the files %q, want %q", after, before)
	}
}

func TestCheckReadsWhatIsLeftOfARunOfMaelstrom(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		damage func(t *testing.T, dir string)
		status int
		want   string
	}{
		"no journal": {func(t *testing.T, dir string) { removeFiles(t, dir, "net-journal") }, 1, "n1 exit: "},
		"damaged journal": {func(t *testing.T, dir string) {
			writeRun(t, dir, "", map[string]string{"net-journal/2.fressian": "\x01"})
		}, 1, "The cause is unknown"},
		"no log": {func(t *testing.T, dir string) { removeFiles(t, dir, "jepsen.log") }, 0,
			"g-counter: valid; a node may have crashed"},
		"unknown options": {func(t *testing.T, dir string) {
			rewrite(t, dir, "jepsen.log", strings.NewReplacer("--rate", "--new-flag").Replace)
		}, 1, "n1 exit: exited during the run with exit status 2 (panic: no slot"},
		"second exit": {func(t *testing.T, dir string) {
			rewrite(t, dir, "jepsen.log", strings.NewReplacer("Node n1 crashed", "Node n0 crashed").Replace)
		}, 1, "n1 exit: exited during the run, as its log shows (panic: no slot"},
		"exit in the setup": {func(t *testing.T, dir string) { removeFiles(t, dir, "history.edn", "net-journal") }, 2,
			"COULD NOT RUN: node n1 exited with exit status 2 before replying to init; last lines on stderr:"},
		"interrupted": {func(t *testing.T, dir string) {
			removeFiles(t, dir, "history.edn")
			rewrite(t, dir, "jepsen.log", cutAt("Run complete"))
		}, 2, "g-counter: interrupted, no verdict"},
		"nodes killed by the interrupt": {func(t *testing.T, dir string) {
			removeFiles(t, dir, "history.edn")
			rewrite(t, dir, "jepsen.log", strings.NewReplacer("[jepsen test runner] jepsen.core: Run complete",
				"[Jepsen shutdown hook] jepsen.core: Downloading DB logs").Replace)
		}, 2, "g-counter: interrupted, no verdict"},
		"interrupted analysis": {func(t *testing.T, dir string) {
			removeFiles(t, dir, "net-journal") // It shows that n1 stopped replying.
			rewrite(t, dir, "jepsen.log", cutAt("Tearing down n"))
		}, 0, "g-counter: valid"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			_, dir := crashedStore(t)
			c.damage(t, dir)
			expectOutput(t, []string{"check", dir}, c.status, c.want)
		})
	}
}

func TestReportAndSummaryListTheSameExits(t *testing.T) {
	t.Parallel()
	_, dir := crashedStore(t)
	rewrite(t, dir, "jepsen.log", strings.NewReplacer("Node n1 crashed", "Node n0 crashed").Replace)

	expectOutput(t, []string{"check", dir}, 1, "2 nodes exited", "Node failures n1 exit:",
		"What went wrong first n1 panicked some time after")
	expectOutput(t, []string{"trace", dir}, 0, "What stands out n1 some time after 1.593 s: panic: no slot",
		"n0 some time after")
}

func TestSilentNodeWithoutAnErrorInItsLogHasStoppedReplying(t *testing.T) {
	t.Parallel()
	_, dir := crashedStore(t)
	rewrite(t, dir, "jepsen.log", strings.NewReplacer("Node n1 crashed", "Node n0 crashed").Replace)
	writeRun(t, dir, "", map[string]string{"node-logs/n1.log": "waiting\n"})

	expectOutput(t, []string{"check", dir}, 1, "INVALID: 1 node exited, and 1 more stopped replying",
		"n1 silence: stopped replying. Its log shows no exit")
}

func TestCheckReplacesTheGuessesOfAnEarlierRelease(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	writeRun(t, dir, "", map[string]string{
		"run.json": `{"workload":"echo","engine":"Maelstrom","nodes":3,"concurrency":"3"}`,
		"history.jsonl": `{"index":0,"time":1,"process":0,"type":"invoke","f":"echo","value":"a"}
{"index":1,"time":2,"process":0,"type":"ok","f":"echo","value":{"echo":"a"}}
`,
		"results.json": `{"valid?":false,"workload":{"valid?":true},"cause":"n1 may have panicked.","problems":[
{"node":"n0","kind":"exit","text":"exited.","stderr":["panic: boom"],"first_ns":9000000,"after_first":true},
{"node":"n1","kind":"exit","text":"may have exited too.","stderr":["panic: boom"],"first_ns":5000000,
 "after_first":true,"suspected":true},
{"node":"n2","kind":"exit","text":"may have exited too.","first_ns":1000000,"after_first":true,"suspected":true}]}`,
	})

	expectOutput(t, []string{"check", dir}, 1, "2 nodes exited, and 1 more stopped replying",
		"What went wrong first n1 panicked some time after 0.005 s (boom).")
}

func TestReportOfAnInterruptedTestMentionsAPanicButNotTheInterrupt(t *testing.T) {
	t.Parallel()
	_, dir := crashedStore(t)
	removeFiles(t, dir, "history.edn")
	rewrite(t, dir, "jepsen.log", cutAt("Run complete"))
	const interrupt = "Traceback (most recent call last):\n  File \"node.py\", line 9, in main\nKeyboardInterrupt\n"
	writeRun(t, dir, "", map[string]string{"node-logs/n0.log": interrupt})

	text := expectOutput(t, []string{"check", dir}, 2, "INTERRUPTED",
		"warning: The log of n1 has an uncaught error (panic: no slot for this node, at main.go:21).")
	if strings.Contains(text, "KeyboardInterrupt") {
		t.Errorf("the report presents the interrupt as an error:\n%s", text)
	}
}

func TestFlagsOfCheckApplyToARunOfMaelstrom(t *testing.T) {
	t.Parallel()
	_, dir := crashedStore(t)
	expectOutput(t, []string{"check", dir, "--availability", "total"}, 1, "below the required availability")

	// Without the crash in the log, n1 has merely left requests without a reply.
	rewrite(t, dir, "jepsen.log", cutAt("Tearing down n"))
	expectOutput(t, []string{"check", dir}, 1, "INVALID: 1 protocol violation", "n1 silence: ")

	set := filepath.Join(t.TempDir(), "run")
	writeRun(t, set, "", map[string]string{
		"jepsen.log": "Command line:\nlein run test -w g-set --bin ./node --node-count 2\n",
		"history.edn": `{:index 0, :time 1000000, :process 0, :type :invoke, :f :add, :value 1}
{:index 1, :time 2000000, :process 0, :type :ok, :f :add, :value 1}
{:index 2, :time 3000000, :process 1, :type :invoke, :f :read, :final? true}
{:index 3, :time 4000000, :process 1, :type :ok, :f :read, :value [], :final? true}
{:index 4, :time 5000000, :process 0, :type :invoke, :f :read, :final? true}
{:index 5, :time 6000000, :process 0, :type :ok, :f :read, :value [1], :final? true}
`})
	expectOutput(t, []string{"check", set}, 1, "INVALID: 1 value is not on every node", "although Maelstrom overlooks")
	expectOutput(t, []string{"check", set, "--lenient"}, 0, "g-set on Maelstrom", "not checked by Maelstrom")
	expectOutput(t, []string{"check", set, "--strict"}, 1, "g-set: invalid")

	txn := loggedRecording(t, "txn-rw-register/invalid", "-w txn-rw-register --consistency-models serializable")
	expectOutput(t, []string{"check", txn}, 1, "messages per op")
	expectOutput(t, []string{"check", txn, "--consistency-models", "read-uncommitted"}, 0,
		"Maelstrom's own verdict, with the options of the run, is invalid.")

	kv := loggedRecording(t, "lin-kv/valid-partition", "-w lin-kv --node-count 3 --concurrency 2n")
	expectOutput(t, []string{"check", kv}, 0, "messages per op")
	expectOutput(t, []string{"check", kv, "--search-time", "1ns"}, 1, "undecided")
}

func TestCheckSuggestsACommandForMaelstromsOwnFiles(t *testing.T) {
	t.Parallel()
	dir := loggedRecording(t, "broadcast/lost", "-w broadcast")
	journal := os.DirFS("../internal/engine/maelstrom/testdata/net-journal")
	if err := os.CopyFS(filepath.Join(dir, "net-journal"), journal); err != nil {
		t.Fatal(err)
	}
	expectOutput(t, []string{"check", dir}, 1, "What went wrong first The value", "/run --follow ")
}

func TestCheckCountsTheProblemsOfEddysOwnRun(t *testing.T) {
	t.Parallel()
	const exit = `[{"node":"n1","kind":"` + checker.Exit + `","text":"exited."}]`
	const silence = `[{"kind":"no reply","text":"2 requests got no reply."}]`
	for name, c := range map[string]struct {
		run, results, flag string
		status             int
		want               string
	}{
		"exit":            {"", `"problems":` + exit, "", 1, "Node failures n1 exit: exited."},
		"later exit":      {"", `"later-problems":` + exit, "", 0, "echo: valid, but with 1 finding"},
		"strict":          {"", `"later-problems":` + exit, "--strict", 1, "n1 exit: exited."},
		"strict run":      {"--strict", `"problems":` + silence, "", 1, "no reply: 2 requests"},
		"lenient":         {"--strict", `"problems":` + silence, "--strict=false", 0, "echo: valid, but with 1 finding"},
		"lenient on exit": {"--strict", `"problems":` + exit, "--strict=false", 1, "n1 exit: exited."},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := eddytest.TracedRun(t, "echo "+c.run, "")
			writeRun(t, dir, "", map[string]string{stored.ResultsFile: `{"valid?":false,` + c.results + `}`})
			expectOutput(t, append([]string{"check", dir}, strings.Fields(c.flag)...), c.status, c.want)
		})
	}

	t.Run("metrics and cause", func(t *testing.T) {
		t.Parallel()
		store := t.TempDir()
		const sim = "sim broadcast --node-count 3 --time-limit 3 --p-loss 0.5 --seed 1 --quiet --no-actor-checks"
		args := append(strings.Fields(sim), "--store", store, "--", "--strategy", "flood", "--ack", "none")
		expectOutput(t, args, 1)
		expectOutput(t, []string{"check", filepath.Join(store, "latest")}, 1, "messages per op", "What went wrong first")
	})
}

func TestOtherCommandsNameTheNodeThatCrashedUnderMaelstrom(t *testing.T) {
	t.Parallel()
	store, dir := crashedStore(t)
	expectOutput(t, []string{"runs", "--store", store}, 0, "invalid: n1 crashed")
	expectOutput(t, []string{"runs", "--store", store, "--json", "-"}, 0,
		`"verdict": "invalid"`, `"reason": "n1 crashed"`)

	fetch := browse(t, store)
	status, text := fetch("/")
	want(t, "the list", status, text, "invalid", "n1 crashed")
	status, text = fetch("/runs/" + crashedName + "/")
	want(t, "the run", status, text, "1 node exited", "no slot for this node")

	removeFiles(t, dir, "history.edn", "net-journal")
	expectOutput(t, []string{"trace", dir}, 0, "The test could not run: node n1 exited")
	expectOutput(t, []string{"play", dir, "--export", t.TempDir()}, 2, "has no results to show")
}
