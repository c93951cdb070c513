package node

import (
	"io"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"
	"go.uber.org/zap/zaptest/observer"

	"eddy/actor"
	"eddy/actor/node/internal/nodelog"
)

// greeting is a request that its actor logs.
type greeting struct{ Request[None, None] }

func greeter(n *Node) error {
	to := actor.Spawn(n, "greeter", func(c *actor.Context[greeting]) actor.Actor[greeting] {
		n := n.For(c).For(c)
		return actor.Func[greeting](func(_ *actor.Context[greeting], g greeting) {
			n.Log().Warn("greeted", zap.String("by", g.From))
			n.Send("n2", "greeted", None{})
			g.Reply(None{})
		})
	})
	Handle(n, "greet", to, func(r Request[None, None]) greeting { return greeting{r} })
	return nil
}

// greet runs a node that is greeted once, and returns its log and its trace.
func greet(mode TraceMode, level zapcore.Level) (log, trace string) {
	var lines, records strings.Builder
	config := zap.NewProductionEncoderConfig()
	config.TimeKey = ""
	config.MessageKey = "event"

	simulator := actor.NewSimulator(1)
	n := Simulate(simulator, "n1", greeter, func(Line) {}, Options{
		Log:   zap.New(zapcore.NewCore(zapcore.NewJSONEncoder(config), zapcore.AddSync(&lines), level)),
		Trace: TraceOptions{Mode: mode, To: func(lines []byte) { records.Write(lines) }},
	})

	n.Feed([]byte(`{"src":"c0","dest":"n1","body":{"type":"init","msg_id":1,"node_id":"n1","node_ids":["n1"]}}`))
	n.Feed([]byte(`{"src":"c1","dest":"n1","body":{"type":"greet","msg_id":2}}`))
	simulator.Run(time.Second)
	return lines.String(), records.String()
}

// A line in a service's log names the actor that wrote it, and the traced message that it belongs to.
func TestLogLinesNameActorAndTracedMessage(t *testing.T) {
	for _, mode := range []TraceMode{TraceOff, TraceFull} {
		log, trace := greet(mode, zapcore.WarnLevel)

		cause := ""
		if mode == TraceFull {
			handled := regexp.MustCompile(`"actor":"greeter","type":"[^"]*","id":"([^"]+)"`).FindStringSubmatch(trace)
			if handled == nil {
				t.Fatalf("no record of the handled message in %s", trace)
			}
			cause = `,"cause":"` + handled[1] + `"`
		}

		want := `{"level":"warn","event":"greeted","node":"n1","actor":"greeter"` + cause + `,"by":"c1"}` + "\n"
		if log != want {
			t.Errorf("%s: logged %swant %s", mode, log, want)
		}
	}
}

func TestLogLinesDoNotChangeTheTrace(t *testing.T) {
	_, logged := greet(TraceFull, zapcore.WarnLevel)
	_, silent := greet(TraceFull, zapcore.ErrorLevel)
	if silent == "" {
		t.Error("the trace is empty, want records")
	}
	if logged != silent {
		t.Errorf("the trace with a log line is\n%swant the same as without:\n%s", logged, silent)
	}
}

// The test runs its own binary as the process that exits.
func TestLogIsFlushedBeforeFatalExit(t *testing.T) {
	if os.Getenv("EDDY_TEST_FATAL") != "" {
		log, _ := NewLog(os.Stderr, zapcore.WarnLevel)
		log.Warn("before")
		log.Fatal("the last line")
	}

	process := exec.Command(os.Args[0], "-test.run=^TestLogIsFlushedBeforeFatalExit$")
	process.Env = append(os.Environ(), "EDDY_TEST_FATAL=1")
	output, err := process.CombinedOutput()

	if err == nil {
		t.Errorf("the process has succeeded, want a failure:\n%s", output)
	}
	if lines := strings.Count(string(output), "\n"); lines != 2 {
		t.Errorf("the process wrote %d lines, want 2:\n%s", lines, output)
	}
	if !strings.Contains(string(output), "the last line") {
		t.Errorf("the fatal line is missing from\n%s", output)
	}
}

