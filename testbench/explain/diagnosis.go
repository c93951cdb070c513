package explain

import (
	"fmt"
	"math/big"
	"slices"
	"strings"
	"time"

	"eddy/internal/lazy"
	"eddy/testbench"
	"eddy/testbench/cluster"
	"eddy/testbench/explain/internal/claim"
	"eddy/testbench/explain/timeline"
	"eddy/testbench/internal/storm"
	"eddy/trace"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/kafka/analysis"
)

// Of explains a failed run whose files are in dir, and stores the text in
// out.Meta.Cause. It returns a suitable argument for `eddy trace --follow`: a
// value, the name of a message, or "".
func Of(dir string, out *testbench.Outcome) (follow string) {
	return OfRun(func() (*trace.Run, error) { return trace.Open(dir) }, out)
}

// OfRun is like [Of], but calls open to obtain the run.
func OfRun(open func() (*trace.Run, error), out *testbench.Outcome) (follow string) {
	return OfSimulated(open, nil, out)
}

// Again repeats a run with the given options and records it. It is
// deterministic: the same options give the same run.
type Again func(o testbench.Options, to testbench.Recorder) testbench.Outcome

// OfSimulated is like [OfRun] for a run that can be repeated. It uses
// additional runs to test whether a fault is to blame, and to find the adds
// that make a sum wrong.
func OfSimulated(open func() (*trace.Run, error), again Again, out *testbench.Outcome) (follow string) {
	run, _ := open() // Even without the files, the results and the history are available.
	d := diagnose(run, again, out)
	cause := d.cause()
	text := d.withUnreadWrite(cause, d.text(cause))
	text = capitalized(d.withIncidents(cause, text))
	out.Meta.Cause = text + d.beforeExit(text) + d.loggedError() + d.faultRemark(cause, text)
	if cause != nil && cause.Request != "" {
		return cause.Request
	}
	return d.follow()
}

// diagnosis holds the state of the search for the cause of one failure.
type diagnosis struct {
	*claim.Checker
	out      *testbench.Outcome
	again    Again            // nil if the run cannot be repeated
	witness  *checker.Witness // nil if the workload's checker found nothing
	failure  string           // describes the symptom in a sentence
	requests []request        // requests of the operations that show the symptom

	circulation *circulation   // nil if no value circulates
	counter     *storm.Counter // the result of repeats, once it has been called
}

func diagnose(run *trace.Run, again Again, out *testbench.Outcome) *diagnosis {
	r := &claim.Recording{Run: run, History: out.History, NodeOf: out.Meta.NodeOf,
		Stops: claim.Stops(out.Results.Problems)}
	d := &diagnosis{Checker: &claim.Checker{Recording: r}, out: out, again: again, witness: firstWitness(out.Results)}
	d.Symptom.At, d.circulation = shownAt(out), findCirculation(run)
	if d.isLoss() {
		d.failure = knownValue(d.witness, d.NodeOf) + ", is missing" + d.onReader() + "."
		d.Reads = func(node string) []claim.Read { return r.SetReads(node, string(d.witness.Value)) }
	} else {
		d.describe()
	}
	d.preferSilence()
	d.Rerun = d.newRerun()
	return d
}

func (d *diagnosis) isLoss() bool { return d.witness != nil && d.witness.Kind == checker.Lost }

// preferSilence makes a node's silence the symptom instead of a lost value or an unseen message, if no final read
// succeeded. Such data might still have been returned.
func (d *diagnosis) preferSilence() {
	if !d.isLoss() && (d.witness == nil || d.witness.Kind != analysis.Unseen) {
		return
	}
	problems := d.out.Results.Problems
	i := slices.IndexFunc(problems, func(p checker.Problem) bool { return p.Kind == cluster.KindSilence })
	if i >= 0 && !d.readFinally("") {
		d.failure = d.explainProblem(&problems[i]) + " No final read succeeded, so the checker went by earlier reads, and found: " + d.failure
		d.witness, d.Reads, d.requests, d.Symptom.At = nil, nil, nil, claim.Forever
	}
}

// explainProblem describes a protocol violation, and what the messages show about it.
func (d *diagnosis) explainProblem(p *checker.Problem) string {
	return describeProblem(p) + d.lateReply(p) + d.lastOutput(p)
}

// describe sets the description and the details of a symptom other than a lost value.
func (d *diagnosis) describe() {
	var ops []int
	d.failure, ops = describeFailure(d.out)
	if problems := d.out.Results.Problems; d.witness == nil && len(problems) > 0 {
		d.failure = d.explainProblem(&problems[0])
	}
	if polls := d.out.Results.Stats.ByF["poll"]; polls.Valid == checker.Invalid && polls.InfoCount > 0 &&
		d.witness != nil && d.witness.Kind == analysis.Unseen {
		d.witness = nil // If no poll succeeded, a message that was never polled is not necessarily lost.
		d.failure, ops = firstUnsuccessful(d.out)
	}
	d.lookUp(ops)
}

