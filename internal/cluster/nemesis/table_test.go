package nemesis

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestEachFaultHasFlagsOfItsOwnAndDefaultsThatMakeSense(t *testing.T) {
	o := Defaults()
	seen := map[string]bool{}
	for _, f := range o.All() {
		for _, s := range f.Settings {
			if seen[s.Name] || s.Help == "" || !strings.HasPrefix(s.Name, f.Name) {
				t.Errorf("%s: flag %q, help %q", f.Name, s.Name, s.Help)
			}
			seen[s.Name] = true
			if err := s.Check(); err != nil {
				t.Errorf("the default is refused: %v", err)
			}
		}
		if !seen[f.Name+"-duration"] {
			t.Errorf("%s lasts as long as it likes", f.Name)
		}
		fault, end, begins := Begins(f.Begins)
		if ended, ends := Ends(end); !begins || !ends || fault != f.Name || ended != f.Name {
			t.Errorf("%s begins %q as %s and ends %q as %s", f.Name, f.Begins, fault, end, ended)
		}
	}
}

func TestSettingsRefuseWhatMakesNoSense(t *testing.T) {
	o := Defaults()
	o.Loss.Rate, o.Duplicate.Rate, o.Reorder.Delay, o.Latency.Factor = 0, 1.5, 0, 1
	o.Kill.Targets, o.Skew.Max, o.Pause.Duration = []string{"one", "nobody"}, 0, -time.Second
	o.Partition.Shapes = []string{"ring"}
	var rejected []string
	for _, f := range o.All() {
		for _, s := range f.Settings {
			if s.Check() != nil {
				rejected = append(rejected, s.Name)
			}
		}
	}
	want := []string{"partition-shapes", "loss-rate", "duplicate-rate", "reorder-delay", "latency-factor", "kill-targets", "pause-duration", "skew-max"}
	if !slices.Equal(rejected, want) {
		t.Errorf("refused %v, want %v", rejected, want)
	}
}

func TestPicturesNameFaultsAndWhomTheyConcern(t *testing.T) {
	for _, c := range []struct{ fault, value, label, nodes string }{
		{"kill", `{"n2":"killed","n1":"killed"}`, "killed", "n1 n2"},
		{"pause", `{"n3":"paused"}`, "paused", "n3"},
		{"loss", `0.2`, "loss 0.2", ""},
		{"partition", `["isolated",{"n1":["n2","n3"],"n2":["n1"],"n3":["n1"]}]`, "partition: cut off n1", ""},
		{"flood", `7`, "flood 7", ""}, // an unknown fault, as in another tool's history
	} {
		label, nodes := Label(c.fault, json.RawMessage(c.value))
		if label != c.label || strings.Join(nodes, " ") != c.nodes {
			t.Errorf("%s %s: %q of %v", c.fault, c.value, label, nodes)
		}
	}
}
