// Package diagnosis finds the cause of a failed run, and puts it into words for package explain.
//
// The table in rules.go lists the rules, and the comment of each states its conditions. Rules use the fields of a
// witness or a problem, never its sentences. observed.go has the facts that are printed if no rule applies, and
// incidents.go has the other things that went wrong.
package diagnosis

import (
	"eddy/internal/explain/claim"
	"eddy/internal/stored/model"
	"eddy/internal/traceview/timeline"
	"eddy/testbench"
)

// Explanation is the text about a failed run, and the findings from which it was composed.
type Explanation struct {
	Text      string
	Cause     claim.Claim // its mechanism is empty if no cause was found
	Incidents []Incident  // the other things that went wrong, as far as the text adds them
	Needs     []string    // the flags of the faults without which the run passes

	d      *diagnosis
	unread *operation // the write with which the text begins, because no read returns it; nil if there is none

	lastInput string // the ID of the last message before an exit, if the text quotes it
}

// WasOnlyLate reports whether the failure is a lost value that was still in flight, or not sent yet, at a final read.
func (e *Explanation) WasOnlyLate() bool {
	if e.Cause.Mechanism != claim.Late || !e.d.isLoss() {
		return false
	}
	missed := e.d.witness.LastMissed
	return missed != nil && missed.Final
}

// Again repeats a run with the given options and records it.
type Again = func(o testbench.Options, to testbench.Recorder) testbench.Outcome

// Explain explains a failed run. run is empty if it has no files, and again is nil if it cannot be repeated.
func Explain(run *model.Run, again Again, out *testbench.Outcome) *Explanation {
	d := diagnose(run, again, out)
	return d.explain(d.cause())
}

// explain composes the explanation around a cause, which may be the zero claim.
func (d *diagnosis) explain(cause claim.Claim) *Explanation {
	e := &Explanation{Cause: cause, d: d}
	e.Text = d.text(&e.Cause)
	e.addUnreadWrite()
	e.addIncidents()

	var beforeExit string
	beforeExit, e.lastInput = d.beforeExit()
	e.Text = capitalized(e.Text) + beforeExit + d.loggedError()

	e.addFaults()
	d.warn(d.Err)
	return e
}

// Mechanism returns the class of the cause that the files of a failed run show, or "".
func Mechanism(run *model.Run, out *testbench.Outcome) claim.Mechanism {
	return diagnose(run, nil, out).cause().Mechanism
}

// Follow returns the message name or value that shows the subject of the explanation when passed to
// `eddy trace --follow`, or "" if there is none. If the cause depends on a message, the output must include it.
func (e *Explanation) Follow() string {
	d := e.d
	request := e.Cause.Request
	decisive := e.Cause.Message()
	blamesStopAlone := e.Cause.Mechanism == claim.NodeStopped && decisive == ""

	switch {
	case blamesStopAlone && e.lastInput != "" && d.shows(e.lastInput, ""):
		return e.lastInput
	case e.unread != nil:
		request = d.requestName(e.unread)
	case e.Cause.Send != "" && d.shows(e.Cause.Send, ""):
		return e.Cause.Send
	case request == "" && decisive == "" && d.Symptom.Sum != nil && e.Cause.Mechanism != "":
		return "" // The read shows only the result.
	case request == "" && len(d.requests) > 0:
		request = d.requests[len(d.requests)-1].name
	}

	if request != "" && (decisive == "" || decisive == request || d.shows(request, decisive)) {
		return request
	}

	w := firstWitness(d.out.Results)
	isAboutValue := request == "" && w != nil && len(w.Value) > 0 && d.Symptom.Sum == nil
	if isAboutValue && d.flood() == nil && d.shows(string(w.Value), decisive) {
		return string(w.Value)
	}
	if decisive != "" && d.shows(decisive, decisive) {
		return decisive
	}
	return ""
}

// shows reports whether a timeline shows the named message, or anything if the name is empty.
func (d *diagnosis) shows(of, name string) bool {
	t, err := timeline.Follow(d.Run, of)
	return err == nil && !t.Empty() && (name == "" || t.Shows(name))
}
