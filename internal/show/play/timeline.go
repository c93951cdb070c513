package play

import (
	"cmp"
	"slices"
	"time"

	"eddy/internal/base/jsontext"
	"eddy/internal/base/setting"
	"eddy/internal/cluster"
	"eddy/internal/cluster/network"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/trace"
	"eddy/workload"
	"eddy/workload/checker"
	"eddy/workload/history"
)

// messagesMax is the maximum number of messages in one reply.
const messagesMax = 200_000

// runMessagesMax is the maximum number of messages in a run, since all of them
// are kept in memory.
const runMessagesMax = 4_000_000

const nodesMax = 2_000

// valueMax is the length to which an operation's value is truncated in a
// [Film].
const valueMax = 80

// cutsMax limits the number of link changes in a [Film]. A partition of
// thousands of nodes changes millions of links.
const cutsMax = 20_000

// recordedRun is a completed run together with a record of everything that
// happened in it.
type recordedRun struct {
	simulation sim.Simulation
	outcome    testbench.Outcome
	timeline   Film
	bodies     map[int64][]byte
	failure    Cause             // progress of the search for the failure's cause
	trace      *trace.Run        // nil until first needed
	cause      map[int64]int64   // maps a message to the message that caused it; nil until first needed
	effects    map[int64][]int64 // the inverse of cause
}

// cachedRun is a cache entry for a run, keyed by the run's command line.
type cachedRun struct {
	key string
	run *recordedRun
}

// runsCached is the number of runs in the cache. It allows for the displayed
// run and for its variants as the user adds and undoes actions.
const runsCached = 4

// run returns the request's run from the cache, or simulates it.
func (b *Bench) run(r *Request) (*recordedRun, error) {
	key := cacheKey(r.arguments())
	for i, cached := range b.runs {
		if cached.key == key {
			copy(b.runs[1:i+1], b.runs[:i])
			b.runs[0] = cached
			return cached.run, nil
		}
	}

	s, err := b.simulation(r)
	if err != nil {
		return nil, err
	}
	if err := CheckSize(&s.Options); err != nil {
		return nil, err
	}
	made, err := record(s)
	if err != nil {
		return nil, err
	}

	b.runs = append([]cachedRun{{key, made}}, b.runs[:min(len(b.runs), runsCached-1)]...)
	return made, nil
}

// CheckSize returns an error if a run is certain to be too large to play.
func CheckSize(o *testbench.Options) error {
	nodes := len(o.Nodes())
	operations := o.Rate * o.TimeLimit.Seconds()

	switch {
	case nodes > nodesMax:
		return setting.Errorf("%d nodes are too many to play: choose a {node-count} of at most %d", nodes, nodesMax)
	case nodes > 1 && operations*float64(nodes) > runMessagesMax:
		return setting.Errorf("%.0f operations among %d nodes produce more than %d messages, "+
			"which are too many to play: choose a lower {rate}, {time-limit} or {node-count}",
			operations, nodes, runMessagesMax)
	}
	return nil
}

func (b *Bench) timeline(r *Request) (any, error) {
	made, err := b.run(r)
	if err != nil {
		return nil, err
	}
	return made.part(r), nil
}

func (made *recordedRun) part(r *Request) Film {
	timeline := made.timeline
	to := cmp.Or(r.To, timeline.End)

	some := []MessageRow{}
	for _, m := range timeline.Messages {
		arrivedEarlier := m[colArrives] >= 0 && m[colArrives] < r.From
		switch {
		case arrivedEarlier || m[colSent] > to:
		case len(some) < messagesMax:
			some = append(some, m)
		default:
			timeline.Left++
		}
	}
	timeline.Messages = some
	return timeline
}

