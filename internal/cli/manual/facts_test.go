package manual

import (
	"bytes"
	"encoding/json"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/actor/node"
	"eddy/internal/cluster/action"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/strategies"
	"eddy/internal/test/testscale"
)

// documentedFacts returns the fields of each fact in the table of docs/log-formats.md, by its event and its about.
func documentedFacts(t *testing.T) map[string][]string {
	page, err := os.ReadFile("../../../docs/log-formats.md")
	if err != nil {
		t.Fatal(err)
	}
	_, table, _ := strings.Cut(string(page), "| about | event | fields | meaning |\n")
	table, _, _ = strings.Cut(table, "\n\n")
	names, facts := regexp.MustCompile("[^`, ]+"), make(map[string][]string)
	for row := range strings.Lines(table) {
		cells := strings.Split(row, "|")
		for _, about := range names.FindAllString(cells[1], -1) {
			facts[names.FindString(cells[2])+" "+about] = names.FindAllString(cells[3], -1)
		}
	}
	return facts
}

// factCase is a strategy, with the facts that its nodes must record.
type factCase struct {
	workload, strategy string
	nodes              int
	facts              []string
}

func factCases() []factCase {
	link := []string{"state sent", "state acked", "state has", "retry sent"}
	cases := []factCase{
		{"txn-rw-register", "transactions", 3, append(link, "state +txn")}, {"txn-rw-register", "writes", 3, append(link, "state +txn")},
		{"txn-list-append", "chunks", 3, []string{"state commit", "retry conflict"}}, {"txn-list-append", "raft", 3, []string{"state StateLeader"}},
		{"unique-ids", "snowflake", 3, nil},
	}
	for _, row := range strategies.All() {
		facts := map[string][]string{
			"broadcast": {"state learned"}, "g-counter": {"state sum"}, "kafka": {"state +entry", "state committed"},
		}[row.Workload]
		cases = append(cases, factCase{row.Workload, row.Name, row.Nodes(3), facts})
	}
	return cases
}

func TestAllStrategiesRecordTheDocumentedFacts(t *testing.T) {
	t.Parallel()
	documented := documentedFacts(t)
	for _, c := range testscale.Cases(factCases(), 4) {
		t.Run(c.workload+"/"+c.strategy, func(t *testing.T) {
			o := eddytest.ShortOptions(c.workload, c.nodes)
			o.Rate, o.TimeLimit, o.LatencyMs = 30, 6*time.Second, 10
			if c.nodes > 1 {
				o.Actions, _ = action.Parse("2s cut n0 n1,n2; 5500ms heal n0 n1,n2")
			}
			s := eddytest.Simulation(t, o, "--strategy "+c.strategy)
			s.Actors.Trace = node.TraceOptions{Mode: node.TraceFull}
			paths, _ := filepath.Glob(filepath.Join(s.Record(t.TempDir(), nil).Meta.Dir, "node-logs", "*.log"))
			if len(paths) != c.nodes {
				t.Fatalf("the logs are %v", paths)
			}
			nodesWith := make(map[string]int)
			for _, path := range paths {
				for fact := range checkLog(t, path, c, documented) {
					nodesWith[fact]++
				}
			}
			for _, fact := range c.facts {
				if onAll := strings.HasPrefix(fact, "state ") && fact != "state StateLeader"; nodesWith[fact] == 0 || onAll && nodesWith[fact] < c.nodes {
					t.Errorf("%d nodes have recorded %q", nodesWith[fact], fact)
				}
			}
			// A link with sequence numbers records all of its progress, and its retransmissions during the partition.
			progress := []int{nodesWith["state sent"], nodesWith["state acked"], nodesWith["state has"]}
			if slices.Max(progress) > 0 && (slices.Min(progress) == 0 || nodesWith["retry sent"] == 0) {
				t.Errorf("the links record only some of their facts: %v", nodesWith)
			}
			if nodesWith[hasLinks] > 0 && slices.Max(progress) == 0 && nodesWith[unnumbered] == 0 {
				t.Errorf("the links record no progress: %v", nodesWith)
			}
		})
	}
}

