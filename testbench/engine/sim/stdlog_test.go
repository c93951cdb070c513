package sim_test

import (
	"context"
	"encoding/json"
	"log"
	"log/slog"
	"regexp"
	"strings"
	"testing"
	"time"

	"go.uber.org/zap/zapcore"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/task"
	"eddy/internal/logformat/logline"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/report"
)

// logCallers lists the contexts in which [logging] calls its function, with their actors.
var logCallers = map[string]string{"service": "", "task": "handlers", "actor": "owner", "work": "owner/work/"}

// logging returns an echo service that calls write in each kind of code that a node has.
func logging(write func(id, caller string)) node.Service {
	return func(n *node.Node) error {
		write(n.ID(), "service")
		owner := actor.Spawn(n, "owner", func(*actor.Context[bool]) actor.Actor[bool] {
			return actor.Func[bool](func(c *actor.Context[bool], first bool) {
				if first {
					write(n.ID(), "actor")
					actor.Do(c, func(context.Context) (int, error) {
						write(n.ID(), "work")
						return 0, nil
					}, func(actor.Answer[int]) bool { return false })
				}
			})
		})
		task.Handle(n, "echo", func(_ *task.Task, body echoBody) (echoBody, error) {
			owner.Send(true)
			write(n.ID(), "task")
			return body, nil
		})
		return nil
	}
}

// simulatorModes changes the options so that handlers run on each kind of goroutine that the simulator has.
var simulatorModes = map[string]func(*testbench.Options){
	"plain":   func(*testbench.Options) {},
	"stalled": func(o *testbench.Options) { o.Stalls = "random" },
	"ordered": func(o *testbench.Options) { o.Stalls, o.OperationCount = "random", 9 },
}

func TestLinesOfPackageLogReachTheirNodesInParallelRuns(t *testing.T) {
	for mode, change := range simulatorModes {
		for _, trace := range []node.TraceMode{node.TraceOff, node.TraceFull} {
			t.Run(mode+"/"+string(trace), func(t *testing.T) {
				t.Parallel()
				written, found := 0, 0
				s := echoes(logging(func(id, caller string) {
					log.Println("INFO", t.Name(), id, caller)
					slog.Warn(t.Name() + " " + id + " " + caller)
					written += 2
				}))
				change(&s.Options)
				s.Actors.Trace.Mode = trace
				out := sim.Run(s.Options, s.Config(sim.LogsTo(func(id string, text []byte) {
					var line struct {
						Level, Logger, Event, Node, Actor, Cause, Eddy string
						Time                                           int64
					}
					if json.Unmarshal(text, &line) != nil || line.Logger != "log" {
						return
					}
					found++
					if line.Eddy != logline.PlainMark {
						t.Errorf("%s has no mark", text)
					}
					caller, isOwn := strings.CutPrefix(line.Event, strings.ToUpper(line.Level)+" "+t.Name()+" "+id+" ")
					hasCause := trace == node.TraceFull && (caller == "task" || caller == "actor")
					if !isOwn || line.Node != id || !strings.HasPrefix(line.Actor, logCallers[caller]) ||
						hasCause != (line.Cause != "") || time.Unix(0, line.Time).UTC().Year() != 2025 {
						t.Errorf("%s logged %s", id, text)
					}
				}, zapcore.WarnLevel)))
				if out.Err != nil || found != written || !out.Meta.Logged {
					t.Errorf("%d of %d lines were logged; Logged is %v, and the error is %v", found, written, out.Meta.Logged, out.Err)
				}
			})
		}
	}
}

func TestLogFatalTerminatesOnlyItsNode(t *testing.T) {
	for mode, change := range simulatorModes {
		for fatal := range logCallers {
			t.Run(mode+"/"+fatal, func(t *testing.T) {
				s := echoes(logging(func(id, caller string) {
					log.Print("still running")
					if id == "n1" && caller == fatal {
						log.Fatalf("gave %s", "up")
					}
				}))
				change(&s.Options)
				out := s.Run()
				var text strings.Builder
				if out.Err != nil {
					_ = report.CouldNotRun(&text, out.Err, out.Meta)
				} else {
					_ = report.Terminal(&text, out.Results, out.Meta)
				}
				want := regexp.MustCompile(`n1 .*log.Fatal at [^\n]*stdlog_test.go:\d+: gave up.*the run was not stored`)
				if !want.MatchString(strings.Join(strings.Fields(text.String()), " ")) {
					t.Errorf("want a match for %v, got:\n%s", want, &text)
				}
			})
		}
	}
}

func TestOutputThatTheProgramHasSetKeepsItsLines(t *testing.T) {
	var own strings.Builder
	defer log.SetOutput(log.Writer())
	log.SetOutput(&own)
	out := echoes(logging(func(_, caller string) { log.Print(caller) })).Run()
	if out.Meta.Logged || !strings.Contains(own.String(), "task") {
		t.Errorf("Logged is %v, and the program's output has %q", out.Meta.Logged, &own)
	}
}
