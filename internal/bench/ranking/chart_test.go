package ranking

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

// textsOf returns a sweep's chart as SVG, and the text labels in it.
func textsOf(t *testing.T, s Sweep) (image string, texts []string) {
	t.Helper()
	var svg strings.Builder
	if err := s.SVG(&svg, "", Targets{}); err != nil {
		t.Fatal(err)
	}
	for _, m := range regexp.MustCompile(`>([^<]+)</text>`).FindAllStringSubmatch(svg.String(), -1) {
		texts = append(texts, m[1])
	}
	return svg.String(), texts
}

func TestChartPlotsWhatDiffersAgainstTheSetting(t *testing.T) {
	image, texts := textsOf(t, onProcesses(random(), 0.05, linkMailbox, []string{"256", "7", "33"}, nil, metrics{RejectedMessages: 369}))
	x := slices.Index(texts, "7")
	if texts[0] != "rejected or dropped msgs" || texts[1] != linkMailbox || x < 0 || !slices.Equal(texts[x:x+3], []string{"7", "33", "256"}) {
		t.Errorf("the texts are %q", texts)
	}
	if slices.Contains(texts, "msgs/op") || !strings.Contains(image, `class="interval`) || strings.Contains(image, `class="ring"`) {
		t.Errorf("the chart is\n%s", image)
	}
	if image, _ = textsOf(t, onProcesses(random(), 0.05, linkMailbox, []string{"7", "33"}, metrics{RejectedMessages: 369})); !strings.Contains(image, `class="ring"`) {
		t.Errorf("no ring marks the clear winner in\n%s", image)
	}
}

func TestLegendNamesSeriesAndLongValues(t *testing.T) {
	const long = "--strategy seq-kv --write behind --read owners --interval 100ms"
	s := Sweep{Axes: []Axis{{Flag: Configurations, Values: []string{"(default)", long, "--a"}}, {Flag: "topology", Values: []string{"star", "line"}}}}
	for i, values := range Points(s.Axes) {
		s.Rows = append(s.Rows, sampled(values, sampleWith(float64(i+1), 100, 200)))
	}
	_, texts := textsOf(t, s)
	for _, want := range []string{"topology=star", "topology=line", "B", "B: " + long} {
		if !slices.Contains(texts, want) {
			t.Errorf("%q is missing from %q", want, texts)
		}
	}
}

func TestCapacityCurvesShowTheBound(t *testing.T) {
	s := onProcesses(random(), 0.05, "mailbox", []string{"1", "256"})
	s.Goal, s.LoadBounds = Goal{Objective: PerSecond, Chosen: true}, LoadPoint{Median: 20 * time.Millisecond}
	for i := range s.Rows {
		s.Rows[i].Seeds[0].Curve = []LoadPoint{{Offered: 1000, PerSecond: 1000, Median: time.Millisecond}, {Offered: 9000, PerSecond: 8000, Median: time.Second}}
	}
	_, texts := textsOf(t, s)
	for _, want := range []string{"median request ms at each load", "bound: &lt; 20ms", "10k", "mailbox=1", "mailbox=256"} {
		if !slices.Contains(texts, want) {
			t.Errorf("%q is missing from %q", want, texts)
		}
	}
}
