package explain

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"eddy/testbench/cluster"
	"eddy/testbench/cluster/network"
	"eddy/testbench/explain/internal/claim"
	"eddy/trace"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// incident is something that went wrong in a run, whether or not it caused the failure that is being explained.
type incident struct {
	at   time.Duration
	text string // one or more sentences
	// mentions are phrases by which an explanation may already have reported the incident.
	mentions []string
	// brief is the phrase by which a cause refers to a protocol error, without saying what the node wrote.
	brief string
	// stop names the incident if it ended a node's output, for example "the exit of n1".
	stop string
	// always is set if the incident is worth mentioning even if it came after the failure.
	always bool
}

func (i *incident) isIn(text string) bool {
	return slices.ContainsFunc(i.mentions, func(phrase string) bool { return strings.Contains(text, phrase) })
}

// withIncidents adds the incidents that an explanation does not already mention. They go before the explanation if they
// happened before its cause or, if it has none, before the failure became visible. Each sentence gives its own times, so
// the text claims no order and no connection between an incident and the failure.
func (d *diagnosis) withIncidents(cause *claim.Claim, text string) string {
	began := d.began(cause)
	var before, after []string
	switch fact, at := d.impossibleRead(); {
	case fact != "" && d.isLoss():
		before = append(before, fact)
	case fact != "" && cause == nil:
		// A sum that no loss can explain precedes the incidents, so that none of them is taken for its cause. It follows
		// the other facts, because they refer to the read in the failure as "that read".
		if began = -1; at < d.Symptom.At {
			fact = "Earlier, " + fact
		}
		facts, _, _ := strings.Cut(text, undetermined)
		text = facts + " " + fact + text[len(facts):]
	}
	for _, i := range d.incidents(text) {
		switch {
		case i.isIn(text):
		case i.brief != "" && strings.Contains(text, i.brief):
			text += " The violation was that " + i.text
		case i.at > d.Symptom.At && !i.always:
		case i.at > began, i.at == claim.Forever:
			after = append(after, i.text)
		default:
			before = append(before, i.text)
			if i.stop != "" {
				text = strings.Replace(text, undetermined, " Eddy could not confirm that "+i.stop+" caused this.", 1)
			}
		}
	}
	if text != "" {
		before = append(before, text)
	}
	all := strings.Join(append(before, after...), " In addition, ")
	for _, node := range d.out.Run.Hang.Nodes { // Both a silence and an unanswered request may list these places.
		if places := waitingPlaces(node, d.out.Run.Hang.Stack); places != "" && strings.Count(all, places) > 1 {
			head, tail, _ := strings.Cut(all, places)
			all = head + places + strings.ReplaceAll(tail, places, "")
		}
	}
	if text != "" && slices.ContainsFunc(d.out.Run.Tolerated, isForeignReply) {
		all += " In this run, some requests were answered by another node than the one that received them, so an" +
			" operation may be listed under either node."
	}
	return all
}

// began returns the time up to which incidents go before the explanation.
func (d *diagnosis) began(cause *claim.Claim) time.Duration {
	switch problems := d.out.Results.Problems; {
	case cause != nil && cause.Mechanism != "" && len(cause.Events) > 0:
		return cause.Began()
	case cause != nil && cause.Mechanism == claim.Miscounted && d.Symptom.Sum != nil:
		return -1 // The cause accounts for the sum without any incident.
	case d.witness == nil && len(d.requests) > 0 && d.requests[0].reply != "":
		return d.requests[0].replied
	case d.witness == nil && len(d.requests) == 0 && len(problems) > 0:
		return problems[0].First - 1 // The order of two problems with the same time is not known.
	}
	return d.Symptom.At
}

// isForeignReply reports whether a finding is about a node's reply to a request that another node had received.
func isForeignReply(p checker.Problem) bool {
	return strings.Contains(p.Text, "replied to a request that")
}

// incidents returns the first incident of each kind, in chronological order. explanation is the text that they
// will accompany.
func (d *diagnosis) incidents(explanation string) (all []incident) {
	addFirst := func(problems []checker.Problem, is func(checker.Problem) bool) {
		i := slices.IndexFunc(problems, is)
		if i < 0 {
			return
		}
		found := incident{at: problems[i].First, text: d.explainProblem(&problems[i]),
			mentions: []string{problems[i].Text}}
		for _, stop := range claim.Stops(problems[i : i+1]) {
			found.brief, found.stop = stop.Text, "the protocol error of "+problems[i].Node
		}
		if others := d.stoppedBesides(&claim.Stop{Node: problems[i].Node}, explanation); found.stop != "" && len(others) > 0 {
			found.text, found.stop = found.text+" The output of "+listed(others)+" was also ignored after such an error.", "the protocol errors"
		}
		all = append(all, found)
	}
	addFirst(d.out.Results.Problems, claim.Mutes)
	addFirst(d.out.Results.Problems, isAlteredReply)
	addFirst(d.out.Results.Problems, func(p checker.Problem) bool { return p.Kind == cluster.KindSilence })
	addFirst(d.out.Run.Tolerated, func(p checker.Problem) bool { return strings.Contains(p.Text, network.SecondMessage) })
	if i := slices.IndexFunc(d.Stops, func(s claim.Stop) bool { return s.Exited }); i >= 0 {
		s := &d.Stops[i]
		text := s.Text + "."
		if others := d.stoppedBesides(s, explanation); len(others) > 0 {
			text += " " + listed(others) + " exited too."
		}
		all = append(all, incident{at: s.At, text: text, mentions: []string{s.Text}, stop: "the exit of " + s.Node, always: true})
	}
	if c := d.circulation; c != nil {
		all = append(all, incident{at: c.at, text: c.text, mentions: []string{c.text}, stop: "the copies of that value"})
	} else if text := d.out.Run.Runaway; text != "" {
		all = append(all, incident{at: claim.Forever, always: true, text: d.runaway(), mentions: []string{text}})
	}
	if at, text := d.repeats().Futile(); text != "" {
		all = append(all, incident{at: at, text: text, mentions: []string{text, "repeatedly rejected a cas"}})
	}
	// Requests that fail after one of the incidents above may fail because of it.
	precedes := func(at time.Duration) bool {
		return slices.ContainsFunc(all, func(i incident) bool { return i.at <= at })
	}
	if failed, found := d.failedRequests(); found && !precedes(failed.at) {
		all = append(all, failed)
	}
	if run := &d.out.Run; run.Unanswered != "" && len(run.Hang.Nodes) > 0 && !precedes(run.Hang.First) {
		own := d.about(run.Unanswered+".", firstUnanswered(d.out))
		text := own.facts("")
		if len(own.requests) == 0 { // The description of a request includes these places.
			text += waitingPlaces(run.Hang.Nodes[0], run.Hang.Stack)
		}
		all = append(all, incident{at: claim.Forever, always: true, text: text, mentions: []string{run.Unanswered, atTheEnd, "got no reply."}})
	}
	all = append(all, d.panics(explanation)...)
	slices.SortStableFunc(all, func(a, b incident) int { return cmp.Compare(a.at, b.at) })
	return all
}

