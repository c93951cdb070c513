package maelstrom

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"eddy/internal/recheck"
	"eddy/testbench"
	"eddy/workload/checker"
	"eddy/workload/report"
)

func TestRunWithoutResultsNamesItsCause(t *testing.T) {
	dir := t.TempDir()
	o, stderr := options("echo"), filepath.Join(currentDir(dir), "node-logs", "n1.log")
	if err := os.MkdirAll(filepath.Dir(stderr), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(stderr, []byte("panic: full\n\ngoroutine 1 [running]:\nmain.add()\n\t/src/store.go:44 +0x2\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	const broke = "ERROR main - jepsen.cli Oh jeez, I'm sorry, Jepsen broke. Here's why:\n"
	stack := strings.Repeat("\n\tat jepsen.core.invoke(core.clj:1)", 50)
	crashed := broke + "clojure.lang.ExceptionInfo: Node n1 crashed with exit status 2. Before crashing, it wrote to STDOUT:\n\n" +
		"{}\n\nAnd to STDERR:\n\nValueError: quoted\n\nFull STDERR logs are available in "
	withoutLog := strings.Replace(crashed, "n1", "n2", 1)
	for log, want := range map[string]string{
		crashed + stderr + stack: "n1 exited with exit status 2 before replying to init; last lines on stderr:\n  panic: full",
		withoutLog + stack:       "stderr:\n  ValueError: quoted",
		strings.Replace(withoutLog, "ValueError: quoted", "python3: can't open file 'node.py'", 1): "can't open file 'node.py'",
		broke + "java.io.IOException: no such file" + stack:                                        "\njava.io.IOException: no such file",
		"Killed": "the last lines",
	} {
		if err := os.WriteFile(filepath.Join(dir, OutputFile), []byte(log), 0o644); err != nil {
			t.Fatal(err)
		}
		out := testbench.Outcome{Options: o, Meta: report.Meta{Dir: dir}}
		test := recheck.OfTest(currentDir(dir), o, out.Meta)
		got := noResults(&out, test, ending{status: "exit status 255", lastLines: "the last lines"}).Error()
		if !strings.Contains(got, want) || strings.Contains(got, "core.clj") {
			t.Errorf("got %q, want %q without the stack", got, want)
		}
	}
}

// crashingMaelstrom writes the files that Maelstrom leaves after a node has exited. Without HISTORY, the node has
// exited during the setup.
const crashingMaelstrom = `#!/bin/sh
mkdir -p store/echo/1/node-logs && ln -s echo/1 store/current && cd store/current || exit 1
[ -z "$HISTORY" ] || echo "$HISTORY" >history.edn
printf 'panic: full\n\ngoroutine 1 [running]:\nmain.add()\n\t/src/store.go:44 +0x2\n' >node-logs/n1.log
printf 'WARN\t[jepsen test runner] jepsen.core: Test crashed!\n' >jepsen.log
printf '%s\n' 'ExceptionInfo: Node n1 crashed with exit status 2. Before crashing:' \
    'And to STDERR:' '' 'Full STDERR logs are available in /elsewhere/n1.log' >>jepsen.log
exit 255
`

func TestNodeThatExitsMakesTheRunInvalid(t *testing.T) {
	program := filepath.Join(t.TempDir(), "maelstrom")
	if err := os.WriteFile(program, []byte(crashingMaelstrom), 0o755); err != nil {
		t.Fatal(err)
	}
	o := options("echo")
	o.NodeCount = 2
	if out := Run(o, Config{Program: program, Store: t.TempDir()}); out.ExitStatus() != 2 {
		t.Errorf("without a history, the exit status is %d", out.ExitStatus())
	}
	t.Setenv("HISTORY", `{:type :invoke, :f :echo, :value "a", :time 1000000000, :process 1, :index 0}
{:type :ok, :f :echo, :value {:type "echo_ok", :echo "a"}, :time 1100000000, :process 1, :index 1}
{:type :invoke, :f :echo, :value "b", :time 2000000000, :process 1, :index 2}
{:type :info, :f :echo, :value "b", :time 7000000000, :process 1, :error :net-timeout, :index 3}`)
	ran := Run(o, Config{Program: program, Store: t.TempDir()})
	imported := checkTest(t, currentDir(ran.Meta.Dir), o, recheck.ListedVerdict)
	for _, out := range []testbench.Outcome{ran, imported} {
		if out.ExitStatus() != 1 || len(out.Results.Problems) != 1 {
			t.Fatalf("exit status %d, %v, %+v", out.ExitStatus(), out.Err, out.Results.Problems)
		}
		p := out.Results.Problems[0]
		if p.Kind != checker.Exit || p.Node != "n1" || !strings.Contains(p.Text, "panic: full") || p.First != time.Second || !p.AfterFirst {
			t.Errorf("the problem is %+v", p)
		}
	}
}

func TestScriptThatCannotStartIsDescribedAsOnTheBuiltinEngine(t *testing.T) {
	for script, want := range map[string]string{"#!/no/python\n": "exists, but the interpreter", "print(1)\n": "first line names its interpreter"} {
		o := options("echo")
		o.Bin = filepath.Join(t.TempDir(), "node.py")
		if err := os.WriteFile(o.Bin, []byte(script), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := Run(o, Config{Program: "false", Store: t.TempDir()}).Err; err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", script, err, want)
		}
	}
}
