package main

import (
	"testing"

	"eddy/internal/perf/peers/savina/suite"
)

func TestProgramsAreCorrect(t *testing.T) {
	for _, b := range suite.All {
		_, err := b.Measure(prepare(b.Name))
		if err != nil {
			t.Error(err)
		}
	}
}
