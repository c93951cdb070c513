package rtt

import (
	"math"
	"math/rand/v2"
	"testing"
	"time"
)

func TestFewerThanOneRoundTripInEightIsLate(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	for name, latency := range map[string]func() float64{
		"constant":    func() float64 { return 1 },
		"uniform":     r.Float64,
		"exponential": r.ExpFloat64,
		"log-normal":  func() float64 { return math.Exp(r.NormFloat64()) },
	} {
		const samples = 10_000
		var e Estimator
		late, now := 0, time.Duration(0)
		for range samples {
			sample := time.Duration((latency() + latency()) * float64(time.Second))
			if sample > e.Timeout() {
				late++
			}
			now += sample
			e.Add(now, sample)
		}
		t.Logf("%s: %d of %d are late", name, late, samples)
		if late >= samples/8 {
			t.Error("want less than an eighth")
		}
	}
}

// steady returns an estimator that has measured round trips of 200 ms for ten seconds.
func steady() *Estimator {
	var e Estimator
	for i := range 10 {
		e.Add(time.Duration(i+1)*time.Second, 200*time.Millisecond)
	}
	return &e
}

func TestPauseIsForgottenAfterOneRoundTrip(t *testing.T) {
	e, resumed := steady(), 70*time.Second
	before := e.Timeout()
	for sent := 10 * time.Second; sent < resumed; sent += 2 * time.Second {
		e.Add(resumed, resumed-sent)
	}
	if e.Timeout() > 2*time.Second {
		t.Errorf("the timeout is %v after one pause", e.Timeout())
	}
	e.Add(resumed+200*time.Millisecond, 200*time.Millisecond)
	if e.Timeout() != before {
		t.Errorf("the timeout is %v after the next round trip, want %v", e.Timeout(), before)
	}
}

func TestTimeoutFollowsANetworkThatSlowsDownAndRecovers(t *testing.T) {
	e, now := steady(), 10*time.Second
	for range 3 {
		now += 5 * time.Second
		e.Add(now, 5*time.Second)
	}
	if e.Timeout() < 5*time.Second {
		t.Errorf("the timeout is %v after three round trips of 5 s", e.Timeout())
	}
	for range 4 {
		now += time.Second
		e.Add(now, 20*time.Millisecond)
	}
	if e.Timeout() > time.Second {
		t.Errorf("the timeout is %v after four round trips of 20 ms", e.Timeout())
	}
}

func TestBackoffDoublesUpToItsLimit(t *testing.T) {
	for failures, want := range map[int]time.Duration{0: 3, 1: 6, 2: 10, 1000: 10} {
		if got := Backoff(3, failures, 10); got != want {
			t.Errorf("after %d failures: %d, want %d", failures, got, want)
		}
	}
}
