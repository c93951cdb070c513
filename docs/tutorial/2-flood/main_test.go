//go:build check

package main

import (
	"testing"

	"eddy/simtest"
	workload "eddy/workload/broadcast"
)

func TestFloodLosesNothingInANetworkThatDelivers(t *testing.T) {
	simtest.Run(t, simtest.Cluster{Service: serve(1), Workload: workload.New(), Seeds: 20, StrictActors: true})
}

func TestFloodLosesValuesInAPartition(t *testing.T) {
	simtest.Finds(t, simtest.Cluster{Service: serve(1), Workload: workload.New(), Faults: []string{"partition"}, Seeds: 20}, "values lost")
}

func TestCopiesDoNotHelpInAPartition(t *testing.T) {
	simtest.Finds(t, simtest.Cluster{Service: serve(5), Workload: workload.New(), Faults: []string{"partition"}, Seeds: 20}, "values lost")
}
