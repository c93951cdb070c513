package builtin_test

import (
	"testing"

	"eddy/workload/builtin"
	"eddy/workload/checker"
	"eddy/workload/history"
)

func TestAnEmptyHistoryIsUnknownInEveryWorkload(t *testing.T) {
	for _, name := range builtin.Workloads().Names() {
		if r, err := builtin.Workloads().Check(name, history.History{}, checker.Options{}); err != nil || r.Valid != checker.Unknown {
			t.Errorf("%s: got %v, %v, want the verdict unknown", name, r.Valid, err)
		}
	}
}
