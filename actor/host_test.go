package actor_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/actor"
)

const ms = time.Millisecond

// messageLog records the messages that actors have handled, each with its virtual time.
type messageLog struct{ entries []string }

func (d *messageLog) on(exec actor.Executor, name string, timers ...time.Duration) actor.Ref[string] {
	return actor.Spawn(actor.NewSystem(name, exec), "diary", func(c *actor.Context[string]) actor.Actor[string] {
		for _, after := range timers {
			c.After(after, fmt.Sprint("timer ", after))
		}
		return actor.Func[string](func(c *actor.Context[string], text string) {
			d.entries = append(d.entries, fmt.Sprint(c.Elapsed(), " ", name, " ", text))
		})
	})
}

func (d *messageLog) expect(t *testing.T, want ...string) {
	t.Helper()
	if !slices.Equal(d.entries, want) {
		t.Errorf("handled %q, want %q", d.entries, want)
	}
}

func TestPausedHostHandlesNothingUntilResumed(t *testing.T) {
	w := actor.NewSimulator(1)
	d := &messageLog{}
	m := w.NewHost()
	paused := d.on(m, "paused", 20*ms, 90*ms)
	running := d.on(w, "running", 20*ms)
	w.Run(10 * ms)

	m.Pause()
	w.At(30*ms, func() {
		paused.Send("first")
		running.Send("meanwhile")
	})
	w.At(40*ms, func() { paused.Send("second") })
	w.At(70*ms, m.Resume)
	w.Run(50 * ms)
	d.expect(t, "20ms running timer 20ms", "30ms running meanwhile")

	d.entries = nil
	w.Run(50 * ms)
	d.expect(t, "70ms paused timer 20ms", "70ms paused first", "70ms paused second", "90ms paused timer 90ms")
}

func TestPausedHostQueuesEnterCallsInOrder(t *testing.T) {
	m := actor.NewSimulator(1).NewHost()
	var entered []int
	enter := func(n int) { m.Enter(func() { entered = append(entered, n) }) }

	enter(1)
	m.Pause()
	enter(2)
	m.Pause()
	enter(3)
	if !m.Paused() {
		t.Fatal("Paused returned false after Pause, want true")
	}
	if want := []int{1}; !slices.Equal(entered, want) {
		t.Fatalf("during the pause, the calls %v have run, want %v", entered, want)
	}

	m.Resume()
	m.Resume()
	enter(4)
	if m.Paused() {
		t.Error("Paused returned true after Resume, want false")
	}
	if want := []int{1, 2, 3, 4}; !slices.Equal(entered, want) {
		t.Errorf("after the pause, the calls %v have run, want %v", entered, want)
	}
}

func TestSetClockShiftsOnlyTheHostsWallClock(t *testing.T) {
	w := actor.NewSimulator(1)
	m := w.NewHost()
	var seen []string
	clock := actor.Spawn(actor.NewSystem("n1", m), "clock", func(*actor.Context[int]) actor.Actor[int] {
		return actor.Func[int](func(c *actor.Context[int], _ int) {
			seen = append(seen, fmt.Sprint(c.Now().Sub(w.Now()), " ", c.Elapsed()))
		})
	})

	for at, ahead := range map[time.Duration]time.Duration{0: 0, 10 * ms: time.Hour, 20 * ms: -time.Minute} {
		w.At(at, func() {
			m.SetClock(ahead)
			clock.Send(0)
		})
	}
	w.Run(30 * ms)
	if want := []string{"0s 0s", "1h0m0s 10ms", "-1m0s 20ms"}; !slices.Equal(seen, want) {
		t.Errorf("seen %q, want %q", seen, want)
	}
}

// A pause changes the timing of a run, but the run is still deterministic.
func TestPausesAreDeterministic(t *testing.T) {
	const hosts, messages = 4, 20
	timers := []time.Duration{7 * ms, 31 * ms}
	run := func(seed uint64) []string {
		w := actor.NewSimulator(seed)
		d := &messageLog{}
		for i := range hosts {
			m := w.NewHost()
			ref := d.on(m, fmt.Sprint("n", i), timers...)
			for k := range messages {
				w.At(time.Duration(w.Rand().IntN(100))*ms, func() { ref.Send(fmt.Sprint(k)) })
			}
			w.At(time.Duration(w.Rand().IntN(50))*ms, m.Pause)
			w.At(time.Duration(50+w.Rand().IntN(50))*ms, m.Resume)
		}
		w.Run(time.Second)
		return d.entries
	}

	for seed := range uint64(20) {
		first := run(seed)
		if want := hosts * (messages + len(timers)); len(first) != want {
			t.Fatalf("seed %d: %d messages and timers were handled, want %d", seed, len(first), want)
		}
		if second := run(seed); !slices.Equal(first, second) {
			t.Fatalf("seed %d: the second run handled %q, want %q", seed, second, first)
		}
	}
}

func TestInputOfAHostWaitsForAnActorWithAServiceTime(t *testing.T) {
	// Each actor starts at its first service time, so slow handles its messages from 20ms on.
	start := func(capacity int) (*actor.Simulator, *actor.Host, actor.Ref[string], *messageLog) {
		sim := actor.NewSimulator(1)
		d := &messageLog{}
		host := sim.NewHost()
		slow := actor.Spawn(actor.NewSystem("slow", host), "slow", func(*actor.Context[string]) actor.Actor[string] {
			return actor.Func[string](func(c *actor.Context[string], text string) {
				d.entries = append(d.entries, fmt.Sprint(c.Elapsed(), " slow ", text))
			})
		}, actor.Capacity(capacity), actor.ServiceTime(10*ms))
		quick := d.on(host, "quick")

		sim.At(10*ms, func() {
			for _, text := range []string{"a", "b", "c"} {
				host.Enter(func() { slow.SendWait(text) })
			}
			host.Enter(func() { quick.SendWait("d") })
		})
		return sim, host, slow, d
	}

	t.Run("space", func(t *testing.T) {
		sim, _, _, d := start(3)
		sim.Run(time.Second)
		d.expect(t, "10ms quick d", "20ms slow a", "30ms slow b", "40ms slow c")
	})
	t.Run("full", func(t *testing.T) {
		sim, _, _, d := start(1)
		sim.Run(time.Second)
		d.expect(t, "20ms slow a", "30ms slow b", "30ms quick d", "40ms slow c")
	})
	t.Run("paused", func(t *testing.T) {
		sim, host, _, d := start(1)
		sim.At(25*ms, host.Pause)
		sim.At(100*ms, host.Resume)
		sim.Run(time.Second)
		d.expect(t, "20ms slow a", "110ms slow b", "110ms quick d", "120ms slow c")
	})
	t.Run("stopped", func(t *testing.T) {
		sim, _, slow, d := start(1)
		sim.At(5*ms, func() { slow.Stop() })
		sim.Run(time.Second)
		if !slices.ContainsFunc(d.entries, func(entry string) bool { return strings.HasSuffix(entry, "quick d") }) {
			t.Errorf("handled %q, want the input to reach quick too", d.entries)
		}
	})
}
