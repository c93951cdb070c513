package main

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"eddy/internal/perf/peers/savina/suite"
)

// metric selects one of the times of a run.
type metric func(suite.Times) time.Duration

// table returns a Markdown table of the medians of a metric. Its last column says how many times as fast the first
// library is as the best of the others, and its last row has the geometric mean of each column.
func table(title string, benchmarks []suite.Benchmark, libraries []library, m metric) string {
	header := []string{title}
	for _, l := range libraries {
		header = append(header, l.name)
	}
	if len(libraries) > 1 {
		header = append(header, "speedup")
	}
	text := line(header) + line(slices.Repeat([]string{"---"}, len(header)))
	means := slices.Repeat([]float64{1}, len(header)-1)

	for _, b := range benchmarks {
		var values []float64
		for _, l := range libraries {
			values = append(values, medianMillis(l.times[b.Name], m))
		}
		if len(libraries) > 1 {
			values = append(values, slices.Min(values[1:])/values[0])
		}
		for i, value := range values {
			means[i] *= math.Pow(value, 1/float64(len(benchmarks)))
		}
		text += row(b.Name, values)
	}
	return text + row("geometric mean", means)
}

func medianMillis(runs []suite.Times, m metric) float64 {
	var values []float64
	for _, times := range runs {
		values = append(values, m(times).Seconds()*1000)
	}
	slices.Sort(values)
	return (values[(len(values)-1)/2] + values[len(values)/2]) / 2
}

func row(name string, values []float64) string {
	cells := []string{name}
	for _, value := range values {
		decimals := 0
		if value < 10 {
			decimals = 2
		}
		cells = append(cells, fmt.Sprintf("%.*f", decimals, value))
	}
	return line(cells)
}

func line(cells []string) string {
	var text strings.Builder
	fmt.Fprintf(&text, "| %-14s |", cells[0])
	for _, cell := range cells[1:] {
		fmt.Fprintf(&text, " %10s |", cell)
	}
	return text.String() + "\n"
}
