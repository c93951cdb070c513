// Package series computes the charts of a run's state over time, from the facts in its trace and from its history.
//
// The shape of a topic's facts selects its chart, so the package knows no service. Times are in µs since the start of
// the run.
//
// "eddy help views" (cli/help/topics/views.txt) has the rules of the charts. Change that page together with the code.
package series

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"eddy/actor"
	"eddy/internal/actorkit/describe"
	"eddy/internal/base/jsontext"
	"eddy/internal/show/picture"
	"eddy/internal/stored/model"
	"eddy/internal/workloadkit/faults"
	"eddy/trace"
	"eddy/workload/report"
)

const (
	topicsMax = 40        // a program that puts variable text into About would have a topic for each fact
	factsMax  = 2_000_000 // each takes about 100 bytes
	rowsMax   = 200
)

// Facts collects the facts of a run. The zero value is ready to use.
type Facts struct {
	topics  []*topic
	starts  map[string][]time.Duration // by node, the times at which it received init
	ends    map[string][]fact          // by node, the stops and restarts of its actors
	durable bool                       // the nodes have journals
	count   int
	last    int64  // time of the latest fact
	omitted string // describes the limit that was reached, if any
}

// shape classifies a topic by the fields that its facts use. It selects the topic's chart.
type shape int

const (
	shapeItem shape = iota
	shapeValue
	shapeDecision
	shapeLink
	shapeEvent
)

// topic holds the facts that one chart shows.
type topic struct {
	name   string
	shape  shape
	byNode map[string][]fact
}

// fact is a state record, or the beginning or end of an incarnation.
type fact struct {
	at          int64
	actor       string
	about       string
	peer        string
	first, last int64
	inFlight    int    // for a fact about a link, if the link counts its items
	old, value  string // old is set only in a decision
	retry       bool
	life        life
}

type life uint8

const (
	running life = iota
	started
	killed
	actorEnded // one actor has stopped, or has restarted without its state
)

// Add takes the next record or log line of the run, and keeps it if it is a fact.
func (f *Facts) Add(e *trace.Record) {
	at := e.At.Microseconds()
	if e.Actor == trace.Stdin { // A fact of stdin is only inferred from a message.
		if e.Kind == trace.Receive && e.Type == "init" {
			if f.starts == nil {
				f.starts = make(map[string][]time.Duration)
			}
			f.starts[e.Node] = append(f.starts[e.Node], e.At)
		}
		return
	}

	f.durable = f.durable || e.Actor == "journal"
	if (e.Kind == trace.Restart || e.Kind == string(actor.RecordStop)) && f.count < factsMax {
		if f.ends == nil {
			f.ends = make(map[string][]fact)
		}
		f.ends[e.Node] = append(f.ends[e.Node], fact{at: at, actor: e.Actor, life: actorEnded})
	}

	isLogLine := e.Level != "" && e.Type != describe.DecisionType
	if e.About == "" || e.About == actor.FactHas || isLogLine {
		return
	}
	if f.count == factsMax {
		f.omitted = fmt.Sprintf("Facts after %s are not drawn, because there are more than %s.",
			seconds(f.last), report.Grouped(factsMax))
		return
	}
	f.addFact(e)
}

// addFact adds the fact in a record to its topic, unless that would exceed topicsMax.
func (f *Facts) addFact(e *trace.Record) {
	one := fact{
		at:    e.At.Microseconds(),
		actor: e.Actor,
		about: e.About,
		peer:  e.Peer,
		first: e.First,
		last:  e.Last,
		retry: e.Kind == trace.Retry,
		value: jsontext.Unescape(e.Value),

		inFlight: e.Count,
	}
	name, shape := classify(e, &one)

	i := slices.IndexFunc(f.topics, func(t *topic) bool { return t.name == name && t.shape == shape })
	if i < 0 {
		i = len(f.topics)
		if i == topicsMax {
			f.omitted = fmt.Sprintf("Only the first %d topics are drawn. "+
				"Put variable text into a fact's Value, not into About.", topicsMax)
			return
		}
		f.topics = append(f.topics, &topic{name, shape, make(map[string][]fact)})
	}

	f.topics[i].byNode[e.Node] = append(f.topics[i].byNode[e.Node], one)
	f.count++
	f.last = one.at
}