func record(s sim.Simulation) (*recordedRun, error) {
	made := &recordedRun{simulation: s, bodies: make(map[int64][]byte)}
	recorder := newRecorder(made)
	config := s.Config(nil)
	config.Recorder = recorder

	session, err := sim.Begin(s.Options, config)
	if err != nil {
		return nil, err
	}
	defer session.Close()

	recorder.watch(session)
	for session.Step() {
		recorder.watch(session)
		if len(made.timeline.Messages) > runMessagesMax {
			return nil, setting.Errorf("the run has more than %d messages by %v: "+
				"choose a lower {rate}, {node-count} or {time-limit}",
				runMessagesMax, session.Now().Truncate(time.Millisecond))
		}
	}

	run, err := session.Run()
	if err != nil {
		return nil, err
	}
	made.outcome = testbench.Check(s.Options, run, config.Meta)
	if made.outcome.Err != nil {
		return nil, made.outcome.Err
	}

	recorder.finish(run)
	made.explain()
	made.conclude()
	made.timeline.Idle = append([]string{}, run.Ineffective...)
	made.timeline.Command = s.Command()
	return made, nil
}

// conclude adds the verdict and chooses the time at which playback starts. That
// is the time of the operation that proves a failure or, failing that, of the
// first lost message between nodes, or else of the first one with any latency.
func (made *recordedRun) conclude() {
	timeline := &made.timeline
	timeline.Verdict = verdictOf(&made.outcome)
	if made.outcome.Results.Verdict() == checker.Invalid {
		timeline.Opens = int64(wrongFrom(made.outcome.Results))
	}

	for _, lost := range []bool{true, false} {
		nodes := int64(len(timeline.Nodes))
		i := slices.IndexFunc(timeline.Messages, func(m MessageRow) bool {
			betweenNodes := m[colSrc] < nodes && m[colDest] < nodes
			return betweenNodes && m[colArrives] != m[colSent] && (m[colLost] >= 0 || !lost)
		})
		if timeline.Opens == 0 && i >= 0 {
			timeline.Opens = timeline.Messages[i][colSent]
		}
	}
}

// recorder builds the [Film] of a run. It acts as the run's
// [testbench.Recorder], and also reads the state of nodes and links after each
// step that changes it.
type recorder struct {
	testbench.Discard // ignores operations, which are read from the history after the run

	run      *recordedRun
	timeline *Film
	indices  map[string]int64
	types    map[string]int64
	why      map[string]int64
	inFlight map[int64]int // maps a message's ID to its row
	changes  int           // the session's change count at the last call to watch
	states   []string
	ahead    []time.Duration
	cut      map[[2]int]bool
}

func newRecorder(made *recordedRun) *recorder {
	c := &recorder{
		run:      made,
		timeline: &made.timeline,
		indices:  make(map[string]int64),
		types:    make(map[string]int64),
		why:      make(map[string]int64),
		inFlight: make(map[int64]int),
		changes:  -1,
		cut:      make(map[[2]int]bool),
	}
	*c.timeline = Film{
		Nodes:    made.simulation.Options.Nodes(),
		Ends:     []string{},
		Types:    []string{},
		Lost:     []string{},
		Cuts:     [][4]int64{},
		Messages: []MessageRow{},
		States:   []State{},
		Ops:      []Operation{},
	}

	for i, id := range c.timeline.Nodes {
		c.indices[id] = int64(i)
		c.states = append(c.states, cluster.NodeRunning)
	}
	c.ahead = make([]time.Duration, len(c.timeline.Nodes))
	return c
}

// index returns the position of name in list, offset by before. It appends name
// if it is new.
func index(positions map[string]int64, list *[]string, before int, name string) int64 {
	i, known := positions[name]
	if !known {
		i = int64(before + len(*list))
		positions[name] = i
		*list = append(*list, name)
	}
	return i
}

func (c *recorder) indexOf(id string) int64 {
	return index(c.indices, &c.timeline.Ends, len(c.timeline.Nodes), id)
}

