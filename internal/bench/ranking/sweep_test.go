package ranking

import (
	"bytes"
	"encoding/csv"
	"encoding/xml"
	"errors"
	"io"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
)

func TestPointsAreEveryCombination(t *testing.T) {
	got := Points([]Axis{{Flag: "a", Values: []string{"1", "2"}}, {Flag: "b", Values: []string{"x", "y"}}})
	want := [][]string{{"1", "x"}, {"1", "y"}, {"2", "x"}, {"2", "y"}}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("the points are %v", got)
	}
	if got := Points(nil); len(got) != 1 || len(got[0]) != 0 {
		t.Errorf("without axes: %v", got)
	}
}

// sampled returns a row of valid runs with the given samples.
func sampled(values []string, samples ...Sample) Row {
	return Collect(values, runsOf(samples, make([]string, len(samples))))
}

// sampleWith returns a sample in which the first metrics have the given values, and the rest were not measured.
func sampleWith(first ...float64) (s Sample) {
	for f := range s {
		s[f] = math.NaN()
	}
	copy(s[:], first)
	return s
}

func example() Sweep {
	return Sweep{
		Command: []string{"broadcast", "--vary", "interval=50ms,100ms,1s,2s", "it's"},
		Axes:    []Axis{{Flag: "interval", Values: []string{"50ms", "100ms", "1s", "2s", "3s"}}},
		Rows: []Row{
			sampled([]string{"50ms"}, sampleWith(4, 100, 200), sampleWith(4.5, 110, 190), sampleWith(4.2, 105, 180)),
			sampled([]string{"100ms"}, sampleWith(2, 150, 300), sampleWith(2.1, 151, 310), sampleWith(2.2, 155, 290)),
			sampled([]string{"1s"}, sampleWith(3, 400, 900), sampleWith(3, 410, 910), sampleWith(3, 405, 905)),
			{Values: []string{"2s"}, Skipped: `too long, "says" <the> check & more`},
			Collect([]string{"3s"}, runsOf([]Sample{sampleWith(1, 10, 20), sampleWith(1, 12, 20)}, []string{"", "values lost"})),
		},
	}
}

func TestFrontierIsWhatNothingBeats(t *testing.T) {
	var got []bool
	for _, standing := range example().rank().standings {
		got = append(got, standing.Star)
	}
	if !slices.Equal(got, []bool{true, true, false, false, false}) {
		t.Errorf("the frontier is %v", got)
	}
}

// fileOf returns the CSV file of a sweep.
func fileOf(t *testing.T, s Sweep) string {
	t.Helper()
	var text bytes.Buffer
	if err := s.WriteCSV(&text); err != nil {
		t.Fatal(err)
	}
	return text.String()
}

func TestFileOfASweepCanBeReadAgain(t *testing.T) {
	var text bytes.Buffer
	s := example()
	if err := s.WriteCSV(&text); err != nil {
		t.Fatal(err)
	}
	again, err := read(&text)
	if err != nil {
		t.Fatal(err)
	}
	if !slices.Equal(again.Command, s.Command) || fileOf(t, again) != fileOf(t, s) {
		t.Errorf("written\n%s\nread\n%s", s.Table(), again.Table())
	}
	for i, r := range s.Rows {
		for _, f := range SampleMetrics() {
			if got, want := again.Rows[i].Metrics[f], r.Metrics[f]; got.String() != want.String() || want.N > 1 && got.err() != want.err() {
				t.Errorf("row %d: %s is %+v, was %+v", i, f, got, want)
			}
		}
	}
}

