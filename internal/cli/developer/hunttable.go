package developer

import (
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"

	"eddy/internal/base/setting"
	"eddy/internal/base/textfile"
	"eddy/internal/bench/ranking"
	"eddy/internal/sweeps/search"
)

var huntColumns = []string{
	"service", "bug", "search", "repetition", "found", "seeds", "cpu-seconds", "virtual-seconds", "failure", "command",
}

// WriteHunts writes hunts as CSV.
func WriteHunts(to io.Writer, hunts []Hunt) error {
	w := csv.NewWriter(to)
	_ = w.Write(huntColumns) // w.Error reports errors below

	seconds := func(s float64) string { return strconv.FormatFloat(s, 'f', 3, 64) }
	for _, h := range hunts {
		_ = w.Write([]string{
			h.Service, h.Bug, h.Search, strconv.Itoa(h.Repetition), strconv.FormatBool(h.Found), strconv.Itoa(h.Seeds),
			seconds(h.CPU), seconds(h.Virtual), h.Failure, h.Command,
		})
	}
	w.Flush()
	return w.Error()
}

// readHunts reads a file written by [WriteHunts].
func readHunts(path string) ([]Hunt, error) {
	file, err := textfile.Open(path, textfile.ReportBytesMax)
	if err != nil {
		return nil, err
	}
	defer file.Close()

	rows, err := csv.NewReader(file).ReadAll()
	if err != nil || len(rows) == 0 || !slices.Equal(rows[0], huntColumns) {
		return nil, setting.Errorf("%s: this file was not written by eddy hunt {csv}", path)
	}

	var hunts []Hunt
	for i, row := range rows[1:] {
		h, err := parseHunt(row)
		if err != nil {
			return nil, fmt.Errorf("%s: line %d: %w", path, i+2, err)
		}
		hunts = append(hunts, h)
	}
	return hunts, nil
}

// parseHunt parses a row that has the columns of huntColumns.
func parseHunt(row []string) (Hunt, error) {
	h := Hunt{Service: row[0], Bug: row[1], Search: row[2], Failure: row[8], Command: row[9]}

	var wrong [5]error
	h.Repetition, wrong[0] = strconv.Atoi(row[3])
	h.Seeds, wrong[1] = strconv.Atoi(row[5])
	h.CPU, wrong[2] = strconv.ParseFloat(row[6], 64)
	h.Virtual, wrong[3] = strconv.ParseFloat(row[7], 64)
	h.Found, wrong[4] = strconv.ParseBool(row[4])
	if wrong[4] != nil {
		wrong[4] = fmt.Errorf("the column found has %q: expected true or false", row[4])
	}
	return h, errors.Join(wrong[:]...)
}

// found summarizes the hunts for one bug with one strategy.
type found struct {
	hunts int
	never bool    // the median hunt found nothing
	once  bool    // at least one hunt found the bug
	seeds float64 // median number of runs, including those of hunts that found nothing
	cpu   float64 // median CPU time, in seconds
}

func foundBy(hunts []Hunt) found {
	var seeds, cpu []float64
	misses := 0
	for _, h := range hunts {
		seeds = append(seeds, float64(h.Seeds))
		cpu = append(cpu, h.CPU)
		if !h.Found {
			misses++
		}
	}

	return found{
		hunts: len(hunts),
		never: 2*misses > len(hunts),
		once:  misses < len(hunts),
		seeds: ranking.Median(seeds),
		cpu:   ranking.Median(cpu),
	}
}

type huntTable struct {
	searches []string
	rows     []huntRow
	pace     map[string]float64 // virtual seconds per CPU second, by strategy
}

type huntRow struct {
	service, bug string
	by           map[string]found
}

