package main

import (
	"strings"
	"testing"
)

func TestLegendNamesThePartsOfEachKindOfCell(t *testing.T) {
	const output = `BenchmarkWork/ask/eddy-2  100  500 ns/op  0 B/op  1 allocs/op
BenchmarkIdle/1000-actors/eddy-2  1  900 ns/op  4084 B/actor  0 B/op  0 allocs/op
BenchmarkEcho/requests/eddy-2  100  2000 ns/op  21000000 B/process  0 B/op  0 allocs/op
`
	r := results{own: "eddy", lines: map[string][]string{}, rivals: map[string][]string{}, cells: map[string]cell{}}
	if err := r.read(strings.NewReader(output)); err != nil {
		t.Fatal(err)
	}

	for benchmark, parts := range map[string]string{
		"Work": "time per operation · its ratio to the row eddy · allocations per operation",
		"Idle": "memory per actor · its ratio to the row eddy",
		"Echo": "time per operation · its ratio to the row eddy · peak memory of the process",
	} {
		if got, want := r.legend(benchmark), "Each cell has: "+parts+". Lower is better."; got != want {
			t.Errorf("the legend of %s is %q, want %q", benchmark, got, want)
		}
	}
}
