package latency_test

import (
	"encoding/json"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/internal/chart/latency"
	"eddy/workload/builtin"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
	"eddy/workload/set"
)

func render(t *testing.T, h history.History, r checker.Results, meta report.Meta) string {
	t.Helper()
	var svg strings.Builder
	if err := latency.SVG(&svg, h, r, meta); err != nil {
		t.Fatal(err)
	}
	return svg.String()
}

// elementsIn parses a chart as XML, failing the test if it is malformed. It
// returns each element's name and class, such as "rect.shade".
func elementsIn(t *testing.T, svg string) []string {
	t.Helper()
	var all []string
	decoder := xml.NewDecoder(strings.NewReader(svg))
	for {
		token, err := decoder.Token()
		if err == io.EOF {
			return all
		}
		if err != nil {
			t.Fatalf("the picture is not XML: %v", err)
		}
		if start, ok := token.(xml.StartElement); ok {
			name := start.Name.Local
			for _, a := range start.Attr {
				if a.Name.Local == "class" {
					name += "." + a.Value
				}
				for _, number := range []string{"NaN", "Inf", "e+"} {
					if strings.Contains(a.Value, number) {
						t.Errorf("%s has %s=%q", name, a.Name.Local, a.Value)
					}
				}
			}
			all = append(all, name)
		}
	}
}

