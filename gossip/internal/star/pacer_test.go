package star

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"eddy/internal/test/transcript"
)

// arrivals runs a leaf that sends a batch in each window, and returns how long before the hub's close each batch
// arrives. That is negative for a late batch. The hub's clock is 7 s ahead.
func arrivals(windows int, latency func() time.Duration) (before []time.Duration) {
	const window, ahead = 450 * time.Millisecond, 7 * time.Second
	var p pacer
	now := time.Second
	for closes := ahead + now + window; len(before) < windows; closes += window {
		p.observeHub(now, now+ahead-latency(), closes, window)
		now += p.wait(now)
		aim := p.aim(now)
		arrived := now + ahead + latency()
		if aim != 0 {
			before = append(before, aim-arrived)
		}
		p.observeArrival(now, arrived)
		now = max(now, closes-ahead) + latency()
	}
	return before
}

func TestPacerAlignsBatchesWithoutSharedClock(t *testing.T) {
	for i, before := range arrivals(10, func() time.Duration { return 100 * time.Millisecond }) {
		if before != minAllowance {
			t.Errorf("batch %d arrives %v before the close, want %v", i, before, minAllowance)
		}
	}
}

func TestPacerToleratesJitter(t *testing.T) {
	const warmUp, measured, maxLate = 20, 500, 10
	random := rand.New(rand.NewPCG(1, 0))
	latency := func() time.Duration { return random.N(200 * time.Millisecond) }

	late := 0
	for _, before := range arrivals(warmUp+measured, latency)[warmUp:] {
		if before < 0 {
			late++
		}
	}
	if late > maxLate {
		t.Errorf("%d of %d batches are late, want at most %d", late, measured, maxLate)
	}
}

func TestLeafSendsImmediatelyWithoutTheHubsSchedule(t *testing.T) {
	const window = 450 * time.Millisecond
	var p pacer
	if wait := p.wait(10 * time.Millisecond); wait != 0 {
		t.Errorf("the first batch waits %v, want 0", wait)
	}

	p.observeHub(time.Second, 900*time.Millisecond, 1350*time.Millisecond, window)
	p.observeArrival(700*time.Millisecond, 800*time.Millisecond)
	if wait := p.wait(1100 * time.Millisecond); wait == 0 {
		t.Error("a batch is sent immediately, want it to wait for the hub's schedule")
	}
	if wait := p.wait(10 * time.Second); wait != 0 {
		t.Errorf("after a long silence the next batch waits %v, want 0", wait)
	}
}

func TestLeafDiscardsClockOfRestartedHub(t *testing.T) {
	env := transcript.NewEnv[Command, Report](new(transcript.Script), nil)
	l := NewLink(env, LinkConfig{Config: testConfig, self: 1}, 0)
	l.Handle(update{snapshot{role: peerIsHub, inbound: inbound{incarnation: 1}}})
	l.pacer.observeHub(time.Second, 10*time.Second, 11*time.Second, time.Second) // the hub's clock is 9 s ahead
	l.pacer.observeArrival(time.Second, 10*time.Second)

	l.Handle(received{
		numbered{body: &Body{Incarnation: 2, Arrived: 2e6, ArrivedOf: 1.9e6}},
		snapshot{role: peerIsHub, inbound: inbound{incarnation: 2}},
	})
	if want := []time.Duration{100 * time.Millisecond}; !slices.Equal(l.pacer.upDelays, want) {
		t.Errorf("the delays to the hub are %v, want only %v from the new hub", l.pacer.upDelays, want)
	}
	if len(l.pacer.downDelays) > 0 {
		t.Errorf("the delays from the hub are %v, want none", l.pacer.downDelays)
	}
}
