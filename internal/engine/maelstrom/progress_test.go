package maelstrom

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestProgressCountsOperationsAndLeavesExceptionsInTheLog(t *testing.T) {
	var shown strings.Builder
	p := Progress(&shown, false)
	for i := range 500 {
		fmt.Fprintf(p, "INFO\t[jepsen worker %d] jepsen.util: %d\t:invoke\t:read\tnil\n", i%5, i)
		fmt.Fprintf(p, "INFO\t[jepsen worker %d] jepsen.print: %d\t:ok\t:read\t[1 2]\n", i%5, i)
	}
	fmt.Fprint(p, "WARN\t[n1 stdout] maelstrom.process: Error!\nclojure.lang.ExceptionInfo: Node n1 printed a line\n\tat clojure.core$ex_info\nINFO\t[n1 stderr] maelstrom.process: a line of n1\n")
	fmt.Fprint(p, "WARN\t[jepsen worker 0] jepsen.generator.interpreter: Process 0 crashed\n")
	fmt.Fprint(p, "INFO\t[jepsen test runner] jepsen.core: Analyzing...\n{:perf {:valid? true}}\n")
	got := shown.String()
	if lines := strings.Count(got, "\n"); lines > 8 {
		t.Errorf("%d lines", lines)
	}
	for _, want := range []string{"500 operations: 500 ok", "checking", "1 unknown", OutputFile, "a line of n1"} {
		if !strings.Contains(got, want) {
			t.Errorf("no %q in\n%s", want, got)
		}
	}
	if strings.Contains(got, "clojure") {
		t.Errorf("the exception is shown:\n%s", got)
	}
}

func TestProgressShowsThePhasesInOrderAndNoRoutineLines(t *testing.T) {
	var shown strings.Builder
	fmt.Fprint(Progress(&shown, false), strings.ReplaceAll(`INFO [T] jepsen test runner - jepsen.core Running test:
           {:gen {:type :log, :value "Waiting for recovery..."}})
INFO [T] jepsen node n0 - maelstrom.net Starting Maelstrom network
INFO [T] jepsen worker 0 - jepsen.util 0	:invoke	:broadcast	0
INFO [T] jepsen worker 0 - maelstrom.net :send {:id 1}
INFO [T] jepsen worker 21 - jepsen.generator.interpreter Waiting for recovery...
INFO [T] jepsen worker 0 - jepsen.util 0	:ok	:broadcast	0
INFO [T] jepsen worker 0 - jepsen.util 0	:invoke	:read	nil
INFO [T] jepsen node n0 - maelstrom.net Shutting down Maelstrom network
INFO [T] jepsen test runner - jepsen.core Analyzing...
`, "[T]", "[2026-12-25 19:43:33,357]"))
	lines := strings.Split(strings.TrimSpace(shown.String()), "\n")
	want := []string{"starting Maelstrom", "running", ":send {:id 1}", "waiting for recovery", "final operations", "checking"}
	if len(lines) != len(want) {
		t.Fatalf("shown:\n%s", &shown)
	}
	for i, line := range lines {
		if !strings.Contains(line, want[i]) {
			t.Errorf("line %q, want %q", line, want[i])
		}
	}
}

func TestProgressAdvancesWithoutOutputAndIsErasedAtTheEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var shown strings.Builder
		_, stop := animate(Progress(&shown, true))
		time.Sleep(3100 * time.Millisecond)
		stop()
		for _, want := range []string{" 0.0s  starting", " 1.0s  starting", " 3.0s  starting"} {
			if !strings.Contains(shown.String(), want) {
				t.Errorf("no %q in %q", want, &shown)
			}
		}
		if !strings.HasSuffix(shown.String(), "\r\x1b[K") {
			t.Errorf("the line is not erased: %q", &shown)
		}
	})
}
