package admission

import (
	"slices"
	"testing"
	"time"
)

const ms, second = time.Millisecond, time.Second

// requestBudget is the time that a request has until its deadline.
const requestBudget = 4800 * ms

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
	return &windowRig{
		clock:       clock{timeout: 4900 * ms, budget: requestBudget},
		callTimeout: callTimeout,
		replies:     map[time.Duration][]Reply{},
	}
}

// offer offers one request to the window, and passes it to the server if it is admitted.
func (w *windowRig) offer(s server) {
	ok, _ := w.passes(w.clock, w.isRejecting, false)
	w.isRejecting = !ok
	if !ok {
		w.rejected++
		return
	}

	schedule := func(r Reply) { w.replies[r.At] = append(w.replies[r.At], r) }
	ticket := w.admit(0, w.now, w.clock)
	at := s(w.now)
	if at-w.now <= w.callTimeout {
		w.served++
		schedule(Reply{Ticket: ticket, At: at})
	} else {
		schedule(Reply{Ticket: ticket, At: w.now + w.callTimeout, Failed: true})
		schedule(Reply{At: at})
	}
}

func (w *windowRig) run(length time.Duration, s server) {
	w.states = nil
	w.served = 0
	w.rejected = 0

	for end := w.now + length; w.now < end; w.now += ms {
		if w.now%(4*ms) == 0 {
			w.offer(s)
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
	for _, callTimeout := range []time.Duration{second, requestBudget} {
		w := newWindowRig(callTimeout)
		q := queue(10 * ms)
		w.run(20*second, q)
		if want := []windowState{unlimited, cautious, strict, probing, strict}; !slices.Equal(w.states, want) {
			t.Errorf("calls of %v: the states are %v, want %v", callTimeout, w.states, want)
		}

		w.run(60*second, q)
		if w.served < 5900 {
			t.Errorf("calls of %v: %d of 6000 are served, want at least 5900", callTimeout, w.served)
		}
		if w.open > 100 {
			t.Errorf("calls of %v: %d are open, want at most 100", callTimeout, w.open)
		}
		if slices.Contains(w.states, unlimited) {
			t.Errorf("calls of %v: the states are %v, want a limit throughout", callTimeout, w.states)
		}

		w.run(2*second, delay(ms))
		w.run(10*second, delay(ms))
		if w.rejected > 0 {
			t.Errorf("calls of %v: after the overload, %d are rejected, want none", callTimeout, w.rejected)
		}
		if w.window.state != unlimited {
			t.Errorf("calls of %v: after the overload, the state is %v, want unlimited", callTimeout, w.window.state)
		}
	}
}

func TestWindowSetsNoLimitWithoutSignsOfAQueue(t *testing.T) {
	paused := func(now time.Duration) time.Duration { return max(now, 20*second) }
	longPolls := func(now time.Duration) time.Duration { return (now + 7*second).Truncate(7 * second) }

	for name, c := range map[string]struct {
		server  server
		isAlone bool
	}{
		"a dead peer":                        {server: dead},
		"a paused peer":                      {server: paused},
		"a slow peer and a fast one":         {server: inTurn(delay(6*second), delay(ms))},
		"long polls":                         {server: longPolls},
		"a queue that few requests need":     {server: inTurn(queue(40*ms), delay(0), delay(0), delay(0))},
		"a contended lock and free ones":     {server: inTurn(queue(20*ms), delay(0)), isAlone: true},
		"locks whose queues differ in speed": {server: inTurn(queue(16*ms), queue(20*ms)), isAlone: true},
	} {
		w := newWindowRig(requestBudget)
		w.isAlone = c.isAlone
		w.run(9*second, c.server)
		if !c.isAlone { // Those queues would later get only late replies.
			w.run(30*second, c.server)
		}

		if len(w.states) > 1 || w.window.hasLimit() {
			t.Errorf("%s: the states are %v, want one state without a limit", name, w.states)
		}
	}
}

func TestLimitEndsIfItNoLongerHelps(t *testing.T) {
	for name, c := range map[string]struct {
		server  server
		timeout time.Duration
	}{
		"a latency just above the budget": {delay(800 * ms), 30 * second},
		"a long latency":                  {delay(3 * second), 20 * second},
		"a dead peer and a fast one":      {inTurn(dead, delay(ms)), 20 * second},
		"a dead peer and a slow one":      {inTurn(dead, dead, delay(second)), 20 * second},
		"mostly quick requests":           {inTurn(queue(40*ms), delay(0), delay(0), delay(0)), 10 * second},
		"a dead store":                    {dead, 65 * second},
	} {
		for overload := 20 * second; overload < 40*second; overload += 3 * second {
			w := newWindowRig(requestBudget)
			w.run(overload, queue(10*ms))
			w.run(c.timeout, c.server)

			w.run(30*second, c.server)
			if w.rejected > 0 {
				t.Errorf("%s after %v: %d requests are rejected, want none; the states are %v",
					name, overload, w.rejected, w.states)
			}
		}
	}
}

func TestWindowLetsABacklogDrain(t *testing.T) {
	w := newWindowRig(second)
	q := queue(10 * ms)
	w.run(20*second, func(now time.Duration) time.Duration { return q(max(now, 20*second)) })
	w.run(60*second, q)

	w.run(10*second, q)
	if w.served < 950 {
		t.Errorf("after a backlog of 50 s, %d of 1000 requests are served, want at least 950", w.served)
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
		if wantRejections := state != exempt; (w.rejected > 0) != wantRejections {
			t.Errorf("from the state %v, %d requests are rejected; want some: %v", state, w.rejected, wantRejections)
		}
		if state != exempt && !slices.Contains(w.states, unlimited) {
			t.Errorf("from the state %v, the states are %v, want unlimited among them", state, w.states)
		}

		w.run(10*second, delay(ms))
		w.run(time.Minute, delay(ms))
		if w.rejected > 0 {
			t.Errorf("from the state %v, %d requests to a fast store are rejected, want none", state, w.rejected)
		}
	}
}

func TestSpellOfSlownessDoesNotPreventTheNextLimit(t *testing.T) {
	w := newWindowRig(second)
	q := queue(10 * ms)
	w.run(20*second, delay(2*second))
	w.run(20*second, delay(ms))
	w.run(time.Minute, q)

	w.run(time.Minute, q)
	if w.served < 5900 {
		t.Errorf("%d of 6000 are served, want at least 5900; the states are %v", w.served, w.states)
	}
}

func TestExemptWindowNeverHasALimit(t *testing.T) {
	w := newWindowRig(second)
	w.window.state = exempt

	w.run(time.Minute, queue(10*ms))
	if w.rejected > 0 {
		t.Errorf("%d requests are rejected, want none", w.rejected)
	}
	if len(w.states) > 1 {
		t.Errorf("the states are %v, want only exempt", w.states)
	}
}

func TestLimitEndsWithASpellOfSlowness(t *testing.T) {
	w := newWindowRig(second)
	w.run(10*second, delay(600*ms))
	w.run(8*second, delay(1500*ms))
	w.run(2*second, delay(600*ms))

	w.run(10*second, delay(600*ms))
	if w.rejected > 0 {
		t.Errorf("%d requests are rejected, want none; the states are %v", w.rejected, w.states)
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

		w.run(time.Minute, s)
		if w.served < 3000 {
			t.Errorf("calls of %v: %d of 6000 are served, want at least 3000; the states are %v",
				callTimeout, w.served, w.states)
		}
	}
}

func TestEventThatCompletesLongPollsIsNoProofForALimit(t *testing.T) {
	for period := 13 * second; period < 40*second; period += 2 * second {
		w := newWindowRig(requestBudget)
		polls := func(now time.Duration) time.Duration { return (now + period).Truncate(period) }
		for w.now < 100*second {
			w.current.late++ // This reply belongs to an unrelated call.
			w.run(200*ms, polls)
			if w.window.helpfulRounds > 0 {
				t.Fatalf("with an event every %v, the limit counts as helpful at %v", period, w.now)
			}
		}
	}
}
