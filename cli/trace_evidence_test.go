package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/internal/logformat/loggap"
	"eddy/internal/stored/model"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
	"eddy/internal/traceview/overview"
	"eddy/internal/traceview/timeline"
	"eddy/trace"
)

// evidence simulates one run with several kinds of trace. The first result has no trace, which leaves the network's
// messages as the only evidence.
func evidence(t *testing.T, simulate func(flags string) (dir string)) (names []string, runs []*trace.Run) {
	t.Helper()
	names = []string{"none", "messages", "full", "full --trace-sample 3", "full, ends early"}
	for _, name := range names {
		mode, _, cut := strings.Cut(strings.Replace(name, "none", "full", 1), ",")
		dir := simulate("--trace " + mode)
		logs, _ := filepath.Glob(filepath.Join(dir, "node-logs", "*.log"))
		for _, log := range logs {
			text, err := os.ReadFile(log)
			switch {
			case name == "none": // A failed run is traced even without the flag.
				text = nil
			case cut:
				text = text[:strings.LastIndexByte(string(text[:len(text)/2]), '\n')+1]
				text = append(text, loggap.Line(time.Unix(0, 0), loggap.TraceEnded)...)
			}
			if err != nil || os.WriteFile(log, text, 0o644) != nil {
				t.Fatal("cannot rewrite", log, err)
			}
		}
		run, err := trace.Open(dir)
		if err != nil {
			t.Fatal(err)
		}
		runs = append(runs, run)
	}
	return names, runs
}

// valueReport holds what --follow reports about a value, in a form that does not depend on message IDs.
type valueReport struct {
	has, requests int
	missing       []string // the nodes that are missing the value
	explained     int      // the number of missing nodes for which a cause is given
	partitions    int      // the number of partitions that are given as causes of delays
	crossings     []string // the messages that carried the value between nodes
}

func valueReportOf(t *testing.T, run *trace.Run, value string) (a valueReport) {
	t.Helper()
	followed, err := timeline.Follow(model.Of(run), value)
	if err != nil {
		t.Fatal(err)
	}
	a.has, a.requests = followed.Has, followed.Requests
	for _, c := range followed.Missing {
		if a.missing = append(a.missing, c.Node); c.Kind != "unknown" {
			a.explained++
		}
	}
	for _, h := range followed.Held {
		a.partitions += h.Partitions
	}
	for _, s := range followed.Steps {
		if s.Event != trace.State && (s.Actor == trace.Stdin || s.Actor == trace.Stdout && s.Peer[0] == 'n') {
			a.crossings = append(a.crossings, fmt.Sprint(s.At, s.Node, s.Actor, s.Peer, s.Fate))
		}
	}
	return a
}

// checkEvidence compares the --follow results for the first values of a run across the kinds of trace. It returns the
// results for the run without a trace.
func checkEvidence(t *testing.T, values int, simulate func(flags string) (dir string)) (all []valueReport) {
	t.Helper()
	names, runs := evidence(t, simulate)
	lost := make(map[string]bool)
	for value := range values {
		least := valueReportOf(t, runs[0], strconv.Itoa(value))
		all, lost[strconv.Itoa(value)] = append(all, least), len(least.missing) > 0
		for i, run := range runs[1:] {
			got := valueReportOf(t, run, strconv.Itoa(value))
			omitted := slices.ContainsFunc(least.crossings, func(c string) bool { return !slices.Contains(got.crossings, c) })
			if got.has != least.has || got.requests != least.requests || !slices.Equal(got.missing, least.missing) ||
				got.explained < least.explained || got.partitions < least.partitions || omitted {
				t.Errorf("value %d with the trace %q:\n%+v\nwithout a trace:\n%+v", value, names[i+1], got, least)
			}
		}
	}
	for i, run := range runs {
		summary, err := overview.Summarise(model.Of(run))
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range summary.Missing {
			if isLost, checked := lost[m.Value]; checked && !isLost {
				t.Errorf("with the trace %q, the summary says that %s never reached %v", names[i], m.Value, m.Without)
			}
		}
	}
	return all
}

func TestMoreEvidenceNeverGivesAPoorerAnswer(t *testing.T) {
	t.Parallel()
	testscale.CheckOnly(t)
	var lost, held int
	for seed := range testscale.Size(1, 1, 1, 3) {
		for _, strategy := range []string{"", "--strategy batch --bug gives-up", "--strategy batch --bug trusts-the-network"} {
			reports := checkEvidence(t, 8, func(flags string) string {
				return eddytest.TracedRun(t, fmt.Sprintf("broadcast --rate 8 --recovery 3s --nemesis partition --nemesis-interval 1.5 --no-actor-checks --seed %d %s",
					seed+1, flags), strategy)
			})
			for _, a := range reports {
				lost, held = lost+a.explained, held+a.partitions
			}
		}
	}
	if lost == 0 || held == 0 {
		t.Errorf("the runs had %d explained losses and %d delays by partitions, want some of each", lost, held)
	}
}

