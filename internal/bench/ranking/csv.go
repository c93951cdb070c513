package ranking

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"eddy/internal/base/textfile"
)

// A sweep file consists of one comment line followed by CSV. The comment holds the arguments that reproduce the sweep,
// as a JSON array:
//
//	# eddy bench ["broadcast","--vary","interval=50ms,100ms","--seed","1"]
//	interval,messages_per_op,messages_per_op_ci95,median_ms,median_ms_ci95,max_ms,max_ms_ci95,runs,invalid,note
//	50ms,2.31,0.04,122,1.2,301,4.1,5,0,
//
// Each metric is the arithmetic mean of the valid runs, as in the table. A _ci95 column holds the half-width of its
// 95% confidence interval. Metrics that were not measured are empty. A skipped row has 0 runs, and
// its note gives the reason. The remaining metrics follow the note, and then comes the column "format", which holds the
// version of the file format. New columns are added at the end, because programs may read the existing ones by
// position. The column "lower_bounds" names the columns whose true values may be higher, and "goal" holds the goal that
// ranked the rows. Files without these two columns are from earlier releases; see [Row.possible]. The column "model"
// holds the version of the model of timing and clients; see [Sweep.model]. The last columns hold what the row ran with,
// and any doubt about the results; see [setupColumns].

const commandPrefix = "# eddy bench "

const intervalSuffix = "_ci95"

// csvFormat is the version of the file format, which is stored in the column "format". Files without that column have
// version 1.
const (
	csvFormat     = 1
	formatColumn  = "format"
	hottestColumn = "busiest_actor"
	busyColumn    = "busy_share"
	boundsColumn  = "lower_bounds"
	goalColumn    = "goal"
	modelColumn   = "model"
)

// runColumns names the columns that describe a row's runs. They follow the first metricsBeforeRuns metrics.
var runColumns = []string{"runs", "invalid", "note"}

const metricsBeforeRuns = 3

// textColumns names the columns that are neither numbers nor varied flags.
var textColumns = append([]string{"note", hottestColumn, boundsColumn, goalColumn, modelColumn}, setupColumns...)

// header returns the names of the columns.
func (s Sweep) header() (names []string) {
	for _, axis := range s.Axes {
		names = append(names, axis.Flag)
	}
	for f := range metricCount {
		switch f {
		case metricsBeforeRuns:
			names = append(names, runColumns...)
		case indexed:
			names = append(names, formatColumn, hottestColumn, busyColumn)
		case unserved:
			names = append(names, boundsColumn, goalColumn)
		}
		names = append(names, about[f].column, about[f].column+intervalSuffix)
	}
	return slices.Concat(names, []string{modelColumn}, setupColumns)
}

// record returns the cells of a row.
func (s Sweep) record(r *Row) []string {
	cells := slices.Clone(r.Values)
	for f := range metricCount {
		switch f {
		case metricsBeforeRuns:
			cells = append(cells, strconv.Itoa(r.Runs), strconv.Itoa(r.Failed), r.Failure+r.Skipped)
		case indexed:
			hottest, share := r.hottest()
			cells = append(cells, strconv.Itoa(csvFormat), hottest, cell(share, 1, 1))
		case unserved:
			cells = append(cells, columnsOf(r.lowerBounds), s.Goal.String())
		}
		e := r.estimate(f)
		cells = append(cells, cell(r.mean(f), e.N, 1), cell(e.Half, e.N, 2))
	}
	return slices.Concat(cells, []string{s.model()}, s.setupCells(r))
}

// columnsOf returns the column names of the metrics, separated by spaces.
func columnsOf(metrics []Metric) string {
	var names []string
	for _, f := range metrics {
		names = append(names, about[f].column)
	}
	return strings.Join(names, " ")
}

// metricsIn is the inverse of [columnsOf]. It ignores unknown names.
func metricsIn(columns string) []Metric {
	names := strings.Fields(columns)
	return slices.DeleteFunc(allMetrics(), func(f Metric) bool { return !slices.Contains(names, about[f].column) })
}

// WriteCSV writes the sweep as CSV, preceded by a comment line that holds its command.
func (s Sweep) WriteCSV(w io.Writer) error {
	command, err := json.Marshal(s.Command)
	if err != nil {
		return err
	}

	var text bytes.Buffer
	fmt.Fprintf(&text, "%s%s\n", commandPrefix, command)
	out := csv.NewWriter(&text)
	_ = out.Write(s.header()) // writes to a bytes.Buffer do not fail
	for i := range s.Rows {
		_ = out.Write(asText(s.record(&s.Rows[i])))
	}
	out.Flush()

	_, err = w.Write(text.Bytes())
	return err
}

