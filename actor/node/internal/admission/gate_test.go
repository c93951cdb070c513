package admission

import (
	"testing"
	"time"
)

const gateLimit = 10

// reading is the state of a queue at a time, and the state that its gate must then have.
type reading struct {
	at            time.Duration
	length, taken int
	want          gateState
}

func replay(t *testing.T, g *gate, b Backlog, readings ...reading) {
	t.Helper()
	for _, r := range readings {
		b.Length = r.length
		b.Taken = r.taken
		ok, retry := g.passes(&b, gateLimit, clock{now: r.at, timeout: 5 * second})

		if g.state != r.want {
			t.Fatalf("%+v: the state is %v, want %v", r, g.state, r.want)
		}
		if want := r.want == flowing; ok != want {
			t.Fatalf("%+v: the message passes: %v, want %v", r, ok, want)
		}
		if !ok && retry <= r.at {
			t.Fatalf("%+v: the retry is at %v, want a later time", r, retry)
		}
	}
}

func TestGateTransitions(t *testing.T) {
	closing := []reading{
		{0, 9, 0, flowing}, {0, 40, 0, settling}, {49 * ms, 40, 0, settling}, {50 * ms, 40, 0, measuring},
	}

	for name, c := range map[string]struct {
		gate     gate
		backlog  Backlog
		readings []reading
	}{
		"it opens when the queue is short": {readings: []reading{{60 * ms, 9, 31, flowing}}},
		"it tolerates a backlog that does not grow": {
			readings: []reading{{100 * ms, 40, 0, flowing}, {time.Minute, 42, 0, flowing}},
		},
		"it waits twice as long if the input adds to the backlog": {
			readings: []reading{
				{100 * ms, 40, 0, flowing}, {200 * ms, 43, 0, settling},
				{399 * ms, 43, 0, measuring}, {400 * ms, 43, 0, flowing},
			},
		},
		"a trial follows the backlog down": {
			readings: []reading{{100 * ms, 40, 0, flowing}, {200 * ms, 20, 20, flowing}, {300 * ms, 23, 20, settling}},
		},
		"a backlog that refills itself may return to its length": {
			readings: []reading{
				{100 * ms, 40, 5, flowing}, {200 * ms, 20, 25, flowing},
				{300 * ms, 40, 25, settling}, {400 * ms, 40, 30, flowing},
			},
		},
		"it forgets its patience after a calm time": {
			readings: []reading{
				{100 * ms, 40, 0, flowing}, {9 * second, 0, 40, flowing},
				{9 * second, 40, 40, settling}, {9100 * ms, 40, 40, flowing},
			},
		},
		"a route's mailbox gets no trial unless others fill it": {
			gate:     gate{direct: true},
			readings: []reading{{100 * ms, 35, 5, settling}, {150 * ms, 35, 5, measuring}, {200 * ms, 35, 10, flowing}},
		},
		"nor if a request would wait too long in it": {
			gate: gate{direct: true, hasDeadline: true}, readings: []reading{{100 * ms, 40, 1, settling}},
		},
		"a slow output gets no trial": {
			backlog: Backlog{IsOutput: true}, readings: []reading{{100 * ms, 40, 1, settling}},
		},
	} {
		t.Run(name, func(t *testing.T) {
			replay(t, &c.gate, c.backlog, closing...)
			replay(t, &c.gate, c.backlog, c.readings...)
		})
	}
}

func TestGateLeavesSpaceForWorkThatAwaitsInputAndForGrowth(t *testing.T) {
	replay(t, &gate{wait: second}, Backlog{IsWork: true},
		reading{0, 40, 0, settling}, reading{second, 40, 0, flowing}, reading{2 * second, 60, 0, flowing})
	replay(t, &gate{wait: 2 * second}, Backlog{}, reading{0, 40, 0, settling}, reading{second, 50, 0, measuring},
		reading{2 * second, 60, 0, flowing}, reading{12 * second, 160, 0, flowing})
}

func TestGateToleratesEqualPeaksAndPacesRisingOnes(t *testing.T) {
	after := func(peaks ...int) *gate {
		g := &gate{}
		for i, peak := range peaks {
			at := time.Duration(i) * second
			replay(t, g, Backlog{}, reading{at, peak, 0, settling}, reading{at + 40*ms, 0, 0, flowing})
		}
		return g
	}

	replay(t, after(200, 200), Backlog{}, reading{3 * second, 200, 0, flowing}, reading{4 * second, 300, 0, settling})
	if after(200, 200).pace.isActive(1050 * ms) {
		t.Error("the input is paced after equal peaks, want no pace")
	}
	if !after(200, 400).pace.isActive(1050 * ms) {
		t.Error("the input is not paced after rising peaks, want a pace")
	}
}

func TestWhatPeersAddIsNotBackgroundWork(t *testing.T) {
	var g gates
	for now := time.Duration(0); now < 120*ms; now += 10 * ms {
		b := &Backlog{Length: 100}
		c := clock{now: now, timeout: 5 * second}
		g.passes(fromPeer, b, gateLimit, c)
		if ok, _ := g.passes(fromClient, b, gateLimit, c); ok {
			t.Fatalf("a client's message passes at %v, want it to wait", now)
		}
	}
}