// Empty reports whether no fact has been added.
func (f *Facts) Empty() bool { return f.count == 0 }

// valueTopic is the topic of the values that nodes learn.
const valueTopic = "value"

// classify returns the topic of a record. For a decision, it sets the old and the new value of one.
func classify(e *trace.Record, one *fact) (name string, s shape) {
	sendsRange := e.About == actor.FactSent && e.First > 0
	aboutLink := sendsRange || e.About == actor.FactAcked || e.About == actor.FactForgot ||
		e.About == describe.AboutInFlight

	switch {
	case e.Type == describe.DecisionType:
		var found bool
		one.old, one.value, found = strings.Cut(one.value, describe.Arrow)
		if !found {
			one.old, _ = jsontext.Text(jsontext.Field(e.Raw, "old"))
			one.value, _ = jsontext.Text(jsontext.Field(e.Raw, "new"))
		}
		if e.About == "back" {
			return "suspected", shapeDecision
		}
		return e.About, shapeDecision
	case e.Peer != "" && aboutLink:
		return "", shapeLink
	case e.Kind != trace.State:
		return e.Kind + ": " + e.About, shapeEvent
	case e.About == actor.FactLearned:
		return valueTopic, shapeItem
	case e.About == "+txn" && one.value == "": // In earlier releases, only the origin of a transaction recorded it.
		return e.About, shapeEvent
	case len(e.About) > 1 && e.About[0] == '+':
		return e.About[1:], shapeItem
	case strings.HasPrefix(e.About, "State") && strings.HasPrefix(one.value, "in term "): // Raft's role is in About.
		one.value = strings.ToLower(strings.TrimPrefix(e.About, "State"))
		return "role", shapeValue
	}
	return e.About, shapeValue
}

// Input is what the charts need to know about a run, apart from its facts.
type Input struct {
	Operations []model.Operation
	Faults     faults.List
	Stops      map[string][]time.Duration // by node, the times at which it was killed or exited
	Values     *model.Items               // nil if they are to be taken from the facts
	Activity   *Activity                  // may be nil
	// Partial is the reason why the trace is missing facts, if it is. Items, links and events cannot be counted then.
	Partial  string
	From, To time.Duration // the time to draw
	IsPart   bool          // From and To cover only a part of the run
	IsPrefix bool          // the files end before the run did
}

// builder makes the charts of a run.
type builder struct {
	Input
	nodes     []string
	outages   [][]model.Outage   // by the index of a node
	completed []*model.Operation // in the order in which they ended
	ends      map[string][]fact
	calm      []period // the periods without faults that follow a fault
	end       int64
	// lastUpdate is the time of the last successful operation that was not a read.
	lastUpdate int64
}

