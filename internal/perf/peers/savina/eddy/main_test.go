package main

import (
	"testing"
	"time"

	"eddy/actor"
	"eddy/internal/perf/peers/savina/suite"
)

func TestProgramsAreCorrectLive(t *testing.T) {
	for _, b := range suite.All {
		t.Run(b.Name, func(t *testing.T) {
			sys := actor.NewSystem(b.Name, actor.Live())
			_, err := b.Measure(func() int { return <-start(sys, b.Name) })
			if err != nil {
				t.Error(err)
			}
			stopWithoutLoss(t, sys)
		})
	}
}

func TestProgramsAreCorrectSimulated(t *testing.T) {
	for _, b := range suite.All {
		t.Run(b.Name, func(t *testing.T) {
			simulator := actor.NewSimulator(1)
			sys := actor.NewSystem(b.Name, simulator)
			result := start(sys, b.Name)
			simulator.Run(time.Second)
			select {
			case got := <-result:
				if got != b.Want {
					t.Errorf("the result is %d, want %d", got, b.Want)
				}
			default:
				t.Error("all actors are idle, but there is no result")
			}
			stopWithoutLoss(t, sys)
		})
	}
}

// stopWithoutLoss checks that no running actor has rejected a message, and that the system stops.
func stopWithoutLoss(t *testing.T, sys *actor.System) {
	t.Helper()
	for _, s := range sys.Stats() {
		if s.Rejected > 0 {
			t.Errorf("%s rejected %d messages", s.Path, s.Rejected)
		}
	}
	err := sys.Stop(time.Minute)
	if err != nil {
		t.Error(err)
	}
}