func TestFollowNamesThePartitionThatHeldAValue(t *testing.T) {
	t.Parallel()
	store := t.TempDir()
	eddytest.Output(t, "sim broadcast --node-count 2 --rate 20 --time-limit 4 --seed 1 --quiet --store "+store,
		"--actions", "1s cut n0 n1; 3s heal")
	run := filepath.Join(store, "latest")
	late := decoded[overview.Summary](t, eddytest.Output(t, "trace --json", run)).Slowest[0].Value
	if out := eddytest.Output(t, "trace --follow "+late, run); !strings.Contains(out, "the partition from 1.000 s to 3.000 s cut that link") {
		t.Errorf("no partition is named:\n%s", out)
	}
	if out := eddytest.Output(t, "trace --follow 0", run); strings.Contains(out, "partition") || !strings.Contains(out, "on 2 of 2 nodes") {
		t.Errorf("a value from before the partition:\n%s", out)
	}
}

func TestFollowShowsARequestThatNoNodeReceived(t *testing.T) {
	t.Parallel()
	names, runs := evidence(t, func(flags string) string {
		store := t.TempDir()
		eddytest.Output(t, "sim broadcast --node-count 2 --rate 0 --time-limit 2 --seed 1 --quiet --store "+store+" "+flags, "--actions",
			"0.1s ask n1 broadcast 1; 0.2s ask n1 read; 0.5s kill n0; 1s ask n0 broadcast 2; 1.5s restart n0")
		return filepath.Join(store, "latest")
	})
	for i, run := range runs {
		followed, err := timeline.Follow(model.Of(run), "2")
		if err != nil || len(followed.Steps) > 0 || len(followed.Missing) == 0 || !strings.Contains(followed.Missing[0].Text, "n0 never received that request") {
			t.Errorf("with the trace %q: %+v, %v", names[i], followed, err)
		}
	}
}

// droppingNode is a broadcast node that acknowledges the multiples of 3 without storing them.
func droppingNode(n *node.Node) error {
	type (
		value struct {
			Message int `json:"message"`
		}
		values struct {
			Messages []int `json:"messages"`
		}
		add  struct{ node.Request[value, node.None] }
		read struct {
			node.Request[node.None, values]
		}
		topology struct {
			node.Request[node.None, node.None]
		}
		commit int
	)
	all := []int{}
	store := actor.Spawn(n, "store", func(*actor.Context[any]) actor.Actor[any] {
		return actor.Func[any](func(c *actor.Context[any], m any) {
			switch m := m.(type) {
			case add:
				c.Self().Send(commit(m.Body.Message))
				m.Reply(node.None{})
			case commit:
				if m%3 != 0 {
					all = append(all, int(m))
					c.Trace(actor.RecordState, actor.Fact{About: actor.FactLearned, Value: strconv.Itoa(int(m))})
				}
			case read:
				m.Reply(values{slices.Clone(all)})
			case topology:
				m.Reply(node.None{})
			}
		})
	})
	node.Route[add](n, "broadcast", store)
	node.Route[read](n, "read", store)
	node.Route[topology](n, "topology", store)
	return nil
}

func TestFollowShowsAValueThatANodeReceivedButNeverLearned(t *testing.T) {
	t.Parallel()
	var full string
	reports := checkEvidence(t, 8, func(flags string) string {
		store := t.TempDir()
		args := strings.Fields("sim --node-count 1 --rate 20 --time-limit 1 --seed 1 --quiet " + flags + " --store " + store)
		runProject(t, "dropping", args...)
		dir := filepath.Join(store, "latest")
		if flags == "--trace full" && full == "" {
			full = eddytest.Output(t, "trace --follow 3", dir)
		}
		return dir
	})
	if reports[3].has != 0 || reports[3].explained != 1 || reports[4].has != 1 {
		t.Errorf("without a trace, the answers for 3 and 4 are %+v and %+v", reports[3], reports[4])
	}
	for _, want := range []string{"broadcast from c", "cli.commit  because of c", "never recorded that it had learned it"} {
		if !strings.Contains(full, want) {
			t.Errorf("%q is missing from:\n%s", want, full)
		}
	}
}