// recorded loads and checks one of the runs that were recorded with the real
// Maelstrom.
func recorded(t *testing.T, workload, name string) (history.History, checker.Results) {
	t.Helper()
	paths, err := filepath.Glob("../../test/workloadtest/testdata/recordings/" + workload + "/" + name + "/history.edn*")
	if err != nil || len(paths) != 1 {
		t.Fatalf("got %v, %v, want one file", paths, err)
	}
	h, err := history.ReadFile(paths[0])
	if err != nil {
		t.Fatal(err)
	}
	r, err := builtin.Workloads().Check(workload, h, checker.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return h, r
}

func decode(t *testing.T, workload string, results checker.Results) checker.Results {
	t.Helper()
	text, err := json.Marshal(results)
	if err != nil {
		t.Fatal(err)
	}
	w, err := builtin.Workloads().Named(workload)
	if err != nil {
		t.Fatal(err)
	}
	read, err := w.Decode(text)
	if err != nil {
		t.Fatal(err)
	}
	return read
}

func count(all []string, what string) int {
	n := 0
	for _, each := range all {
		if each == what {
			n++
		}
	}
	return n
}

// legendCircles and legendPaths count the marks in every chart's legend: a
// circle for ok, and a path each for failed and unknown.
const legendCircles, legendPaths = 1, 2

func TestEveryPartitionHasItsShade(t *testing.T) {
	for _, c := range []struct {
		workload, name string
		shades         int
	}{
		{"broadcast", "lost", 2}, {"broadcast", "valid-partition", 2}, {"broadcast", "valid-25-nodes", 0},
		{"g-set", "valid", 2}, {"unique-ids", "valid", 1}, {"echo", "valid", 0},
	} {
		h, r := recorded(t, c.workload, c.name)
		svg := render(t, h, r, report.Meta{Workload: c.workload})
		all := elementsIn(t, svg)
		shades, bars, names := count(all, "rect.shade f-partition"), count(all, "rect.bar f-partition"), strings.Count(svg, ">partition</text>")
		if shades != c.shades || bars != c.shades || names != min(c.shades, 1) {
			t.Errorf("%s/%s: %d shades and %d bars for %d partitions, on %d lines", c.workload, c.name, shades, bars, c.shades, names)
		}
	}
}

func TestEveryOperationAndValueHasAMark(t *testing.T) {
	h, r := recorded(t, "broadcast", "lost")
	set := r.Workload.(*set.Results)
	all := elementsIn(t, render(t, h, r, report.Meta{Workload: "broadcast"}))
	if got, want := count(all, "circle"), r.Stats.Count+set.StableCount+legendCircles; got != want {
		t.Errorf("%d dots, want %d", got, want)
	}
	if got, want := count(all, "path.mark"), set.LostCount+legendPaths; got != want {
		t.Errorf("%d crosses and diamonds, want %d", got, want)
	}
}

func TestOutcomesHaveShapesAndKindsColours(t *testing.T) {
	lines := `{"time":0,"type":"invoke","process":0,"f":"add","value":1}
		{"time":1000000,"type":"ok","process":0,"f":"add","value":1}
		{"time":0,"type":"invoke","process":1,"f":"read","value":null}
		{"time":2000000,"type":"fail","process":1,"f":"read","value":null}
		{"time":0,"type":"invoke","process":2,"f":"read","value":null}
		{"time":3000000,"type":"info","process":2,"f":"read","value":null}
		{"time":0,"type":"invoke","process":3,"f":"add","value":2}`
	h, err := history.Read(strings.NewReader(lines), "history")
	if err != nil {
		t.Fatal(err)
	}
	r, err := builtin.Workloads().Check("g-set", h, checker.Options{})
	if err != nil {
		t.Fatal(err)
	}
	all := elementsIn(t, render(t, h, r, report.Meta{Workload: "g-set"}))
	for _, group := range []string{"g.k0 ok", "g.k1 fail", "g.k1 info", "g.k0 info"} {
		if count(all, group) != 1 {
			t.Errorf("no group of marks %s in %v", group, all)
		}
	}
}

// checkedAs returns a function that checks a history of the given workload.
func checkedAs(workload string) func(history.History) (checker.Results, error) {
	return func(h history.History) (checker.Results, error) {
		return builtin.Workloads().Check(workload, h, checker.Options{})
	}
}

func TestPictureOfResultsThatWereReadShowsValuesToo(t *testing.T) {
	h, results := recorded(t, "g-set", "invalid")
	read := decode(t, "g-set", results)
	meta := report.Meta{Workload: "g-set", Check: checkedAs("g-set")}
	if a, b := render(t, h, results, meta), render(t, h, read, meta); a != b {
		t.Error("the picture depends on whether the results were worked out or read")
	}
}

// manyOps returns a history of n generate operations. Each takes about a
// millisecond, except for one that takes ten seconds.
func manyOps(n int) history.History {
	var h history.History
	for i := range n {
		at := time.Duration(i) * time.Millisecond
		took := time.Millisecond + time.Duration(i%97)*10*time.Microsecond
		if i == n/2 {
			took = 10 * time.Second
		}
		h = append(h, history.Op{Time: at, Type: history.Invoke, Process: i, F: "generate"},
			history.Op{Time: at + took, Type: history.OK, Process: i, F: "generate", Value: json.RawMessage(fmt.Sprint(i))})
	}
	slices.SortStableFunc(h, func(a, b history.Op) int { return int(a.Time - b.Time) })
	for i := range h {
		h[i].Index = i
	}
	return h
}

func TestAHundredThousandOperationsMakeAModestFile(t *testing.T) {
	h := manyOps(100_000)
	r, err := builtin.Workloads().Check("unique-ids", h, checker.Options{})
	if err != nil {
		t.Fatal(err)
	}
	svg := render(t, h, r, report.Meta{Workload: "unique-ids"})
	all := elementsIn(t, svg)
	if marks := count(all, "circle") - legendCircles; marks > 5000 || marks < 5000/4 {
		t.Errorf("%d marks, want at most %d and not much fewer", marks, 5000)
	}
	if len(svg) > 1<<20 {
		t.Errorf("the file has %d bytes", len(svg))
	}
	if render(t, h, r, report.Meta{Workload: "unique-ids"}) != svg {
		t.Error("the same run gave two pictures")
	}
}

func TestOddRunsAreDrawnToo(t *testing.T) {
	nothing := history.History{}
	instant := history.History{
		{Index: 0, Type: history.Invoke, F: "generate"},
		{Index: 1, Type: history.OK, F: "generate", Value: json.RawMessage(`"<&>"`)},
	}
	for _, h := range []history.History{nothing, instant} {
		r, err := builtin.Workloads().Check("unique-ids", h, checker.Options{})
		if err != nil {
			t.Fatal(err)
		}
		elementsIn(t, render(t, h, r, report.Meta{Workload: "<unique> & \x00ids", Flags: []string{strings.Repeat("--flag ", 100)}}))
	}
	impossible := history.History{{Type: history.OK, F: "generate"}}
	if err := latency.SVG(io.Discard, impossible, checker.Results{}, report.Meta{}); err == nil || !strings.HasPrefix(err.Error(), "draw latencies: operation 0") {
		t.Errorf("an impossible history: %v", err)
	}
	if err := latency.SVG(brokenWriter{}, nothing, checker.Results{}, report.Meta{}); !errors.Is(err, io.ErrClosedPipe) {
		t.Errorf("a broken writer: %v", err)
	}
}

type brokenWriter struct{}

func (brokenWriter) Write([]byte) (int, error) { return 0, io.ErrClosedPipe }

func TestLagOfEachPollIsDrawn(t *testing.T) {
	h, r := recorded(t, "kafka", "inconsistent-offsets")
	meta := report.Meta{Workload: "kafka", Check: checkedAs("kafka")}
	svg := render(t, h, r, meta)
	if n := count(elementsIn(t, svg), "rect.panel"); n != 3 {
		t.Errorf("%d panels, want 3", n)
	}
	if !strings.Contains(svg, "realtime lag of each poll") || !strings.Contains(svg, "99 % within ") {
		t.Error("the lag has no title, or no quantile")
	}
	// Decoded results do not include the individual lags, so they must be
	// recomputed.
	read := decode(t, "kafka", r)
	if again := render(t, h, read, meta); again != svg {
		t.Error("results that were read are drawn otherwise")
	}
}
