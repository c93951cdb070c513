// Package counter defines the counter workloads, in which clients add to a counter and read it. [G] returns g-counter,
// and [PN] returns pn-counter.
package counter

import (
	"math/rand/v2"
	"strconv"

	"eddy/workload"
	"eddy/workload/checker"
)

// PN returns the pn-counter workload, which has positive and negative deltas. As in Maelstrom, every error counts as an
// unknown outcome.
func PN() workload.Workload {
	return workload.Workload{
		Name: "pn-counter",
		Checker: checker.Checker{
			Fs:    []string{"add", "read"},
			Check: check,
			Empty: func() checker.WorkloadResults { return &Results{} },
		},
		Final: workload.Once(workload.Invocation{F: "read", Final: true}),
		NewGenerator: func(_ workload.Setting, rng *rand.Rand) workload.Generator {
			return workload.Mix(rng, adding{}, workload.Repeating{F: "read"})
		},
		Calls: []workload.Call{
			{F: "add", Argument: "delta", Example: "-3", Reply: workload.Schema{Type: "add_ok"}},
			{F: "read", Reply: workload.Schema{Type: "read_ok", Field: "value", Kind: workload.Integer}},
		},
		ErrorsIndeterminate: true,
	}
}

// G returns the g-counter workload, which is [PN] without negative deltas. As in Maelstrom, adds with a negative delta
// are generated and then discarded, so one operation in three is an add.
func G() workload.Workload {
	w := PN()
	w.Name = "g-counter"
	w.Calls[0].Example = "3"
	w.Challenges = []workload.Challenge{
		{Number: "4", Flags: []string{"node-count=3", "rate=100", "time-limit=20", "nemesis=partition"}},
	}

	signed := w.NewGenerator
	w.NewGenerator = func(s workload.Setting, rng *rand.Rand) workload.Generator { return growing{signed(s, rng)} }
	return w
}

// adding generates adds of random numbers from -5 to 4.
type adding struct{}

func (adding) Next(rng *rand.Rand) workload.Invocation {
	return workload.Invocation{F: "add", Value: strconv.AppendInt(nil, int64(rng.IntN(10))-5, 10)}
}

// growing wraps a generator and discards its adds with a negative delta.
type growing struct{ of workload.Generator }

func (g growing) Next(rng *rand.Rand) workload.Invocation {
	for {
		if inv := g.of.Next(rng); inv.F != "add" || inv.Value[0] != '-' {
			return inv
		}
	}
}