// WriteJSON writes {"command": [...], "answer": "...", "rows": [...]}. The rows are ordered as in the table, best
// first, and their keys are the column names of the CSV file. A metric that was not measured is null. A sweep that
// is in doubt also has the key "doubt", and one with a [Sweep.Earlier] the key "against".
func (s Sweep) WriteJSON(w io.Writer) error {
	names := s.header()
	var rows []json.RawMessage
	for _, i := range s.rank().order {
		rows = append(rows, s.jsonRow(names, &s.Rows[i]))
	}

	out := json.NewEncoder(w)
	out.SetEscapeHTML(false)
	out.SetIndent("", "  ")
	return out.Encode(struct {
		Command []string          `json:"command"`
		Answer  string            `json:"answer"`
		Doubt   string            `json:"doubt,omitempty"`
		Against *jsonChanges      `json:"against,omitempty"`
		Rows    []json.RawMessage `json:"rows"`
	}{s.Command, s.Headline(), s.Doubt, s.jsonChanges(), rows})
}

// jsonRow returns a row as a JSON object whose keys are the given column names.
func (s Sweep) jsonRow(names []string, r *Row) json.RawMessage {
	var fields []string
	for n, text := range s.record(r) {
		name := names[n]
		if slices.Contains(names[:n], name) {
			name += "_2" // A varied flag has the name of another flag, or of a column.
		}

		value, _ := json.Marshal(text) // Marshalling a string cannot fail.
		isNumber := n >= len(s.Axes) && !slices.Contains(textColumns, names[n])
		if isNumber {
			value = []byte(cmp.Or(text, "null"))
		}
		fields = append(fields, fmt.Sprintf("%q:%s", name, value))
	}
	return json.RawMessage("{" + strings.Join(fields, ",") + "}")
}

// SeedsFile returns the path of the file that holds the per-seed metrics for the sweep at path. For sweep.csv it is
// sweep-seeds.csv.
func SeedsFile(path string) string {
	kind := filepath.Ext(path)
	return strings.TrimSuffix(path, kind) + "-seeds" + kind
}

// These are the columns of the seeds file that are neither flags nor metrics.
const (
	seedColumn      = "seed"
	invalidColumn   = "invalid"
	findingColumn   = "finding"
	defaultsColumn  = "defaults"
	imbalanceColumn = "imbalance"
)

// WriteSeeds writes a CSV file with a row for each run. The row holds the flags, the seed, the metrics and, for an
// invalid run, the reason. Columns for lower bounds, findings, [Run.Defaults] and the busiest actor follow if any run
// needs them, then the metrics that are newer than those columns, and then any [Sweep.Doubt].
func (s Sweep) WriteSeeds(w io.Writer) error {
	optional := s.optionalColumns()
	invalidAt := len(s.Axes) + 1 + int(indexed) // Released columns keep their positions.

	out := csv.NewWriter(w)
	header := s.seedsHeader(optional)
	_ = out.Write(slices.Insert(header, invalidAt, invalidColumn)) // out.Error reports any error below.
	for _, r := range s.Rows {
		for _, run := range r.Seeds {
			record := s.seedsRecord(optional, r.Values, &run)
			_ = out.Write(asText(slices.Insert(record, invalidAt, run.Failure)))
		}
	}

	out.Flush()
	return out.Error()
}

// optionalColumns says which of the optional columns a seeds file has.
type optionalColumns struct{ bounds, findings, defaults, loads bool }

func (s Sweep) optionalColumns() (has optionalColumns) {
	hasLoad := func(run Run) bool { return run.Hottest+run.Imbalance != "" }
	for i := range s.Rows {
		r := &s.Rows[i]
		hasDefaults := len(r.Seeds) > 0 && r.Seeds[0].Defaults != ""
		has.bounds = has.bounds || len(r.lowerBounds) > 0
		has.findings = has.findings || len(r.Found) > 0
		has.defaults = has.defaults || hasDefaults
		has.loads = has.loads || slices.ContainsFunc(r.Seeds, hasLoad)
	}
	return has
}

