package cli

import (
	"path/filepath"
	"strings"
	"testing"

	"eddy/internal/stored"
	"eddy/internal/test/eddytest"
)

func TestFiguresOfRunsAreWrittenOut(t *testing.T) {
	t.Parallel()
	for value, want := range map[float64]string{0: "0", 0.0123456: "0.01235", 241.234: "241.2", 10021.3: "10021"} {
		if got := (&stored.Entry{Figures: map[string]float64{"x": value}}).Figure("x"); got != want {
			t.Errorf("%v is written %s, not %s", value, got, want)
		}
	}
}

func TestCommandsThatLackTheirSubjectSayWhatItIs(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		args []string
		want string
	}{
		{[]string{"runs", "compare", "latest"}, "expected two runs, found 1"},
		{[]string{"trace", "--follow", ""}, `--follow "": expected a value`},
		{[]string{"bench", "--engine", "builtin"}, "missing workload: specify one of echo, "},
	} {
		root := commandLine{program: eddy}.rootCommand()
		root.SetArgs(c.args)
		root.SilenceErrors, root.SilenceUsage = true, true
		if err := root.Execute(); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q: got the error %v, want one that contains %q", c.args, err, c.want)
		}
	}
}

func TestComparisonWarnsOfOtherClients(t *testing.T) {
	t.Parallel()
	simulate := func(flags string) string {
		store := t.TempDir()
		eddytest.Output(t, "sim kafka --challenge 5a --time-limit 1 --rate 50 --seed 1 "+flags+" --store", store)
		return filepath.Join(store, "latest")
	}
	official, other := simulate(""), simulate("--official-clients=false")
	eddytest.ExpectMatches(t, eddytest.Output(t, "runs compare", official, other), "different requests")
	eddytest.ExpectNone(t, eddytest.Output(t, "runs compare", official, official), "different requests")
}