// Logs of several nodes are often merged, so every line after init must name its node, once.
func TestWarningsNameTheNodeAndTheRejectedMessage(t *testing.T) {
	type tick struct{}
	service := func(n *Node) error {
		actor.Spawn(n, "store", func(c *actor.Context[any]) actor.Actor[any] {
			c.Self().Send(tick{})
			c.Self().Send(tick{})
			n.For(c).Log().Warn("started")
			return actor.Func[any](func(*actor.Context[any], any) {})
		}, actor.Capacity(1), actor.WhenFull(actor.Reject))
		return nil
	}

	input := []string{
		`{"src":"c0","dest":"n1","body":{"type":"init","msg_id":1,"node_id":"n1","node_ids":["n1"]}}`,
		`{"src":"c1","dest":"n1","body":{"type":"unheard-of","msg_id":2}}`,
	}

	for engine, run := range map[string]func(*zap.Logger){
		"live": func(log *zap.Logger) {
			in := strings.NewReader(strings.Join(input, "\n"))
			if err := Run(service, Options{Log: log, In: in, Out: io.Discard}); err != nil {
				t.Errorf("Run returned %v, want no error", err)
			}
		},
		"simulated": func(log *zap.Logger) {
			simulator := actor.NewSimulator(1)
			n := Simulate(simulator, "system", service, func(Line) {}, Options{Log: log})
			for _, line := range input {
				n.Feed([]byte(line))
			}
			simulator.Run(time.Second)
		},
	} {
		var lines strings.Builder
		run(nodelog.NewJSON(zapcore.Lock(zapcore.AddSync(&lines)), zapcore.WarnLevel))
		log := lines.String()

		if strings.Count(log, "\n") != 3 || strings.Count(log, `"node":"n1"`) != 3 {
			t.Errorf("%s: logged\n%swant 3 lines that each name the node once", engine, log)
		}
		const want = `"event":"rejected","node":"n1","actor":"store","type":"node.tick"`
		if !strings.Contains(log, want) {
			t.Errorf("%s: logged\n%swant a line with %s", engine, log, want)
		}
	}
}

func TestNamingTheActorKeepsHooksLevelsAndSampling(t *testing.T) {
	all, lines := observer.New(zap.InfoLevel)
	errorsOnly, errorLines := observer.New(zap.ErrorLevel)
	hooks := 0
	core := zapcore.RegisterHooks(zapcore.NewTee(all, errorsOnly), func(zapcore.Entry) error {
		hooks++
		return nil
	})

	const sampled = 5 // number of equal lines that the sampler lets through
	w := actor.NewSimulator(1)
	s := Simulate(w, "n0", func(n *Node) error {
		actor.Spawn(n, "talker", func(c *actor.Context[int]) actor.Actor[int] {
			for range 100 {
				n.For(c).Log().With(zap.Int("own", 1)).Info("hello")
			}
			return actor.Func[int](func(*actor.Context[int], int) {})
		})
		return nil
	}, func(Line) {}, Options{Log: zap.New(zapcore.NewSamplerWithOptions(core, time.Hour, sampled, 0))})

	s.Feed([]byte(`{"src":"c1","dest":"n0","body":{"type":"init","msg_id":1,"node_id":"n0","node_ids":["n0"]}}`))
	w.Run(time.Second)

	named := lines.FilterMessage("hello").FilterField(zap.String("actor", "talker")).FilterField(zap.Int("own", 1))
	if named.Len() != sampled {
		t.Errorf("%d lines name the actor, want %d: %v", named.Len(), sampled, lines.All())
	}
	if hooks != lines.Len() {
		t.Errorf("the hook was called %d times, want %d", hooks, lines.Len())
	}
	if errorLines.Len() != 0 {
		t.Errorf("the core for errors got %v, want nothing", errorLines.All())
	}
}
