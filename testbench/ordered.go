package testbench

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"eddy/internal/actorkit/orders"
	"eddy/internal/base/jsontext"
	"eddy/internal/base/saturate"
	"eddy/internal/cluster"
	"eddy/internal/cluster/action"
	"eddy/internal/cluster/nemesis"
	"eddy/internal/cluster/network"
	"eddy/workload"
)

// In an ordered run, messages have no latency. Whenever the nodes are idle, the next step is chosen from the set of
// possible steps. This makes it possible to enumerate all runs within small bounds, and to reproduce a run from its
// list of choices.
//
// One operation completes before the first choice is made, which lets a cluster elect a leader. No choices are made
// after the time limit; from then on, messages arrive in the order in which they were sent.

// Order lists the choices of an ordered run. Each element is the index of the choice to make at one step. Beyond the
// end of the list, the index is 0.
type Order []int

// String formats the order as a flag value, such as 0.2.1.
func (o Order) String() string {
	texts := make([]string, len(o))
	for i, index := range o {
		texts[i] = strconv.Itoa(index)
	}
	return strings.Join(texts, ".")
}

// Trimmed returns the order without its trailing zeros.
func (o Order) Trimmed() Order {
	for len(o) > 0 && o[len(o)-1] == 0 {
		o = o[:len(o)-1]
	}
	return o
}

// ParseOrder parses the result of [Order.String].
func ParseOrder(text string) (Order, error) {
	var o Order
	for field := range strings.SplitSeq(text, ".") {
		index, err := strconv.Atoi(field)
		if err != nil || index < 0 {
			return nil, fmt.Errorf("%q is not a valid order: expected numbers separated by dots, such as 0.2.1", text)
		}
		o = append(o, index)
	}
	return o, nil
}

// Step is the kind of a [Choice].
type Step int

// These are the kinds of steps. [Choice.Compare] sorts losses and duplications first; see package search.
const (
	StepLose Step = iota
	StepCopy
	StepDeliver
	StepBegin // starts the next operation
	StepRest  // waits for the next timer while no message is in flight
	StepWait  // waits for the next timer while messages are in flight
	StepKill  // kills a node and restarts it
	StepActor // a step of an actor; offered only with [Options.Stalls]
)

// A Choice is a possible next step of an ordered run, such as the delivery of a message.
type Choice struct {
	Step   Step
	Src    string // sender of the message, or the path of the actor
	Dest   string // receiver of the message, or the node of an operation, a kill or an actor
	Number int    // 1-based number of the message on its link, the number of the operation, or an ID of the actor
	Copy   int    // which duplicate of the message this is; 0 for the original
	What   string // message type, or a description of the operation

	// Touches is a bit set of the state that the step reads or writes: one bit for each node or service, and one for
	// the history. Steps with disjoint sets commute.
	Touches uint64
	// At is the number of steps that the run has taken so far. Since is the value that At had when this choice first
	// became available.
	At, Since int

	message int64
}

// String describes the step.
func (c *Choice) String() string {
	message := fmt.Sprintf("%s receives %s from %s", c.Dest, c.What, c.Src)
	switch c.Step {
	case StepLose:
		return fmt.Sprintf("%s from %s to %s is lost", c.What, c.Src, c.Dest)
	case StepCopy:
		return fmt.Sprintf("%s from %s to %s is duplicated", c.What, c.Src, c.Dest)
	case StepBegin:
		return fmt.Sprintf("a client sends %s to %s", c.What, c.Dest)
	case StepRest, StepWait:
		return "time passes"
	case StepKill:
		return c.Dest + " is killed and restarted"
	case StepActor:
		return c.Dest + " " + c.Src + " " + c.What
	}
	if c.Copy > 0 {
		return message + " again"
	}
	return message
}

// Fault reports whether the step requires a network or node fault.
func (c *Choice) Fault() bool {
	return c.Step != StepDeliver && c.Step != StepBegin && c.Step != StepRest && c.Step != StepActor
}

// Compare compares c and d for sorting. The result does not depend on the step at which they are offered.
func (c *Choice) Compare(d *Choice) int {
	differences := []int{
		int(c.Step) - int(d.Step),
		strings.Compare(c.Dest, d.Dest),
		strings.Compare(c.Src, d.Src),
		c.Number - d.Number,
		c.Copy - d.Copy,
	}
	for _, different := range differences {
		if different != 0 {
			return different
		}
	}
	return 0
}

// restMax limits how long a rest or wait step lasts. Without it, nodes that have no timers would rest until the end
// of the run.
const restMax = 500 * time.Millisecond

// These constants define the bits of [Choice.Touches] that do not belong to an individual node.
const (
	touchesHistory uint64 = 1 << 63
	touchesAll            = ^uint64(0)
	endpointsMax          = 62 // maximum number of nodes and services in an ordered run
)

