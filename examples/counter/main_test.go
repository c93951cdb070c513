//go:build check

package main

import (
	"testing"

	"eddy/simtest"
	"eddy/workload/counter"
)

func TestCounterSurvivesFaults(t *testing.T) {
	simtest.Run(t, simtest.Cluster{
		Service: serve, Workload: counter.G(), Faults: []string{"partition", "loss", "kill"}, Seeds: 20, StrictActors: true,
	})
}
