//go:build unix

package main

import (
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"eddy/internal/test/eddytest"
	"eddy/internal/test/inputs"
	"eddy/internal/test/testscale"
	"eddy/workload/checker"
)

// evidence is a row of the table in docs/verdicts.md, together with a node that produces it.
type evidence struct {
	name    string // the first cell of the row
	mistake string // see package mistakes
	test    test
	flags   string // the flags without which the evidence fails no run
	seenBy  engineSet
	verdict string // valid, invalid or unknown
	reason  string // a pattern for the reason in a report
	failure string // a pattern for the few words in a sweep, a benchmark and the table of challenges
}

// test is a short test of a workload, and the challenge that has this workload.
type test struct{ workload, flags, challenge string }

var (
	echoTest    = test{"echo", "--node-count 1 --rate 20 --time-limit 3", "1"}
	patientTest = test{"echo", "--node-count 1 --rate 5 --time-limit 10", "1"} // for a timeout, or the watchdog
	counterTest = test{"g-counter", "--node-count 1 --rate 100 --time-limit 3", "4"}
	txnTest     = test{"txn-rw-register", "--node-count 1 --rate 20 --time-limit 3", "6c"}
	latencyTest = test{"broadcast", "--challenge 3d", "3d"}
)

var allEvidence = []evidence{
	{"a wrong history", "wrong", echoTest, "", everyEngine,
		"invalid", `1 reply differs from its request`, `replies that differ from their requests`},
	{"a violation that Maelstrom overlooks", "zero-for-null", txnTest, "", everyEngine,
		"invalid", `unwritten-read, which the consistency models forbid`, `unwritten-read`},
	{"a protocol error", "unknown-address", echoTest, "", everyEngine,
		"invalid", `1 protocol violation`, `a node broke the protocol: unknown address`},
	{"an exit", "exit", echoTest, "", everyEngine,
		"invalid", `1 node exited`, `a node exited`},
	{"a panic", "panic", echoTest, "", everyEngine,
		"invalid", `actor audit on n0 panicked at mistakes.go:\d+ \(out of order\)`, `an actor panicked`},
	{"a data race", "race", echoTest, "", processes | native,
		"invalid", `a data race: mistakes.go:\d+`, `a data race`},
	{"a blocked handler", "block", patientTest, "", everyEngine,
		"invalid", `actor audit on n0 has not returned`, `blocked handler`},
	{"a write to shared memory", "shared-write", echoTest, "", inSimulator,
		"invalid", `first rule for actors`, `shared memory`},
	{"a broken invariant", "invariant", echoTest, "", inSimulator,
		"invalid", `the invariant "one request" is broken`, `invariant one request is broken`},
	{"a finding", "no-reply", patientTest, "--strict", everyEngine,
		"invalid", `1 protocol violation`, `a node broke the protocol: no reply`},
	{"another breach of the rules for actors", "sleep", echoTest, "--strict-actors", inSimulator,
		"invalid", `1 violation of the rules for actors`, `an actor broke a rule`},
	{"a run that proves nothing", "only-zero", counterTest, "", everyEngine,
		"unknown", `proves nothing`, `nothing to judge`},
	{"a storm of messages", "storm", echoTest, "", native | wasm | inSimulator,
		"unknown", `the run was stopped at [\d.]+ s: n0 sent the same storm to n0`, `the nodes did too much work`},
	{"a shared variable", sharedVariable, echoTest, "", inSimulator,
		"unknown", `the nodes share a variable, which \S*main.go:\d+ writes`, `share a variable`},
	// A target needs the official flags, which start 25 nodes. A stored run of Maelstrom with those would be too large.
	{"a missed target", "slow", latencyTest, "", everyEngine &^ maelstromEngine,
		"valid", ``, ``},
}

func TestEveryKindOfEvidenceInTheManualHasARow(t *testing.T) {
	page := eddytest.FileText(t, inputs.Declare("../../../docs/verdicts.md"))
	_, table, _ := strings.Cut(page, "\n| evidence |")
	table, _, _ = strings.Cut(table, "\n\n")

	var documented, tested []string
	for _, cell := range regexp.MustCompile(`(?m)^\| \[([^]]+)\]`).FindAllStringSubmatch(table, -1) {
		documented = append(documented, cell[1])
	}
	for _, e := range allEvidence {
		tested = append(tested, e.name)
	}
	if rows := strings.Count(table, "\n") - 1; rows != len(documented) || !slices.Equal(documented, tested) {
		t.Errorf("the manual has %d rows, of which these begin with a link:\n%q\nThe test has:\n%q", rows, documented, tested)
	}
}

