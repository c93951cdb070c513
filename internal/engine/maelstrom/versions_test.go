package maelstrom

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"eddy/internal/recheck"
	"eddy/internal/stored"
	"eddy/testbench"
	"eddy/workload/report"
)

// These are the two histories that Maelstrom 0.2.3 writes for a kafka run.
const (
	oldEDN = `{:index 0, :time 1, :type :invoke, :process 0, :f :send, :value [[:send "1" 7]]}
{:index 1, :time 2, :type :ok, :process 0, :f :send, :value [[:send "1" [0 7]]]}
{:index 2, :time 3, :type :invoke, :process 0, :f :assign, :value [1], :seek-to-beginning? true}
{:index 3, :time 4, :type :ok, :process 0, :f :assign, :value [1], :seek-to-beginning? true}
{:index 4, :time 5, :type :invoke, :process 0, :f :poll, :value [[:poll]], :poll-ms 1000}
{:index 5, :time 6, :type :ok, :process 0, :f :poll, :value [[:poll]], :poll-ms 1000}
`
	oldText = `0	:invoke	:send	[[:send "1" 7]]
0	:ok	:send	[[:send "1" [0 7]]]
0	:invoke	:assign	["1"]
0	:ok	:assign	["1"]
0	:invoke	:poll	[[:poll]]
0	:ok	:poll	[[:poll {"1" [[0 7]]}]]
`
	checkerThrew = `{:workload {:valid? :unknown, :error "no plot"}, :valid? :unknown}`
)

func TestKafkaHistoryOfVersion023IsCompletedFromItsText(t *testing.T) {
	for _, c := range []struct {
		name, text string
		status     int
	}{
		{"valid", oldText, 0},
		{"wrong final poll", strings.Replace(oldText, "[[0 7]]", "[[1 7]]", 1), 1},
		{"missing", "", 2},
		{"truncated", oldText[:len(oldText)-5], 2},
		{"another run's", strings.ReplaceAll(oldText, "7", "8"), 2},
	} {
		dir := t.TempDir()
		writeFile(t, filepath.Join(dir, "history.edn"), oldEDN)
		writeFile(t, filepath.Join(dir, "results.edn"), checkerThrew)
		if c.text != "" {
			writeFile(t, filepath.Join(dir, "history.txt"), c.text)
		}
		out := checkTest(t, dir, options("kafka"), recheck.EddysVerdict)
		if out.ExitStatus() != c.status || out.Err != nil && !strings.Contains(out.Err.Error(), "history.txt") {
			t.Errorf("%s: exit status %d, %v", c.name, out.ExitStatus(), out.Err)
		}
		if out.Err == nil && string(out.History[3].Value) != `["1"]` {
			t.Errorf("%s: the final assign has the keys %s", c.name, out.History[3].Value)
		}
	}
}

// checkTest checks and converts a test in Maelstrom's own store, as the commands do.
func checkTest(t *testing.T, dir string, o testbench.Options, rule recheck.Rule) testbench.Outcome {
	test := recheck.OfTest(dir, o, report.Meta{})
	test.Target = t.TempDir()
	out := test.Check(rule)
	test.Keep(&out)
	return out
}

func TestRunThatCannotBeCheckedKeepsItsMessages(t *testing.T) {
	t.Setenv("JOURNAL", "1")
	for _, history := range []string{oldEDN, "{:index"} {
		out := finished(t, options("kafka"), history, checkerThrew)
		messages, err := os.ReadFile(filepath.Join(out.Meta.Dir, stored.MessagesFile))
		if out.Err == nil || len(messages) == 0 {
			t.Errorf("the run's error is %v, and it has %d bytes of messages: %v", out.Err, len(messages), err)
		}
	}
}

func TestOnlyALinkToTheScriptOfAReleaseIsResolved(t *testing.T) {
	dir, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	writeFile(t, filepath.Join(dir, "release", "lib", "maelstrom.jar"), "")
	t.Setenv(Variable, "")
	for name, isResolved := range map[string]bool{"release/maelstrom": true, "release/shim": false, "wrappers/maelstrom": false} {
		script, link := writeFile(t, filepath.Join(dir, name), "#!/bin/sh\n"), filepath.Join(t.TempDir(), "maelstrom")
		if err := os.Symlink(script, link); err != nil {
			t.Fatal(err)
		}
		t.Setenv("PATH", filepath.Dir(link))
		if found, err := Find(); err != nil || (found == script) != isResolved {
			t.Errorf("%s: found %s, %v", name, found, err)
		}
	}
}