// seedsHeader returns the column names of the seeds file, except for invalidColumn.
func (s Sweep) seedsHeader(has optionalColumns) []string {
	header := append(s.header()[:len(s.Axes)], seedColumn)
	for _, a := range about[:rateReached] {
		header = append(header, a.column)
	}

	if has.bounds {
		header = append(header, boundsColumn)
	}
	if has.findings {
		header = append(header, findingColumn)
	}
	if has.defaults {
		header = append(header, defaultsColumn)
	}
	if has.loads {
		header = append(header, hottestColumn, busyColumn, imbalanceColumn)
	}

	for _, a := range about[rateReached:] {
		header = append(header, a.column)
	}
	if s.Doubt != "" {
		header = append(header, doubtColumn)
	}
	return header
}

// seedsRecord returns the cells of a run for the columns of [Sweep.seedsHeader]. values are its row's axis values.
func (s Sweep) seedsRecord(has optionalColumns, values []string, run *Run) []string {
	record := append(slices.Clone(values), strconv.FormatUint(run.Seed, 10))
	for f := range rateReached {
		record = append(record, cell(run.value(f), 1, 1))
	}

	if has.bounds {
		record = append(record, columnsOf(run.lowerBounds()))
	}
	if has.findings {
		record = append(record, run.Finding)
	}
	if has.defaults {
		record = append(record, run.Defaults)
	}
	if has.loads {
		record = append(record, run.Hottest, cell(run.BusyShare, 1, 1), run.Imbalance)
	}

	for f := rateReached; f < metricCount; f++ {
		record = append(record, cell(run.value(f), 1, 1))
	}
	if s.Doubt != "" {
		record = append(record, s.Doubt)
	}
	return record
}

// addSeeds reads the output of WriteSeeds and attaches the runs to the rows. A row is left unchanged if the runs in the
// file cannot be its own, for example because only the sweep's file has been replaced.
func (s *Sweep) addSeeds(r io.Reader) error {
	text, err := io.ReadAll(r)
	if err != nil {
		return err
	}
	records, err := recordsOf(string(text))
	if err != nil || len(records) == 0 || len(records[0]) < len(s.Axes) {
		return err
	}

	runs := make(map[string][]Run)
	for _, record := range records[1:] {
		run, err := parseRun(namedCells(records[0], record, len(s.Axes)))
		if err != nil {
			return err
		}
		key := strings.Join(record[:len(s.Axes)], "\x00")
		runs[key] = append(runs[key], run)
	}

	for i, r := range s.Rows {
		if of := runs[strings.Join(r.Values, "\x00")]; r.summarises(of) {
			s.Rows[i] = Collect(r.Values, of)
			s.Rows[i].lowerBounds = r.lowerBounds
			s.Rows[i].earlier = r.earlier
			s.Rows[i].Setup = r.Setup
		}
	}
	s.estimateServed()
	return nil
}

// namedCells returns the cells of a record that follow the given number of axes, by the names of their columns. Some
// columns are missing from older files.
func namedCells(header, record []string, axes int) map[string]string {
	cells := make(map[string]string)
	for i, name := range header[axes:] {
		cells[name] = record[axes+i]
	}
	return cells
}

// parseRun parses the cells of a row of the seeds file.
func parseRun(cells map[string]string) (Run, error) {
	seed, err := strconv.ParseUint(cells[seedColumn], 10, 64)
	if err != nil {
		return Run{}, fmt.Errorf("%s is %q: expected an integer", seedColumn, cells[seedColumn])
	}

	run := Run{
		Seed:           seed,
		Failure:        cells[invalidColumn],
		Finding:        cells[findingColumn],
		Defaults:       cells[defaultsColumn],
		Hottest:        cells[hottestColumn],
		Imbalance:      cells[imbalanceColumn],
		GeneratorLimit: slices.Contains(metricsIn(cells[boundsColumn]), PerSecond),
	}
	if run.Hottest != "" {
		run.BusyShare, err = parseMetric(busyColumn, cells[busyColumn])
		if err != nil {
			return Run{}, err
		}
	}

	for f, a := range about {
		x := math.NaN()
		if text := cells[a.column]; text != "" {
			x, err = parseMetric(a.column, text)
			if err != nil {
				return Run{}, err
			}
		}
		run.setValue(Metric(f), x)
	}
	return run, nil
}

