package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/cli/testdata/ownnode/services"
	"eddy/internal/cli/command"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
	"eddy/internal/traceview/timeline"
)

// shardedRun simulates [services.ShardedCounter] or [services.ShardedKafka], and returns its directory and its report.
func shardedRun(t *testing.T, workload, mistake, flags string) (dir, report string) {
	t.Helper()
	store := t.TempDir()
	args := strings.Fields("sim " + workload + " --strict --no-actor-checks --quiet " + flags)
	report, _ = runProject(t, workload+" "+mistake, append(args, "--store", store)...)
	return filepath.Join(store, "latest"), report
}

func TestReportAndItsCommandShowTheDecisiveMessages(t *testing.T) {
	t.Parallel()
	testscale.CheckOnly(t) // It takes seconds.
	const (
		load   = "--node-count 2 --concurrency 3n --rate 200 --time-limit 2 --recovery 1s --seed 1 --stalls off "
		slow   = "--service-time 1ms"
		shared = `Interleaved at n0 shard/\d, `
	)
	race := func(read, write string) string {
		step := func(who, what string) string { return `.* ` + who + ` request \S+ \w+ \S+ ` + what + ` ` }
		reads := "(" + step("this", read) + step("other", read) + "|" + step("other", read) + step("this", read) + ")"
		return reads + "(" + step("this", write) + step("other", write) + "|" + step("other", write) + step("this", write) + ")"
	}
	for _, c := range testscale.Cases([]struct{ workload, mistake, flags, want string }{
		{"g-counter", "get-put", slow, shared + race("services.get", "services.put")},
		{"g-counter", "get-sleep-put", "", shared + race("services.get", "services.put")},
		{"g-counter", "store", "--latency 5 --latency-dist exponential", `Interleaved at key "sum" of lin-kv, ` + race("read", "write")},
		{"g-counter", "twice", "", `services.push .* services.push .* add_ok`},
		{"g-counter", "sends-once", "--p-loss 0.1", `delta to n\d .* DROPPED`},
		{"kafka", "get-put", slow, shared + race("services.get", "services.put")},
		{"kafka", "get-push", slow, `acknowledged at offset \d+ .* returned it at offset .*` + shared + race("services.get", "services.push")},
		{"kafka", "last-commit-wins", "--latency 50 --concurrency 5n --time-limit 4 --key-count 1 --max-writes-per-key 1000 --seed 3", `^c\S+ commit_offsets, .* services.put`},
	}, 3) {
		t.Run(c.workload+" "+c.mistake, func(t *testing.T) {
			dir, report := shardedRun(t, c.workload, c.mistake, load+c.flags)
			story := eddytest.FollowReport(t, dir, report)
			t.Log(report, story)
			eddytest.ExpectMatches(t, story, c.want)
			if lines := strings.Count(story, "\n"); lines > 40 {
				t.Errorf("the command prints %d lines, want at most 40", lines)
			}
			for _, kind := range []string{"commit-went-back: ", "inconsistent-offsets: ", "duplicate: "} {
				if n := strings.Count(report, kind); n > 3 {
					t.Errorf("%s%d cases are printed, want at most 3", kind, n)
				}
			}
		})
	}
}

func TestRequestsInSequenceAreNotCalledInterleaved(t *testing.T) {
	t.Parallel()
	dir, _ := shardedRun(t, "kafka", "", "--node-count 1 --concurrency 1 --rate 30 --time-limit 1 --seed 1 --stalls off --trace full")
	// Each commit follows its poll at the same instant.
	commits := regexp.MustCompile(`(c\d+/\d+) commit_offsets from`).FindAllStringSubmatch(eddytest.Output(t, "trace --type commit_offsets", dir), -1)
	if len(commits) == 0 {
		t.Fatal("the run has no commit")
	}
	for _, commit := range commits {
		if story := eddytest.Output(t, "trace --follow", commit[1], dir); strings.Contains(story, "Interleaved") {
			t.Errorf("a single client has interleaved requests:\n%s", story)
		}
	}
}

func TestExcerptKeepsTheProgramsActorsAndJSONOmitsOtherRequests(t *testing.T) {
	t.Parallel()
	dir, report := shardedRun(t, "g-counter", "get-put", "--node-count 1 --concurrency 4 --rate 300 --time-limit 1 --seed 1 --stalls off --service-time 1ms")
	id := eddytest.SuggestedCommand.FindStringSubmatch(report)[1]
	excerpt, _, found := strings.Cut(eddytest.Output(t, "trace --list 4 --follow", id, dir), "Interleaved")
	if !found || strings.Count(excerpt, " shard/") != 2 || strings.Contains(excerpt, "handlers") {
		t.Errorf("want the two steps of the shard, none of the runtime, and then an interleaving:\n%s", excerpt)
	}
	var types []string
	for _, step := range decoded[timeline.Timeline](t, eddytest.Output(t, "trace --json --follow", id, dir)).Steps {
		types = append(types, step.Type)
	}
	if got, want := fmt.Sprint(types), "[add add services.get add.resume services.put add.resume add_ok]"; got != want {
		t.Errorf("the steps are %s, want %s", got, want)
	}
}

func TestReplyFollowsTheAwaitedOneInATraceOfMessages(t *testing.T) {
	t.Parallel()
	dir, _ := shardedRun(t, "g-counter", "", "--node-count 2 --rate 20 --time-limit 1 --seed 1 --stalls off --trace messages")
	text, err := os.ReadFile(filepath.Join(dir, "node-logs", "n1.log"))
	if err != nil || !strings.Contains(string(text), "add_ok") {
		t.Fatalf("no add was recorded: %v", err)
	}
	var input rawRecord
	for _, r := range jsonLines[rawRecord](t, string(text)) {
		if r.Actor == "stdin" {
			input = r
		} else if r.Actor == "stdout" && r.Clock <= input.Clock {
			t.Fatalf("%s has the clock %d, and the later %s has %d", input.ID, input.Clock, r.ID, r.Clock)
		}
	}
}

func TestReportOfAnExitSuggestsTheLastInput(t *testing.T) {
	t.Parallel()
	s := eddytest.Simulation(t, eddytest.ShortOptions("kafka", 1), "")
	s.Options.NodeCount, s.Options.Rate = 1, 50
	s.Actors.Service = func(n *node.Node) error {
		fail := func(*actor.Context[int]) actor.Actor[int] {
			return actor.Func[int](func(*actor.Context[int], int) { panic("gone") })
		}
		actor.SpawnTicker[int](n, "ticker", 300*time.Millisecond, 0, actor.Spawn(n, "failing", fail, actor.Restarts(0, time.Minute)))
		return services.ShardedKafka("")(n)
	}
	s = s.With(s.Options)
	out := s.Record(t.TempDir(), nil)
	command.ExplainRun(s, &out)
	input := regexp.MustCompile(`last input .*"msg_id":(\d+).*, from (c\d+) `).FindStringSubmatch(out.Meta.Cause)
	if input == nil || !strings.HasSuffix(strings.Join(out.Meta.Commands, "; "), "--follow "+input[2]+"/"+input[1]) {
		t.Errorf("%q does not follow the last input of this cause: %s", out.Meta.Commands, out.Meta.Cause)
	}
}
