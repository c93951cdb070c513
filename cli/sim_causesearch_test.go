package cli

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/actor/node"
	"eddy/internal/cli/command"
	"eddy/internal/explain"
	"eddy/internal/explain/again"
	"eddy/internal/recheck"
	"eddy/internal/stored"
	"eddy/internal/stored/model"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/trace"
)

// wrongKafka returns a simulation whose nodes overwrite each other's messages from the start.
func wrongKafka(t *testing.T, length time.Duration) sim.Simulation {
	o := testbench.Defaults(eddy.Workloads)
	o.Workload, o.Seed, o.NodeCount, o.Concurrency = "kafka", 1, 2, "2n"
	o.Rate, o.TimeLimit, o.Jitter = 700, length, 100*time.Microsecond
	return eddytest.Simulation(t, o, "--strategy cas --bug blind-append")
}

func TestLargeRunIsTracedOnlyAsFarAsItsCause(t *testing.T) {
	t.Parallel()
	testscale.CheckOnly(t) // It takes seconds.
	s := wrongKafka(t, 6*time.Second)
	out := s.Record(t.TempDir(), nil)
	whole, messages := out, filepath.Join(out.Meta.Dir, stored.MessagesFile)
	explain.Of(out.Meta.Dir, &whole)
	before, prefix := eddytest.FileText(t, messages), filepath.Join(out.Meta.Dir, again.PrefixDir)
	command.ExplainRun(s, &out)
	if out.Meta.Cause == "" || out.Meta.Cause != whole.Meta.Cause {
		t.Errorf("the cause is %q, but the whole run gives %q", out.Meta.Cause, whole.Meta.Cause)
	}
	if eddytest.FileText(t, messages) != before {
		t.Error("the stored messages have changed")
	}
	if traced := len(eddytest.FileText(t, filepath.Join(prefix, stored.MessagesFile))); traced > len(before)/2 {
		t.Errorf("the rerun has %d bytes of messages, and the run has %d", traced, len(before))
	}
	if len(out.Meta.Commands) != 1 || !strings.Contains(out.Meta.Commands[0], prefix) {
		t.Errorf("the commands are %q", out.Meta.Commands)
	}
}

func TestViewsOfALargeRunKnowOfItsTracedPrefix(t *testing.T) {
	testscale.CheckOnly(t) // The run has to be large, and each view reads it again.
	t.Parallel()
	store := t.TempDir()
	eddytest.Output(t, "sim kafka --node-count 2 --concurrency 2n --rate 1000 --time-limit 11 --strict --seed 2 --quiet --no-actor-checks",
		"--stalls", "off", "--store", store, "--", "--bug", "closed-too-early")
	run := filepath.Join(store, "latest")
	eddytest.ExpectMatches(t, eddytest.Output(t, "trace", run), "records are in traced-start")
	eddytest.ExpectMatches(t, eddytest.Output(t, "trace --actor kafka/ticker", run), "records are in traced-start")
	eddytest.ExpectMatches(t, eddytest.Output(t, "top --once", run), "kafka/ticker")

	renamed := filepath.Join(store, "renamed")
	if err := os.Rename(filepath.Join(run, again.PrefixDir), renamed); err != nil {
		t.Fatal(err)
	}
	prefix := model.Open(renamed)
	if partial, _ := prefix.Partial(); partial == "" || !prefix.EndsEarly() || model.Open(run).EndsEarly() {
		t.Error("the prefix, and only the prefix, should be partial")
	}
	eddytest.ExpectMatches(t, strings.Join(recheck.MissingFromTrace(prefix), " "), "only the start of its run")
	eddytest.ExpectMatches(t, eddytest.Output(t, "trace --state n0 --at 1s", renamed), "kafka/link")

	requests, _ := prefix.Requests()
	open := slices.IndexFunc(requests, func(q *model.Request) bool { return q.Error == model.Unfinished })
	if open < 0 {
		t.Fatal("no request is open at the end of the prefix")
	}
	eddytest.ExpectMatches(t, eddytest.Output(t, "trace --follow "+requests[open].ID, renamed), "still open when the trace ended")
	for _, q := range slices.Backward(requests) {
		if q.Type == "send" && q.HasReply() { // Its polls come after the end of the prefix.
			eddytest.ExpectNone(t, eddytest.Output(t, "trace --follow "+q.ID, renamed), "never|No poll")
			break
		}
	}
	for _, view := range []string{"trace", "trace --slowest 1"} {
		if text := eddytest.Output(t, view, renamed); strings.Contains(text, "no result") || strings.Contains(text, "no reply") {
			t.Errorf("%s counts an open request as unanswered:\n%s", view, text)
		}
	}
}

