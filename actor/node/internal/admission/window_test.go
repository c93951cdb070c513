package admission

import (
	"slices"
	"testing"
	"time"
)

const ms, second = time.Millisecond, time.Second

// server returns when a request that starts now is finished. It returns Never if the request is lost.
type server func(now time.Duration) time.Duration

// queue returns a server that handles one request at a time.
func queue(each time.Duration) server {
	var free time.Duration
	return func(now time.Duration) time.Duration {
		free = max(free, now) + each
		return free
	}
}

func delay(d time.Duration) server { return func(now time.Duration) time.Duration { return now + d } }

func dead(time.Duration) time.Duration { return Never }

// inTurn returns a server that passes the requests to others in turn.
func inTurn(servers ...server) server {
	i := 0
	return func(now time.Duration) time.Duration {
		i++
		return servers[i%len(servers)](now)
	}
}

// windowRig offers 250 requests per second to a window, and rejects those that it holds up.
type windowRig struct {
	progress
	clock
	callTimeout time.Duration
	replies     map[time.Duration][]Reply // by time
	isRejecting bool

	// These describe the last call of run.
	states           []windowState
	served, rejected int
}

func newWindowRig(callTimeout time.Duration) *windowRig {
	return &windowRig{clock: clock{timeout: 4900 * ms, budget: 4800 * ms}, callTimeout: callTimeout, replies: map[time.Duration][]Reply{}}
}

func (w *windowRig) run(length time.Duration, s server) {
	w.states, w.served, w.rejected = nil, 0, 0
	schedule := func(r Reply) { w.replies[r.At] = append(w.replies[r.At], r) }
	for end := w.now + length; w.now < end; w.now += ms {
		if w.now%(4*ms) == 0 {
			ok, _ := w.passes(w.clock, w.isRejecting, false)
			if w.isRejecting = !ok; !ok {
				w.rejected++
			} else if t, at := w.admit(0, w.now, w.clock), s(w.now); at-w.now <= w.callTimeout {
				w.served++
				schedule(Reply{Ticket: t, At: at})
			} else {
				schedule(Reply{Ticket: t, At: w.now + w.callTimeout, Failed: true})
				schedule(Reply{At: at})
			}
		}
		for _, r := range w.replies[w.now] {
			if r.Ticket == (Ticket{}) {
				w.current.late++
			} else {
				w.replied(r, w.clock)
			}
		}
		w.states = slices.Compact(append(w.states, w.window.state))
	}
}

func TestWindowKeepsAQueueShortUntilTheOverloadEnds(t *testing.T) {
	for _, callTimeout := range []time.Duration{second, 4800 * ms} {
		w, q := newWindowRig(callTimeout), queue(10*ms)
		w.run(20*second, q)
		if want := []windowState{unlimited, cautious, strict, probing, strict}; !slices.Equal(w.states, want) {
			t.Errorf("calls of %v: the states are %v, want %v", callTimeout, w.states, want)
		}
		if w.run(60*second, q); w.served < 5900 || w.open > 100 || slices.Contains(w.states, unlimited) {
			t.Errorf("calls of %v: %d of 6000 are served, %d are open, and the states are %v", callTimeout, w.served, w.open, w.states)
		}
		w.run(2*second, delay(ms))
		if w.run(10*second, delay(ms)); w.rejected > 0 || w.window.state != unlimited {
			t.Errorf("calls of %v: after the overload, %d are rejected, and the states are %v", callTimeout, w.rejected, w.states)
		}
	}
}

func TestWindowSetsNoLimitWithoutSignsOfAQueue(t *testing.T) {
	for name, c := range map[string]struct {
		server  server
		isAlone bool
	}{
		"a dead peer":                        {server: dead},
		"a paused peer":                      {server: func(now time.Duration) time.Duration { return max(now, 20*second) }},
		"a slow peer and a fast one":         {server: inTurn(delay(6*second), delay(ms))},
		"long polls":                         {server: func(now time.Duration) time.Duration { return (now + 7*second).Truncate(7 * second) }},
		"a queue that few requests need":     {server: inTurn(queue(40*ms), delay(0), delay(0), delay(0))},
		"a contended lock and free ones":     {inTurn(queue(20*ms), delay(0)), true},
		"locks whose queues differ in speed": {inTurn(queue(16*ms), queue(20*ms)), true},
	} {
		w := newWindowRig(4800 * ms)
		w.isAlone = c.isAlone
		if w.run(9*second, c.server); !c.isAlone { // Those queues would later get only late replies.
			w.run(30*second, c.server)
		}
		if len(w.states) > 1 || w.window.hasLimit() {
			t.Errorf("%s: the states are %v", name, w.states)
		}
	}
}

