package cli

import (
	"cmp"
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"go.uber.org/zap/zapcore"

	"eddy/actor/node"
	"eddy/actor/node/wire"
	"eddy/internal/stored"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
	"eddy/trace"
)

// storyFaults are the faults of the runs in docs/traces.md.
const storyFaults = "3s kill n0; 9s restart n0"

// storyRun simulates three nodes with faults, and returns the directory of the run.
func storyRun(t *testing.T, workload, flags, actions string, o node.TraceOptions, level zapcore.Level) string {
	t.Helper()
	options := eddytest.ByHand(t, workload, flags, actions).Options
	options.NodeCount, options.Rate, options.LatencyMs = 3, 10, 20
	s := eddytest.Simulation(t, options, flags)
	s.Actors.Trace, s.Actors.LogLevel = o, level
	return s.Record(t.TempDir(), nil).Meta.Dir
}

// strategyFlags returns the flags of each strategy that a service's help lists.
func strategyFlags(t *testing.T, workload string) (all []string) {
	s, err := eddy.Services.Strategy(workload)
	if err != nil {
		t.Fatal(err)
	}
	f := s.Set.Lookup("strategy")
	if f == nil {
		return []string{""}
	}
	choices := regexp.MustCompile(`([\w-]+, )*[\w-]+ or [\w-]+`).FindString(f.Usage)
	for _, name := range regexp.MustCompile(", | or ").Split(choices, -1) {
		all = append(all, "--strategy "+name)
	}
	return all
}

func TestEveryRecordOfEveryStrategyIsReadable(t *testing.T) {
	t.Parallel()
	testscale.CheckOnly(t)
	unreadable := regexp.MustCompile(`"command":|[A-Za-z0-9+/]{40}|"m":\["|"[Dd]ata":|View panicked|unknown item|invalid`)
	for _, workload := range eddy.Services.Names() {
		for _, flags := range strategyFlags(t, workload) {
			if _, err := eddy.Services.Parse(workload, strings.Fields(flags+" --data simulated")); err == nil && workload != "lock" {
				flags += " --data simulated" // Without it, lock covers Raft's bootstrap.
			}
			t.Run(workload+" "+flags, func(t *testing.T) {
				const faults = "1s kill n0; 3s restart n0; 4s cut n1 n0,n2; 6s heal; 6.5s stop n2; 8s restart n2; 8.5s end"
				run, err := trace.Open(storyRun(t, workload, flags, faults, node.TraceOptions{Mode: node.TraceFull}, zapcore.WarnLevel))
				if err != nil {
					t.Fatal(err)
				}
				reported, count := make(map[string]bool), 0
				tally, err := run.Records(func(e *trace.Record) error {
					count++
					// The bodies of clients, services and their replies are in the terms of the workload already.
					party := cmp.Or(e.Src, e.Dest, string(e.ID))
					needsText := len(e.ID) > 0 && !wire.IsClient(party) && !wire.IsService(party) && !strings.HasPrefix(e.Type, "counter_shard") && e.Type != "error"
					if !json.Valid(e.Raw) || len(e.Body) > 0 && e.Body[0] != '{' || len(e.Body) > node.TraceBodyMaxDefault ||
						needsText && (len(e.Text) == 0 || unreadable.Match(slices.Concat(e.Text, e.Body))) {
						if !reported[e.Type] {
							t.Errorf("want a readable text for the record %s", e.Raw)
						}
						reported[e.Type] = true
					}
					return nil
				})
				if err != nil || count == 0 || tally.Foreign > 0 {
					t.Errorf("%d records and %d other lines: %v", count, tally.Foreign, err)
				}
			})
		}
	}
}