// ordered finds the possible steps of an ordered run and performs the chosen ones.
type ordered struct {
	clock   Clock
	options *Options
	hold    *network.Hold // nil unless the run is ordered
	cluster *cluster.Cluster
	workers *workers
	entries *entries
	hands   *action.Hands
	burst   int            // number of consecutive operations that prefer the same node; 0 without bursts
	search  *orders.Search // may be nil
	depths  []int          // depths[n] is the depth of the search when the nth step was taken
	length  int            // length of the history before the current step

	open                      bool // whether the initial operation has completed, so that choices may begin
	begun                     int
	offered                   *offer
	steps                     int
	resting                   bool // a rest is in progress, until restEnds or a count below changes
	heldBefore, historyBefore int  // number of held messages and length of the history when the rest began
	restEnds                  time.Duration
	known                     map[string]int // maps each endpoint to the index of its bit in Choice.Touches
}

// offer is the next operation, which has been generated but not yet started.
type offer struct {
	thread     int
	invocation workload.Invocation
	since      int
}

// Ordered reports whether the run is an ordered run, whose steps are chosen explicitly instead of by timing; see
// [Options.OperationCount].
func (o *Options) Ordered() bool { return o.OperationCount > 0 }

// OrderedFaults returns the faults that an ordered run supports.
func OrderedFaults() []string {
	return []string{nemesis.FaultLoss, nemesis.FaultDuplicate, nemesis.FaultKill, nemesis.FaultLatency}
}

// stepOrdered is the equivalent of [Runner.stepMain] for an ordered run.
func (c *Runner) stepOrdered() (more bool) {
	now := c.clock.Now()
	s := &c.ordered
	switch {
	case s.begun == 0 && s.offer():
		s.beginOffered()
	case !s.open && s.begun > 0 && c.threads.allFree():
		s.open = true
		c.main.cutoff = saturate.Add(now, c.options.TimeLimit)
		c.wakeAt(c.main.cutoff)
	case s.open && now >= c.main.cutoff:
		return c.leaveMain(now)
	}
	return false
}

// Choices returns the possible next steps of an ordered run; the first is the default. It must be called only while the
// nodes are idle. If there are no choices, time advances to the next timer. open reports whether the run is in the
// phase in which steps are chosen; outside that phase, at most one choice is returned.
func (c *Runner) Choices() (all []Choice, open bool) {
	return c.ordered.choices(c.phase != phaseMain || c.clock.Now() >= c.main.cutoff)
}

// ChoicesWith is like [Runner.Choices], but for a run in which the steps of actors are also chosen. The given
// actor steps come first in the result. The nodes need not be idle, but time advances only if they are. If an actor
// step is chosen, the caller must perform it after calling [Runner.Choose].
func (c *Runner) ChoicesWith(actors []Choice) (all []Choice, open bool) {
	s := &c.ordered
	if len(s.entries.history) > s.length {
		s.search.TouchMask(touchesHistory)
	}

	s.resting = s.resting && len(actors) == 0
	all, open = c.Choices()
	s.length = len(s.entries.history)

	if len(actors) > 0 {
		all = slices.DeleteFunc(all, func(d Choice) bool { return d.Step == StepRest || d.Step == StepWait })
	}
	return append(actors, all...), open
}

// Choose performs a step that [Runner.Choices] returned.
func (c *Runner) Choose(d Choice) { c.ordered.choose(d) }

// offer generates the next operation if none is pending and a worker is free. It reports whether an operation is
// ready to start.
func (s *ordered) offer() bool {
	if s.offered != nil {
		return true
	}
	if s.begun > s.options.OperationCount || s.workers.threads.idle == 0 {
		return false
	}

	thread, inv, err := s.workers.next()
	if err != nil {
		s.cluster.Ending.Fail(err)
		return false
	}

	s.workers.threads.keepNode(thread, s.burst > 0 && s.begun%s.burst != 0)
	s.offered = &offer{thread: thread, invocation: inv, since: s.steps}
	return true
}

func (s *ordered) beginOffered() {
	next := s.offered
	s.offered = nil
	s.begun++
	s.workers.invoke(next.thread, next.invocation)
}

// choices implements [Runner.Choices]. The argument ended is true outside the period in which steps are chosen.
func (s *ordered) choices(ended bool) (all []Choice, open bool) {
	held := s.hold.Messages()
	if !s.open || ended {
		if len(held) > 0 {
			all = append(all, s.delivery(&held[0]))
		}
		return all, false
	}

	s.resting = s.resting && s.restContinues(len(held))
	if s.resting {
		return nil, true
	}

	all = make([]Choice, 0, 3*len(held)+2+len(s.cluster.Nodes)) // includes capacity for losses, duplicates and kills
	for i := range held {
		all = append(all, s.delivery(&held[i]))
	}
	if s.offer() {
		all = append(all, s.beginning())
	}

	switch {
	case len(all) == 0:
		return nil, true
	case len(held) == 0:
		all = append(all, Choice{Step: StepRest, Touches: touchesAll})
	case s.options.hasFault(nemesis.FaultLatency):
		all = append(all, Choice{Step: StepWait, Touches: touchesAll})
	}

	all = s.appendFaults(all, held)
	for i := range all {
		all[i].At = s.steps
	}
	return all, true
}

