package ticks_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/actor"
	"eddy/internal/nodekit/overrides"
	"eddy/internal/servicekit/ticks"
)

// rig is a simulated system with one value of --actor, and an actor "set" that records when it receives a message.
type rig struct {
	simulator *actor.Simulator
	sys       *actor.System
	set       actor.Ref[int]
	times     []time.Duration
	rejected  []string
}

func (r *rig) Record(record *actor.Record) {
	if record.Kind == actor.RecordOverrideRejected {
		r.rejected = append(r.rejected, record.Err.Error())
	}
}

func newRig(t *testing.T, override string) *rig {
	t.Helper()
	all, err := overrides.ParseAll([]string{override})
	if err != nil {
		t.Fatal(err)
	}

	r := &rig{simulator: actor.NewSimulator(1)}
	withOverride := actor.WithOverride(all[0].Pattern, all[0].Options...)
	r.sys = actor.NewSystem("n0", r.simulator, actor.WithObserver(r), withOverride)
	r.set = actor.Spawn(r.sys, "set", func(*actor.Context[int]) actor.Actor[int] {
		return actor.Func[int](func(c *actor.Context[int], _ int) { r.times = append(r.times, c.Elapsed()) })
	})
	return r
}

func (r *rig) expectTicks(t *testing.T, want string) {
	t.Helper()
	if got := fmt.Sprint(r.times); got != want {
		t.Errorf("the ticks came at %s, want %s", got, want)
	}
}

func TestIntervalReplacesThePeriodOfALateTickerUntilAPace(t *testing.T) {
	r := newRig(t, "ticker:interval=200ms")
	r.simulator.Run(time.Second)
	ticker := actor.SpawnTicker(r.sys, "ticker", time.Hour, 0, r.set)
	r.simulator.Run(500 * time.Millisecond)
	ticker.Send(actor.Pace{Every: time.Second})
	r.simulator.Run(2500 * time.Millisecond)
	r.expectTicks(t, "[1.2s 1.4s 2.5s 3.5s]")
}

func TestIntervalAppliesAgainAfterARestart(t *testing.T) {
	r := newRig(t, "owner/*:interval=200ms")
	owner := actor.Spawn(r.sys, "owner", func(c *actor.Context[int]) actor.Actor[int] {
		actor.SpawnTicker(c, "ticker", time.Hour, 0, r.set)
		return actor.Func[int](func(*actor.Context[int], int) { panic("restart") })
	})
	r.simulator.Run(300 * time.Millisecond)
	owner.Send(0)
	r.simulator.Run(500 * time.Millisecond)
	r.expectTicks(t, "[200ms 500ms 700ms]")
}

func TestOnlyAPatternWithoutWildcardsIsRejectedForOtherActors(t *testing.T) {
	for pattern, want := range map[string]string{
		"**":     "",
		"*":      "",
		"ticker": "the interval of ticker is fixed: use the service's flag --window",
		"set":    "set has no interval, because it is not a ticker",
	} {
		t.Run(pattern, func(t *testing.T) {
			r := newRig(t, pattern+":interval=200ms")
			actor.SpawnTicker(ticks.Fixed(r.sys, "--window"), "ticker", time.Second, 0, r.set)
			r.simulator.Run(2500 * time.Millisecond)
			r.expectTicks(t, "[1s 2s]")

			got, _, _ := strings.Cut(strings.Join(r.rejected, "\n"), ";")
			if got != want {
				t.Errorf("got the rejections %q, want %q", r.rejected, want)
			}
		})
	}
}

func TestAnIntervalMustBeATimeInRange(t *testing.T) {
	for _, value := range []string{"", "200", "0s", "-1s", "10us", "2h", "soon"} {
		_, err := overrides.ParseAll([]string{"ticker:interval=" + value})
		if !errors.Is(err, overrides.ErrFlag) || !strings.Contains(err.Error(), "from 1ms to 1h") {
			t.Errorf("interval=%s: got the error %v, want one with the range", value, err)
		}
	}
}

func TestAnIntervalMustMatchATicker(t *testing.T) {
	texts := []string{"**:interval=1s"}
	effects := overrides.NewEffects(texts)
	check := func() error { return overrides.Seen{Paths: []string{"set"}, Groups: effects.Groups()}.Check(texts) }

	effects.Changed("**", "group")
	if err := check(); err == nil || !strings.Contains(err.Error(), "matched no ticker") {
		t.Errorf("without a ticker, got the error %v", err)
	}

	if err := check(); err == nil || !strings.Contains(err.Error(), "--interval") {
		t.Errorf("got the error %v, want one that names the services' flag", err)
	}

	effects.Changed("**", "ticker")
	if err := check(); err != nil {
		t.Errorf("with a ticker, got the error %v", err)
	}
	if got := effects.Defaults(); !slices.Equal(got, texts) {
		t.Errorf("the settings that changed nothing are %q, want %q", got, texts)
	}
}
