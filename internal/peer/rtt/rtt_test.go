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
		late := 0
		for range samples {
			sample := time.Duration((latency() + latency()) * float64(time.Second))
			if sample > e.Timeout() {
				late++
			}
			e.Add(sample)
		}
		t.Logf("%s: %d of %d are late", name, late, samples)
		if late >= samples/8 {
			t.Error("want less than an eighth")
		}
	}
}

func TestTimeoutFollowsASlowNetworkButNotASinglePause(t *testing.T) {
	var e Estimator
	for range 10 {
		e.Add(200 * time.Millisecond)
	}
	e.Add(time.Minute)
	if e.Timeout() > 2*time.Second {
		t.Errorf("the timeout is %v after one pause", e.Timeout())
	}
	e.Add(5 * time.Second)
	e.Add(5 * time.Second)
	if e.Timeout() < 5*time.Second {
		t.Errorf("the timeout is %v after round trips of 5 s", e.Timeout())
	}
}

func TestBackoffDoublesUpToItsLimit(t *testing.T) {
	for failures, want := range map[int]time.Duration{0: 3, 1: 6, 2: 10, 1000: 10} {
		if got := Backoff(3, failures, 10); got != want {
			t.Errorf("after %d failures: %d, want %d", failures, got, want)
		}
	}
}