// restContinues reports whether the current rest has time left and nothing has happened during it, given the number of
// held messages.
func (s *ordered) restContinues(held int) bool {
	return s.clock.Now() < s.restEnds && held == s.heldBefore && len(s.entries.history) == s.historyBefore
}

// beginning returns the choice that starts the offered operation.
func (s *ordered) beginning() Choice {
	node := s.workers.all[s.offered.thread].node
	inv := s.offered.invocation
	return Choice{
		Step:    StepBegin,
		Dest:    node,
		Number:  s.begun,
		Since:   s.offered.since,
		Touches: s.bit(node) | touchesHistory,
		What:    strings.TrimSpace(inv.F + " " + jsontext.Abbreviate(inv.Value, 60)),
	}
}

// appendFaults appends the possible losses, duplications and kills to all, which must begin with the deliveries of the
// held messages.
func (s *ordered) appendFaults(all []Choice, held []network.Held) []Choice {
	for _, d := range all[:len(held)] { // The appends below do not affect the deliveries being iterated over.
		if s.options.hasFault(nemesis.FaultLoss) {
			lost := d
			lost.Step = StepLose
			lost.Touches = 0
			all = append(all, lost)
		}
		if s.options.hasFault(nemesis.FaultDuplicate) && d.Copy == 0 && !copied(held, &d) {
			twice := d
			twice.Step = StepCopy
			twice.Touches = 0
			all = append(all, twice)
		}
	}

	if s.options.hasFault(nemesis.FaultKill) {
		for _, n := range s.cluster.Nodes {
			if n.State == cluster.NodeUp {
				all = append(all, Choice{Step: StepKill, Dest: n.ID, Touches: touchesAll})
			}
		}
	}

	return all
}

func (s *ordered) choose(d Choice) {
	s.steps++
	s.hold.Step = s.steps
	if s.search != nil {
		s.depths = append(s.depths, s.search.Depth())
		s.search.After(s.depths[d.Since])
	}

	switch d.Step {
	case StepDeliver:
		s.hold.Deliver(d.message)
	case StepLose:
		s.hold.Lose(d.message)
	case StepCopy:
		s.hold.Copy(d.message)
	case StepBegin:
		s.beginOffered()
	case StepRest, StepWait:
		s.resting = true
		s.heldBefore = len(s.hold.Messages())
		s.historyBefore = len(s.entries.history)
		s.restEnds = s.clock.Now() + restMax
		s.clock.At(s.restEnds, func() {}) // The clock only advances to scheduled events, so schedule one.
	case StepKill:
		for _, do := range []string{action.DoKill, action.DoRestart} {
			s.hands.Do(action.Action{Do: do, Nodes: []string{d.Dest}})
		}
	}
}

// delivery returns the choice that delivers the held message m. If a client is waiting for the destination node,
// the delivery may complete an operation, so it also touches the history.
func (s *ordered) delivery(m *network.Held) Choice {
	d := Choice{
		Step:    StepDeliver,
		Src:     m.Src,
		Dest:    m.Dest,
		Number:  m.Number,
		Copy:    m.Copy,
		What:    m.What,
		Touches: s.bit(m.Dest),
		Since:   m.Since,
		message: m.ID,
	}

	for i := range s.workers.all {
		if s.workers.all[i].node == m.Dest && !s.workers.threads.isFree(i) {
			d.Touches |= touchesHistory
		}
	}
	return d
}

func (s *ordered) bit(endpoint string) uint64 {
	i, known := s.known[endpoint]
	if !known {
		i = len(s.known)
		s.known[endpoint] = i
	}
	return 1 << (i % endpointsMax)
}

// copied reports whether held contains a duplicate of the message that the given choice delivers.
func copied(held []network.Held, of *Choice) bool {
	return slices.ContainsFunc(held, func(m network.Held) bool {
		return m.Copy > 0 && m.Src == of.Src && m.Dest == of.Dest && m.Number == of.Number
	})
}

// checkOrdered validates the options of an ordered run, using the check function supplied by [Options.Validate].
func (o *Options) checkOrdered(check func(ok bool, name string, value any, allowed string, args ...any)) {
	check(o.Ordered() || len(o.Order) == 0, "order", o.Order,
		"{operations} to be set too, because an order applies only to an ordered run")
	if !o.Ordered() {
		return
	}

	if len(without(o.Nemesis, faultNames())) == 0 {
		timed := without(o.Nemesis, OrderedFaults())
		check(len(timed) == 0, "nemesis", strings.Join(timed, ","),
			"one or more of "+strings.Join(OrderedFaults(), ", ")+" in an ordered run")
	}

	const nodesMax = endpointsMax - 8 // The remaining endpoints are reserved for services.
	check(len(o.Nodes()) <= nodesMax, "node-count", len(o.Nodes()), "at most %d nodes in an ordered run", nodesMax)
}
