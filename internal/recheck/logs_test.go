package recheck

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"eddy/internal/stored"
	"eddy/internal/stored/actorevents"
	"eddy/testbench"
	"eddy/workload/builtin"
	"eddy/workload/checker"
	"eddy/workload/report"
)

const (
	panicLine = `{"level":"error","time":1700000001000000000,"event":"panic","actor":"audit",` +
		`"error":"actor audit panicked: full",` +
		`"stack":"goroutine 1:\npanic({})\n\t/go/panic.go:1\nmain.f()\n\t/src/main.go:17 +0x1\n","runtime":true}` + "\n"
	consolePanicLine = "2023-11-14T22:13:21.000Z\tERROR\tnodelog/events.go:60\tpanic\t" +
		`{"actor": "audit", "error": "actor audit panicked: full", ` +
		`"stack": "goroutine 1:\npanic({})\n\t/go/panic.go:1\nmain.f()\n\t/src/main.go:17 +0x1\n", ` +
		`"runtime": true}` + "\n"
	printedPanicLine = "actor audit panicked at /src/main.go:17: full\n"
	restartMetrics   = `{"time":1700000002000000000,"event":"metrics","node":"n0","interval_ns":1000000000,` +
		`"actors":[{"actor":"a"},{"actor":"audit","restarts":2}]}` + "\n"
	blockedLine = `{"level":"error","event":"blocked","actor":"audit","state":"chan receive","at":"/src/main.go:9",` +
		`"stack":"main.f()","runtime":true}` + "\n"
	unblockedLine = `{"level":"warn","event":"unblocked","actor":"audit","runtime":true}` + "\n"
	raceReport    = "==================\nWARNING: DATA RACE\nWrite at 0x1 by goroutine 7:\n  main.f()\n" +
		"Received a message\n      /src/main.go:3 +0x1\n\n" +
		"Previous read at 0x1 by goroutine 8:\n  main.g()\n      /src/main.go:9 +0x1\n==================\n"

	panicReason   = "actor audit on n0 panicked at main.go:17 (full)"
	noTextReason  = "actor audit on n0 panicked at main.go:17 ()"
	restartReason = "actor audit on n0 restarted after a panic that is missing from the node's log"
	blockedReason = "actor audit on n0 has not returned from its handler (chan receive at main.go:9)"
	raceReason    = "a data race: main.go:3 (f) writes what main.go:9 (g) reads"
)

// storeRun stores a valid run of echo whose results take no notice of the log of its only node.
func storeRun(t testing.TB, log string, problems ...checker.Problem) (dir string) {
	t.Helper()
	dir = t.TempDir()
	const ops = `{"index":0,"time":1,"type":"invoke","process":0,"f":"echo","value":"a"}
{"index":1,"time":2,"type":"ok","process":0,"f":"echo","value":{"echo":"a"}}
`
	if err := os.Mkdir(filepath.Join(dir, stored.LogDir), 0o755); err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{stored.HistoryFile: ops, stored.LogDir + "/n0.log": log} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	o := testbench.Defaults(builtin.Workloads())
	o.Workload = "echo"
	o.NodeCount = 1
	r := Checker{HistoryFile: filepath.Join(dir, stored.HistoryFile), Options: o, isSeparate: true}
	run := testbench.Run{History: r.readHistory().ops, Problems: problems, Started: time.Unix(1700000000, 0)}
	out := testbench.Check(o, run, report.Meta{Dir: dir})
	if err := out.Save(); err != nil || out.Err != nil {
		t.Fatal(err, out.Err)
	}
	return dir
}