func TestManualHasEveryKeyOfTheResults(t *testing.T) {
	page := eddytest.FileText(t, inputs.Declare("../../../docs/log-formats.md"))
	for field := range reflect.TypeFor[checker.Results]().Fields() {
		key, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		if key != "-" && !strings.Contains(page, "\n| `"+key+"` | ") {
			t.Errorf("the reference of results.json has no row for %q", key)
		}
	}
}

func TestEvidenceGivesTheSameVerdictInEveryCommand(t *testing.T) {
	testscale.CheckOnly(t)
	programs := buildPrograms(t)

	// Most runs wait for real time to pass, so more of them run at once than -parallel would allow.
	running := make(chan struct{}, 12)
	var all sync.WaitGroup

	// The first run of a program fills the caches. The others wait for it, because each would repeat that build.
	type program struct {
		engine      engineSet
		hasDetector bool
		isInGate    bool // A skipped run fills no cache.
	}
	firstRuns := make(map[program]chan struct{})

	for _, e := range allEvidence {
		for _, c := range commands {
			if !c.sees(e) {
				continue
			}

			p := program{c.engine, e.mistake == "race", c.isInGate(e)}
			finished := make(chan struct{})
			first, hasRun := firstRuns[p]
			if !hasRun {
				firstRuns[p] = finished
			}

			all.Go(func() {
				defer close(finished)
				if hasRun {
					<-first
				}
				running <- struct{}{}
				defer func() { <-running }()
				t.Run(e.mistake+"/"+c.name, func(t *testing.T) {
					testscale.WideUnless(t, c.isInGate(e))
					c.check(newSession(t, programs, e, c.engine))
				})
			})
		}
	}
	all.Wait()
}

// expectReport checks the report of a run, and then all that the commands say of the stored run.
func (s *session) expectReport(output string, status int) {
	s.t.Helper()
	s.expectStatus(output, status)
	s.expectHeadline(output)
	s.expectStored()
}

func (s *session) expectStatus(output string, status int) {
	s.t.Helper()
	if status != 1 {
		s.t.Errorf("the exit status is %d, want 1:\n%s", status, output)
	}
}

// expectHeadline checks the line that has the verdict and its reason.
func (s *session) expectHeadline(output string) {
	s.t.Helper()
	headline := regexp.MustCompile(`(?m)^(VALID|INVALID|UNKNOWN|COULD NOT RUN)\b.*`).FindString(output)
	want := "^" + strings.ToUpper(s.verdict) + ".*" + s.reason
	if !regexp.MustCompile(want).MatchString(headline) {
		s.t.Errorf("the headline does not match %s:\n%s", want, output)
	}
}

// expectStored checks what eddy check, eddy trace and eddy runs say of the latest run.
func (s *session) expectStored() {
	s.t.Helper()
	checked, status := s.run("check store/latest")
	traced, _ := s.run("trace")
	s.expectHeadline(checked)
	s.expectHeadline(traced)
	if s.isMissedTarget() { // The targets belong to a challenge, which eddy check does not know.
		eddytest.ExpectMatches(s.t, traced, `TARGETS MISSED.* stable latency`)
	} else {
		s.expectStatus(checked, status)
	}

	listed, _ := s.run("runs")
	eddytest.ExpectMatches(s.t, listed, s.test.workload+`/\S+ `+s.verdict+`\b`)
}

// expectFailure checks the output of a command that makes several runs.
func (s *session) expectFailure(output string, status int) {
	s.t.Helper()
	s.expectStatus(output, status)
	if s.isMissedTarget() {
		eddytest.ExpectMatches(s.t, output, `(?i)missed`)
	} else {
		eddytest.ExpectMatches(s.t, output, s.failure)
	}
}

func (e evidence) isMissedTarget() bool { return e.verdict == "valid" }
