package command

import (
	"cmp"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"eddy/internal/cluster/machine"
	"eddy/testbench"
	"eddy/workload/report"
)

// timed returns the options of a simulation, and the flags with which eddy sim would repeat it.
func timed(t *testing.T, purpose Purpose, line string) (o testbench.Options, repeat string) {
	t.Helper()
	cmd, task, meta := &cobra.Command{}, Task{Purpose: purpose}, report.Meta{}
	task.Declare(eddy(t), cmd, &o)
	if err := cmd.ParseFlags(strings.Fields(line)); err != nil {
		t.Fatal(err)
	}
	if _, err := task.Resolve(cmd.Flags(), cmd.Flags().Args(), nil, &o, &meta); err != nil {
		t.Fatal(err)
	}
	o.Stalls = cmp.Or(o.Stalls, "off")
	return o, line + " " + strings.Join(task.TimingFlags(cmd.Flags(), o, meta), " ")
}

func TestManualShowsTheDefaultTiming(t *testing.T) {
	page, err := os.ReadFile("../../../docs/sim.md")
	if err != nil {
		t.Fatal(err)
	}
	_, table, _ := strings.Cut(string(page), "| run | `--jitter` |")
	table, _, _ = strings.Cut(table, "\n\n")
	var want []string
	for _, row := range []struct {
		name    string
		purpose Purpose
		flags   []string
	}{
		{"`eddy sim`", Search, []string{"broadcast", "broadcast --jitter 0"}},
		{"`eddy sim --jitter 50us`", Search, []string{"broadcast --jitter 50us", "--challenge 5c --jitter 0.05ms"}},
		{"`eddy sim --challenge`", Search, []string{"--challenge 3c", "--challenge 5c"}},
		{"the same with latency targets (3d, 3e)", Search, []string{"--challenge 3d", "--challenge 3e"}},
		{"`eddy sim --search exhaustive`", Enumerate, []string{"broadcast", "--challenge 3b"}},
		{"`eddy play`", Watch, []string{"broadcast"}},
		{"`eddy glomers`", Predict, []string{"--challenge 3d", "--challenge 5c"}},
		{"its further seeds", Provoke, []string{"--challenge 3d", "--challenge 5c"}},
		{"`eddy bench`", Predict, []string{"broadcast", "--challenge 3d"}},
		{"`eddy bench --goal throughput`", Saturate, []string{"broadcast", "--challenge 3d"}},
	} {
		for _, flags := range row.flags {
			actors, _ := timed(t, row.purpose, flags)
			program, _ := timed(t, row.purpose, flags+" --bin .")
			want = append(want, "| "+strings.Join([]string{row.name, machine.Format(actors.Jitter), actors.Stalls, program.Pauses}, " | ")+" |")
		}
	}
	if rows := strings.Join(slices.Compact(want), "\n"); !strings.HasSuffix(table, "--- |\n"+rows) {
		t.Errorf("the table of docs/sim.md should have the rows\n%s", rows)
	}
}

func TestTimingFlagsGiveSimTheTimingOfAChallenge(t *testing.T) {
	for _, number := range eddy(t).ChallengeNumbers() {
		for _, flags := range []string{"", "--bin .", "--bin node.wasm", "--jitter 50us", "--jitter 0", "--bin . --time-limit 2", "--recovery 3s"} {
			for _, purpose := range []Purpose{Predict, Provoke} {
				want, repeat := timed(t, purpose, "--challenge "+number+" "+flags)
				if got, _ := timed(t, Search, repeat); got.Jitter != want.Jitter || got.Stalls != want.Stalls || got.Pauses != want.Pauses {
					t.Errorf("%s has %v, want %v", repeat, Timing{got.Jitter, got.Stalls, got.Pauses}, Timing{want.Jitter, want.Stalls, want.Pauses})
				}
			}
		}
	}
}