// panickingNodesMax is the number of nodes whose panics an explanation describes.
const panickingNodesMax = 2

// panics returns the first panic of each node that an explanation names, with the restarts on that node. If none of
// these nodes had a panic, it returns the first panic of the run.
func (d *diagnosis) panics(explanation string) (all []incident) {
	if d.Run == nil {
		return nil
	}
	panics, err := d.Run.Panics()
	if err != nil || len(panics) == 0 {
		return nil
	}
	var chosen []trace.Failure
	for _, word := range strings.Fields(explanation) {
		onNode := func(f trace.Failure) bool { return f.Node == strings.TrimRight(word, ".,:;") }
		if i := slices.IndexFunc(panics, onNode); i >= 0 && panics[i].At <= d.Symptom.At && !slices.ContainsFunc(chosen, onNode) {
			chosen = append(chosen, panics[i])
		}
	}
	if chosen == nil {
		chosen = panics[:1]
	}
	for _, f := range chosen[:min(len(chosen), panickingNodesMax)] {
		text := strings.TrimSuffix(f.String(), ".")
		all = append(all, incident{at: f.At, text: text + "." + d.restarts(f.Node), mentions: []string{text}})
	}
	return all
}

// restartsShown is the number of restarted actors that an explanation names for one node.
const restartsShown = 3

// restarts returns a sentence about the actors of a node that restarted before the failure became visible, or "" if the
// trace has no such records. Supervisors come first, because their restarts discard the most state.
func (d *diagnosis) restarts(node string) string {
	var paths []string
	times := make(map[string][]time.Duration)
	_, err := d.Run.Records(func(e *trace.Record) error {
		if e.Kind == trace.Restart && e.Node == node && e.At <= d.Symptom.At {
			if times[e.Actor] == nil {
				paths = append(paths, e.Actor)
			}
			times[e.Actor] = append(times[e.Actor], e.At)
		}
		return nil
	})
	if err != nil || paths == nil {
		return ""
	}
	slices.SortStableFunc(paths, func(a, b string) int { return cmp.Compare(strings.Count(a, "/"), strings.Count(b, "/")) })
	var parts []string
	for _, path := range paths[:min(len(paths), restartsShown)] {
		part := fmt.Sprintf("%s at %s", path, report.Seconds(times[path][0]))
		if n := len(times[path]); n > 1 {
			part += fmt.Sprintf(" (%d times)", n)
		}
		parts = append(parts, part)
	}
	return fmt.Sprintf(" Restarts on %s discarded the state of %s.", node, listed(parts))
}

// stoppedBesides returns the other nodes that stopped in the same way before the failure became visible, except
// those whose stop an explanation already describes.
func (d *diagnosis) stoppedBesides(first *claim.Stop, explanation string) (others []string) {
	for _, s := range d.Stops {
		if s.Exited == first.Exited && s.Node != first.Node && s.At <= d.Symptom.At && !slices.Contains(others, s.Node) &&
			!strings.Contains(explanation, s.Text) {
			others = append(others, s.Node)
		}
	}
	return others
}

// failedRequests explains the first operation of a kind that never succeeded, if there is such a kind.
func (d *diagnosis) failedRequests() (i incident, found bool) {
	if d.out.Results.Stats.Valid != checker.Invalid {
		return incident{}, false
	}
	failure, ops := firstUnsuccessful(d.out)
	if len(ops) == 0 {
		return incident{}, false
	}
	own := d.about(failure, ops)
	return incident{at: own.Symptom.At, text: own.text(own.cause()), mentions: []string{failure}}, true
}

// about returns the diagnosis of another failure in the same run. ops are the indices of the operations that show it.
func (d *diagnosis) about(failure string, ops []int) *diagnosis {
	own := &diagnosis{Checker: &claim.Checker{Recording: d.Recording}, out: d.out, failure: failure}
	own.lookUp(ops)
	return own
}
