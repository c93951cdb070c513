package searches

import (
	"fmt"
	"io"
	"slices"

	"eddy/internal/sweeps"
	"eddy/internal/sweeps/search"
	"eddy/testbench"
	"eddy/workload/report"
)

// vacuousShareMax is the fraction of vacuous runs above which a sweep describes one of them in detail.
const vacuousShareMax = 0.1

// PrintVacuous lists the vacuous runs. If there are many, it also prints the error and the command of one of them, with
// advice. Search strategies other than random generate short runs on purpose, so for them it prints these details only
// if no run is valid.
func PrintVacuous(to io.Writer, b sweeps.Sweep, r *sweeps.Result, strategy string) {
	printRuns(to, "vacuous", r.Vacuous)

	areFew := float64(len(r.Vacuous)) <= vacuousShareMax*float64(len(r.All))
	areExpected := strategy != search.Random && len(r.Valid) > 0
	if areFew || areExpected {
		return
	}

	i := slices.IndexFunc(r.Vacuous, func(v sweeps.Verdict) bool { return v.Error.Persistent })
	if i < 0 {
		i = max(0, slices.IndexFunc(r.Vacuous, func(v sweeps.Verdict) bool { return v.Error.Text != "" }))
	}

	example := r.Vacuous[i]
	if example.Error.Text != "" {
		fmt.Fprintf(to, "  %-15s seed %d: %s\n", "error replies", example.Seed, report.OneLine(example.Error.Text))
	}
	fmt.Fprintf(to, "  %-15s %s\n", "replay", b.Planned(example.Seed).Command())
	fmt.Fprintf(to, "  %s\n", vacuousAdvice(&b.Base.Options, example.Error, len(r.Valid) > 0))
}

// vacuousAdvice returns advice on avoiding vacuous runs. It mentions only flags that can make more requests succeed.
// That excludes --concurrency, because clients that a fault keeps waiting mostly wait for requests that time out.
func vacuousAdvice(o *testbench.Options, e testbench.CommonError, anyValid bool) string {
	if e.Persistent && !anyValid {
		return "No run is valid, and the nodes keep replying with this error. " +
			"Replay the run to see the first such request."
	}

	advice := "More than a tenth of the runs are vacuous: too few requests succeeded for a verdict. " +
		"Use a longer --time-limit"
	if len(o.Nemesis) == 0 {
		return advice + " or\n  a higher --rate."
	}
	advice += " or\n  --nemesis-interval, or a higher --rate."
	if !anyValid {
		advice += " No run is valid, so first check that requests succeed\n  without faults."
	}
	return advice
}
