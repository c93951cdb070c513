package reproduce

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"eddy/internal/stored"
	"eddy/internal/test/eddytest"
)

func TestStatesOfASimulatedRun(t *testing.T) {
	t.Parallel()
	dir := eddytest.TracedRun(t, "broadcast", "--strategy batch")
	early := eddytest.Decoded[nodeStates](t, eddytest.Output(t, "trace --json --state n0 --at 0.5s", dir))
	late := eddytest.Decoded[nodeStates](t, eddytest.Output(t, "trace --json --state n0 --actor gossip", dir))
	if len(early.Actors) < 3 || len(late.Actors) != 1 || early.Actors[0].Handled >= late.Actors[0].Handled {
		t.Errorf("at 0.5 s: %+v\nat the end: %+v", early, late)
	}
	// The first message of n1 to another node is handled by the hub, n0.
	var id string
	if err := eachLineOf(filepath.Join(dir, "node-logs", "n1.log"), func(line []byte) {
		if r := eddytest.Decoded[map[string]any](t, string(line)); id == "" && r["event"] == "send" && r["dest"] == "n0" && r["first"] != nil {
			id = r["id"].(string)
		}
	}); err != nil {
		t.Fatal(err)
	}
	around := eddytest.Decoded[nodeStates](t, eddytest.Output(t, "trace --json --state n1 --at "+id, dir))
	if around.Node != "n0" || around.Handler != "gossip" || len(around.Before) != 1 || around.Actors[0].Handled != around.Before[0].Handled+1 ||
		slices.Equal(around.Actors[0].Fields, around.Before[0].Fields) {
		t.Errorf("%s: got %+v, want the states of gossip on n0 before and after one handler that changed them",
			id, around)
	}
}

func TestStateOfAnotherVersionNamesTheRemedy(t *testing.T) {
	t.Parallel()
	dir := eddytest.Simulation(t, eddytest.ShortOptions("echo", 1), "").Record(t.TempDir(), nil).Meta.Dir
	o := eddytest.ShortOptions("echo", 1)
	o.Seed++
	other, err := os.ReadFile(filepath.Join(eddytest.Simulation(t, o, "").Record(t.TempDir(), nil).Meta.Dir, stored.HistoryFile))
	if err != nil || os.WriteFile(filepath.Join(dir, stored.HistoryFile), other, 0o644) != nil {
		t.Fatal("the history cannot be replaced:", err)
	}
	for _, bin := range []string{"", "./eddy-old"} {
		err := (&Query{Program: eddy, Nodes: "n0", Bin: bin}).Print(&bytes.Buffer{}, dir)
		if err == nil || !strings.Contains(err.Error(), useItsVersion) || strings.Contains(err.Error(), "simulated with --bin") {
			t.Errorf("--bin %q: %v", bin, err)
		}
	}
}

func TestCounterRunNamesItsStalestReadAndTheStatesOfSeveralNodes(t *testing.T) {
	t.Parallel()
	report, dir := eddytest.ScriptedRun(t, "g-counter --rate 0 --time-limit 12 --trace full",
		"0.1s ask n2 add 1; 5s cut n2 n0,n1; 6s ask n0 add 10; 7s ask n1 add 100; 9s ask n2 read; 10s heal")
	eddytest.ExpectMatches(t, report, `stalest read process \d+ on n2 at 9\.000 s read 1, but 111 had been acknowledged`,
		`it may miss the adds since 5\.000 s: 100 on n1, 10 on n0 during 5\.000 s partition: n2 cut off`)
	eddytest.ExpectMatches(t, eddytest.Output(t, "check", dir), `10 on n0 during 5\.000 s partition`)
	eddytest.ExpectMatches(t, eddytest.Output(t, "trace --state n0,n2 --at 9.5s", dir), `^n0 at 9\.500 s .* n2 at 9\.500 s during 5\.000 s partition.* sum 1 `)
	if all := eddytest.Decoded[[]nodeStates](t, eddytest.Output(t, "trace --json --state n0,n1,n2", dir)); len(all) != 3 || all[2].Node != "n2" {
		t.Errorf("expected three nodes: %+v", all)
	}
}
