//go:build check

package main

import (
	"testing"
	"time"

	"eddy/simtest"
	workload "eddy/workload/broadcast"
)

func TestNothingIsLost(t *testing.T) {
	for _, star := range []bool{false, true} {
		simtest.Run(t, simtest.Cluster{Service: serve(100*time.Millisecond, star), Workload: workload.New(), Faults: []string{"partition", "loss", "duplicate"}, Seeds: 20, StrictActors: true})
	}
}
