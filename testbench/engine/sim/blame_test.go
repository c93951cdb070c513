package sim

import (
	"errors"
	"runtime"
	"strings"
	"testing"
	"time"

	"eddy/actor"
	"eddy/internal/actorkit/modpath"
	"eddy/testbench"
	"eddy/workload/builtin"
)

// slowStarter is a node that reads its input only from a certain time on.
type slowStarter struct {
	*scripted
	ready time.Duration
}

func (n slowStarter) Kill() { n.out = func([]byte) {} }

func (n slowStarter) Feed(line []byte) {
	n.after(max(0, n.ready-n.simulator.Elapsed()), func() { n.scripted.Feed(line) })
}

func TestRestartIsAFaultUntilTheReplyToInit(t *testing.T) {
	o := testbench.Defaults(builtin.Workloads())
	o.Workload, o.NodeCount, o.TimeLimit, o.Seed, o.Nemesis = "echo", 1, time.Minute, 1, []string{"kill"}
	var s *Session
	restarts := 0
	s, err := Begin(o, Config{Start: func(w *actor.Simulator, id string, out func([]byte)) Process {
		n := slowStarter{&scripted{simulator: w, id: id, out: out, handle: retrying(0)}, w.Elapsed() + 8*time.Second}
		if w.Elapsed() > 0 {
			n.after(7*time.Second, func() {
				restarts++
				if s.Conductor().Overdue(0) {
					t.Errorf("at %v, a reply is expected although the node is starting", w.Elapsed())
				}
			})
		}
		return n
	}})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	if err := s.stepAll(); err != nil || restarts == 0 {
		t.Errorf("%d restarts, error %v", restarts, err)
	}
}

func TestGoexitInAHandlerFailsTheRun(t *testing.T) {
	o := testbench.Defaults(builtin.Workloads())
	o.Workload = "echo"
	out := Run(o, Config{Actors: true, Start: func(w *actor.Simulator, id string, out func([]byte)) Process {
		return &scripted{simulator: w, id: id, out: out, handle: func(*scripted, *received) { runtime.Goexit() }}
	}})
	if out.Err == nil || !strings.Contains(out.Err.Error(), "runtime.Goexit") {
		t.Errorf("error %v", out.Err)
	}
}

func TestAbandonedHandlerIsReportedWithTheLimitThatItReached(t *testing.T) {
	for state, limit := range map[string]string{"running": "limit of 10 s", "chan receive": "limit of 3 s"} {
		handler := &actor.BlockedError{State: state}
		if err := abandoned(handler); !errors.Is(err, handler) || !strings.Contains(err.Error(), limit) {
			t.Errorf("%s: %v", state, err)
		}
	}
}

func TestAdviceForABlockedTaskFitsATask(t *testing.T) {
	for _, state := range []string{"running", "sync.Mutex.Lock"} {
		err := abandoned(&actor.BlockedError{State: state, Stack: "main.read main.go:7\n" + modpath.Task + ".(*strand).run strand.go:9"})
		if !strings.Contains(err.Error(), "task.Call") || strings.Contains(err.Error(), "actor.Ask") {
			t.Errorf("%s: %v", state, err)
		}
	}
}
