package glomers

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/task"
	"eddy/cli/builtin"
	"eddy/cli/service"
	"eddy/internal/cli/program"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
	"eddy/testbench"
)

// repeater returns a broadcast service that passes each value to all peers, and repeats the call until it succeeds.
func repeater(call node.Call) node.Service {
	type value struct {
		Message int `json:"message"`
	}
	return func(n *node.Node) error {
		own, known := []int{}, []int{} // The simulator runs one task at a time.
		learn := func(v value) {
			if !slices.Contains(known, v.Message) {
				known = append(known, v.Message)
			}
		}
		task.Handle(n, "topology", func(*task.Task, node.None) (node.None, error) { return node.None{}, nil })
		task.Handle(n, "read", func(*task.Task, node.None) (map[string][]int, error) {
			return map[string][]int{"messages": slices.Clone(known)}, nil
		})
		task.Handle(n, "pass", func(_ *task.Task, v value) (node.None, error) {
			learn(v)
			return node.None{}, nil
		})
		task.Handle(n, "broadcast", func(_ *task.Task, v value) (node.None, error) {
			learn(v)
			own = append(own, v.Message)
			return node.None{}, nil
		})
		for i := range 40 { // One sender for each value of a short run.
			task.Spawn(n, fmt.Sprint("sender", i), func(t *task.Task) {
				for len(own) <= i {
					t.Sleep(100 * time.Millisecond)
				}
				_, _ = task.Each(t, n.IDs(), func(peer string) (node.None, error) {
					call := call
					call.Dest, call.Type, call.Fields = peer, "pass", value{own[i]}
					for peer != n.ID() {
						if _, err := task.RPC[node.None](t, call); err == nil {
							break
						}
					}
					return node.None{}, nil
				})
			})
		}
		return nil
	}
}

// projectOf returns a user's program that serves the workload of s with nodes, and has short forms of its challenges.
func projectOf(t *testing.T, s service.Service, nodes node.Service, flags ...string) *program.Program {
	t.Helper()
	p, err := newProgram([]service.Service{{Workload: s.Workload, Flags: service.Fixed(nodes)}}, "")
	if err != nil {
		t.Fatal(err)
	}
	for i, c := range p.Challenges {
		p.Challenges[i].Flags = slices.Concat(flags, c.Flags) // The first value counts.
	}
	return p
}

var shortBroadcast = []string{"node-count=3", "time-limit=2", "rate=20", "recovery=2s"}

func TestGlomersFindsATimeoutThatIsTooTight(t *testing.T) {
	t.Parallel()
	testscale.CheckOnly(t) // It takes seconds.
	for call, isTight := range map[node.Call]bool{
		{Within: 220 * time.Millisecond}: true,
		{Within: time.Second}:            false,
		{Within: time.Second, Retry: node.Retry{First: 220 * time.Millisecond, Factor: 1}}: false, // It accepts late replies.
	} {
		p := projectOf(t, builtin.Broadcast(), repeater(call), shortBroadcast...)
		rows, table := glomersRows(t, glomersCommand{program: p, engine: "sim", seed: glomersSeed, seeds: 1, only: []string{"3d", "3e"}})
		for _, row := range rows {
			if !row.Met || !row.Solved || (len(row.Evidence) == 1) != isTight || strings.Contains(strings.Join(row.Findings, " "), "slower network") != isTight {
				t.Errorf("%+v: the row is %+v in\n%s", call, row, table)
			}
		}
		if isTight {
			eddytest.ExpectMatches(t, table, `sends [\d.]+ per op at a latency of 100 ms, but [\d.]+ at 150 ms. Those of type "pass" .* --latency 150 .* 3e .* finding: as in 3d`,
				`; a slower network multiplies the messages: 3d, 3e`)
		}
	}
}

func TestGlomersFindsANodeThatExitsOnASlowerNetwork(t *testing.T) {
	t.Parallel()
	withShortTimeout := func(n *node.Node) error {
		task.Spawn(n, "watchdog", func(t *task.Task) {
			t.Sleep(500 * time.Millisecond)
			if _, err := task.RPC[node.None](t, node.Call{Dest: "n0", Type: "topology", Within: 250 * time.Millisecond}); err != nil {
				panic(err)
			}
		}, actor.Restarts(0, time.Second))
		return repeater(node.Call{})(n)
	}
	p := projectOf(t, builtin.Broadcast(), withShortTimeout, shortBroadcast...)
	_, table := glomersRows(t, glomersCommand{program: p, engine: "sim", seed: glomersSeed, seeds: 1, only: []string{"3e"}})
	eddytest.ExpectMatches(t, table, `finding: A short run passes at a latency of 100 ms, but at 150 ms n\d exited .* --latency 150 `)
}

