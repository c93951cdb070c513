package zaplog

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"
	"go.uber.org/zap/zaptest/observer"

	"eddy/actor"
	"eddy/actor/internal/logcore"
)

const (
	passedBySampler = 2 // the lines with the same message that a sampler of these tests passes
	writes          = 100
)

func TestRecordsPassSamplersAndRespectLevels(t *testing.T) {
	sampled := func(c zapcore.Core) zapcore.Core {
		return zapcore.NewSamplerWithOptions(c, time.Hour, passedBySampler, 0)
	}
	for name, build := range map[string]func(all, errors zapcore.Core) zapcore.Core{
		"sampler": func(all, _ zapcore.Core) zapcore.Core { return sampled(all) },
		"hooks": func(all, _ zapcore.Core) zapcore.Core {
			return zapcore.RegisterHooks(sampled(all), func(zapcore.Entry) error { return nil })
		},
		"sampler in a tee": func(all, _ zapcore.Core) zapcore.Core {
			other, _ := observer.New(zap.InfoLevel)
			return zapcore.NewTee(sampled(all), other)
		},
		"lazy fields": func(all, _ zapcore.Core) zapcore.Core {
			return zapcore.NewLazyWith(sampled(all), []zap.Field{zap.Int("own", 1)})
		},
		"increased level": func(all, _ zapcore.Core) zapcore.Core {
			core, _ := zapcore.NewIncreaseLevelCore(sampled(all), zap.InfoLevel)
			return core
		},
		"tee in a sampler": func(all, errors zapcore.Core) zapcore.Core { return sampled(zapcore.NewTee(all, errors)) },
	} {
		all, lines := observer.New(zap.InfoLevel)
		errors, errorLines := observer.New(zap.ErrorLevel)
		core := build(all, errors)

		at := time.Unix(1_700_000_000, 0)
		for range writes {
			logcore.WriteUnsampled(core, zapcore.Entry{Time: at, Message: "receive"}, nil)
		}
		if lines.Len() != writes {
			t.Fatalf("%s: got %d lines, want %d", name, lines.Len(), writes)
		}
		if errorLines.Len() != 0 {
			t.Errorf("%s: got %d error lines, want 0", name, errorLines.Len())
		}
		if got := lines.All()[0].Time; !got.Equal(at) {
			t.Errorf("%s: the first line is at %v, want %v", name, got, at)
		}

		for range writes {
			zap.New(core).Info("receive")
		}
		if own := lines.Len() - writes; own != passedBySampler {
			t.Errorf("%s: the sampler passed %d of the program's own lines, want %d", name, own, passedBySampler)
		}
	}
}

func TestRecordsRunHooksAndDoNotResetSampling(t *testing.T) {
	all, lines := observer.New(zap.InfoLevel)
	hooks := 0
	count := func(zapcore.Entry) error {
		hooks++
		return nil
	}
	log := zap.New(zapcore.NewSamplerWithOptions(all, time.Hour, passedBySampler, 0), zap.Hooks(count))

	for range writes {
		logcore.WriteUnsampled(log.Core(), zapcore.Entry{Time: time.Now(), Message: "stop"}, nil)
		log.Info("stop", zap.Bool("own", true))
	}

	if own := lines.FilterFieldKey("own").Len(); own != passedBySampler {
		t.Errorf("the sampler passed %d of the program's own lines, want %d", own, passedBySampler)
	}
	const want = writes + passedBySampler
	if lines.Len() != want {
		t.Errorf("got %d lines, want %d", lines.Len(), want)
	}
	if hooks != want {
		t.Errorf("the hook was called %d times, want %d", hooks, want)
	}
}

func explode(*actor.Context[int], int) { panic("boom") }

func TestOnlyPanicRecordHasStack(t *testing.T) {
	core, lines := observer.New(zap.InfoLevel)
	simulator := actor.NewSimulator(1)
	sys := actor.NewSystem("shop", simulator, Trace(zap.New(core)), actor.WithObserver(nil))
	actor.Spawn(sys, "till", func(*actor.Context[int]) actor.Actor[int] { return actor.Func[int](explode) }).Send(1)
	simulator.Run(time.Second)

	withStack := lines.FilterFieldKey("stack").All()
	if len(withStack) != 1 {
		t.Fatalf("logged %v, want one line with a stack", lines.All())
	}
	if got := withStack[0].Message; got != "panic" {
		t.Fatalf("the line with the stack has the message %q, want panic", got)
	}
	if lines.FilterMessage("restart").Len() != 1 {
		t.Fatalf("logged %v, want one restart", lines.All())
	}
	if stack := withStack[0].ContextMap()["stack"].(string); !strings.Contains(stack, "zaplog.explode") {
		t.Errorf("the stack does not name the handler:\n%s", stack)
	}
}

func TestFactsFollowTheirMessageAndHaveNumbers(t *testing.T) {
	core, lines := observer.New(zap.InfoLevel)
	simulator := actor.NewSimulator(1)
	sys := actor.NewSystem("shop", simulator, Trace(zap.New(core)))
	actor.Spawn(sys, "till", func(*actor.Context[int]) actor.Actor[int] {
		return actor.Func[int](func(c *actor.Context[int], _ int) {
			c.Trace(actor.RecordState, actor.Fact{About: "cash", Value: "7"})
			c.Trace(actor.RecordState, actor.Fact{About: "+entry", Value: "k 0"})
		})
	}).Send(1)
	simulator.Run(time.Second)

	var got []string
	for _, line := range lines.FilterFieldKey("clock").All() {
		f := line.ContextMap()
		got = append(got, fmt.Sprintf("%v %v %#v %v %v", line.Message, f["clock"], f["number"], f["key"], f["offset"]))
	}
	want := []string{"receive 1 <nil> <nil> <nil>", "state 2 7 <nil> <nil>", "state 2 <nil> k 0"}
	if !slices.Equal(got, want) {
		t.Errorf("logged %q, want %q", got, want)
	}
}