// summarises reports whether a row that was read from a file can be the summary of the runs. Releases have stored
// different kinds of mean, and a spreadsheet may have rounded them, so each only has to be near the runs' range.
func (r *Row) summarises(runs []Run) bool {
	for f := range metricCount {
		values := (&Row{Seeds: runs}).measured(f)
		if len(values) == 0 || r.estimate(f).N <= 0 {
			continue
		}

		mean := r.estimate(f).Mean
		margin := mean/100 + max(about[f].step, 0.01)
		if mean < slices.Min(values)-margin || mean > slices.Max(values)+margin {
			return false
		}
	}
	return len(runs) == r.Runs && r.Runs > 0
}

// asText escapes the cells that a spreadsheet would evaluate as formulas, such as a note that begins with "=1+1"
// because a node printed that text.
func asText(cells []string) []string {
	for i, cell := range cells {
		if isFormula(cell) {
			cells[i] = "'" + cell
		}
	}
	return cells
}

// isFormula reports whether a cell looks like a formula, ignoring any leading apostrophes.
func isFormula(cell string) bool {
	if _, err := strconv.ParseFloat(cell, 64); err == nil {
		return false
	}
	cell = strings.TrimLeft(cell, "'")
	return cell != "" && strings.IndexByte("=+-@\t\r", cell[0]) >= 0
}

// cell formats a number, or returns an empty string if it has fewer than atLeast measurements.
func cell(x float64, n, atLeast int) string {
	if n < atLeast || math.IsNaN(x) {
		return ""
	}
	return strconv.FormatFloat(x, 'g', -1, 64)
}

// ReadFile reads a sweep file, together with its seeds file if that is in the same directory.
func ReadFile(path string) (Sweep, error) {
	file, err := textfile.Open(path, textfile.ReportBytesMax)
	if err != nil {
		return Sweep{}, fmt.Errorf("read a sweep: %w", err)
	}
	defer file.Close()

	s, err := read(file)
	if err != nil {
		return Sweep{}, fmt.Errorf("read a sweep from %s: %w", path, err)
	}

	seeds, err := textfile.Open(SeedsFile(path), textfile.ReportBytesMax)
	if err == nil {
		defer seeds.Close()
		err = s.addSeeds(seeds)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, fs.ErrPermission) { // The seeds are optional.
		return Sweep{}, fmt.Errorf("read the seeds of a sweep from %s: %w", SeedsFile(path), err)
	}
	return s, nil
}

// estimateServed adds the metric served to a file of an earlier release. Such a file does not state the rate that the
// load asked for, so the highest rate of a run under the same conditions takes its place.
func (s *Sweep) estimateServed() {
	if !s.servedIsEstimate {
		return
	}

	requested := make(map[string]float64)
	for i, r := range s.Rows {
		if r.estimate(rateReached).N > 0 {
			conditions := s.conditions(i)
			rates := append(r.measured(rateReached), r.mean(rateReached), requested[conditions])
			requested[conditions] = slices.Max(rates)
		}
	}

	for i := range s.Rows {
		r := &s.Rows[i]
		rate := requested[s.conditions(i)]
		for n, run := range r.Seeds {
			r.Seeds[n].setValue(served, shareServed(run.value(unserved), run.value(rateReached), rate))
		}

		*r.estimate(served) = estimated(r.measured(served))
		if len(r.Seeds) == 0 && r.estimate(unserved).N > 0 {
			*r.estimate(served) = estimated([]float64{shareServed(r.mean(unserved), r.mean(rateReached), rate)})
		}
	}
}

// read reads the output of WriteCSV. Each axis gets only the values that occur in some row.
func read(r io.Reader) (Sweep, error) {
	var s Sweep
	text, err := io.ReadAll(textfile.NewReader(textfile.Limit(r, textfile.ReportBytesMax)))
	if err != nil {
		return s, err
	}

	first, rest, _ := strings.Cut(string(text), "\n")
	s.Command, err = commandOf(first, separatorOf(rest))
	if err != nil {
		return s, err
	}
	s.Goal.Chosen = slices.ContainsFunc(s.Command, func(arg string) bool { return strings.HasPrefix(arg, "--goal=") })

	records, err := recordsOf(rest)
	if err != nil {
		return s, err
	}
	if len(records) == 0 {
		return s, fmt.Errorf("missing header row")
	}

	header := records[0]
	if err := s.addAxes(header); err != nil {
		return s, err
	}
	for i, record := range records[1:] {
		if err := s.addRow(header, record, i+1); err != nil {
			return s, err
		}
	}

	if s.storedModel == "" {
		s.upgrade()
	}
	for _, arg := range s.Command {
		if text, ok := strings.CutPrefix(arg, "--baseline="); ok && len(s.Rows) > 0 {
			s.Baseline, _ = s.Find(text) // Without a match, the first row is the baseline.
		}
	}
	s.servedIsEstimate = !s.has(served) && s.has(unserved)
	s.estimateServed()
	return s, nil
}