// puller returns a broadcast service that fetches its peers' values, and waits for backoff after a timeout of 250 ms.
// Each timeout adds growth to the next one.
func puller(backoff, growth time.Duration) node.Service {
	type values struct {
		Messages []int `json:"messages"`
	}
	type value struct {
		Message int `json:"message"`
	}
	return func(n *node.Node) error {
		known := []int{} // The simulator runs one task at a time.
		task.Handle(n, "topology", func(*task.Task, node.None) (node.None, error) { return node.None{}, nil })
		task.Handle(n, "read", func(*task.Task, node.None) (values, error) { return values{slices.Clone(known)}, nil })
		task.Handle(n, "broadcast", func(_ *task.Task, v value) (node.None, error) {
			known = append(known, v.Message)
			return node.None{}, nil
		})
		task.Spawn(n, "puller", func(t *task.Task) {
			for turn, timeout := 0, 250*time.Millisecond; ; turn++ {
				t.Sleep(10 * time.Millisecond)
				reply, err := task.RPC[values](t, node.Call{Dest: fmt.Sprint("n", turn%3), Type: "read", Within: timeout})
				if err != nil {
					t.Sleep(backoff)
					timeout += growth
				}
				known = append(known, reply.Messages...)
				slices.Sort(known)
				known = slices.Compact(known)
			}
		})
		return nil
	}
}

func TestGlomersReportsValuesThatASlowerNetworkLosesForGood(t *testing.T) {
	t.Parallel()
	tableOf := func(nodes node.Service) string {
		p := projectOf(t, builtin.Broadcast(), nodes, "node-count=3", "time-limit=2", "rate=20")
		_, table := glomersRows(t, glomersCommand{program: p, engine: "sim", seed: glomersSeed, seeds: 1, only: []string{"3e"}})
		return table
	}
	eddytest.ExpectMatches(t, tableOf(puller(time.Millisecond, 0)),
		`but at 150 ms it is invalid: .* lost.* --time-limit 2 --latency 150 `, `1 of 1 .*; a run on a slower network fails: 3e`)
	// This node catches up after the short recovery, but within the official one.
	if table := tableOf(puller(7*time.Second, time.Second)); strings.Contains(table, "--latency 150") || !strings.Contains(table, "1 of 1") {
		t.Errorf("want \"1 of 1\" and no failure with --latency 150, got:\n%s", table)
	}
}

func TestChallengesWithEqualFlagsShareTheirRuns(t *testing.T) {
	t.Parallel()
	testscale.CheckOnly(t) // It takes seconds.
	started := func(only ...string) int64 {
		var count atomic.Int64
		counted := func(n *node.Node) error {
			count.Add(1)
			return repeater(node.Call{})(n)
		}
		p := projectOf(t, builtin.Broadcast(), counted, shortBroadcast...)
		glomersRows(t, glomersCommand{program: p, engine: "sim", seed: glomersSeed, seeds: 1, only: only})
		return count.Load()
	}
	if one, equal, different := started("3d"), started("3d", "3e"), started("3b", "3d"); equal != one || different <= one {
		t.Errorf("3d starts %d nodes, %d together with 3e, and %d together with 3b", one, equal, different)
	}
}

func TestBusyMachineNamesGlomersIfItCanTryTheNode(t *testing.T) {
	t.Parallel()
	project := projectOf(t, builtin.Broadcast(), repeater(node.Call{}))
	for _, c := range []struct {
		of                         *program.Program
		busy, challenge, bin, want string
	}{
		{eddy, "late.", "3d", "../../../cli/testdata/unlocked", " glomers --only 3d --bin ../../../cli/testdata/unlocked"},
		{eddy, "late.", "", "../../../cli/testdata/unlocked", " glomers --only 3d,3e --bin ../../../cli/testdata/unlocked"},
		{project, "late.", "3e", "", " glomers --only 3e"},
		{eddy, "", "3d", "../../../cli/testdata/unlocked", ""},
		{eddy, "late.", "3c", "../../../cli/testdata/unlocked", ""},
		{eddy, "late.", "3d", "python3", ""},
		{eddy, "late.", "3d", "", ""},
	} {
		out := testbench.Outcome{Options: testbench.Defaults(eddy.Workloads)}
		out.Options.Workload, out.Options.LatencyMs, out.Meta.Busy = "broadcast", 100, c.busy
		SuggestSlowerNetwork(c.of, &out, c.challenge, c.bin, nil)
		if next := out.Meta.Next; (next == nil) != (c.want == "") || next != nil && !strings.HasSuffix(next[0].Command, c.want) {
			t.Errorf("%+v: the steps are %q", c, next)
		}
	}
}
