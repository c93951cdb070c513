package main

import (
	"testing"
	"time"

	"eddy/internal/perf/peers/savina/suite"
)

func TestTableComparesMediansWithTheBestRivalOfEachBenchmark(t *testing.T) {
	millis := func(values ...time.Duration) (runs []suite.Times) {
		for _, value := range values {
			runs = append(runs, suite.Times{Wall: value * time.Millisecond})
		}
		return runs
	}
	libraries := []library{
		{name: "own", times: map[string][]suite.Times{"counting": millis(900, 5, 10), "throughput": millis(30, 50)}},
		{name: "a", times: map[string][]suite.Times{"counting": millis(80), "throughput": millis(80)}},
		{name: "b", times: map[string][]suite.Times{"counting": millis(500), "throughput": millis(20)}},
	}
	got := table("ms", suite.All[:2], libraries, func(t suite.Times) time.Duration { return t.Wall })
	want := `
| ms             |        own |          a |          b |    speedup |
| ---            |        --- |        --- |        --- |        --- |
| counting       |         10 |         80 |        500 |       8.00 |
| throughput     |         40 |         80 |         20 |       0.50 |
| geometric mean |         20 |         80 |        100 |       2.00 |
`
	if "\n"+got != want {
		t.Errorf("got\n%swant%s", got, want)
	}
}
