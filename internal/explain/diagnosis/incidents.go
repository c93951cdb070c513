package diagnosis

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"eddy/internal/base/prose"
	"eddy/internal/cluster"
	"eddy/internal/explain/claim"
	"eddy/internal/explain/kafkalogs"
	"eddy/internal/logformat/logline"
	"eddy/internal/stored/actorevents"
	"eddy/internal/workloadkit/alike"
	"eddy/trace"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// Incident is something that went wrong in a run, whether or not it caused the failure that is being explained.
type Incident struct {
	Kind   string // the kind of a problem, or a similar name
	Node   string // empty unless it concerns one node
	At     time.Duration
	Before bool // whether it happened before the cause or, if there is none, before the failure

	text string // one or more sentences
	// core is the part of text that an explanation quotes if it has already reported the incident.
	core string
	// brief is the phrase by which a cause refers to a protocol error, without saying what the node wrote.
	brief string
	// stop names the incident if it ended a node's output, for example "the exit of n1".
	stop string
	// always is set if the incident is worth mentioning even if it came after the failure.
	always bool
	// opens is set for a crash or a panic that may begin the explanation, even if it came after the cause.
	opens bool
	// follows is set if the incident is about something else than the failure, so it never precedes the explanation.
	follows bool
}

// inAddition joins two sentences without claiming a connection between them.
const inAddition = " In addition, "

// addIncidents adds the incidents that an explanation does not already mention. They go before the explanation if they
// happened before its cause or, if it has none, before the failure became visible. Each sentence gives its own times,
// so the text claims no order and no connection between an incident and the failure. The first crash, panic or deadlock
// precedes everything else.
func (e *Explanation) addIncidents() {
	d := e.d
	text := e.Text
	began := d.began(&e.Cause)

	var before, after []string
	switch fact, at := d.impossibleRead(); {
	case fact != "" && d.isLoss():
		before = []string{fact}
		e.Incidents = []Incident{{Kind: "impossible read", At: at, Before: true}}
	case fact != "" && e.Cause.Rule == "":
		// A sum that no loss can explain precedes the incidents, so that none of them is taken for its cause. It
		// follows the other facts, because they refer to the read in the failure as "that read".
		if at < d.Symptom.At {
			fact = "Earlier, " + fact
		}
		text += " " + fact
		began = -1
		e.Incidents = []Incident{{Kind: "impossible read", At: at}}
	}

	incidents := e.incidents()
	var opening *Incident
	if i := slices.IndexFunc(incidents, func(i Incident) bool { return i.opens }); i >= 0 {
		opening = new(incidents[i])
	}
	isCause := opening != nil && e.Cause.Mechanism == claim.NodeStopped && strings.Contains(text, opening.core)

	byTime := func(a, b Incident) int { return cmp.Compare(a.At, b.At) }
	for _, i := range slices.SortedStableFunc(slices.Values(incidents), byTime) {
		switch {
		case strings.Contains(text, i.core):
			continue
		case opening != nil && i == *opening:
			i.Before = i.At <= began
		case i.brief != "" && strings.Contains(text, i.brief):
			text += " The violation was that " + i.text
		case i.At > d.Symptom.At && !i.always:
			continue
		case i.At > began, i.At == claim.Forever, i.follows:
			after = append(after, i.text)
		default:
			before = append(before, i.text)
			i.Before = true
		}
		e.Incidents = append(e.Incidents, i)
	}

	switch {
	case !d.isUndetermined(&e.Cause):
	case e.suspect() != "":
		text += " Eddy could not confirm that " + e.suspect() + " caused this."
	default:
		text += " Eddy could not determine the cause."
	}

	isAlone := len(before) == 0
	if !isAlone && e.isStuckInDeadlock() {
		before[len(before)-1] += " So " + text
	} else if text != "" {
		before = append(before, text)
	}
	e.Text = d.withoutRepeatedWaitSites(strings.Join(append(before, after...), inAddition))

	if opening != nil {
		e.open(opening, isAlone && isCause)
	}
	if d.deadlock.node != "" {
		e.Text = d.deadlock.String() + " " + capitalized(e.Text)
	}

	if text != "" && slices.ContainsFunc(d.out.Run.Tolerated, isForeignReply) {
		e.Text += " In this run, some requests were answered by another node than the one that received them, so an" +
			" operation may be listed under either node."
	}
}