func TestDecisionsAreTheSameAtEveryLevelOfTracing(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ workload, flags, want string }{
		{"broadcast", "--strategy paced", "suspected n0 replying silent.*hub n0 n1.*back n0 silent replying.*hub n1 n0"},
		{"broadcast", "--strategy batch", `suspected n0.*catch-up n0 idle \w+.*catch-up n0 \w+ idle`},
		{"kafka", "--strategy fallback", "owner n0 used bypassed"},
		{"txn-rw-register", "", `suspected n0.*back n0.*catch-up n0 \w+ idle`},
		{"lin-kv", "", `term 1 2.*leader none n\d`},
	} {
		var first string
		for i, o := range []node.TraceOptions{{}, {Mode: node.TraceMessages}, {Mode: node.TraceFull, Sample: 50}} {
			level := zapcore.WarnLevel
			if !o.On() {
				level = zapcore.InfoLevel
			}
			dir := storyRun(t, c.workload, c.flags, storyFaults, o, level)
			log, err := os.ReadFile(filepath.Join(dir, stored.LogDir, "n1.log"))
			if err != nil {
				t.Fatal(err)
			}
			var all []string
			for line := range strings.Lines(string(log)) {
				if strings.Contains(line, `"type":"decision"`) {
					d := decoded[struct{ About, Peer, Old, New string }](t, line)
					all = append(all, strings.Join([]string{d.About, d.Peer, d.Old, d.New}, " "))
				}
			}
			eddytest.ExpectMatches(t, strings.Join(all, "\n"), c.want)
			if slices.Sort(all); i == 0 {
				first = strings.Join(all, "\n")
			} else if got := strings.Join(all, "\n"); got != first {
				t.Errorf("%s with --trace %s decides\n%s\nbut without a trace\n%s", c.workload, o.Mode, got, first)
			}
			if listed := eddytest.Output(t, "trace --node n1 --type decision", dir); strings.Count(listed, "\n") != len(all) {
				t.Errorf("%s with --trace %s has %d decisions, but lists\n%s", c.workload, o.Mode, len(all), listed)
			}
		}
	}
}

func TestListingPutsCausesFirstAndFoldsRuns(t *testing.T) {
	t.Parallel()
	dir := eddytest.TracedRun(t, "broadcast", "--strategy paced")
	m := regexp.MustCompile(`(n0/\d+) star: values (\d+, [\d, ]+) \(.*\n.* \+value (.*)  because of (\S+)`).
		FindStringSubmatch(eddytest.Output(t, "trace --node n1 --actor gossip", dir))
	if m == nil || m[1] != m[4] || m[2] != m[3] {
		t.Errorf("a batch is not followed by one line with its values: %q", m)
	}
	eddytest.ExpectMatches(t, eddytest.Output(t, "trace --node n1 --list 0", eddytest.TracedRun(t, "lin-kv --concurrency 2n", "")),
		`a tick is due because of \S+ \(\d+ times until \S+ s\) \S+ s n1 replica \S+ kv.timerTick: [^(]*\(\d+ times`)
}

func TestFlagsForLogsKeepTheStrategyOfAChallenge(t *testing.T) {
	t.Parallel()
	for _, c := range [][2]string{{"--log-level info", "paced"}, {"--mailbox=256 --trace full", "paced"}, {"--topology line", "batch"}} {
		eddytest.ExpectMatches(t, eddytest.Output(t, "sim --challenge 3c --time-limit 1 --seed 1 --no-store -- "+c[0]), "strategy --strategy "+c[1]+" "+c[0])
	}
}

func TestFollowFindsAValueThatWasRestoredFromAJournal(t *testing.T) {
	t.Parallel()
	store := t.TempDir()
	eddytest.Output(t, "sim broadcast --node-count 3 --rate 10 --time-limit 5 --seed 2 --trace full",
		"--store", store, "--actions", "3s kill n1; 4s restart n1", "--", "--strategy", "paced", "--data", "simulated")
	eddytest.ExpectMatches(t, eddytest.Output(t, "trace --follow 2", "--store", store), "value 2 is on 3 of 3 nodes")
}

func TestFollowOmitsUnrelatedRecordsIfAValueCameFromAStore(t *testing.T) {
	t.Parallel()
	store := t.TempDir()
	eddytest.Output(t, "sim kafka --node-count 3 --rate 10 --time-limit 10 --latency 20 --seed 2 --trace full",
		"--store", store, "--actions", "3s kill n0; 7s restart n0", "--", "--strategy", "fallback")
	var got string
	for _, send := range regexp.MustCompile(`\bc\d+/\d+`).FindAllString(eddytest.Output(t, "trace --follow 3 --store", store), -1) {
		got += eddytest.Output(t, "trace --list 0 --follow "+send, "--store", store)
	}
	if strings.Contains(got, "spawn") || !strings.Contains(got, "from lin-kv") {
		t.Errorf("expected replies of lin-kv and no spawns:\n%s", got)
	}
}
