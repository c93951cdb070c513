package play

import (
	"strings"
	"time"

	"eddy/internal/cluster/action"
	"eddy/internal/workloadkit/caveat"
	"eddy/testbench"
	"eddy/workload/checker"
	"eddy/workload/report"
)

const concernedMax = 1000

// word returns a verdict as it is spelled in results.json.
func word(v checker.Verdict) string {
	text, _ := v.MarshalJSON() // Marshalling a verdict cannot fail.
	return strings.Trim(string(text), `"`)
}

func verdictOf(out *testbench.Outcome) Verdict {
	r := out.Results
	v := Verdict{
		Valid:   word(r.Verdict()),
		Reasons: []string{caveat.Append(report.Reasons(r), caveat.OfStored(r, out.Meta.Warnings))},
		Lost:    []string{},
		First:   r.Cause,
		Figures: make(Figures),
	}
	if r.Doubt != "" {
		v.Reasons[0] += "; " + r.Doubt
	}

	if named, ok := r.Workload.(checker.FailedValuer); ok {
		for i, value := range named.FailedValues() {
			if i == concernedMax {
				break
			}
			v.Lost = append(v.Lost, string(value))
		}
	}

	if r.Net != nil && r.Net.Servers.MsgsPerOp != nil {
		v.Figures["messages an operation"] = float64(*r.Net.Servers.MsgsPerOp)
	}
	for f, l := range r.Latencies {
		v.Figures["median latency of "+f+", ms"] = l.MedianMs
	}
	if latencies, ok := r.Workload.(checker.StableLatencies); ok {
		if q := latencies.StableLatency(); q != nil {
			v.Figures["median stable latency, ms"] = float64(q.MedianMs)
		}
	}
	return v
}

// verdict returns the verdict on the whole run or, if r.At is set, on the run
// as if its operations had stopped at that time.
func (b *Bench) verdict(r *Request) (any, error) {
	if r.At != nil {
		var err error
		r.Actions, err = endedAt(r.Actions, time.Duration(*r.At))
		if err != nil {
			return nil, err
		}
	}

	made, err := b.run(r)
	if err != nil {
		return nil, err
	}

	v := made.timeline.Verdict
	if r.Lesson != "" {
		v.Task, err = b.task(r.Lesson, made, &v)
		if err != nil {
			return nil, err
		}
	}
	return v, nil
}

// endedAt returns the actions in text up to the given time, followed by an
// action that ends the operations.
func endedAt(text string, at time.Duration) (string, error) {
	actions, err := action.Parse(text)
	if err != nil {
		return "", err
	}

	n := 0
	for n < len(actions) && actions[n].At <= at {
		n++
	}
	return action.Format(append(actions[:n:n], action.Action{At: at, Do: action.DoEnd})), nil
}
