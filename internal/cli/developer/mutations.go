package developer

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"

	"eddy/internal/sweeps"
	"eddy/testbench/engine/sim"
)

// Mutations configures an experiment that runs a buggy service without faults, with each fault alone, and with all
// faults together.
type Mutations struct {
	Seeds int    // number of runs for each choice of faults
	First uint64 // the first seed
}

// These labels stand for runs with no faults and with all faults.
const (
	NoFault   = "no fault"
	AllFaults = "all"
)

// Noticed counts the failed runs of a bug for each fault. Faults that were not tried are absent from the map.
type Noticed struct {
	Bug     string
	Failed  map[string]int
	Failure string // the failure of the first run that failed
}

// Any reports whether any run failed.
func (n *Noticed) Any() bool { return n.Failure != "" }

// faults returns the choices of faults to try for the given bugs: [NoFault], each fault that any of the bugs uses, and
// [AllFaults].
func faults(bugs []Bug) []string {
	all := []string{NoFault}
	for _, b := range bugs {
		for _, fault := range b.Run.Options.Nemesis {
			if !slices.Contains(all, fault) {
				all = append(all, fault)
			}
		}
	}
	return append(all, AllFaults)
}

// Notice executes the runs for a bug and counts the failures. It stops early if ctx is done.
func (m Mutations) Notice(ctx context.Context, b Bug, faults []string) Noticed {
	noticed := Noticed{Bug: b.Name, Failed: make(map[string]int)}
	var tried []string
	var runs []sim.Simulation
	for _, fault := range faults {
		o := b.Run.Options
		switch {
		case fault == NoFault:
			o.Nemesis = nil
		case fault != AllFaults && !slices.Contains(o.Nemesis, fault):
			continue
		case fault != AllFaults:
			o.Nemesis = []string{fault}
		}

		noticed.Failed[fault] = 0
		tried = append(tried, fault)
		runs = append(runs, b.Run.With(o))
	}

	first := len(runs) * m.Seeds // index of the first failed run; initially the number of runs
	plan := func(run int) sim.Simulation { return runs[run/m.Seeds].Seeded(m.First + uint64(run%m.Seeds)) }
	// Local runs cannot return an error.
	_ = sweeps.Runs{Count: first, Plan: plan, Bounded: true}.Run(func(run int, v sweeps.Verdict) bool {
		if v.Failed() {
			noticed.Failed[tried[run/m.Seeds]]++
			if run < first {
				first = run
				noticed.Failure = v.Failure
			}
		}
		return ctx.Err() == nil
	})
	return noticed
}

// Print prints a table of the failed runs, with a row for each bug and a column for each fault.
func (m Mutations) Print(to io.Writer, faults []string, rows []Noticed) {
	w := tabwriter.NewWriter(to, 0, 0, 3, ' ', 0)
	fmt.Fprintf(w, "bug\t%s\tfirst failure\n", strings.Join(faults, "\t"))

	var unnoticed []string
	for _, r := range rows {
		fmt.Fprint(w, r.Bug)
		for _, fault := range faults {
			n, tried := r.Failed[fault]
			switch {
			case !tried:
				fmt.Fprint(w, "\t")
			case n == 0:
				fmt.Fprint(w, "\t-")
			default:
				fmt.Fprintf(w, "\t%d", n)
			}
		}
		fmt.Fprintf(w, "\t%s\n", r.Failure)

		if !r.Any() && r.Bug != NoBug {
			unnoticed = append(unnoticed, r.Bug)
		}
	}
	_ = w.Flush()

	fmt.Fprintf(to, "\nThe table counts failed runs, out of %d for each fault.\n", m.Seeds)
	if len(unnoticed) > 0 {
		fmt.Fprintf(to, "Not detected by any run: %s\n", strings.Join(unnoticed, ", "))
	}
}