func TestFileOfASweepIsTheSameHoweverItWasSaved(t *testing.T) {
	s := example()
	s.Command = []string{"broadcast", "--vary", "interval=50ms,100ms", "--seed=1"}
	var text bytes.Buffer
	if err := s.WriteCSV(&text); err != nil {
		t.Fatal(err)
	}
	first, rest, _ := strings.Cut(text.String(), "\n")
	for name, saved := range map[string]string{
		"byte-order mark":   "\ufeff" + text.String(),
		"CRLF":              strings.ReplaceAll(text.String(), "\n", "\r\n"),
		"trailing commas":   first + ",,,\n" + rest,
		"empty cells":       strings.ReplaceAll(text.String(), "\n", ",,\n") + ",,,,\n",
		"cells":             `"# eddy bench [""broadcast""",--vary,"interval=50ms,100ms",--seed=1],,,` + "\n" + rest,
		"one cell":          `"# eddy bench [""broadcast"",""--vary"",""interval=50ms,100ms"",""--seed=1""]"` + "\n" + rest,
		"capitals, blanks":  first + "\n" + strings.ToUpper(rest[:strings.Index(rest, "\n")]) + "\n  \n" + strings.Replace(rest[strings.Index(rest, "\n")+1:], ",", " , ", 1),
		"semicolons":        resaved(t, rest, ';'),
		"tabs":              resaved(t, rest, '\t'),
		"decimal commas":    resaved(t, rest, ','),
		"semicolons behind": strings.ReplaceAll(text.String(), "\n", ";;\n")[:len(first)+2] + "\n" + rest,
	} {
		again, err := read(strings.NewReader(saved))
		if err != nil || !slices.Equal(again.Command, s.Command) || fileOf(t, again) != fileOf(t, s) {
			t.Errorf("%s: want the same sweep with the command %q, got the error %v, the command %q and:\n%s",
				name, s.Command, err, again.Command, again.Table())
		}
	}
}

func TestNewerFileIsRefusedAndAnOlderOneIsRead(t *testing.T) {
	var text bytes.Buffer
	s := example()
	if err := s.WriteCSV(&text); err != nil {
		t.Fatal(err)
	}
	const afterFormat = ",,,,,,,,,,,,,,,,messages-per-op,,,,,,," + modelCurrent + ",,,,,,\n"
	newer := strings.ReplaceAll(text.String(), ",1"+afterFormat, ",2"+afterFormat)
	if _, err := read(strings.NewReader(newer)); err == nil || !strings.Contains(err.Error(), `format "2"`) {
		t.Errorf("a newer file: %v", err)
	}
	older := strings.ReplaceAll(strings.ReplaceAll(text.String(), ",format,busiest_actor,busy_share,bytes_per_op,bytes_per_op_ci95,failed_percent,failed_percent_ci95"+
		",overload_rejections,overload_rejections_ci95,goodput_at_2x,goodput_at_2x_ci95"+
		",staleness_median_ms,staleness_median_ms_ci95,staleness_max_ms,staleness_max_ms_ci95"+
		",lower_bounds,goal,unserved_percent,unserved_percent_ci95,rate_reached,rate_reached_ci95,served_percent,served_percent_ci95,model"+
		",node_settings,node_defaults,test_settings,recovery_needed,run_command,doubt\n", "\n"), ",1"+afterFormat, "\n")
	s.upgrade()
	if again, err := read(strings.NewReader(older)); err != nil || fileOf(t, again) != fileOf(t, s) {
		t.Errorf("a file without a format: %v\n%s", err, again.Table())
	}
}

