package guest

import (
	"slices"
	"testing"
	"time"

	"eddy/actor"
)

// idle is a program that can be held, but must stay paused. The embedded interfaces stand for its unused methods.
type (
	idle           struct{ Program }
	idleHome       struct{ Home }
	idleExecutable struct{}
)

func (idleExecutable) Home([]string) Home       { return idleHome{} }
func (idleHome) Start(*Guest, [32]byte) Program { return idle{} }
func (idle) Hold(notify func(string))           { notify("attach") }

func TestHoldWaitsUntilItsNodeHasStarted(t *testing.T) {
	const start = 20 * time.Millisecond
	for at, want := range map[time.Duration]time.Duration{0: start, time.Second: time.Second} {
		w := actor.NewSimulator(1)
		var held []time.Duration
		hold := Hold{Node: "n1", At: at, Say: func(string) { held = append(held, w.Elapsed()) }}
		c := NewCluster([]string{"n0", "n1"}, []Executable{idleExecutable{}}, Config{Hold: hold})
		c.hold(w)
		w.At(start/2, func() { c.Start(w, "n0", nil).Pause() })
		w.At(start, func() { c.Start(w, "n1", nil).Pause() })
		w.Run(time.Minute)
		if !slices.Equal(held, []time.Duration{want}) {
			t.Errorf("a hold for %v took place at %v, want once at %v", at, held, want)
		}
	}
}