// addAxes checks the header of a sweep file, and adds an axis for each column before the first metric.
func (s *Sweep) addAxes(header []string) error {
	axes := slices.Index(header, about[0].column)
	isMissing := func(name string) bool { return !slices.Contains(header[axes:], name) }
	if axes < 0 || slices.ContainsFunc(runColumns, isMissing) {
		return fmt.Errorf("the columns do not match a sweep: expected the varied flags, then %s", about[0].column)
	}

	for _, flag := range header[:axes] {
		at := slices.IndexFunc(s.Command, func(arg string) bool { return strings.HasPrefix(arg, flag+"=") })
		s.Axes = append(s.Axes, Axis{Flag: flag, OfTest: at > 0 && s.Command[at-1] == "--vary-test"})
	}
	return nil
}

// addRow adds a record of a sweep file, and applies its cells that describe the whole sweep. point is the number of the
// record, for errors.
func (s *Sweep) addRow(header, record []string, point int) error {
	cells := namedCells(header, record, len(s.Axes))
	version, err := strconv.Atoi(cmp.Or(cells[formatColumn], "1"))
	if err != nil || version < 1 || version > csvFormat {
		return fmt.Errorf("the file has format %.20q, but this eddy reads only up to format %d: use a newer eddy",
			cells[formatColumn], csvFormat)
	}

	row, err := parseRow(record[:len(s.Axes)], cells)
	if err != nil {
		return fmt.Errorf("point %d: %w", point, err)
	}
	if row.earlier && row.estimate(stalenessMaxMs).N > 0 && !slices.ContainsFunc(s.Command, namesKafka) {
		row.lowerBounds = []Metric{stalenessMedianMs, stalenessMaxMs}
	}

	for a, value := range row.Values {
		if !slices.Contains(s.Axes[a].Values, value) {
			s.Axes[a].Values = append(s.Axes[a].Values, value)
		}
	}
	s.Rows = append(s.Rows, row)

	if goal, err := ParseGoal(cells[goalColumn]); err == nil { // Otherwise the rows are ranked as without a goal.
		s.Goal.Objective = goal.Objective
		s.Goal.Bounds = goal.Bounds
	}
	s.storedModel = cells[modelColumn]
	s.Doubt = cells[doubtColumn]
	return nil
}

// namesKafka reports whether an argument selects the workload kafka, whose staleness is exact.
func namesKafka(arg string) bool {
	return strings.TrimPrefix(arg, "--workload=") == "kafka" || strings.HasPrefix(arg, "--challenge=5")
}

func parseRow(values []string, cells map[string]string) (row Row, err error) {
	bounds, marked := cells[boundsColumn]
	row = Row{Values: values, Failure: cells["note"], lowerBounds: metricsIn(bounds), earlier: !marked}
	row.Setup = parseSetup(cells)

	for i, to := range []*int{&row.Runs, &row.Failed} {
		column := runColumns[i]
		*to, err = strconv.Atoi(cells[column])
		if err != nil {
			return row, fmt.Errorf("%s is %q: expected an integer", column, cells[column])
		}
	}
	if row.Runs == 0 {
		row.Skipped = row.Failure
		row.Failure = ""
	}

	for f, a := range about {
		e := Estimate{Mean: math.NaN(), Half: math.NaN()}
		if mean := cells[a.column]; mean != "" {
			e.N = 1
			e.Mean, err = parseMetric(a.column, mean)
			if err != nil {
				return row, err
			}
		}
		if half := cells[a.column+intervalSuffix]; half != "" {
			e.N = row.Runs - row.Failed
			e.Half, err = parseMetric(a.column+intervalSuffix, half)
			if err != nil {
				return row, err
			}
		}
		*row.estimate(Metric(f)) = e
	}
	return row, nil
}

// parseMetric parses a cell that holds a metric. It rejects NaN and infinities, which a valid file never contains.
func parseMetric(column, text string) (float64, error) {
	x, err := strconv.ParseFloat(text, 64)
	if err != nil || math.IsNaN(x) || math.IsInf(x, 0) {
		return 0, fmt.Errorf("%s is %q: expected a number", column, text)
	}
	return x, nil
}
