package glomers

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/mattn/go-shellwords"

	"eddy/actor/node"
	"eddy/actor/node/task"
	"eddy/cli/builtin"
	"eddy/internal/cli/command"
	"eddy/internal/show/challenges"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
)

func TestFurtherSeedsFindARaceButKeepTheVerdict(t *testing.T) {
	t.Parallel()
	testscale.CheckOnly(t) // It builds a program for the simulator.
	c := glomersCommand{program: eddy, engine: "sim", seed: glomersSeed, bins: []string{"../../../cli/testdata/unlocked"}, only: []string{"3b"}}
	if rows, table := glomersRows(t, c); !rows[0].Met || len(rows[0].Findings) > 0 {
		t.Fatalf("without further seeds, the table is\n%s", table)
	}
	c.seeds = furtherSeeds
	rows, table := glomersRows(t, c)
	row := rows[0]
	eddytest.ExpectMatches(t, table, ` met finding: A short run with another seed fails \(a node exited\).* concurrent map.* reproduce: \S+ sim broadcast `,
		`1 of 1 challenges valid and within their targets; a further seed fails: 3b$`)
	if !row.Met || row.Failure != "" || len(row.Findings) != 1 || !strings.Contains(table, "reproduce: "+row.FindingCommand+"\n") {
		t.Fatalf("the row is %+v", row)
	}
	words, err := shellwords.Parse(row.FindingCommand)
	if err != nil {
		t.Fatal(err)
	}
	if report, _, status := eddytest.Run(t, append(words[1:], "--no-store", "--quiet")...); status != 1 || !strings.Contains(report, "concurrent map") {
		t.Errorf("%s has status %d:\n%s", row.FindingCommand, status, report)
	}
}

func TestFurtherSeedsContinueAfterNondeterminism(t *testing.T) {
	t.Parallel()
	type echo struct {
		Echo string `json:"echo"`
	}
	// run returns the results of a node that is slower in each run, and wrong after the given number of runs.
	run := func(seeds int, correctRuns int64) (row challenges.Row, table string, runs int64) {
		var started atomic.Int64
		p := projectOf(t, builtin.Echo(), func(n *node.Node) error {
			number := started.Add(1)
			task.Handle(n, "echo", func(t *task.Task, request echo) (echo, error) {
				t.Sleep(time.Duration(number) * time.Millisecond)
				if number > correctRuns {
					return echo{"wrong"}, nil
				}
				return request, nil
			})
			return nil
		})
		rows, table := glomersRows(t, glomersCommand{program: p, engine: "sim", seed: glomersSeed, seeds: seeds})
		return rows[0], table, started.Load()
	}
	_, table, runs := run(1, 1000)
	eddytest.ExpectMatches(t, table, `finding: The node is not deterministic.* seed 9 gave two different runs`, `targets; not deterministic: 1$`)
	row, table, _ := run(2, runs)
	eddytest.ExpectMatches(t, table, `targets; not deterministic: 1; a further seed fails: 1$`)
	if len(row.Findings) != 2 || len(row.Evidence) != 1 || !strings.Contains(row.FindingCommand, "--seed 10") {
		t.Errorf("the row is %+v", row)
	}
}

func TestFurtherRunsAreSmallAndHaveOnlyTheFaultsOfTheirChallenge(t *testing.T) {
	t.Parallel()
	c := &glomersCommand{program: eddy, engine: "sim", programs: map[string][]string{"": {"./node"}}}
	for _, of := range eddy.Challenges {
		official, err := c.attemptAt(of)
		if err != nil {
			t.Fatal(err)
		}
		further, err := c.attemptWith(of, command.Provoke, harderFlags(official))
		if o := further.options; err != nil || o.NodeCount != min(official.options.NodeCount, 5) || o.TimeLimit.Seconds() != 3 ||
			!slices.Equal(o.Nemesis, official.options.Nemesis) || o.Strict {
			t.Errorf("challenge %s: %q: %v", of.Number, further.meta.Flags, err)
		}
	}
}

func TestAdviceAfterProcessesNamesAHarderRunOfASolvedChallenge(t *testing.T) {
	t.Parallel()
	for _, each := range []struct{ engine, bin, want string }{
		{"builtin", "python3 node.py", " test broadcast --engine builtin --challenge 3c --bin python3 --time-limit 3 --rate 100 --nemesis-interval 1 -- node.py"},
		{"maelstrom", "../../../cli/testdata/unlocked", " sim broadcast --seeds 100 --challenge 3c --bin ../../../cli/testdata/unlocked --time-limit 3 --rate 100 --nemesis-interval 1"},
		{"sim", "../../../cli/testdata/unlocked", ""},
	} {
		c := &glomersCommand{program: eddy, engine: each.engine, bins: []string{each.bin}, only: []string{"3b", "3c", "3d", "4"}, seeds: furtherSeeds}
		if err := c.assignBins(); err != nil {
			t.Fatal(err)
		}
		attempts, err := c.attempts()
		if err != nil {
			t.Fatal(err)
		}
		advice := c.adviceToLookFurther(attempts, []challenges.Row{{Solved: true}, {Solved: true}, {Solved: true}, {}})
		if !strings.HasSuffix(advice, each.want) || (advice == "") != (each.want == "") {
			t.Errorf("%+v: the advice is %q", each, advice)
		}
		if advice := c.adviceToLookFurther(attempts, make([]challenges.Row, 4)); advice != "" {
			t.Errorf("%+v: without a solved challenge, the advice is %q", each, advice)
		}
	}
}

func TestTildeInABinIsTheHomeDirectory(t *testing.T) {
	// Not parallel, because it sets an environment variable.
	home := filepath.Join(t.TempDir(), "my home")
	t.Setenv("HOME", home)
	t.Setenv("USERPROFILE", home)
	if err := os.MkdirAll(filepath.Join(home, "my node"), 0o755); err != nil {
		t.Fatal(err)
	}
	c := &glomersCommand{program: eddy, bins: []string{"1=~/go/bin/echo", "2=~/my node", "kafka=python3 ~/k.py a~/b"}}
	if err := c.assignBins(); err != nil {
		t.Fatal(err)
	}
	got := slices.Concat(c.programs["1"], c.programs["2"], c.programs["kafka"])
	if want := []string{home + "/go/bin/echo", home + "/my node", "python3", home + "/k.py", "a~/b"}; !slices.Equal(got, want) {
		t.Errorf("the programs are %q, want %q", got, want)
	}
}

func TestAProjectGetsFurtherSeedsButEddysServicesDoNot(t *testing.T) {
	t.Parallel()
	_, table := glomersRows(t, glomersCommand{program: eddytest.RacyCounter(t, false), engine: "sim", seed: glomersSeed, seeds: furtherSeeds})
	eddytest.ExpectMatches(t, table, ` met finding: A short run with another seed and \d+ clients per node fails .* --strict-actors --seed \d+`)
	for _, s := range builtin.Services() {
		if s.Flags != nil && !s.Builtin {
			t.Errorf("%s is not recognised as Eddy's own service", s.Workload.Name)
		}
	}
}
