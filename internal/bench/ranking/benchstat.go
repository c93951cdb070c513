package ranking

import (
	"bytes"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"unicode"

	"eddy/workload/report"
)

// benchUnits gives each metric's unit in Go's benchmark format, and the factor that converts the metric to that unit.
var benchUnits = [metricCount]struct {
	unit   string
	factor float64
}{
	MessagesPerOp:      {"msgs/op", 1},
	MedianMs:           {"stable-median-sec", 1e-3},
	MaxMs:              {"stable-max-sec", 1e-3},
	RequestMedianMs:    {"request-median-sec", 1e-3},
	RequestP99Ms:       {"request-p99-sec", 1e-3},
	PerSecond:          {"ops/s", 1},
	CPUPerThousand:     {"cpu-sec/op", 1e-3},
	PeakMiB:            {"peak-B", 1 << 20},
	ExcessP95Ms:        {"excess-p95-sec", 1e-3},
	ExcessMedianMs:     {"excess-median-sec", 1e-3},
	ExcessMaxMs:        {"excess-max-sec", 1e-3},
	DeepestMailbox:     {"deepest-mailbox", 1},
	RejectedMessages:   {"rejected-msgs", 1},
	HandlerUs:          {"cpu-sec/msg", 1e-6},
	bytesPerOp:         {"net-B/op", 1},
	failedRequests:     {"failed-%", 1},
	overloadRejections: {"overload-rejections", 1},
	goodput:            {"goodput-ops/s", 1},
	stalenessMedianMs:  {"staleness-median-sec", 1e-3},
	stalenessMaxMs:     {"staleness-max-sec", 1e-3},
	unserved:           {"unserved-%", 1},
	rateReached:        {"started-ops/s", 1},
	served:             {"served-%", 1},
}

// WriteBenchstat writes each valid run as a line in Go's benchmark format, which benchstat reads. Each benchmark name
// consists of the workload and a key=value part for each axis, so `benchstat -col /mailbox FILE` compares the values of
// the mailbox axis.
func (s Sweep) WriteBenchstat(w io.Writer, workload string) error {
	var text bytes.Buffer
	if s.Doubt != "" { // benchstat prints such a configuration line above its tables.
		fmt.Fprintln(&text, "doubt:", report.OneLine(s.Doubt))
	}
	for _, line := range s.descriptions() {
		fmt.Fprintln(&text, "#", line)
	}

	for _, f := range distinct(append([]Metric{PerSecond}, s.measured()...)) {
		if about[f].rises {
			fmt.Fprintln(&text, "Unit", benchUnits[f].unit, "better=higher")
		}
	}
	for _, f := range s.measured() {
		if slices.ContainsFunc(s.made(), func(i int) bool { return s.Rows[i].isLowerBound(f) }) {
			fmt.Fprintln(&text, "Unit", benchUnits[f].unit, "bound=lower")
		}
	}

	keys := s.benchKeys()
	values := make([]benchNames, len(s.Axes))
	for _, i := range s.made() {
		name := "Benchmark_" + benchName(workload)
		for a, value := range s.Rows[i].Values {
			name += "/" + keys[a] + "=" + values[a].of(value)
		}

		for _, run := range s.Rows[i].Seeds {
			if run.Failure == "" {
				writeBenchLine(&text, name, &run)
			}
		}
	}

	_, err := text.WriteTo(w)
	return err
}

// benchKeys returns a different key for each axis. If the nodes and the test have flags of the same name, the test's
// key begins with "test_".
func (s Sweep) benchKeys() (keys []string) {
	var names benchNames
	for _, axis := range s.Axes {
		flag := axis.Flag
		isNamesake := func(other Axis) bool { return other.Flag == axis.Flag && !other.OfTest }
		if axis.OfTest && slices.ContainsFunc(s.Axes, isNamesake) {
			flag = "test_" + flag
		}
		keys = append(keys, names.of(flag))
	}
	return keys
}

// benchNames gives different texts different names, because benchstat pools the runs that have the same one. The zero
// value is ready to use.
type benchNames struct {
	byText  map[string]string
	isTaken map[string]bool
}

// of returns the [benchName] of a text, with a number after it if another text already has that name.
func (n *benchNames) of(text string) string {
	if n.byText == nil {
		n.byText = make(map[string]string)
		n.isTaken = make(map[string]bool)
	}
	if name, isKnown := n.byText[text]; isKnown {
		return name
	}

	name := benchName(text)
	for number := 2; n.isTaken[name]; number++ {
		name = fmt.Sprint(benchName(text), "_", number)
	}
	n.byText[text] = name
	n.isTaken[name] = true
	return name
}

// writeBenchLine writes the metrics of a run as one iteration of the named benchmark.
func writeBenchLine(text *bytes.Buffer, name string, run *Run) {
	fmt.Fprint(text, name, " 1")
	for f := range metricCount {
		if value := run.value(f); !math.IsNaN(value) {
			fmt.Fprintf(text, " %.6g %s", value*benchUnits[f].factor, benchUnits[f].unit)
		}
	}
	fmt.Fprintln(text)
}

// benchName replaces the characters that have a special meaning in a benchmark name or in benchstat's flags. For
// example, a hyphen before a final number would be read as the number of CPUs.
func benchName(text string) string {
	return strings.Map(func(c rune) rune {
		if unicode.IsLetter(c) || unicode.IsDigit(c) || c == '.' {
			return c
		}
		return '_'
	}, text)
}