func TestLimitEndsIfItNoLongerHelps(t *testing.T) {
	for name, c := range map[string]struct {
		server server
		within time.Duration
	}{
		"a latency just above the budget": {delay(800 * ms), 30 * second},
		"a long latency":                  {delay(3 * second), 20 * second},
		"a dead peer and a fast one":      {inTurn(dead, delay(ms)), 20 * second},
		"a dead peer and a slow one":      {inTurn(dead, dead, delay(second)), 20 * second},
		"mostly quick requests":           {inTurn(queue(40*ms), delay(0), delay(0), delay(0)), 10 * second},
		"a dead store":                    {dead, 65 * second},
	} {
		for overload := 20 * second; overload < 40*second; overload += 3 * second {
			w := newWindowRig(4800 * ms)
			w.run(overload, queue(10*ms))
			w.run(c.within, c.server)
			if w.run(30*second, c.server); w.rejected > 0 {
				t.Errorf("%s after %v: %d requests are rejected, and the states are %v", name, overload, w.rejected, w.states)
			}
		}
	}
}

func TestWindowLetsABacklogDrain(t *testing.T) {
	w, q := newWindowRig(second), queue(10*ms)
	w.run(20*second, func(now time.Duration) time.Duration { return q(max(now, 20*second)) })
	w.run(60*second, q)
	if w.run(10*second, q); w.served < 950 {
		t.Errorf("after a backlog of 50 s, %d of 1000 requests are served", w.served)
	}
}

// A store that always replies too late looks like one with a backlog, so limits return. They reject only requests that
// would time out anyway, and end when the store is fast again.
func TestLimitsBehindASlowStoreEndWithItsSlowness(t *testing.T) {
	for _, state := range []windowState{unlimited, exempt} {
		w := newWindowRig(second)
		w.window.state = state
		w.run(30*second, delay(2*second))
		w.run(time.Minute, delay(2*second))
		if (w.rejected == 0) != (state == exempt) || state != exempt && !slices.Contains(w.states, unlimited) {
			t.Errorf("from the state %v, %d requests are rejected, and the states are %v", state, w.rejected, w.states)
		}
		w.run(10*second, delay(ms))
		if w.run(time.Minute, delay(ms)); w.rejected > 0 {
			t.Errorf("from the state %v, %d requests to a fast store are rejected", state, w.rejected)
		}
	}
}

func TestSpellOfSlownessDoesNotPreventTheNextLimit(t *testing.T) {
	w, q := newWindowRig(second), queue(10*ms)
	w.run(20*second, delay(2*second))
	w.run(20*second, delay(ms))
	w.run(time.Minute, q)
	if w.run(time.Minute, q); w.served < 5900 {
		t.Errorf("%d of 6000 are served, and the states are %v", w.served, w.states)
	}
}

func TestExemptWindowNeverHasALimit(t *testing.T) {
	w := newWindowRig(second)
	w.window.state = exempt
	if w.run(time.Minute, queue(10*ms)); w.rejected > 0 || len(w.states) > 1 {
		t.Errorf("%d requests are rejected, and the states are %v", w.rejected, w.states)
	}
}

func TestLimitEndsWithASpellOfSlowness(t *testing.T) {
	w := newWindowRig(second)
	w.run(10*second, delay(600*ms))
	w.run(8*second, delay(1500*ms))
	w.run(2*second, delay(600*ms))
	if w.run(10*second, delay(600*ms)); w.rejected > 0 {
		t.Errorf("%d requests are rejected, and the states are %v", w.rejected, w.states)
	}
}

func TestWindowFindsQueuesWithoutLateRepliesOrWithoutAClimb(t *testing.T) {
	silent := queue(10 * ms)
	for callTimeout, s := range map[time.Duration]server{
		320 * ms: queue(10 * ms), // Calls time out before their latency has risen four times.
		second: func(now time.Duration) time.Duration {
			if at := silent(now); at-now <= second {
				return at
			}
			return Never
		},
	} {
		w := newWindowRig(callTimeout)
		w.run(20*second, s)
		if w.run(time.Minute, s); w.served < 3000 {
			t.Errorf("calls of %v: %d of 6000 are served, and the states are %v", callTimeout, w.served, w.states)
		}
	}
}

func TestEventThatCompletesLongPollsIsNoProofForALimit(t *testing.T) {
	for period := 13 * second; period < 40*second; period += 2 * second {
		w := newWindowRig(4800 * ms)
		polls := func(now time.Duration) time.Duration { return (now + period).Truncate(period) }
		for w.now < 100*second {
			w.current.late++ // This reply belongs to an unrelated call.
			if w.run(200*ms, polls); w.window.helpfulRounds > 0 {
				t.Fatalf("with an event every %v, the limit counts as helpful at %v", period, w.now)
			}
		}
	}
}
