package clusters

import (
	"bytes"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"eddy/internal/bench/ranking"
	"eddy/internal/cli/command"
	"eddy/internal/cli/configurations"
	"eddy/internal/engine/realtime"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
	"eddy/testbench"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// wrongNodes lists the nodes in examples/nodes, each once without a bug and with each of three bugs. If the run is
// invalid, the text in says must appear in the cause that the report gives. If it is valid, the text may appear
// anywhere in the report.
var wrongNodes = []struct {
	language, wrong string
	valid           checker.Verdict
	says            string
}{
	{"python", "", checker.Valid, "none lost"},
	{"python", "once", checker.Invalid, "but the message was lost in a partition"},
	{"python", "print", checker.Invalid, "printed a line to stdout that is not a message"},
	{"python", "text", checker.Invalid, ", which is a string, although the client had sent a number."},
	{"javascript", "", checker.Valid, "none lost"},
	{"javascript", "silent", checker.Invalid, "stopped replying to clients at "},
	{"javascript", "string-ids", checker.Invalid, "The client ignored that reply, because in_reply_to is not the integer 1."},
	{"javascript", "endless", checker.Valid, `nodes never stop sending: `},
	{"go", "", checker.Valid, "none lost"},
	{"go", "forget", checker.Invalid, "but did not include it in any later"},
	{"go", "nobody", checker.Invalid, `sent a message to "n99", which does not exist`},
	{"go", "invented", checker.Valid, "Reads returned 1 value that no client added: -1"},
	{"rust", "", checker.Valid, "none lost"},
	{"rust", "twice", checker.Valid, "; the client used the first reply"},
	{"rust", "crash", checker.Invalid, "no room for value 20"},
	{"rust", "no-newline", anyVerdict, "a second message stands on the same line and is lost; each message ends with a line feed"},
}

// anyVerdict accepts every verdict. It is used for a node whose messages are lost at random, because whether a loss
// matters depends on the run.
const anyVerdict = checker.NotJudged

// nodeIn returns the command that runs the node of examples/nodes in a language, and builds it if necessary. It skips
// the test if the language is not installed.
func nodeIn(t *testing.T, language, dir string) (bin string, args []string) {
	t.Helper()
	sources, err := filepath.Abs(filepath.Join("../../..", "examples", "nodes", language))
	if err != nil {
		t.Fatal(err)
	}
	need := map[string]string{"python": "python3", "javascript": "node", "go": "go", "rust": "cargo"}[language]
	path, err := exec.LookPath(need)
	if err != nil {
		t.Skipf("%s is not installed", need)
	}
	var build *exec.Cmd
	switch language {
	case "python":
		return path, []string{filepath.Join(sources, "broadcast.py")}
	case "javascript":
		return path, []string{filepath.Join(sources, "broadcast.js")}
	case "go":
		bin = filepath.Join(dir, "broadcast")
		build = exec.Command(path, "build", "-o", bin, ".")
	case "rust":
		bin = filepath.Join(dir, "release", "broadcast")
		build = exec.Command(path, "build", "--release", "--quiet", "--locked", "--target-dir", dir)
	}
	build.Dir = sources
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build the node in %s: %v\n%s", language, err, out)
	}
	return bin, nil
}

func TestNodesInFourLanguagesAreJudgedAndDiagnosed(t *testing.T) {
	testscale.CheckOnly(t)
	t.Parallel()
	for _, language := range []string{"python", "javascript", "go", "rust"} {
		t.Run(language, func(t *testing.T) {
			t.Parallel()
			bin, args := nodeIn(t, language, t.TempDir())
			for _, c := range wrongNodes {
				if c.language == language {
					t.Run(c.wrong, func(t *testing.T) { checkNode(t, bin, args, c.wrong, c.valid, c.says) })
				}
			}
		})
	}
}

func checkNode(t *testing.T, bin string, args []string, wrong string, valid checker.Verdict, says string) {
	o := testbench.Defaults(eddy.Workloads)
	o.Workload, o.NodeCount, o.Rate, o.TimeLimit, o.Topology, o.Seed = "broadcast", 3, 20, 5*time.Second, "total", 1
	switch wrong {
	case "once":
		o.Nemesis, o.NemesisInterval = []string{"partition"}, time.Second
	case "silent", "string-ids":
		o.ClientTimeout = time.Second // With a longer timeout, too few requests would time out.
	}
	o.Bin, o.Args = bin, args
	if wrong != "" {
		o.Args = append(args[:len(args):len(args)], "--wrong", wrong)
	}
	meta := report.Meta{Flags: []string{"--bin", bin}, NodeOf: o.NodeOf()}
	out := realtime.Run(o, realtime.Config{Store: t.TempDir(), Meta: meta})
	if out.Err != nil {
		t.Fatal(out.Err)
	}
	command.ExplainTest(&out, false)
	var text bytes.Buffer
	if err := report.Terminal(&text, out.Results, out.Meta); err != nil {
		t.Fatal(err)
	}
	eddytest.FollowReport(t, out.Meta.Dir, text.String())
	cause := out.Meta.Cause
	if valid != checker.Invalid {
		cause = strings.Join(strings.Fields(text.String()), " ")
	}
	if valid != anyVerdict && out.Results.Valid != valid || !strings.Contains(cause, says) {
		t.Errorf("%v, and no %q in %q; the report:\n%s", out.Results.Valid, says, cause, text.String())
	}
}

func TestProcessesAreComparedByWhatTheyUse(t *testing.T) {
	testscale.CheckOnly(t)
	t.Parallel()
	bin, args := nodeIn(t, "python", t.TempDir())
	o := testbench.Defaults(eddy.Workloads)
	o.Workload, o.NodeCount, o.Rate, o.TimeLimit, o.Recovery, o.Bin = "broadcast", 2, 20, 2*time.Second, time.Second, bin
	c := (&configurations.Set{Program: eddy, Options: o, NodeArgs: args, Processes: true}).At(nil)
	if c.Wrong != "" {
		t.Fatalf("want a valid configuration, got: %v", c.Wrong)
	}
	out := c.Run(1, nil)
	s := ranking.Measure(&out)
	if out.Err != nil || out.Results.Valid != checker.Valid || !(s[ranking.PerSecond] > 0) || !(s[ranking.RequestMedianMs] > 0) || !(s[ranking.CPUPerThousand] > 0) {
		t.Errorf("got the error %v, the verdict %v and the metrics %v, want a valid run with throughput, "+
			"latency and CPU time", out.Err, out.Results.Valid, s)
	}
	if runtime.GOOS == "linux" && !(s[ranking.PeakMiB] > 1) {
		t.Errorf("peak memory of a Python node: %v MiB", s[ranking.PeakMiB])
	}
}
