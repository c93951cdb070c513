package play

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"eddy/internal/faults"
	"eddy/internal/text/logline"
	"eddy/internal/text/suggest"
	"eddy/testbench"
	"eddy/testbench/cluster"
	"eddy/testbench/cluster/network"
	"eddy/testbench/engine/sim"
	"eddy/testbench/stored"
	"eddy/trace"
	"eddy/workload/checker"
	"eddy/workload/history"
)

// Stored is a run that cannot be reproduced, such as a run of real processes.
// The page can show only what is in the run's files.
type Stored struct {
	Recordings Recordings // nil if the run has none

	name string
	dir  string
	run  *recordedRun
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
	files, err := trace.Open(dir)
	if err != nil {
		return nil, err
	}
	h, err := files.OpsSharing()
	if err != nil {
		return nil, err
	}
	run := &recordedRun{simulation: sim.Simulation{Options: o}, bodies: make(map[int64][]byte), trace: files}
	run.outcome.History, run.outcome.Results = h, results
	c := newRecorder(run)
	run.film.Idle = []string{}
	if files.Messages == "" {
		run.film.Idle = append(run.film.Idle, "This run has no messages.jsonl: only its operations, faults and logs are shown.")
	}
	var end time.Duration
	err = files.EachMessage(func(m *trace.Message) error {
		end = m.At
		at := max(0, m.At) // Maelstrom sets nodes up before the run begins.
		sent := &network.Message{ID: m.ID, Src: m.Src, Dest: m.Dest, Body: bytes.Clone(m.Body)}
		switch _, known := c.underWay[m.ID]; {
		case m.Kind == trace.MessageSent && len(run.film.Messages) >= runMessagesMax:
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
	return &Stored{name: name, dir: dir, run: run}, nil
}

// Start returns the scene with which the page opens the stored run.
func (s *Stored) Start() Start {
	return Start{Scene: Scene{Version: Version, Workload: s.run.simulation.Options.Workload, Run: s.name}}
}

// addFaults records what the nemesis did to nodes and links.
func (c *recorder) addFaults(h history.History) {
	states := map[string]string{faults.Kill: cluster.NodeDown, faults.Retire: cluster.NodeDown, faults.Pause: cluster.NodePaused}
	cuts := make(map[[2]int]int) // for each link, the number of partitions that cut it
	for _, e := range h.Faults().Events() {
		state, change := states[e.Fault.Kind], 1
		if e.Ends {
			state, change = cluster.NodeRunning, -1
		}
		for from, node := range c.film.Nodes {
			if states[e.Fault.Kind] != "" && e.Fault.Touches(node) {
				c.film.States = append(c.film.States, State{At: int64(e.At), Node: from, State: state})
			}
			for to := 0; e.Fault.Kind == faults.Partition && to < len(c.film.Nodes); to++ {
				link := [2]int{from, to}
				if !e.Fault.Cuts(node, c.film.Nodes[to]) || cuts[link] == 0 && (e.Ends || len(c.film.Cuts) >= cutsMax) {
					continue
				}
				cuts[link] += change
				c.film.Cuts = append(c.film.Cuts, [4]int64{int64(e.At), int64(from), int64(to), int64(min(cuts[link], 1))})
			}
		}
	}
}

var errOnlyShown = errors.New("this run cannot be reproduced, changed or searched, because it used real processes or a different version of the simulator: create a run with eddy sim")

// stored handles a request about the stored run in b.Stored.
func (b *Bench) stored(r *Request) (any, error) {
	switch s := b.Stored; {
	case s == nil || r.Scene.Run != s.name:
		return nil, fmt.Errorf("the run %q is not the one that this eddy play shows: restart eddy play with that run", r.Scene.Run)
	case r.Actions != "":
		return nil, errOnlyShown
	case r.Do == DoFilm:
		return s.run.part(r), nil
	case r.Do == DoMessage:
		return s.run.message(r.ID)
	case r.Do == DoVerdict && r.At == nil && r.Lesson == "":
		return s.run.film.Verdict, nil
	case r.Do == DoLook && r.At != nil:
		return s.look(r.Node, *r.At)
	}
	return nil, errOnlyShown
}

// logLineMax is the maximum length of a log line that can be shown.
const logLineMax = 8 << 20

// look returns what the run's files show about a node at the given time: its
// state and its log.
func (s *Stored) look(node string, at int64) (any, error) {
	i := slices.Index(s.run.film.Nodes, node)
	if i < 0 {
		return nil, fmt.Errorf("unknown node %q%s", node, suggest.Among(node, s.run.film.Nodes))
	}
	view := NodeView{At: at, State: cluster.NodeRunning, Actors: []ActorView{}, Log: []LogLine{}, Program: true}
	for _, state := range s.run.film.States {
		if state.Node == i && state.At <= at {
			view.State = state.State
		}
	}
	if s.Recordings != nil && view.State != cluster.NodeDown {
		actors, err := s.Recordings.Actors(node, time.Duration(at))
		if err != nil {
			actors = []ActorView{{Name: "no states", View: err.Error()}}
		}
		view.Actors, view.Program = append(view.Actors, actors...), false
	}
	file, err := os.Open(filepath.Join(s.dir, stored.LogDir, node+".log"))
	if err != nil {
		return view, nil // The node logged nothing.
	}
	defer file.Close()
	lines := bufio.NewScanner(file)
	lines.Buffer(nil, logLineMax)
	for lines.Scan() { // Scanning stops at the first line longer than logLineMax.
		if line, isLog := s.logLine(lines.Bytes()); isLog && line.At <= at {
			view.Log = append(view.Log, line)
		}
	}
	view.Log = view.Log[max(0, len(view.Log)-logLinesShown):]
	return view, nil
}

// logLine parses a line of a log. isLog is false for trace records and metrics
// lines. The line's time is -1 if it is unknown.
func (s *Stored) logLine(text []byte) (line LogLine, isLog bool) {
	if object, stamp := logline.CutStamp(nil, text); stamp != nil {
		var stamped struct{ Time int64 }
		line = LogLine{At: -1, Text: string(object)}
		if json.Unmarshal(stamp, &stamped) == nil && s.run.trace.Start() > 0 {
			line.At = stamped.Time - s.run.trace.Start()
		}
		return line, true
	}

	var fields map[string]any
	if json.Unmarshal(text, &fields) != nil {
		return LogLine{At: -1, Text: string(text)}, true
	}
	level, _ := fields["level"].(string)
	if level == "" || fields["event"] == "metrics" && logline.FromRuntime(text) {
		return line, false
	}
	line = LogLine{At: -1, Level: level, Text: logText(fields)}
	if when, timed := fields["time"].(float64); timed && s.run.trace.Start() > 0 {
		line.At = int64(when) - s.run.trace.Start()
	}
	return line, true
}