// withoutRepeatedWaitSites keeps only the first sentence about the source lines at which a node's goroutines wait. Both
// a silence and an unanswered request may add that sentence to a text.
func (d *diagnosis) withoutRepeatedWaitSites(text string) string {
	for _, node := range d.out.Run.Hang.Nodes {
		if sites := d.describeWaitSites(node, d.out.Run.Hang.Stack); sites != "" && strings.Count(text, sites) > 1 {
			head, tail, _ := strings.Cut(text, sites)
			text = head + sites + strings.ReplaceAll(tail, sites, "")
		}
	}
	return text
}

// suspect names the first incident that stopped a node before the failure, or returns "".
func (e *Explanation) suspect() string {
	if i := slices.IndexFunc(e.Incidents, func(i Incident) bool { return i.Before && i.stop != "" }); i >= 0 {
		return e.Incidents[i].stop
	}
	return ""
}

// began returns the time up to which incidents go before the explanation.
func (d *diagnosis) began(cause *claim.Claim) time.Duration {
	switch problems := d.out.Results.Problems; {
	case cause.Mechanism != "" && len(cause.Events) > 0:
		return cause.Began()
	case cause.Mechanism == claim.Miscounted && d.Symptom.Sum != nil:
		return -1 // The cause accounts for the sum without any incident.
	case d.witness == nil && len(d.requests) > 0 && d.requests[0].reply != "":
		return d.requests[0].replied
	case d.witness == nil && len(d.requests) == 0 && len(problems) > 0:
		return problems[0].First - 1 // The order of two problems with the same time is not known.
	}
	return d.Symptom.At
}

// isForeignReply reports whether a finding is about a node's reply to a request that another node had received.
func isForeignReply(p checker.Problem) bool { return p.About == cluster.AboutForeignReply }

func isUntyped(p checker.Problem) bool { return p.Kind == cluster.KindUntyped }

// incidents returns the first incident of each kind.
func (e *Explanation) incidents() (all []Incident) {
	d := e.d
	all = e.problemIncidents()
	if d.exit != nil {
		all = append(all, e.exitIncident(d.exit))
	}
	all = append(all, d.repetitionIncidents()...)

	// Requests that fail after one of the incidents above may fail because of it.
	precedes := func(at time.Duration) bool {
		return slices.ContainsFunc(all, func(i Incident) bool { return i.At <= at })
	}
	if failed, found := d.failedRequests(); found && !precedes(failed.At) {
		all = append(all, failed)
	}

	run := &d.out.Run
	hasUnanswered := run.Unanswered != "" && len(run.Hang.Nodes) > 0
	if hasUnanswered && !d.isHang(&e.Cause) && !precedes(run.Hang.First) {
		all = append(all, d.unansweredIncident())
	}
	return append(all, d.panics(&e.Cause)...)
}

// problemIncidents returns the first violation of the protocol of each kind.
func (e *Explanation) problemIncidents() (all []Incident) {
	d := e.d
	addFirst := func(problems []checker.Problem, is func(checker.Problem) bool) {
		if i := slices.IndexFunc(problems, is); i >= 0 {
			all = append(all, e.problemIncident(&problems[i]))
		}
	}
	addFirst(d.out.Results.Problems, claim.Mutes)
	addFirst(d.out.Results.Problems, isAlteredReply)
	addFirst(d.out.Results.Problems, func(p checker.Problem) bool { return p.Kind == cluster.KindSilence })
	addFirst(d.out.Run.Tolerated, func(p checker.Problem) bool { return p.About == cluster.AboutSharedLine })

	if i := slices.IndexFunc(d.out.Run.Tolerated, isUntyped); i >= 0 && e.Cause.Mechanism == "" {
		p := &d.out.Run.Tolerated[i]
		all = append(all, Incident{
			Kind:   p.Kind,
			Node:   p.Node,
			At:     claim.Forever, // Some protocols work without types, so this follows the reason for the verdict.
			always: true,
			text:   d.explainProblem(p),
			core:   p.Text,
		})
	}
	return all
}

