package play

import (
	"fmt"
	"strings"
	"time"

	"eddy/internal/cluster"
	"eddy/internal/cluster/action"
	"eddy/testbench/engine/sim"
)

// Lesson is a scene with a task, and a check of whether a run completes the
// task.
type Lesson struct {
	LessonInfo
	// Met reports whether a run completes the task. If it does not, missing is
	// a sentence that describes what remains to be done.
	Met func(*Played) (done bool, missing string)
}

// Played is the run that a lesson's check examines.
type Played struct {
	Actions []action.Action
	Film    *Film // the timeline of the run
	Verdict *Verdict

	simulation sim.Simulation
}

// Count returns the number of actions of the given kinds.
func (p *Played) Count(do ...string) int {
	n := 0
	for _, d := range p.Actions {
		for _, one := range do {
			if d.Do == one {
				n++
			}
		}
	}
	return n
}

// lookEvery is the interval at which [Played.ever] samples the nodes' state.
const lookEvery = 50 * time.Millisecond

// ever reports whether a condition holds at any sampled moment of the run. The
// condition receives one string per node, with the state that the node's actors
// report.
func (p *Played) ever(are func(views []string) bool) (bool, error) {
	session, err := sim.Begin(p.simulation.Options, p.simulation.Config(nil))
	if err != nil {
		return false, err
	}
	defer session.Close()

	views := make([]string, len(p.Film.Nodes))
	for at := time.Duration(0); session.To(at); at += lookEvery {
		for i := range views {
			views[i] = viewsOf(session, i)
		}
		if are(views) {
			return true, nil
		}
	}
	return false, nil
}

// viewsOf returns the state that a node's actors report, or "" if the node is
// down.
func viewsOf(s *sim.Session, node int) string {
	if s.Runner().NodeState(node) == cluster.NodeDown {
		return ""
	}

	stats, _ := s.Stats(node)
	var all []string
	for _, a := range stats {
		if a.View != "" {
			all = append(all, a.View)
		}
	}
	return strings.Join(all, "\n")
}

func (b *Bench) task(id string, made *recordedRun, v *Verdict) (*Task, error) {
	for _, l := range b.Lessons {
		if l.ID != id {
			continue
		}

		done, missing := l.Met(&Played{
			Actions:    made.simulation.Options.Actions,
			Film:       &made.timeline,
			Verdict:    v,
			simulation: made.simulation,
		})
		if done {
			missing = ""
		}
		return &Task{Done: done, Text: missing}, nil
	}
	return nil, fmt.Errorf("unknown lesson %q: reload the page, which may come from a different version", id)
}

func (b *Bench) lessonInfos() []LessonInfo {
	infos := []LessonInfo{}
	for _, l := range b.Lessons {
		infos = append(infos, l.LessonInfo)
	}
	return infos
}