// checkLog returns these properties of a node together with its facts.
const (
	hasLinks   = "it has actors for links"
	unnumbered = "its links have no sequence numbers"
)

// checkLog checks the first line of a log, the order of its records, and the fields of its facts. It returns the facts.
func checkLog(t *testing.T, path string, c factCase, documented map[string][]string) map[string]bool {
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	found, clocks := make(map[string]bool), make(map[[2]string]uint64) // clocks is keyed by actor and message
	for i, line := range slices.Collect(bytes.Lines(text)) {
		var r struct {
			Level, Event, Actor, Type, ID, Cause, About, Service, Strategy string
			Clock                                                          uint64
			Settings                                                       map[string]any
		}
		var fields map[string]any
		if err := errors.Join(json.Unmarshal(line, &r), json.Unmarshal(line, &fields)); err != nil {
			t.Fatalf("%s: %v", line, err)
		}
		switch fact := r.Event + " " + r.About; {
		case i == 0:
			if r.Event != "start" || r.Service != c.workload || r.Strategy != c.strategy || r.Settings["trace"] != "full" {
				t.Fatalf("the log begins with %s", line)
			}
			found[unnumbered] = r.Settings["ack"] == "each" || r.Settings["ack"] == "none"
		case r.Level != "":
		case r.ID != "":
			clocks[[2]string{r.Actor, r.ID}] = r.Clock
		case r.Event == "spawn":
			found[hasLinks] = found[hasLinks] || strings.Contains(r.Actor, "/link/")
		case r.About != "":
			if clock, seen := clocks[[2]string{r.Actor, r.Cause}]; r.Cause != "" && (!seen || r.Clock <= clock) {
				t.Fatalf("this record does not follow its message: %s", line)
			}
			if r.Type == "decision" {
				continue
			}
			listed, known := documented[fact]
			for name := range strings.FieldsSeq("peer first last value number key offset text") {
				_, has := fields[name]
				isOptional := name == "first" || name == "last" && r.Event == "retry"
				if wanted := slices.Contains(listed, name); !known || has && !wanted || wanted && !has && !isOptional {
					t.Fatalf("docs/log-formats.md gives the fact %q the fields %v: %s", fact, listed, line)
				}
			}
			found[fact] = true
		}
	}
	maps.DeleteFunc(found, func(_ string, isSet bool) bool { return !isSet })
	return found
}

func TestLogBeginsWithTheSettingsInEffect(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ workload, flags, want, unwanted string }{
		{"broadcast", "--strategy paced --interval 70ms --bug gives-up", `"ack-delay":"280ms".*"bug":"gives-up".*"interval":"70ms"`, `"fanout"`},
		{"kafka", "--strategy cas", `"chunk-bytes":\d+`, `"window"`},
		{"kafka", "--strategy raft", `"batch":"5ms"`, `"chunk-bytes"`},
		{"txn-list-append", "--strategy chunks", `"cache-chunks":4096`, `"heartbeat"`},
		{"lock", "", `"service":"lock".*"heartbeat":5`, `"strategy"`},
		{"g-counter", "--data password=hush", `"data":"password=REDACTED"`, "hush"},
		{"echo", "--log-level info", `"service":"echo".*"log-level":"info"`, `"strategy"`},
	} {
		o := eddytest.ShortOptions(c.workload, 1)
		o.TimeLimit = 100 * time.Millisecond
		s := eddytest.Simulation(t, o, c.flags)
		s.Actors.Trace = node.TraceOptions{Mode: node.TraceMessages}
		text, _ := os.ReadFile(filepath.Join(s.Record(t.TempDir(), nil).Meta.Dir, "node-logs", "n0.log"))
		if first, _, _ := strings.Cut(string(text), "\n"); !regexp.MustCompile(c.want).MatchString(first) || strings.Contains(first, c.unwanted) {
			t.Errorf("%s %s: the log begins with %s", c.workload, c.flags, first)
		}
	}
}
