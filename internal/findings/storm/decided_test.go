package storm

import (
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/internal/cluster/network"
)

// serve accounts for operations that need no messages between nodes, until d stops the run.
func serve(d *Detector, operations, replyBytes int) *Storm {
	request := &network.Message{Src: "c1", Dest: "n0", Body: []byte(`{"type":"poll"}`)}
	reply := &network.Message{Src: "n0", Dest: "c1", Body: make([]byte, replyBytes)}
	for range operations {
		d.Operation()
		d.Requested(request)
		if s := d.Replied(reply); s != nil {
			return s
		}
	}
	return nil
}

func TestLargeRepliesMakeAnInvalidRunExpensiveOnEveryEngine(t *testing.T) {
	for _, speed := range []float64{1, 8} {
		d := detector(1, speed, time.Minute)
		d.config.Invalid = func() bool { return true }

		s := serve(d, 2000, 10<<10)
		if s == nil {
			t.Fatalf("speed %v: the run was not stopped", speed)
		}
		if !s.Decided || s.Early || !strings.Contains(s.Text, "MiB of bodies") {
			t.Errorf("speed %v: stopped with %+v, want an expensive, decided run", speed, s)
		}
	}
}

func TestOrdinaryRepliesNeverMakeARunExpensive(t *testing.T) {
	d := detector(1, 8, time.Minute)
	d.config.Invalid = func() bool { return true }

	if s := serve(d, 100_000, 500); s != nil {
		t.Errorf("the run was stopped: %s", s.Text)
	}
}

func TestStopEarlyChecksAtGrowingNumbersOfOperations(t *testing.T) {
	d := detector(1, 1, time.Minute)
	d.config.StopEarly = true
	var checks []int
	d.config.Invalid = func() bool {
		checks = append(checks, int(d.operations))
		return d.operations > 6000
	}

	s := serve(d, 30_000, 50)
	if want := []int{1000, 5000, 25_000}; !slices.Equal(checks, want) {
		t.Errorf("checked after %v operations, want %v", checks, want)
	}
	if s == nil || !s.Decided || !s.Early {
		t.Errorf("stopped with %+v, want an early, decided run", s)
	}
}
