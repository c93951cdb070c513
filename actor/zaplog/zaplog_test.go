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

func TestRecordsPassSamplersAndRespectLevels(t *testing.T) {
	sampled := func(c zapcore.Core) zapcore.Core { return zapcore.NewSamplerWithOptions(c, time.Hour, 2, 0) }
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
		core, at := build(all, errors), time.Unix(1_700_000_000, 0)
		for range 100 {
			logcore.WriteUnsampled(core, zapcore.Entry{Time: at, Message: "receive"}, nil)
		}
		if lines.Len() != 100 || errorLines.Len() != 0 || !lines.All()[0].Time.Equal(at) {
			t.Errorf("%s: %d lines and %d error lines, the first at %v", name, lines.Len(), errorLines.Len(), lines.All()[0].Time)
		}
		for range 100 {
			zap.New(core).Info("receive")
		}
		if own := lines.Len() - 100; own != 2 {
			t.Errorf("%s: the sampler passed %d of the program's own lines, want 2", name, own)
		}
	}
}

func TestRecordsRunHooksAndDoNotResetSampling(t *testing.T) {
	all, lines := observer.New(zap.InfoLevel)
	hooks := 0
	log := zap.New(zapcore.NewSamplerWithOptions(all, time.Hour, 2, 0), zap.Hooks(func(zapcore.Entry) error { hooks++; return nil }))
	for range 100 {
		logcore.WriteUnsampled(log.Core(), zapcore.Entry{Time: time.Now(), Message: "stop"}, nil)
		log.Info("stop", zap.Bool("own", true))
	}
	if own := lines.FilterFieldKey("own").Len(); own != 2 || lines.Len() != 102 || hooks != 102 {
		t.Errorf("%d lines, of which %d are the program's own, and %d calls of the hook", lines.Len(), own, hooks)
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
	if len(withStack) != 1 || withStack[0].Message != "panic" || lines.FilterMessage("restart").Len() != 1 {
		t.Fatalf("logged %v", lines.All())
	}
	if stack := withStack[0].ContextMap()["stack"].(string); !strings.Contains(stack, "zaplog.explode") {
		t.Errorf("the stack does not name the handler:\n%s", stack)
	}
}

func TestFactsFollowTheirMessageAndHaveNumbers(t *testing.T) {
	core, lines := observer.New(zap.InfoLevel)
	simulator := actor.NewSimulator(1)
	actor.Spawn(actor.NewSystem("shop", simulator, Trace(zap.New(core))), "till", func(*actor.Context[int]) actor.Actor[int] {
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
	if want := []string{"receive 1 <nil> <nil> <nil>", "state 2 7 <nil> <nil>", "state 2 <nil> k 0"}; !slices.Equal(got, want) {
		t.Errorf("logged %q, want %q", got, want)
	}
}