// problemIncident describes a violation of the protocol. If the node's output was ignored afterwards, it also names the
// other nodes to which that happened.
func (e *Explanation) problemIncident(p *checker.Problem) Incident {
	found := Incident{Kind: p.Kind, Node: p.Node, At: p.First, text: e.d.explainProblem(p), core: p.Text}
	for _, stop := range claim.Stops([]checker.Problem{*p}) {
		found.brief = stop.Text
		found.stop = "the protocol error of " + p.Node
	}

	others := e.d.stoppedBesides(&claim.Stop{Node: p.Node}, e.Text)
	if found.stop != "" && len(others) > 0 {
		found.text += " The output of " + prose.And(others) + " was also ignored after such an error."
		found.stop = "the protocol errors"
	}
	return found
}

// exitIncident describes the exit of a node, and names the other nodes that exited.
func (e *Explanation) exitIncident(s *claim.Stop) Incident {
	text := s.Text + "."
	others := e.d.stoppedBesides(&claim.Stop{Node: s.Node, Exited: true}, e.Text)
	if len(others) > 0 {
		text += " " + alike.Names(others) + " exited too."
	}

	return Incident{
		Kind:   checker.Exit,
		Node:   s.Node,
		At:     s.At,
		text:   text,
		core:   s.Text,
		stop:   "the exit of " + s.Node,
		always: true,
		opens:  e.opensWithExit(),
	}
}

// repetitionIncidents describes a circulating value or nodes that never stop sending, and retries that cannot succeed.
func (d *diagnosis) repetitionIncidents() (all []Incident) {
	if c := d.circulation; c != nil {
		all = append(all, Incident{
			Kind:    "circulation",
			At:      c.at,
			text:    c.text,
			core:    c.text,
			stop:    "the copies of that value",
			follows: d.isLoss(),
		})
	} else if text := d.out.Run.Runaway; text != "" {
		all = append(all, Incident{Kind: "runaway", At: claim.Forever, always: true, text: d.runaway(), core: text})
	}

	if at, text := d.repeats().Futile(); text != "" {
		all = append(all, Incident{Kind: "futile retries", At: at, text: text, core: text})
	}
	return all
}

// unansweredIncident describes the first request that got no reply although no fault was active.
func (d *diagnosis) unansweredIncident() Incident {
	run := &d.out.Run
	own := d.about(run.Unanswered+".", d.firstUnanswered())
	text := own.facts("")
	if len(own.requests) == 0 { // The description of a request would already include these source lines.
		text += d.describeWaitSites(run.Hang.Nodes[0], run.Hang.Stack)
	}
	return Incident{Kind: "unanswered", At: claim.Forever, always: true, text: text, core: run.Unanswered}
}

// isHang reports whether the explanation already shows an unanswered request, or where goroutines wait.
func (d *diagnosis) isHang(cause *claim.Claim) bool {
	problems := d.out.Results.Problems
	showsRequest := cause.Rule == "" && slices.ContainsFunc(d.requests, request.hangs)
	showsGoroutines := d.witness == nil && len(problems) > 0 && len(problems[0].Stack) > 0
	return showsRequest || cause.Detail == kafkalogs.FailedCommit || showsGoroutines
}

// panickingNodesMax is the number of nodes whose panics an explanation describes.
const panickingNodesMax = 2

// panics returns the first panic of each node that the failure or its cause involves, with the restarts on that node.
// If none of these nodes had a panic, it returns the first panic of the run.
func (d *diagnosis) panics(cause *claim.Claim) (all []Incident) {
	panics, err := d.Run.Files().Panics()
	if err != nil || len(panics) == 0 {
		return nil
	}

	var nodes []string
	if d.isLoss() {
		nodes = append(nodes, d.NodeOf(d.witness.Known.Process), d.reader())
	}
	for _, x := range d.requests {
		nodes = append(nodes, x.node)
	}
	for _, e := range cause.Events {
		nodes = append(nodes, e.Src, e.Dest)
	}

	var chosen []trace.Failure
	for _, node := range nodes {
		onNode := func(f trace.Failure) bool { return f.Node == node }
		i := slices.IndexFunc(panics, onNode)
		if i >= 0 && panics[i].At <= d.Symptom.At && !slices.ContainsFunc(chosen, onNode) {
			chosen = append(chosen, panics[i])
		}
	}
	isInvolved := chosen != nil
	if !isInvolved {
		chosen = panics[:1]
	}

	chosen = chosen[:min(len(chosen), panickingNodesMax)]
	for _, f := range chosen {
		isEarlier := func(other trace.Failure) bool { return other.At < f.At }
		isFirst := len(d.Stops) == 0 && !slices.ContainsFunc(chosen, isEarlier)
		text := strings.TrimSuffix(f.String(), ".")
		isAside := d.isLoss() && cause.Mechanism != "" && (!isInvolved || d.neverHadValue(f.Node, cause))
		all = append(all, Incident{
			Kind:    "panic",
			Node:    f.Node,
			At:      f.At,
			text:    text + "." + d.restarts(f.Node),
			core:    text,
			opens:   isFirst && f.At <= d.Symptom.At && !isAside,
			follows: isAside,
		})
	}
	return all
}