func TestForeignFilesAreRefusedInWords(t *testing.T) {
	for text, want := range map[string]string{
		"":                            "first line",
		"a,b\n1,2\n":                  "eddy bench --csv",
		"# eddy bench [1]\n":          "arguments",
		"# eddy bench [\"x\"]\na,b\n": "columns",
		"# eddy bench [\"x\"]\n\"a\n": "quote",
	} {
		if _, err := read(strings.NewReader(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got the error %v, want one that contains %q", text, err, want)
		}
	}
	var text bytes.Buffer
	if err := example().WriteCSV(&text); err != nil {
		t.Fatal(err)
	}
	saved := strings.Replace(text.String(), ","+cell(example().Rows[0].mean(MedianMs), 1, 1)+",", ",NaN,", 1)
	if _, err := read(strings.NewReader(saved)); saved == text.String() || err == nil || !strings.Contains(err.Error(), `"NaN": expected a number`) {
		t.Errorf("a figure that is no number: %v", err)
	}
	if _, err := ReadFile("no-such-file.csv"); err == nil || !strings.Contains(err.Error(), "no-such-file.csv") {
		t.Errorf("a file that is not there: %v", err)
	}
}

func TestOnlyChangesBeyondNoiseCount(t *testing.T) {
	steady := estimated([]float64{100, 101, 99, 100, 100})
	for _, c := range []struct {
		before, now Estimate
		want        string
	}{
		{steady, steady, "100 same"},
		{steady, estimated([]float64{90, 91, 89, 90, 90}), "100 → 90 better"},
		{steady, estimated([]float64{110, 111, 109, 110, 110}), "100 → 110 worse"},
		{steady, estimated([]float64{103, 104, 102, 103, 103}), "100 → 103 tie"},
		{steady, estimated([]float64{70, 150, 100, 135, 105}), "100 → 112 unsure"},
		{estimated([]float64{5}), estimated([]float64{4}), "5 → 4 unsure"},
		{estimated(nil), steady, "-"},
	} {
		before, now := Row{}, Row{}
		before.Metrics[MessagesPerOp], now.Metrics[MessagesPerOp] = c.before, c.now
		revisions := Sweep{}.rankPairs([][2]*Row{{&before, &now}}).revisions(true)
		if got := revisions[0].cells[0]; got != c.want {
			t.Errorf("%v, then %v: %s, want %s", c.before, c.now, got, c.want)
		}
	}
}

// The test and the strategy may have flags of the same name, such as --topology.
func TestComparisonTellsAxesOfTheSameNameApart(t *testing.T) {
	s := Sweep{Axes: []Axis{{Flag: "topology", Values: []string{"line", "grid"}}, {Flag: "topology", Values: []string{"line", "grid"}}}}
	for i, values := range Points(s.Axes) {
		s.Rows = append(s.Rows, sampled(values, sampleWith(float64(i), 100, 200), sampleWith(float64(i), 100, 200)))
	}
	points := make(map[string][]string)
	for _, row := range s.Rows {
		if other := points[s.key(row)]; other != nil {
			t.Errorf("the row of %v is found for %v", other, row.Values)
		}
		points[s.key(row)] = row.Values
	}
}

func TestComparisonFindsPointsByTheirFlags(t *testing.T) {
	earlier, now := example(), example()
	now.Rows = now.Rows[1:]
	now.Rows[0] = sampled([]string{"100ms"},
		sampleWith(1, 150, 300), sampleWith(1.1, 151, 310), sampleWith(1.2, 155, 290))
	now.Rows = append(now.Rows, sampled([]string{"9s"}, sampleWith(1, 1, 1)))
	text := now.Against(earlier)
	for _, want := range []string{"2.10 → 1.10 better", "same", "1 of 2 invalid: values lost (seed 2)", "Only in the later benchmark: interval=9s.", "Only in the earlier benchmark: interval=50ms."} {
		if !strings.Contains(text, want) {
			t.Errorf("no %q in\n%s", want, text)
		}
	}
}

func TestChartIsSoundXMLAndTellsEveryPoint(t *testing.T) {
	var svg bytes.Buffer
	if err := example().SVG(&svg, `eddy bench <"&'>`, Targets{30, 400, 600}); err != nil {
		t.Fatal(err)
	}
	decoder := xml.NewDecoder(bytes.NewReader(svg.Bytes()))
	for {
		if _, err := decoder.Token(); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			t.Fatal(err)
		}
	}
	for _, want := range []string{"interval=50ms", "interval=3s", "1 of 2 invalid", "bound: &lt; 30", "bound: &lt; 400ms"} {
		if !strings.Contains(svg.String(), want) {
			t.Errorf("the chart does not tell %q", want)
		}
	}
	if strings.Contains(svg.String(), "NaN") || strings.Contains(svg.String(), "Inf") {
		t.Error("the chart has places that are no numbers")
	}
	var page bytes.Buffer
	if err := example().HTML(&page, "a", Targets{}); err != nil || !strings.Contains(page.String(), "&lt;the&gt; check") {
		t.Errorf("the page does not tell what was skipped: %v", err)
	}
}