func (c *recorder) Sent(at time.Duration, m *network.Message) {
	c.inFlight[m.ID] = len(c.timeline.Messages)
	c.run.bodies[m.ID] = m.Body

	typ := workload.ParseReply(m.Body).Type
	c.timeline.Messages = append(c.timeline.Messages, MessageRow{
		colID:      m.ID,
		colSrc:     c.indexOf(m.Src),
		colDest:    c.indexOf(m.Dest),
		colSent:    int64(at),
		colArrives: -1,
		colType:    index(c.types, &c.timeline.Types, 0, typ),
		colLost:    -1,
	})
}

func (c *recorder) Received(at time.Duration, m *network.Message) { c.arrived(at, m, -1) }

func (c *recorder) Lost(at time.Duration, m *network.Message, why string) {
	c.arrived(at, m, index(c.why, &c.timeline.Lost, 0, why))
}

// arrived completes the row of a message. A copy that arrives later gets its own row.
func (c *recorder) arrived(at time.Duration, m *network.Message, lost int64) {
	row := c.inFlight[m.ID]
	if c.timeline.Messages[row][colArrives] >= 0 {
		copied := c.timeline.Messages[row]
		row = len(c.timeline.Messages)
		c.timeline.Messages = append(c.timeline.Messages, copied)
	}

	c.timeline.Messages[row][colArrives] = int64(at)
	c.timeline.Messages[row][colLost] = lost
}

// watch records any changes that the last step made to nodes, clocks and links.
func (c *recorder) watch(s *sim.Session) {
	if s.Changes() == c.changes {
		return
	}

	c.changes = s.Changes()
	at := int64(s.Now())
	for i := range c.states {
		if now := s.Runner().NodeState(i); now != c.states[i] {
			c.states[i] = now
			c.timeline.States = append(c.timeline.States, State{At: at, Node: i, State: now})
		}
		if ahead := s.Ahead(i); ahead != c.ahead[i] {
			c.ahead[i] = ahead
			c.timeline.States = append(c.timeline.States, State{At: at, Node: i, State: "skewed", Extra: int64(ahead)})
		}
	}

	if s.Runner().Status().Cuts != 0 || len(c.cut) > 0 {
		c.watchLinks(s, at)
	}
}

// watchLinks records the links that have been cut or healed since the last call.
func (c *recorder) watchLinks(s *sim.Session, at int64) {
	for from := range c.states {
		for to := range c.states {
			link := [2]int{from, to}
			now := from != to && s.Runner().IsCut(from, to)
			if now == c.cut[link] || len(c.timeline.Cuts) >= cutsMax {
				continue
			}

			var state int64 // 1 for cut, 0 for healed
			if now {
				state = 1
				c.cut[link] = true
			} else {
				delete(c.cut, link)
			}
			c.timeline.Cuts = append(c.timeline.Cuts, [4]int64{at, int64(from), int64(to), state})
		}
	}
}

// finish adds the run's operations once the run is over.
func (c *recorder) finish(run testbench.Run) {
	c.timeline.End = int64(run.Elapsed)
	slices.SortStableFunc(c.timeline.Messages, func(a, b MessageRow) int { return cmp.Compare(a[colID], b[colID]) })

	// A history that cannot be paired is still worth showing. All its operations then appear as unfinished.
	pairs, err := run.History.Pair()
	nodeOf := c.run.simulation.Options.NodeOf()
	for i, op := range run.History {
		if op.Type != history.Invoke || op.Process == history.Nemesis {
			continue
		}

		shown := Operation{
			Process: op.Process,
			Node:    int(c.indices[nodeOf(op.Process)]),
			F:       op.F,
			Value:   jsontext.Abbreviate(op.Value, valueMax),
			Invoked: int64(op.Time),
			Done:    -1,
			End:     history.Info.String(),
		}
		if err == nil {
			if j, ended := pairs.Of(i); ended {
				done := run.History[j]
				shown.Done = int64(done.Time)
				shown.End = done.Type.String()
				if value := done.Whole(); done.Type == history.OK && len(value) > 0 {
					shown.Value = jsontext.Abbreviate(value, valueMax)
				}
			}
		}
		c.timeline.Ops = append(c.timeline.Ops, shown)
	}
}
