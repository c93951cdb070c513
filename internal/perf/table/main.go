// Command table reads the output of benchmarks that compare Eddy with other libraries (internal/perf/codec,
// internal/perf/peers) from standard input. It prints a Markdown table for each benchmark, with a row for each library
// and a column for each case.
//
//	go test -run '^$' -bench . | go run eddy/internal/perf/table -own eddy
//
// Each cell shows the time per operation, its ratio to Eddy's row, and the number of allocations. If the benchmark
// reports the memory of a process, that replaces the allocations. If it reports the memory of an actor, the cell shows
// only that value and its ratio. If a benchmark was repeated, the table shows the minimum, because other programs on
// the machine can only make a measurement worse. With -legend, a sentence below each table explains its cells.
package main

import (
	"bufio"
	"flag"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

func main() {
	own := flag.String("own", "eddy", "the row that others are held against")
	legend := flag.Bool("legend", false, "explain the cells below each table")
	flag.Parse()

	r := results{own: *own, lines: map[string][]string{}, rivals: map[string][]string{}, cells: map[string]cell{}}
	if err := r.read(os.Stdin); err != nil {
		fmt.Fprintln(os.Stderr, "table: reading the benchmarks' output:", err)
		os.Exit(2)
	}
	for _, benchmark := range r.benchmarks {
		r.print(os.Stdout, benchmark)
		if *legend {
			fmt.Printf("%s\n\n", r.legend(benchmark))
		}
	}
}

// cell is the result of one library in one case of a benchmark.
type cell struct {
	ns     float64
	allocs int
	bytes  float64 // the memory of an actor or a process; 0 if it is not reported
	of     string  // "actor" or "process"
}

// results holds the cells and the names of their tables, columns and rows. The names are in the order of the input.
type results struct {
	own           string // the row that the others are compared with
	benchmarks    []string
	lines, rivals map[string][]string // the cases and the libraries, by benchmark
	cells         map[string]cell     // by "benchmark/line/rival"
}

// resultLine matches a line such as "BenchmarkDecode/echo/eddy-wire-2  100  512 ns/op  0 B/op  0 allocs/op".
var resultLine = regexp.MustCompile(`^Benchmark(\w+)/([^/\s]+)/(\S+?)(?:-\d+)?\s+\d+\s+([\d.]+) ns/op` +
	`(?:\s+([\d.]+) B/(actor|process))?.*\s(\d+) allocs/op`)

func (r *results) read(in io.Reader) error {
	scanner := bufio.NewScanner(in)
	for scanner.Scan() {
		m := resultLine.FindStringSubmatch(scanner.Text())
		if m == nil {
			continue
		}

		ns, err := strconv.ParseFloat(m[4], 64)
		if err != nil {
			return err
		}
		bytes, _ := strconv.ParseFloat(m[5], 64) // It is 0 if the line reports no memory.
		allocs, err := strconv.Atoi(m[7])
		if err != nil {
			return err
		}
		r.add(m[1], m[2], m[3], cell{ns: ns, allocs: allocs, bytes: bytes, of: m[6]})
	}
	return scanner.Err()
}

// add records a result. If the benchmark was repeated, the cell keeps the minimum of each metric.
func (r *results) add(benchmark, line, rival string, c cell) {
	r.benchmarks = with(r.benchmarks, benchmark)
	r.lines[benchmark] = with(r.lines[benchmark], line)
	r.rivals[benchmark] = with(r.rivals[benchmark], rival)

	key := benchmark + "/" + line + "/" + rival
	if known, ok := r.cells[key]; ok {
		c.ns = min(c.ns, known.ns)
		c.allocs = min(c.allocs, known.allocs)
		c.bytes = min(c.bytes, known.bytes)
	}
	r.cells[key] = c
}

// with appends name to names, unless they already contain it.
func with(names []string, name string) []string {
	if slices.Contains(names, name) {
		return names
	}
	return append(names, name)
}

func (r *results) print(out io.Writer, benchmark string) {
	lines := r.lines[benchmark]
	rule := strings.Repeat(" --- |", len(lines)+1)
	fmt.Fprintf(out, "| %s | %s |\n|%s\n", benchmark, strings.Join(lines, " | "), rule)

	for _, rival := range r.rivals[benchmark] {
		fmt.Fprintf(out, "| %s |", rival)
		for _, line := range lines {
			text, _ := r.text(benchmark, line, rival)
			fmt.Fprintf(out, " %s |", text)
		}
		fmt.Fprintln(out)
	}
	fmt.Fprintln(out)
}

// text formats a cell, for example as "512ns · 1 · 0", "3366 B · 1" or "2.4µs · 1 · 18 MB". meaning names its parts.
// Both are empty if the library has no result for the case.
func (r *results) text(benchmark, line, rival string) (text, meaning string) {
	c, ok := r.cells[benchmark+"/"+line+"/"+rival]
	if !ok {
		return "", ""
	}

	own, compared := r.cells[benchmark+"/"+line+"/"+r.own]
	ratio := "its ratio to the row " + r.own
	switch {
	case compared && c.of == "process":
		return fmt.Sprintf("%s · %.2g · %.0f MB", duration(c.ns), c.ns/own.ns, c.bytes/1e6),
			"time per operation · " + ratio + " · peak memory of the process"
	case compared && c.bytes > 0:
		return fmt.Sprintf("%.0f B · %.2g", c.bytes, c.bytes/own.bytes), "memory per actor · " + ratio
	case compared:
		return fmt.Sprintf("%s · %.2g · %d", duration(c.ns), c.ns/own.ns, c.allocs),
			"time per operation · " + ratio + " · allocations per operation"
	}
	return fmt.Sprintf("%s · %d", duration(c.ns), c.allocs), "time per operation · allocations per operation"
}

// legend explains each kind of cell in the table of a benchmark.
func (r *results) legend(benchmark string) string {
	var meanings []string
	for _, rival := range r.rivals[benchmark] {
		for _, line := range r.lines[benchmark] {
			if _, meaning := r.text(benchmark, line, rival); meaning != "" {
				meanings = with(meanings, meaning)
			}
		}
	}
	return "Each cell has: " + strings.Join(meanings, "; or: ") + ". Lower is better."
}

// duration formats a time with three significant digits.
func duration(ns float64) string {
	unit := time.Duration(1)
	for ns/float64(unit) >= 1000 {
		unit *= 10
	}
	return time.Duration(ns).Round(max(unit, 1)).String()
}