func openRun(t testing.TB, dir string) *Checker {
	t.Helper()
	r, err := NewChecker(dir, builtin.Workloads(), nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(r.Close)
	return r
}

func TestEvidenceCountsWhereverItIsInALog(t *testing.T) {
	filler := strings.Repeat(strings.Repeat("x", 1023)+"\n", 17<<10)
	for name, c := range map[string]struct{ log, reason string }{
		"a panic":                      {panicLine, panicReason},
		"a panic after text":           {`..{"a":` + panicLine, panicReason},
		"a panic after a long text":    {strings.Repeat(".", 3<<20) + panicLine, panicReason},
		"a panic in a console's log":   {"." + consolePanicLine, panicReason},
		"a printed panic":              {printedPanicLine, panicReason},
		"a printed panic after text":   {"." + printedPanicLine + ".actor audit restarts (1 of 3)\n", panicReason},
		"a panic in all of its forms":  {panicLine + printedPanicLine + restartMetrics, panicReason},
		"a printed panic without text": {"actor audit panicked at /src/main.go:17: \n", noTextReason},
		"a restart":                    {"." + restartMetrics, restartReason},
		"a blocked handler after text": {"." + blockedLine, blockedReason},
		"a race":                       {"." + raceReport, raceReason},
		"a late race":                  {filler + raceReport, raceReason},

		"a handler that has returned": {blockedLine + unblockedLine, ""},
		"a handler in a system call":  {strings.Replace(blockedLine, "chan receive", "syscall", 1), ""},
		"a quoted panic":              {"a peer said: " + printedPanicLine, ""},
		"the error of actor.Do":       {"actor audit panicked: full\n", ""},
		"an echo of a panic":          {`Received {"echo":` + strings.TrimSpace(panicLine) + "}\n", ""},
		"a program's own line":        {strings.Replace(consolePanicLine, "true", "false", 1), ""},
		"a program's own restart":     {`{"level":"warn","event":"restart","actor":"a","count":1,"runtime":false}`, ""},
		"a quoted heading of a race":  {"this is no WARNING: DATA RACE\nand nothing follows\n", ""},
	} {
		t.Run(name, func(t *testing.T) {
			dir := storeRun(t, c.log)
			out := openRun(t, dir).Check(EddysVerdict)
			fails := c.reason != ""
			if got := out.ExitStatus(); (got == 1) != fails || out.Results.Valid != checker.Valid {
				t.Fatalf("the exit status is %d (%v), with the results %+v", got, out.Err, out.Results)
			}
			if got := report.Reasons(out.Results); fails && got != c.reason {
				t.Errorf("the reason is %q, want %q", got, c.reason)
			}

			results, err := stored.Results(dir, builtin.Workloads())
			if got := openRun(t, dir).IsOutdated(results); err != nil || got != fails {
				t.Errorf("IsOutdated is %t (%v), want %t", got, err, fails)
			}
			if openRun(t, dir).IsOutdated(out.Results) {
				t.Error("the new results are outdated")
			}
		})
	}
}

func TestPanicCountsHoweverLongItsTextIs(t *testing.T) {
	for _, line := range []string{panicLine, consolePanicLine, printedPanicLine} {
		for _, part := range []string{"x", `\\`, `\"\u001b.`} {
			log := strings.Replace(line, "full", strings.Repeat(part, 4<<20/len(part)), 1)
			got := report.Reasons(openRun(t, storeRun(t, log)).Check(EddysVerdict).Results)
			if !strings.HasPrefix(got, "actor audit on n0 panicked at main.go:17 (") {
				t.Errorf("with many %s in %s the reason is %q", part, line, got)
			}
		}
	}
}

func TestStoredRunGetsTheVerdictOfALiveRunWithTheSameFlags(t *testing.T) {
	type flags struct{ strict, lenient bool }
	allFlags := []flags{{}, {strict: true}, {lenient: true}, {strict: true, lenient: true}}
	apply := func(f flags, o *testbench.Options) {
		o.Strict = f.strict
		o.StrictActors = f.strict
		o.Lenient = f.lenient
	}
	one := func(kind string) []checker.Problem { return []checker.Problem{{Node: "n0", Kind: kind, Text: "Text."}} }

	for name, run := range map[string]testbench.Run{
		"a panic":           {Panics: one(checker.Panic)},
		"a race":            {Races: []string{"a writes what b reads"}},
		"a blocked handler": {Blocked: one(checker.BlockedHandler)},
		"a shared write":    {Violations: one(checker.SharedMemory)},
		"a blocking call":   {Violations: one("blocking call")},
		"no reply":          {Unanswered: "a request got no reply"},
		"no progress":       {Stall: testbench.Stall{Text: "no add succeeded"}},
	} {
		t.Run(name, func(t *testing.T) {
			reasons := make(map[string]bool)
			for _, first := range allFlags {
				dir := storeRun(t, "")
				r := openRun(t, dir)
				run.History = r.readHistory().ops
				live := func(f flags) testbench.Outcome {
					o := r.Options
					apply(f, &o)
					return testbench.Check(o, run, report.Meta{Dir: dir})
				}
				saved := live(first)
				if err := saved.Save(); err != nil {
					t.Fatal(err)
				}
				if saved.ExitStatus() != 0 {
					reasons[report.Reasons(saved.Results)] = true
				}

				for _, second := range allFlags {
					again := openRun(t, dir)
					apply(second, &again.Options)
					got := again.Check(EddysVerdict).Results
					want := live(second).Results
					if report.Reasons(got) != report.Reasons(want) {
						t.Errorf("stored with %+v and checked with %+v, the reason is %q, want %q",
							first, second, report.Reasons(got), report.Reasons(want))
					}
					if len(got.StrictFindings) != len(want.StrictFindings) {
						t.Errorf("stored with %+v and checked with %+v, the findings are %q, want %q",
							first, second, got.StrictFindings, want.StrictFindings)
					}
				}
			}
			if len(reasons) != 1 {
				t.Errorf("the reasons are %v, want the same with all flags", reasons)
			}
		})
	}
}

func TestPanicInSeveralFormsIsCountedOnce(t *testing.T) {
	out := openRun(t, storeRun(t, printedPanicLine+consolePanicLine)).Check(EddysVerdict)
	const want = "1 panic at main.go:17 (full): 1 in audit on n0 at 1.000 s."
	if got := strings.Join(out.Meta.Actors, " "); got != want {
		t.Errorf("the actors' events are %q, want %q", got, want)
	}
}

func TestBlockedHandlerOfAnEarlierReleaseIsListedOnce(t *testing.T) {
	problem := checker.Problem{Node: "n0", Kind: checker.BlockedHandler, Text: "actor audit has not returned."}
	out := openRun(t, storeRun(t, blockedLine, problem)).Check(EddysVerdict)
	r := out.Results
	if n := len(r.Problems) + len(r.Failures) + len(r.StrictFindings); n != 1 || out.ExitStatus() != 1 {
		t.Errorf("the exit status is %d, with %d entries in %+v, want 1 of each", out.ExitStatus(), n, r)
	}
}

func TestLenientCheckMakesABlockedHandlerAFinding(t *testing.T) {
	for strict, want := range map[bool]int{false: 0, true: 1} {
		run := openRun(t, storeRun(t, blockedLine))
		run.Options.Lenient = true
		run.Options.Strict = strict

		out := run.Check(EddysVerdict)
		r := out.Results
		if out.ExitStatus() != want || len(r.Failures) != want || len(r.StrictFindings) != 1-want {
			t.Errorf("with strict %t, the exit status is %d, want %d: %+v", strict, out.ExitStatus(), want, r)
		}
	}
}

// BenchmarkReadLogs measures the only pass that a check makes over the logs.
func BenchmarkReadLogs(b *testing.B) {
	var log strings.Builder
	for i := range 50_000 {
		fmt.Fprintf(&log, `{"time":%d,"event":"receive","node":"n0","actor":"echo","type":"echo","id":"n0:%d"}`+"\n",
			1700000000000000000+i, i)
		fmt.Fprintf(&log, `2023/11/14 22:13:20 Sent {"src":"n0","dest":"c1","body":{"in_reply_to":%d}}`+"\n", i)
	}
	dir := storeRun(b, log.String()+panicLine)

	b.SetBytes(int64(log.Len()))
	for b.Loop() {
		if panics := actorevents.Read(dir, time.Time{}).Panics(nil); len(panics) != 1 {
			b.Fatalf("the log has the panics %v, want one", panics)
		}
	}
}