// neverHadValue reports whether the network lost the value on its way to a node. That node's panics cannot explain the
// loss, unlike those of a sender, which may have prevented a retransmission.
func (d *diagnosis) neverHadValue(node string, cause *claim.Claim) bool {
	hadIt := func(e claim.Event) bool { return e.Src == node || e.Kind == claim.Delivered && e.Dest == node }
	isOrigin := node == d.NodeOf(d.witness.Known.Process)
	return cause.Mechanism == claim.LostMessage && !isOrigin && !slices.ContainsFunc(cause.Events, hadIt)
}

// restartsShown is the number of restarted actors that an explanation names for one node.
const restartsShown = 3

// restarts returns a sentence about the actors of a node that restarted before the failure became visible, or "" if its
// log has no such lines. Supervisors come first, because their restarts discard the most state.
func (d *diagnosis) restarts(node string) string {
	var paths []string
	times := make(map[string][]time.Duration)
	escalation := ""

	err := d.Run.Files().EachLogLine(func(e *trace.Record) error {
		if e.Kind != trace.Restart || e.Node != node || e.At > d.Symptom.At || !logline.FromRuntime(e.Raw) {
			return nil
		}

		if times[e.Actor] == nil {
			paths = append(paths, e.Actor)
		}
		times[e.Actor] = append(times[e.Actor], e.At)
		if reason := actorevents.EscalationIn(e); reason != "" && escalation == "" {
			escalation = fmt.Sprintf(" The actor %s restarted %s.", e.Actor, reason)
		}
		return nil
	})
	if err != nil || paths == nil {
		return ""
	}

	slices.SortStableFunc(paths, func(a, b string) int {
		return cmp.Compare(strings.Count(a, "/"), strings.Count(b, "/"))
	})

	var parts []string
	for _, path := range paths[:min(len(paths), restartsShown)] {
		part := fmt.Sprintf("%s at %s", path, report.Seconds(times[path][0]))
		if n := len(times[path]); n > 1 {
			part += fmt.Sprintf(" (%d times)", n)
		}
		parts = append(parts, part)
	}
	return fmt.Sprintf(" Restarts on %s discarded the state of %s.", node, prose.And(parts)) + escalation
}

// stoppedBesides returns the other nodes that stopped in the same way, except those whose stop an explanation already
// describes. The verdict counts all exits, but a protocol error matters only until the failure became visible.
func (d *diagnosis) stoppedBesides(first *claim.Stop, explanation string) (others []string) {
	for _, s := range d.Stops {
		isIrrelevant := !s.Exited && s.At > d.Symptom.At
		if s.Exited != first.Exited || s.Node == first.Node || isIrrelevant {
			continue
		}
		if !slices.Contains(others, s.Node) && !strings.Contains(explanation, s.Text) {
			others = append(others, s.Node)
		}
	}
	return others
}

// failedRequests explains the first operation of a kind that never succeeded, if there is such a kind.
func (d *diagnosis) failedRequests() (i Incident, found bool) {
	if d.out.Results.Stats.Valid != checker.Invalid {
		return Incident{}, false
	}
	failure, ops := d.firstUnsuccessful()
	if len(ops) == 0 {
		return Incident{}, false
	}

	own := d.about(failure, ops)
	return Incident{Kind: "failed requests", At: own.Symptom.At, text: own.text(new(own.cause())), core: failure}, true
}

// about returns the diagnosis of another failure in the same run. ops are the indices of the operations that show it.
func (d *diagnosis) about(failure string, ops []int) *diagnosis {
	own := &diagnosis{
		Checker:  &claim.Checker{Recording: d.Recording},
		model:    d.model,
		out:      d.out,
		ops:      d.ops,
		failure:  failure,
		exit:     d.exit,
		deadlock: d.deadlock,
	}
	own.lookUp(ops)
	return own
}
