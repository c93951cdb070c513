package diagnosis

import (
	"fmt"
	"math/big"
	"slices"
	"strings"
	"time"

	"eddy/internal/base/lazy"
	"eddy/internal/cluster"
	"eddy/internal/explain/claim"
	"eddy/internal/findings/storm"
	"eddy/internal/stored/model"
	"eddy/internal/workloadkit/kafka/analysis"
	"eddy/testbench"
	"eddy/workload/checker"
	"eddy/workload/history"
)

// diagnosis holds the state of the search for the cause of one failure.
type diagnosis struct {
	*claim.Checker
	model      *model.Run
	out        *testbench.Outcome
	again      Again            // nil if the run cannot be repeated
	witness    *checker.Witness // nil if the workload's checker found nothing that explains the verdict
	ops        []*operation     // the operations of the clients, in the order in which they began
	failure    string           // describes the symptom in a sentence
	requests   []request        // requests of the operations that show the symptom
	shownUntil time.Duration    // when the last of those operations ended; 0 if there are none

	exit        *claim.Stop // the earliest exit; nil if there is none
	deadlock    deadlock
	circulation *circulation   // nil if no value circulates
	counter     *storm.Counter // the result of repeats, once it has been called
}

// diagnose describes the symptom of a failed run, and prepares the search for its cause.
func diagnose(run *model.Run, again Again, out *testbench.Outcome) *diagnosis {
	r := &claim.Recording{
		Run:     run,
		History: out.History,
		NodeOf:  out.Meta.NodeOf,
		Stops:   claim.Stops(out.Results.Problems),
	}
	if r.NodeOf == nil { // No message or fault matches these names, so no node is blamed by mistake.
		r.NodeOf = func(process int) string { return fmt.Sprint("the node of process ", process) }
	}

	d := &diagnosis{Checker: &claim.Checker{Recording: r}, out: out, again: again, witness: firstWitness(out.Results)}
	d.model = run.WithHistory(out.History, out.Meta.NodeOf, out.Meta.Engine)
	d.ops = operationsOf(d.model, r.NodeOf)
	d.Symptom.At = shownAt(d.witness)
	d.circulation = findCirculation(r)
	d.exit = d.firstExit()
	d.deadlock = d.findDeadlock()

	if d.isLoss() {
		d.failure = d.knownValue() + ", is missing" + d.onReader() + "."
		d.Reads = func(node string) []claim.Read { return r.SetReads(node, string(d.witness.Value)) }
	} else {
		d.describe()
	}

	d.preferSilence()
	d.Rerun = d.newRerun()
	return d
}

func (d *diagnosis) isLoss() bool { return d.witness != nil && d.witness.Kind == checker.Lost }

// usesSockets reports whether the nodes exchanged packets, whose contents the journal does not show.
func (d *diagnosis) usesSockets() bool {
	return d.out.Results.Net != nil && d.out.Results.Net.Packets > 0
}

// preferSilence makes a node's silence the symptom instead of a lost value or an unseen message, if no final read
// succeeded. Such data might still have been returned.
func (d *diagnosis) preferSilence() {
	if !d.isLoss() && (d.witness == nil || d.witness.Kind != analysis.Unseen) {
		return
	}

	problems := d.out.Results.Problems
	i := slices.IndexFunc(problems, func(p checker.Problem) bool { return p.Kind == cluster.KindSilence })
	if i < 0 || d.readFinally("") {
		return
	}

	d.failure = d.explainProblem(&problems[i]) +
		" No final read succeeded, so the checker went by earlier reads, and found: " + d.failure
	d.witness = nil
	d.Reads = nil
	d.requests = nil
	d.Symptom.At = claim.Forever
	d.shownUntil = 0
}

// explainProblem describes a protocol violation, and what the messages show about it.
func (d *diagnosis) explainProblem(p *checker.Problem) string {
	return d.describeProblem(p) + d.lateReply(p) + d.lastOutput(p)
}

// describe sets the description and the details of a symptom other than a lost value.
func (d *diagnosis) describe() {
	var ops []int
	d.failure, ops = d.describeFailure()

	polls := d.out.Results.Stats.ByF["poll"]
	noPollSucceeded := polls.Valid == checker.Invalid && polls.InfoCount > 0
	if noPollSucceeded && d.witness != nil && d.witness.Kind == analysis.Unseen {
		d.witness = nil // If no poll succeeded, a message that was never polled is not necessarily lost.
		d.failure, ops = d.firstUnsuccessful()
	}
	d.lookUp(ops)
}

// lookUp finds the requests of the operations that show the symptom. ops are their indices in the history.
func (d *diagnosis) lookUp(ops []int) {
	var shown []operation
	for _, index := range ops {
		if op := d.operationAt(index); op != nil {
			shown = append(shown, *op)
			d.Symptom.At = max(d.Symptom.At, op.end)
			d.shownUntil = max(d.shownUntil, op.end)
			shown[len(shown)-1].txn = d.nameOfTxn(index)
		}
	}

	if d.witness != nil && d.witness.Kind == analysis.CommitWentBack && len(shown) == 2 {
		shown = d.commitsBefore(shown[0], shown[1])
	}
	d.requests = d.requestsOf(shown...)
	if d.witness != nil {
		d.describeWitness()
	}
}

// nameOfTxn returns the name that the report uses for an operation, such as T1, or "" if it has none.
func (d *diagnosis) nameOfTxn(index int) string {
	if d.witness == nil || len(d.witness.Because) == 0 {
		return ""
	}

	position := slices.IndexFunc(d.witness.Events, func(e checker.Event) bool { return e.Index == index })
	return fmt.Sprint("T", 1+position)
}

