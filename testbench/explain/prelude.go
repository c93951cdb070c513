package explain

import (
	"slices"
	"strings"
	"time"

	"eddy/testbench/cluster"
	"eddy/testbench/cluster/network"
	"eddy/testbench/explain/internal/claim"
	"eddy/workload/checker"
)

// incident is something that went wrong before the failure became visible,
// whether or not it caused the failure.
type incident struct {
	at   time.Duration
	text string
}

// withPrelude adds the incidents that an explanation does not already mention.
// They go before the explanation if they happened before its events, and after
// it otherwise.
func (d *diagnosis) withPrelude(cause *claim.Claim, text string) string {
	began := d.Symptom.At
	if w := d.witness; w != nil {
		for _, e := range decisiveEvents(w) {
			began = min(began, e.Time)
		}
	} else if len(d.requests) > 0 {
		began = d.requests[0].sent
	} else if problems := d.out.Results.Problems; len(problems) > 0 {
		began = problems[0].First - 1 // The order of two problems with the same time is not known.
	}
	if cause != nil && len(cause.Events) > 0 {
		began = cause.Began()
	}
	var before, after string
	// A sum that no loss can explain goes first, so that an incident is not taken for its cause.
	if fact, at := d.impossibleRead(); fact != "" && cause == nil {
		if began = -1; at < d.Symptom.At {
			fact = "Earlier, " + fact
		}
		text = strings.Replace(text, d.failure, d.failure+" "+fact, 1)
	}
	if d.Symptom.Sum != nil && cause != nil && cause.Mechanism == claim.Miscounted && len(cause.Events) == 0 {
		began = -1 // The cause accounts for the sum without any incident.
	}
	for _, i := range d.incidents() {
		switch {
		case i.at > d.Symptom.At || strings.Contains(text, i.text):
		case i.at <= began:
			before += i.text + ". "
		default:
			after += " In addition, " + i.text + "."
		}
	}
	if i := slices.IndexFunc(d.Stops, func(s claim.Stop) bool { return s.Exited }); i >= 0 && strings.Contains(before, d.Stops[i].Text) {
		text = strings.Replace(text, undetermined, " Eddy could not confirm that the exit of "+d.Stops[i].Node+" caused this.", 1)
	}
	if text != "" && slices.ContainsFunc(d.out.Run.Tolerated, isForeignReply) {
		after += " In this run, some requests were answered by another node than the one that received them, so an" +
			" operation may be listed under either node."
	}
	if before != "" && text != "" {
		before += "After that, "
	}
	return strings.TrimSpace(before + text + after)
}

// isForeignReply reports whether a finding is about a node's reply to a request that another node had received.
func isForeignReply(p checker.Problem) bool {
	return strings.Contains(p.Text, "replied to a request that")
}

// incidents returns the first exit of a node, the first message that was lost because it shared its line with another,
// the first altered reply, the first panic of an actor, and the malformed replies that kept all assigns of a kafka run
// from succeeding.
func (d *diagnosis) incidents() (all []incident) {
	if i := slices.IndexFunc(d.Stops, func(s claim.Stop) bool { return s.Exited }); i >= 0 {
		all = append(all, incident{d.Stops[i].At, d.Stops[i].Text})
	}
	for _, p := range d.out.Run.Tolerated {
		if strings.Contains(p.Text, network.SecondMessage) {
			all = append(all, incident{p.First, strings.TrimSuffix(describeProblem(&p), ".")})
			break
		}
	}
	if i := slices.IndexFunc(d.out.Results.Problems, isAlteredReply); i >= 0 {
		p := &d.out.Results.Problems[i]
		all = append(all, incident{p.First, strings.TrimSuffix(describeProblem(p), ".")})
	}
	if d.witness != nil && d.out.Results.Stats.ByF["assign"].Valid == checker.Invalid {
		for _, p := range d.out.Run.Tolerated {
			if p.Kind == cluster.KindMalformedReply && strings.Contains(p.Text, "reply to assign") {
				all = append(all, incident{p.First, describeProblem(&p) + " No assign succeeded in the whole run"})
				break
			}
		}
	}
	if d.Run != nil {
		if panics, err := d.Run.Panics(); err == nil && len(panics) > 0 {
			all = append(all, incident{panics[0].At, strings.TrimSuffix(panics[0].String(), ".")})
		}
	}
	slices.SortStableFunc(all, func(a, b incident) int { return int(a.at - b.at) })
	return all
}
