package cluster

import (
	"testing"
	"time"

	"eddy/internal/cluster/network"
)

// setClock gives the time that a test has set.
type setClock struct {
	network.Clock
	now time.Duration
}

func (c *setClock) Now() time.Duration { return c.now }

func TestSilenceIsMeasuredFromTheLastReplyOrTheRecovery(t *testing.T) {
	const ms = time.Millisecond
	for _, c := range []struct {
		restarted bool
		last      time.Duration // when the last request timed out
		silent    bool
	}{{false, 11_900 * ms, false}, {false, 12_000 * ms, true}, {true, 12_900 * ms, false}, {true, 13_000 * ms, true}} {
		clock := &setClock{now: 10 * time.Second}
		s, n := &SilenceDetector{clock: clock, Timeout: time.Second}, &Node{State: NodeUp}
		if s.replied(n); c.restarted {
			s.joined(n)
		}
		for _, clock.now = range []time.Duration{10_100 * ms, c.last} { // The first request was sent before that reply.
			s.TimedOut(n)
		}
		if f, silent := s.Finding(n, false); silent != c.silent || silent && f.Since != 10*time.Second {
			t.Errorf("%+v: finding %+v", c, f)
		}
	}
}

func TestSilenceIsNotConfirmedDuringAFault(t *testing.T) {
	clock := &setClock{}
	s := &SilenceDetector{clock: clock, Timeout: time.Second}
	n := &Node{State: NodeUp}
	timeOut := func(at time.Duration) (silent bool) {
		clock.now = at
		s.TimedOut(n)
		_, silent = s.Finding(n, false)
		return silent
	}

	s.begin("partition")
	timeOut(20 * time.Second)
	timeOut(25 * time.Second)
	s.end("partition", 26*time.Second)

	if timeOut(28 * time.Second) {
		t.Error("the node is silent 2 s after a long fault")
	}
	if !timeOut(37 * time.Second) {
		t.Error("the node is not silent after its time to recover")
	}
}