func TestChartOfNothingMeasuredSaysSo(t *testing.T) {
	s := Sweep{Rows: []Row{{Metrics: [indexed]Estimate{{Mean: math.NaN()}}}}}
	var svg bytes.Buffer
	if err := s.SVG(&svg, "", Targets{}); err != nil || !strings.Contains(svg.String(), "nothing measured") {
		t.Errorf("want a chart that says \"nothing measured\", got the error %v and:\n%s", err, svg.String())
	}
}

func runsOf(samples []Sample, failures []string) []Run {
	var runs []Run
	for i, s := range samples {
		runs = append(runs, Run{Seed: uint64(i + 1), Metrics: s, Failure: failures[i]})
	}
	return runs
}

func TestATableNamesTheSeedsOfFindings(t *testing.T) {
	runs := runsOf([]Sample{sampleWith(1, 10), sampleWith(1, 12)}, []string{"", ""})
	runs[1].Finding = "1 value is not on every node"
	text := Sweep{Rows: []Row{Collect(nil, runs)}}.Table()
	if text = strings.Join(strings.Fields(text), " "); !strings.Contains(text, "1 of 2 with a finding, first seed 2: 1 value is not on every node") {
		t.Errorf("want the finding of 1 of 2 runs, with its first seed, 2, got:\n%s", text)
	}
}

// Programs read the columns by position, so new columns must come after these.
func TestColumnsKeepTheirPlaces(t *testing.T) {
	var text strings.Builder
	if err := (Sweep{}).WriteCSV(&text); err != nil {
		t.Fatal(err)
	}
	_, header, _ := strings.Cut(text.String(), "\n")
	const released = "messages_per_op,messages_per_op_ci95,median_ms,median_ms_ci95,max_ms,max_ms_ci95,runs,invalid,note," +
		"request_median_ms,request_median_ms_ci95,request_p99_ms,request_p99_ms_ci95,ops_per_second,ops_per_second_ci95," +
		"cpu_s_per_1000_ops,cpu_s_per_1000_ops_ci95,peak_mib,peak_mib_ci95,excess_p95_ms,excess_p95_ms_ci95," +
		"excess_median_ms,excess_median_ms_ci95,excess_max_ms,excess_max_ms_ci95,deepest_mailbox,deepest_mailbox_ci95," +
		"refused_messages,refused_messages_ci95,handler_us,handler_us_ci95,format"
	if !strings.HasPrefix(header, released) {
		t.Errorf("the columns are %s", header)
	}
}

func TestNoCellIsAFormula(t *testing.T) {
	for _, note := range []string{"=1+1", "-x", "'@sum", "a = b", "-5"} {
		s := Sweep{Command: []string{"echo"}, Rows: []Row{{Runs: 1, Failed: 1, Failure: note}}}
		var text strings.Builder
		if err := s.WriteCSV(&text); err != nil {
			t.Fatal(err)
		}
		if strings.Contains(text.String(), ",=") || strings.Contains(text.String(), ",-x") {
			t.Errorf("a spreadsheet calculates %s", text.String())
		}
		again, err := read(strings.NewReader(text.String()))
		if err != nil || again.Rows[0].Failure != note {
			t.Errorf("%q: got %+v, %v, want the same note as the failure of the first row", note, again.Rows, err)
		}
	}
}

// resaved takes the CSV lines of [example], without the first line of the file, and returns them as a spreadsheet would
// save them in a locale that uses decimal commas.
func resaved(t *testing.T, text string, separator rune) string {
	records, err := csv.NewReader(strings.NewReader(text)).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	for _, record := range records {
		for i, cell := range record {
			if _, err := strconv.ParseFloat(cell, 64); err == nil {
				record[i] = strings.Replace(cell, ".", ",", 1)
			}
		}
	}
	var saved strings.Builder
	out := csv.NewWriter(&saved)
	out.Comma = separator
	first := []string{`# eddy bench ["broadcast"`, "--vary", "interval=50ms,100ms", "--seed=1]", ""}
	if err := out.WriteAll(append([][]string{first}, records...)); err != nil {
		t.Fatal(err)
	}
	return saved.String()
}