// Charts returns the charts of a run, beginning with those that are most informative about its service.
func (f *Facts) Charts(run Input) []picture.Chart {
	b := newBuilder(f, run)
	acknowledged := b.acknowledgedSum()

	var main, own, links, suspicions, rest []picture.Chart
	hasSum := false
	for _, t := range f.topics {
		switch {
		case t.shape == shapeDecision && b.namesNodes(t):
			main = append(main, b.band(t))
		case t.shape == shapeDecision && t.name == "suspected":
			suspicions = append(suspicions, b.band(t))
		case t.shape == shapeDecision && t.name == "route":
			rest = append(rest, b.band(f.withHubs(t)))
		case t.shape == shapeDecision:
			rest = append(rest, b.band(t))
		case t.isSum() && len(acknowledged.At) > 0:
			main = slices.Insert(main, 0, b.sums("sum", b.numberRows(t), acknowledged)...)
			hasSum = true
		case t.shape == shapeValue && t.isNumeric():
			own = append(own, b.number(t))
		case t.shape == shapeValue && t.isState():
			own = append(own, b.band(t))
		case run.Partial != "":
			f.omitted = "Items, links and events are not counted, because " + run.Partial + "."
		case t.shape == shapeItem:
			main = slices.Insert(main, 0, b.items(t, f.durable))
		case t.shape == shapeLink:
			links = append(links, b.links(t))
		case t.name == "timeout: silent":
			rest = append(rest, b.count(t, "calls to nodes and stores that have timed out"))
		default:
			rest = append(rest, b.count(t, t.name+": times recorded"))
		}
	}

	reads := b.reads(acknowledged, !hasSum)
	if len(main) == 0 || main[0].Kind == picture.Bands {
		main = append(reads, main...)
		reads = nil
	}
	failures := []picture.Chart{b.failures()}
	load := []picture.Chart{b.Activity.chart(b.end), b.latencies()}

	var all []picture.Chart
	for _, c := range slices.Concat(main, failures, own, links, suspicions, load, reads, rest) {
		b.fit(&c)
		if len(c.Rows) > 0 {
			all = append(all, c)
		}
	}
	if f.omitted != "" {
		all = slices.Insert(all, 0, picture.Chart{Kind: picture.Bands, Title: "Incomplete", Note: f.omitted})
	}
	return all
}

// isSum reports whether the topic holds each node's value of a counter.
func (t *topic) isSum() bool {
	return t.shape == shapeValue && t.name == "sum" && t.isNumeric() && !t.isShared()
}

func newBuilder(f *Facts, run Input) *builder {
	b := &builder{Input: run, ends: f.ends, end: run.To.Microseconds(), calm: calmPeriods(run.Faults)}

	nodes := make(map[string]bool)
	for node := range f.starts {
		nodes[node] = true
	}
	for _, t := range f.topics {
		for node := range t.byNode {
			nodes[node] = true
		}
	}

	b.nodes = slices.SortedFunc(maps.Keys(nodes), trace.CompareNames)
	for _, node := range b.nodes {
		b.outages = append(b.outages, model.Outages(f.starts[node], run.Stops[node]))
	}

	for i := range run.Operations {
		if op := &run.Operations[i]; op.Completion != nil {
			b.completed = append(b.completed, op)
		}
	}
	slices.SortFunc(b.completed, func(x, y *model.Operation) int { return x.Last - y.Last })

	for _, op := range b.completed {
		succeeded := op.Outcome == model.OK && !op.Final
		if succeeded && !slices.Contains([]string{"read", "poll", "assign"}, op.Invocation.F) {
			b.lastUpdate = op.Ended.Microseconds()
		}
	}
	return b
}

// timeline returns a node's facts about a topic, with its restarts and kills, in the order of time.
func (b *builder) timeline(t *topic, node string) []fact {
	all := slices.Clone(t.byNode[node])
	for _, o := range b.outages[slices.Index(b.nodes, node)] {
		if o.Down < o.Up {
			all = append(all, fact{at: o.Down.Microseconds(), life: killed})
		}
		if o.Up != model.Forever {
			all = append(all, fact{at: o.Up.Microseconds(), life: started})
		}
	}

	rank := [...]int{started: 0, running: 1, killed: 2}
	slices.SortStableFunc(all, func(x, y fact) int {
		return cmp.Or(cmp.Compare(x.at, y.at), rank[x.life]-rank[y.life])
	})
	return all
}

// any reports whether a fact of the topic satisfies a condition.
func (t *topic) any(condition func(fact) bool) bool {
	for _, facts := range t.byNode {
		if slices.ContainsFunc(facts, condition) {
			return true
		}
	}
	return false
}

func seconds(at int64) string { return fmt.Sprintf("%.3f s", float64(at)/1e6) }