// describeWitness adds the details of the witness to the symptom, so that claims can be checked against them.
func (d *diagnosis) describeWitness() {
	w := d.witness
	s := &d.Symptom
	s.Elements = w.Elements
	for _, e := range w.Events {
		if op := d.operationAt(e.Index); op != nil && op.f != "read" && op.f != "poll" {
			s.Writes = append(s.Writes, claim.Span{Node: op.node, From: op.began, Until: op.end})
		}
	}

	if w.Kind == analysis.LostWrite || w.Kind == analysis.Unseen { // Only the last poll shows that a message is lost.
		s.At = claim.Forever
		d.shownUntil = claim.Forever
	}
	if got, ok := integer(w.Value); ok && w.Kind == checker.WrongSum && w.Known != nil {
		s.Sum = wrongSum(d.out, got)
	}
}

// wrongSum describes a read that returned got, together with the sums that it could have returned.
func wrongSum(out *testbench.Outcome, got *big.Int) *claim.WrongSum {
	s := &claim.WrongSum{Got: got, Acknowledged: new(big.Int)}
	for _, op := range out.History {
		if delta, ok := integer(op.Value); ok && op.F == "add" {
			s.Offsets = s.Offsets || delta.Sign() < 0 || op.Type == history.Info
			if op.Type == history.OK {
				s.Acknowledged.Add(s.Acknowledged, delta)
			}
		}
	}

	s.Possible = func(sum *big.Int) bool {
		sums, _ := out.Results.Workload.(summed)
		if sums == nil {
			return sum.Cmp(s.Acknowledged) == 0
		}
		off := sums.Off(sum)
		return off != nil && off.Sign() == 0
	}
	return s
}

// warn reports an error from reading the files of the run, unless it is nil.
func (d *diagnosis) warn(err error) {
	if err != nil {
		warning := "Could not read the files of the run to explain it: " + err.Error() + "."
		d.out.Meta.Warnings = append(d.out.Meta.Warnings, warning)
	}
}

// isUndetermined reports whether the failure is a wrong result for which no cause was found. A request that did not
// succeed needs none, and a rejection states its own.
func (d *diagnosis) isUndetermined(cause *claim.Claim) bool {
	rejected := len(d.requests) == 1 && d.requests[0].overloaded
	if cause.Mechanism != "" || d.witness == nil || rejected {
		return false
	}
	return d.witness.Kind != checker.Unreadable || d.out.Results.Stats.Valid != checker.Invalid
}

// text describes the cause or, if there is none, the facts.
func (d *diagnosis) text(cause *claim.Claim) string {
	switch {
	case cause.Rule == "":
		return d.facts("") + d.lastCalls() + d.totals() + d.losses()
	case cause.Mechanism == "":
		return cause.Text + d.calls(cause.Open)
	case cause.Mechanism == claim.Kill && d.Rerun == nil:
		return cause.Text + " That the kill is the cause is inferred from the order of events."
	}
	return cause.Text
}

// facts describes the symptom, followed by remark and by the requests and
// replies that show the symptom.
func (d *diagnosis) facts(remark string) string {
	text := d.failure + remark
	shared := len(d.out.Options.Nodes()) > 1 && d.witness != nil && d.witness.Kind == checker.NotLinearizable

	for _, x := range d.requests {
		x.alone = x.alone && shared // This matters only if a node cannot know the latest value on its own.
		text += " " + x.String()
		if x.hangs() {
			text += d.lastStep(&x) + d.describeWaitSites(x.node, d.out.Run.Hang.Stack)
		}
	}
	return text
}

// uncheckedLink joins a cause to a symptom when the recording shows both but
// does not prove that one led to the other.
const uncheckedLink = ". The checker found: "

// leadingToSymptom adds the symptom to the text of each claim. It states the
// connection as a fact only if the check compares the claim's effect with the
// symptom, that is, with the error in a sum or with the missing element. A
// wrong sum is stated before its cause, because it is easier to understand.
func (d *diagnosis) leadingToSymptom(claims ...claim.Claim) []claim.Claim {
	for i := range claims {
		switch c := &claims[i]; {
		case d.Symptom.Sum != nil:
			c.Text = fmt.Sprintf("%s %s.%s", d.failure, capitalized(c.Text), shareOfError(d.Symptom.Sum, c))
		case c.Effect.Dropped != nil:
			c.Text += ". So " + d.failure
		default:
			c.Text += uncheckedLink + d.failure
		}
	}
	return claims
}

// shareOfError returns a sentence that states how much of a sum's error the
// claim accounts for, or "" if that is not known.
func shareOfError(sum *claim.WrongSum, c *claim.Claim) string {
	switch fit := sum.Fit(c.Effect); {
	case fit == claim.Exactly:
		return " That accounts for the difference."
	case fit == claim.Partly && c.Mechanism != claim.LostUpdate: // The size of a single lost update is reconstructed.
		return fmt.Sprintf(" This one accounts for %s of the difference.", new(big.Int).Abs(c.Effect.Change))
	}
	return ""
}

var leadingArticle = lazy.Regexp(`^(the|an?|no|offset|judging) `)

// capitalized capitalizes the first word of text, unless that word may be a
// name.
func capitalized(text string) string {
	return leadingArticle().ReplaceAllStringFunc(text,
		func(word string) string { return strings.ToUpper(word[:1]) + word[1:] })
}

// completion returns the completion of an operation as an event.
func (d *diagnosis) completion(node string, at time.Duration) claim.Event {
	return claim.Event{Kind: claim.Operation, At: at, Src: node}
}
