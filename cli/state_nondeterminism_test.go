package cli

import (
	"crypto/rand"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/task"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
)

type keeper struct{ kept any }

func (*keeper) Receive(*actor.Context[any], any) {}

// habitualNode returns a broadcast node that loses every value, and is deterministic except for the given habit.
func habitualNode(habit string) node.Service {
	return func(n *node.Node) error {
		actor.Spawn(n, "keeper", func(c *actor.Context[any]) actor.Actor[any] {
			switch habit {
			case "id":
				return &keeper{rand.Text()}
			case "seconds":
				return &keeper{time.Now().Unix()}
			}
			return &keeper{[]int64{c.Now().Unix(), c.Rand().Int64()}}
		})
		ignore := func(*task.Task, node.None) (node.None, error) { return node.None{}, nil }
		task.Handle(n, "topology", ignore)
		task.Handle(n, "noise", ignore)
		task.Handle(n, "broadcast", func(t *task.Task, _ node.None) (node.None, error) {
			switch habit {
			case "message":
				n.Send("n1", "noise", map[string]string{"id": rand.Text()})
			case "timing":
				t.Sleep(time.Duration(rand.Text()[0]) * time.Millisecond)
			}
			return node.None{}, nil
		})
		task.Handle(n, "read", func(*task.Task, node.None) (map[string][]int, error) { return map[string][]int{"messages": {}}, nil })
		return nil
	}
}

// runHabit runs a command of a [habitualNode], and returns both of its outputs on one line.
func runHabit(t *testing.T, habit, line string, more ...string) string {
	t.Helper()
	command := eddytest.Command(t, append(strings.Fields(line), more...)...)
	command.Env = append(os.Environ(), projectVariable+"=habit "+habit)
	command.Stdin = strings.NewReader(`{"src":"c0","dest":"n0","body":{"type":"init","msg_id":1,"node_id":"n0","node_ids":["n0","n1"]}}
{"src":"c1","dest":"n0","body":{"type":"broadcast","msg_id":1,"message":1}}
`)
	stdout, stderr, _ := eddytest.Finish(t, command)
	return strings.Join(strings.Fields(stdout+stderr), " ")
}

const (
	habitSimulation = "sim broadcast --node-count 2 --rate 20 --time-limit 2 --seed 1 "
	findsTheLine    = "order of a map.* sim broadcast --time-limit 1 --no-store"
)

func TestNondeterministicFailureIsExplained(t *testing.T) {
	t.Parallel()
	for flags, want := range map[string]string{
		"":                     "went wrong first The value .* --follow",
		"--trace full":         "went wrong first The value .* --follow",
		"--strict-actors":      "went wrong first The value .* --follow",
		"--no-store":           "went wrong first This run was not stored.* The value ",
		"--seeds 2":            "from another run.* went wrong first The value .* --follow",
		"--seeds 2 --no-store": "went wrong first This run was not stored.* The value ",
	} {
		store := t.TempDir()
		eddytest.ExpectMatches(t, runHabit(t, "message", habitSimulation+flags+" --store", store), "not deterministic", want)
		if flags == "" {
			eddytest.ExpectMatches(t, runHabit(t, "message", "cause --store", store), "went wrong first: The value ", findsTheLine)
		}
	}
}

func TestNondeterministicStateGetsAWarning(t *testing.T) {
	t.Parallel()
	testscale.CheckOnly(t) // It takes seconds.
	for _, c := range []struct{ habit, simulated, recorded string }{
		{"none", "", ""},
		{"id", "differs in keeper.kept", "differs in keeper.kept"},
		{"seconds", "differs in keeper.kept", "differs in keeper.kept"},
		{"message", "sent other messages", "differs from its recording"},
	} {
		t.Run(c.habit, func(t *testing.T) {
			t.Parallel()
			store, recordings := t.TempDir(), t.TempDir()
			runHabit(t, c.habit, habitSimulation+"--store", store)
			runHabit(t, c.habit, "serve broadcast --record", recordings)
			for dir, want := range map[string]string{filepath.Join(store, "latest"): c.simulated, recordings: c.recorded} {
				if text := runHabit(t, c.habit, "trace --state n0", dir); want == "" {
					eddytest.ExpectMatches(t, text, "keeper kept")
					eddytest.ExpectNone(t, text, "other values|usual causes")
				} else {
					eddytest.ExpectMatches(t, text, want, findsTheLine)
				}
			}
		})
	}
}

func TestNondeterministicTimingIsNotBlamedOnTheVersion(t *testing.T) {
	t.Parallel()
	store := t.TempDir()
	runHabit(t, "timing", habitSimulation+"--store", store)
	for _, at := range []string{"1s", "n1/999"} {
		text := runHabit(t, "timing", "trace --state n0 --at", at, "--store", store)
		eddytest.ExpectMatches(t, text, "is not deterministic", findsTheLine)
		eddytest.ExpectNone(t, text, "version")
	}
}

func TestNondeterministicReplayNamesCauses(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	runHabit(t, "message", "serve broadcast --record", dir)
	eddytest.ExpectMatches(t, runHabit(t, "message", "replay", dir), findsTheLine+" DIFFERENT")
	eddytest.ExpectNone(t, runHabit(t, "message", "replay --other-build", dir), "usual causes")
}

// A second attempt would find another ID, so the missing warning shows that there was none.
func TestStatesOfBuiltinServicesAreComputedOnce(t *testing.T) {
	t.Parallel()
	store, recordings := t.TempDir(), t.TempDir()
	runHabit(t, "id", habitSimulation+"--store", store)
	runHabit(t, "id", "serve broadcast --record", recordings)

	for _, dir := range []string{filepath.Join(store, "latest"), recordings} {
		text, _ := runProject(t, "builtin-habit id", "trace", "--state", "n0", dir)
		eddytest.ExpectMatches(t, text, "keeper kept")
		eddytest.ExpectNone(t, text, "other values")
	}
}

func TestStatesOfBuiltinServicesAreDeterministic(t *testing.T) {
	testscale.CheckOnly(t)
	t.Parallel()
	for _, flags := range eddytest.LiveRuns {
		workload, rest, _ := strings.Cut(flags, " ")
		store := t.TempDir()
		args := []string{"sim", workload, "--node-count", "3", "--time-limit", "2", "--seed", "1", "--store", store}
		eddytest.Run(t, append(args, strings.Fields(rest)...)...)

		const state = "trace --json --state n0 --store"
		if first, second := eddytest.Output(t, state, store), eddytest.Output(t, state, store); first != second {
			t.Errorf("%s: the states differ:\n%s\n%s", flags, first, second)
		}
	}
}