func TestInterruptedSearchHasStoppedWhenItReturns(t *testing.T) {
	t.Parallel()
	o := eddytest.ShortOptions("broadcast", 3)
	o.Loss = 0.3
	s := eddytest.Simulation(t, o, "--strategy flood --ack none")
	out := s.Record(t.TempDir(), nil)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	serve, starts, resumed := s.Actors.Service, 0, make(chan struct{})
	s.Actors.Service = func(n *node.Node) error {
		starts++
		if starts == len(o.Nodes())+1 { // The trace is complete, and the diagnosis is testing a claim with another run.
			cancel()
			time.Sleep(400 * time.Millisecond)
			close(resumed)
		}
		return serve(n)
	}
	want := append(slices.Clone(out.Meta.Warnings), "The search for the cause was interrupted.")
	again.Run(ctx, s, &out, func(*testbench.Outcome, string) []string { return nil })
	select {
	case <-resumed:
	default:
		t.Error("the search is still running")
	}
	if out.Meta.Cause != "" || !slices.Equal(out.Meta.Warnings, want) {
		t.Errorf("cause %q, warnings %q", out.Meta.Cause, out.Meta.Warnings)
	}
}

func TestInterruptEndsThePassesOverATrace(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	run, err := trace.OpenContext(ctx, eddytest.TracedRun(t, "echo", ""))
	cancel()
	if err != nil {
		t.Fatal(err)
	}
	if _, err := run.Records(func(*trace.Record) error { return nil }); !errors.Is(err, context.Canceled) {
		t.Errorf("records: %v", err)
	}
	if err := run.EachMessage(func(*trace.Message) error { return nil }); !errors.Is(err, context.Canceled) {
		t.Errorf("messages: %v", err)
	}
}

func TestInterruptedSearchKeepsTheVerdictAndTheFiles(t *testing.T) {
	t.Parallel()
	s := wrongKafka(t, time.Second)
	out := s.Record(t.TempDir(), nil)
	messages := filepath.Join(out.Meta.Dir, stored.MessagesFile)
	before, serve := eddytest.FileText(t, messages), s.Actors.Service
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	s.Actors.Service = func(n *node.Node) error {
		cancel() // The rerun has begun.
		return serve(n)
	}
	again.Run(ctx, s, &out, nil)
	if out.ExitStatus() != 1 || out.Meta.Cause != "" || !slices.Contains(out.Meta.Warnings, "The search for the cause was interrupted.") {
		t.Errorf("exit status %d, cause %q, warnings %q", out.ExitStatus(), out.Meta.Cause, out.Meta.Warnings)
	}
	if left, _ := filepath.Glob(filepath.Join(out.Meta.Dir, "traced-*")); left != nil || eddytest.FileText(t, messages) != before {
		t.Errorf("the files have changed; the rerun left %q", left)
	}
}

func TestProgressShowsTheVerdictBeforeTheSearch(t *testing.T) {
	t.Parallel()
	const line = "sim unique-ids --node-count 1 --time-limit 3 --seed 1 --no-store"
	args := append(strings.Fields(line), "--actions", "1s kill n0; 1.001s restart n0", "--", "--bug", "forgets-starts")
	eddytest.ExpectMatches(t, eddytest.Stderr(t, args...), `The verdict is invalid \(.+\)\. Searching for the cause`)
}
