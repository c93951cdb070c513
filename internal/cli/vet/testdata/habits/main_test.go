package main

import (
	"testing"

	"eddy/simtest"
	"eddy/workload/broadcast"
)

func TestFails(t *testing.T) {
	simtest.Run(t, simtest.Cluster{Service: config{forget: true}.serve, Workload: broadcast.New(), Faults: []string{"partition"}, Seeds: 5})
}

func FuzzFails(f *testing.F) {
	simtest.Fuzz(f, simtest.Cluster{Service: config{forget: true}.serve, Workload: broadcast.New(), Faults: []string{"partition"}})
}
