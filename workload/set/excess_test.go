package set

import (
	"testing"
	"time"

	"eddy/workload/checker"
)

func TestExcessCountsFromWhenTheCutsLetAValueBeEverywhere(t *testing.T) {
	lines := []string{
		`0 nemesis info start-partition ["isolated",{"n0":["n1"],"n1":["n0"]}]`,
		"10 0 invoke add 1", "20 0 ok add 1",
		"50 1 invoke read -", "60 1 ok read []", // the partition makes this miss unavoidable
		`100 nemesis info stop-partition -`,
		"130 1 invoke read -", "140 1 ok read []", // the value is still missing 30 ms after the partition ended
		"200 1 invoke read -", "210 1 ok read [1]",
	}
	nodeOf := func(process int) string { return []string{"n0", "n1"}[process] }
	s := checked(t, checker.Options{NodeOf: nodeOf}, lines...).Workload.(*Results)
	if s.StableLatencies.MaxMs != 110 || s.ExcessLatencies == nil || s.ExcessLatencies.MaxMs != 30 {
		t.Errorf("stable after %+v, in excess %+v; want 110 and 30 ms", s.StableLatencies, s.ExcessLatencies)
	}
	if s := checked(t, checker.Options{}, lines...).Workload.(*Results); s.ExcessLatencies != nil {
		t.Errorf("an excess without knowing who talks to which node: %+v", s.ExcessLatencies)
	}
}

func TestHeadOfLineWaitIsNotExcess(t *testing.T) {
	// The request reaches n0 at 60 ms. Even if n0 forwards the value immediately, its message arrives at 160 ms,
	// during the partition.
	lines := []string{
		"10 0 invoke add 1", "60 0 ok add 1",
		`150 nemesis info start-partition ["isolated",{"n0":["n1"],"n1":["n0"]}]`,
		"900 1 invoke read -", "910 1 ok read []",
		`1000 nemesis info stop-partition -`,
		"1200 1 invoke read -", "1210 1 ok read [1]",
	}
	nodeOf := func(process int) string { return []string{"n0", "n1"}[process] }
	s := checked(t, checker.Options{NodeOf: nodeOf, Latency: 100 * time.Millisecond}, lines...).Workload.(*Results)
	if s.StableLatencies.MaxMs != 840 || s.ExcessLatencies.MaxMs != 0 {
		t.Errorf("stable after %+v, in excess %+v; want 840 and 0 ms", s.StableLatencies, s.ExcessLatencies)
	}
}
