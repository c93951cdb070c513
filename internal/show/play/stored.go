package play

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"eddy/internal/base/prose"
	"eddy/internal/cluster"
	"eddy/internal/cluster/network"
	"eddy/internal/stored/model"
	"eddy/internal/workloadkit/faults"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/trace"
	"eddy/workload/checker"
	"eddy/workload/history"
)

// Stored is a run that cannot be reproduced, such as a run of real processes.
// The page can show only what is in the run's files.
type Stored struct {
	Recordings Recordings // nil if the run has none

	name string
	run  *recordedRun
	log  *storedLog // the log that was shown last; nil if there is none
}

// Recordings provides the states of a live run's actors.
type Recordings interface {
	// Actors returns the state of a node's actors at the given time in the run.
	Actors(node string, at time.Duration) ([]ActorView, error)
}

// OpenStored reads the files of a run. name identifies the run in the page's
// URL. If the run has no messages.jsonl, the page shows only its operations,
// faults and logs.
func OpenStored(name, dir string, o testbench.Options, results checker.Results) (*Stored, error) {
	m := model.Open(dir)
	files := m.Files()
	h := m.History()
	if err := cmp.Or(m.Err(), m.Damage()); err != nil {
		return nil, err
	}

	run := &recordedRun{simulation: sim.Simulation{Options: o}, bodies: make(map[int64][]byte), trace: files}
	run.outcome.History = h
	run.outcome.Results = results
	c := newRecorder(run)
	run.timeline.Idle = []string{}
	if files.Messages == "" {
		run.timeline.Idle = append(run.timeline.Idle,
			"This run has no messages.jsonl: only its operations, faults and logs are shown.")
	}

	var end time.Duration
	err := files.EachMessage(func(m *trace.Message) error {
		end = m.At
		at := max(0, m.At) // Maelstrom sets nodes up before the run begins.
		sent := &network.Message{ID: m.ID, Src: m.Src, Dest: m.Dest, Body: bytes.Clone(m.Body)}
		switch _, known := c.inFlight[m.ID]; {
		case m.Kind == trace.MessageSent && len(run.timeline.Messages) >= runMessagesMax:
			return fmt.Errorf("%s has more than %d messages, too many to play back", dir, runMessagesMax)
		case m.Kind == trace.MessageSent:
			c.Sent(at, sent)
		case !known: // The journal was sampled and has no record of the send.
		case m.Kind == trace.MessageReceived:
			c.Received(at, sent)
		case m.Kind == trace.MessageLost:
			c.Lost(at, sent, m.Why)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}

	if len(h) > 0 {
		end = max(end, h[len(h)-1].Time)
	}
	c.addFaults(h)
	c.finish(testbench.Run{History: h, Elapsed: end})
	run.conclude()
	return &Stored{name: name, run: run}, nil
}

// Start returns the scene with which the page opens the stored run.
func (s *Stored) Start() Start {
	return Start{Scene: Scene{Version: Version, Workload: s.run.simulation.Options.Workload, Run: s.name}}
}

// addFaults records what the nemesis did to nodes and links.
func (c *recorder) addFaults(h history.History) {
	states := map[string]string{
		faults.Kill:   cluster.NodeDown,
		faults.Retire: cluster.NodeDown,
		faults.Pause:  cluster.NodePaused,
	}
	cuts := make(map[[2]int]int) // for each link, the number of partitions that cut it

	for _, e := range h.Faults().Events() {
		state := states[e.Fault.Kind]
		change := 1
		if e.Ends {
			state = cluster.NodeRunning
			change = -1
		}

		for from, node := range c.timeline.Nodes {
			if states[e.Fault.Kind] != "" && e.Fault.Touches(node) {
				c.timeline.States = append(c.timeline.States, State{At: int64(e.At), Node: from, State: state})
			}
			if e.Fault.Kind != faults.Partition {
				continue
			}

			for to, peer := range c.timeline.Nodes {
				link := [2]int{from, to}
				omitted := cuts[link] == 0 && (e.Ends || len(c.timeline.Cuts) >= cutsMax)
				if omitted || !e.Fault.Cuts(node, peer) {
					continue
				}
				cuts[link] += change
				isCut := min(cuts[link], 1)
				c.timeline.Cuts = append(c.timeline.Cuts, [4]int64{int64(e.At), int64(from), int64(to), int64(isCut)})
			}
		}
	}
}

var errOnlyShown = errors.New("this run cannot be reproduced, changed or searched, " +
	"because it used real processes or a different version of the simulator: create a run with eddy sim")

// stored handles a request about the stored run in b.Stored.
func (b *Bench) stored(r *Request) (any, error) {
	switch s := b.Stored; {
	case s == nil || r.Scene.Run != s.name:
		return nil, fmt.Errorf("the run %q is not the one that this eddy play shows: restart eddy play with that run",
			r.Scene.Run)
	case r.Actions != "":
		return nil, errOnlyShown
	case r.Do == DoFilm:
		return s.run.part(r), nil
	case r.Do == DoMessage:
		return s.run.message(r.ID)
	case r.Do == DoVerdict && r.At == nil && r.Lesson == "":
		return s.run.timeline.Verdict, nil
	case r.Do == DoLook && r.At != nil:
		return s.look(r.Node, *r.At)
	}
	return nil, errOnlyShown
}

// look returns what the run's files show about a node at the given time: its
// state and its log.
func (s *Stored) look(node string, at int64) (any, error) {
	i := slices.Index(s.run.timeline.Nodes, node)
	if i < 0 {
		return nil, fmt.Errorf("unknown node %q%s", node, prose.Suggest(node, s.run.timeline.Nodes))
	}

	view := NodeView{At: at, State: cluster.NodeRunning, Actors: []ActorView{}, Program: true}
	for _, state := range s.run.timeline.States {
		if state.Node == i && state.At <= at {
			view.State = state.State
		}
	}

	if s.Recordings != nil && view.State != cluster.NodeDown {
		actors, err := s.Recordings.Actors(node, time.Duration(at))
		if err != nil {
			actors = []ActorView{{Name: "no states", View: err.Error()}}
		}
		view.Actors = append(view.Actors, actors...)
		view.Program = false
	}

	if s.log == nil || s.log.node != node {
		s.log = readLog(s.run.trace, node, s.run.timeline.End)
	}
	view.Log = s.log.upTo(at)
	view.LogNote = s.log.note
	return view, nil
}