func tabulate(hunts []Hunt) huntTable {
	t := huntTable{pace: map[string]float64{}}
	cells := map[[3]string][]Hunt{}
	virtual := map[string]float64{}
	cpu := map[string]float64{}

	for _, h := range hunts {
		if !slices.Contains(t.searches, h.Search) {
			t.searches = append(t.searches, h.Search)
		}
		if !slices.ContainsFunc(t.rows, func(r huntRow) bool { return r.service == h.Service && r.bug == h.Bug }) {
			t.rows = append(t.rows, huntRow{h.Service, h.Bug, map[string]found{}})
		}

		key := [3]string{h.Service, h.Bug, h.Search}
		cells[key] = append(cells[key], h)
		virtual[h.Search] += h.Virtual
		cpu[h.Search] += h.CPU
	}

	for _, r := range t.rows {
		for _, name := range t.searches {
			if made := cells[[3]string{r.service, r.bug, name}]; len(made) > 0 {
				r.by[name] = foundBy(made)
			}
		}
	}

	for _, name := range t.searches {
		t.pace[name] = virtual[name] / max(cpu[name], 1e-9)
	}
	return t
}

// against compares a strategy with random search. It returns the geometric mean of the ratios of their CPU times, taken
// over the bugs that either of them finds. It also returns the bugs that only random search finds.
func (t huntTable) against(name string) (ratio float64, missed []string) {
	sum := 0.0
	n := 0
	for _, r := range t.rows {
		own := r.by[name]
		random := r.by[search.Random]
		neitherFinds := own.never && random.never
		if r.bug == NoBug || neitherFinds || own.hunts == 0 || random.hunts == 0 {
			continue
		}

		sum += math.Log(max(own.cpu, 1e-3) / max(random.cpu, 1e-3))
		n++
		if own.never && !random.never {
			missed = append(missed, r.service+" "+r.bug)
		}
	}
	return math.Exp(sum / float64(max(n, 1))), missed
}

// PrintHunts prints a table that shows which strategy finds which bugs, and how quickly.
func PrintHunts(to io.Writer, hunts []Hunt) {
	t := tabulate(hunts)
	t.writeRows(to)
	fmt.Fprint(to, "\nMedian number of seeds until a run failed, and median CPU time. "+
		"\"never\" means that more than half of the searches\n"+
		"reached --cpu-limit or --seeds first, at the point in parentheses. A higher limit may find the bug.\n\n")

	for _, name := range t.searches {
		fmt.Fprintln(to, t.summary(name))
	}
}

// writeRows prints the table, with a row for each bug and a column for each strategy.
func (t huntTable) writeRows(to io.Writer) {
	w := tabwriter.NewWriter(to, 0, 0, 3, ' ', 0)
	fmt.Fprint(w, "service\tbug")
	for _, name := range t.searches {
		fmt.Fprintf(w, "\t%s", name)
	}
	fmt.Fprintln(w)

	for _, r := range t.rows {
		fmt.Fprintf(w, "%s\t%s", r.service, r.bug)
		for _, name := range t.searches {
			fmt.Fprintf(w, "\t%s", r.by[name].cell(r.bug == NoBug))
		}
		fmt.Fprintln(w)
	}
	_ = w.Flush()
}

// summary returns a line that says how many bugs a strategy finds, and how it compares with random search.
func (t huntTable) summary(name string) string {
	var bugs, detected int
	for _, r := range t.rows {
		if r.bug == NoBug {
			continue
		}
		bugs++
		if f := r.by[name]; f.hunts > 0 && !f.never {
			detected++
		}
	}

	text := fmt.Sprintf("%-10s finds %d of %d bugs, %.0f virtual seconds per CPU second",
		name, detected, bugs, t.pace[name])
	if slices.Contains(t.searches, search.Random) && name != search.Random {
		ratio, missed := t.against(name)
		text += fmt.Sprintf(", %.2f times the CPU time of random search", ratio)
		if len(missed) > 0 {
			text += "; misses bugs that random search finds: " + strings.Join(missed, ", ")
		}
	}
	return text
}

func (f found) cell(correct bool) string {
	switch {
	case f.hunts == 0:
		return "-"
	case correct && f.once:
		return "FALSE ALARM"
	case correct:
		return "valid"
	}

	digits := 2
	if f.cpu >= 10 {
		digits = 0
	}
	effort := fmt.Sprintf("%.0f, %.*f s", math.Ceil(f.seeds), digits, cmp.Or(f.cpu, 0.01))
	if f.never {
		return "never (" + effort + ")"
	}
	return effort
}