// lookUp finds the requests of the operations that show the symptom. ops are their indices in the history.
func (d *diagnosis) lookUp(ops []int) {
	pairs, err := d.History.Pair()
	if err != nil {
		return
	}
	var shown []operation
	for _, index := range ops {
		if op, ok := operationAt(d.History, pairs, index, d.NodeOf); ok {
			op.txn = d.nameOfTxn(index)
			shown, d.Symptom.At = append(shown, op), max(d.Symptom.At, op.end)
		}
	}
	if d.Run != nil && len(shown) > 0 {
		if d.requests, err = requestsOf(d.Run, shown); err != nil {
			d.warn(err)
		}
	}
	if d.witness != nil {
		d.describeWitness(pairs)
	}
}

// nameOfTxn returns the name that the report uses for an operation, such as T1, or "" if it has none.
func (d *diagnosis) nameOfTxn(index int) string {
	if d.witness == nil || len(d.witness.Because) == 0 {
		return ""
	}
	return fmt.Sprint("T", 1+slices.IndexFunc(d.witness.Events, func(e checker.Event) bool { return e.Index == index }))
}

func (d *diagnosis) describeWitness(pairs history.Pairing) {
	w, s := d.witness, &d.Symptom
	s.Elements = w.Elements
	for _, e := range w.Events {
		if op, ok := operationAt(d.History, pairs, e.Index, d.NodeOf); ok && op.f != "read" && op.f != "poll" {
			s.Writes = append(s.Writes, claim.Span{Node: op.node, From: op.began, Until: op.end})
		}
	}
	if w.Kind == analysis.LostWrite || w.Kind == analysis.Unseen { // Only the last poll shows that a message is lost.
		s.At = claim.Forever
	}
	if got, ok := integer(w.Value); ok && w.Kind == checker.WrongSum {
		s.Sum = wrongSum(d.out, got)
	}
}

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

func (d *diagnosis) warn(err error) {
	d.out.Meta.Warnings = append(d.out.Meta.Warnings,
		"Could not read the files of the run to explain it: "+err.Error()+".")
}

// undetermined is appended to the facts if no claim passes the check.
const undetermined = " Eddy could not determine the cause."

func (d *diagnosis) text(cause *claim.Claim) string {
	switch {
	case cause != nil && cause.Mechanism == "":
		return cause.Text + d.calls(cause.Open) + undetermined
	case cause != nil && cause.Mechanism == claim.Kill && d.Rerun == nil:
		return cause.Text + " That the kill is the cause is inferred from the order of events."
	case cause != nil:
		return cause.Text
	case d.witness == nil, d.witness.Kind == checker.Unreadable && d.out.Results.Stats.Valid == checker.Invalid:
		return d.facts("") + d.lastCalls() // The failure is a request that did not succeed, not a wrong result.
	}
	return d.facts("") + d.lastCalls() + d.totals() + d.losses() + undetermined
}

// facts describes the symptom, followed by remark and by the requests and
// replies that show the symptom.
func (d *diagnosis) facts(remark string) string {
	text := d.failure + remark
	shared := len(d.out.Options.Nodes()) > 1 && d.witness != nil && d.witness.Kind == checker.NotLinearizable
	for _, x := range d.requests {
		if x.reply != "" && x.answeredBy == "" && strings.Contains(d.failure, "malformed reply "+x.reply) {
			text += " The request was " + x.body + "."
			continue
		}
		x.alone = x.alone && shared // This matters only if a node cannot know the latest value on its own.
		text += " " + x.String()
		if x.reply == "" && x.lost == "" && x.unlinked == "" {
			text += d.lastStep(&x) + waitingPlaces(x.node, d.out.Run.Hang.Stack)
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

// follow returns the message name or value that shows the failure when passed
// to `eddy trace --follow`, or "" if there is none.
func (d *diagnosis) follow() string {
	if len(d.requests) > 0 { // The request was found in the journal, so there is no need to read it again.
		return d.requests[len(d.requests)-1].name
	}
	if w := firstWitness(d.out.Results); w != nil && len(w.Value) > 0 && d.Run != nil && d.flood() == nil {
		if story, err := timeline.Follow(d.Run, string(w.Value)); err == nil && !story.Empty() {
			return string(w.Value)
		}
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

// answered returns the completion of an operation as an event.
func (d *diagnosis) answered(node string, at time.Duration) claim.Event {
	return claim.Event{Kind: claim.Operation, At: at, Src: node}
}
