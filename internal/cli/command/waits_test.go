package command

import (
	"testing"
	"time"
)

func TestSlowSimulationGetsAdviceOnce(t *testing.T) {
	var p Pace
	for _, c := range []struct {
		simulated, took time.Duration // in seconds
		want            bool
	}{{0, 4, false}, {60, 70, false}, {4, 10, true}, {5, 60, false}} {
		if p.fallsBehind(c.simulated*time.Second, c.took*time.Second) != c.want {
			t.Errorf("%d s simulated in %d s: want %v", c.simulated, c.took, c.want)
		}
	}
}
