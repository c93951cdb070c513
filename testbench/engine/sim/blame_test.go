package sim

import (
	"errors"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/internal/base/modpath"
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
				if s.Runner().Overdue(0) {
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
		t.Errorf("got the error %v, want one that names runtime.Goexit", out.Err)
	}
}

func TestServiceThatNeverReturnsIsReportedWithItsLine(t *testing.T) {
	t.Parallel()
	o := testbench.Defaults(builtin.Workloads())
	o.Workload = "echo"
	service := func(n *node.Node) error {
		// The steps for which the service waits must not end the watch.
		pinged := actor.Spawn(n, "pinged", func(*actor.Context[actor.Reply[int]]) actor.Actor[actor.Reply[int]] {
			return actor.Func[actor.Reply[int]](func(_ *actor.Context[actor.Reply[int]], r actor.Reply[int]) { r.Send(1) })
		})
		if _, err := actor.Call(pinged, time.Second, func(r actor.Reply[int]) actor.Reply[int] { return r }); err != nil {
			return err
		}
		select {}
	}

	out := Simulation{Actors: Actors{Service: service}}.With(o).Run()
	want := regexp.MustCompile(`(?s)the service of n\d has not returned \(select .* at [^\n]*blame_test.go:\d+\).*task.Spawn`)
	if out.Err == nil || !want.MatchString(out.Err.Error()) {
		t.Errorf("the error is %v, want a match of %s", out.Err, want)
	}
}

func TestServiceMayWaitForLongerThanAHandler(t *testing.T) {
	t.Parallel()
	o := testbench.Defaults(builtin.Workloads())
	o.Workload = "echo"
	o.NodeCount = 1
	errLoaded := errors.New("the table is loaded")
	service := func(*node.Node) error {
		<-time.After(4 * time.Second)
		return errLoaded
	}

	out := Simulation{Actors: Actors{Service: service}}.With(o).Run()
	if out.Err == nil || !strings.Contains(out.Err.Error(), errLoaded.Error()) {
		t.Errorf("the error is %v, want that of the service", out.Err)
	}
}

func TestAbandonedHandlerIsReportedWithTheLimitThatItReached(t *testing.T) {
	for state, limit := range map[string]string{"running": "limit of 10 s", "syscall": "limit of 3 s"} {
		handler := &actor.BlockedError{Path: "set", State: state}
		if err := abandoned(handler); !errors.Is(err, handler) || !strings.Contains(err.Error(), limit) {
			t.Errorf("%s: got the error %v, want one that wraps the handler's and contains %q", state, err, limit)
		}
	}
}

func TestHandlerIsStuckOnlyIfASlowMachineCannotExplainIt(t *testing.T) {
	for _, c := range []struct {
		path, state, stack string
		want               bool
	}{
		{"set", "chan receive", "", true},
		{"set", "sync.Mutex.Lock", "", true},
		{"set", "sync.Mutex.Lock", "sync.(*Once).doSlow once.go:74", false},
		{"set", "runnable", "", false},
		{"set", "sleep", "", false},
		{"set", "syscall", "", false},
		{"set", "IO wait", "", false},
		{"", "chan receive", "", false}, // a service
	} {
		if got := isStuck(&actor.BlockedError{Path: c.path, State: c.state, Stack: c.stack}); got != c.want {
			t.Errorf("%+v: isStuck returns %v", c, got)
		}
	}
}

func TestAdviceForABlockedTaskFitsATask(t *testing.T) {
	for _, state := range []string{"running", "sync.Mutex.Lock"} {
		err := abandoned(&actor.BlockedError{Path: "handlers", State: state, Stack: "main.read main.go:7\n" + modpath.Task + ".(*strand).run strand.go:9"})
		if !strings.Contains(err.Error(), "task.Call") || strings.Contains(err.Error(), "actor.Ask") {
			t.Errorf("%s: got the error %v, want advice that names task.Call and not actor.Ask", state, err)
		}
	}
}
