package generic

import (
	"math/rand/v2"
	"time"
	"uuid"

	"eddy/actor"
	"eddy/actor/node"
)

type timed struct{ self actor.Self[timed] }

func (t *timed) stamp[T any](T) {
	_ = new(time.Now())          // want `in timed.stamp`
	_ = rand.N(time.Second)      // want `rand.N ignores`
	_ = rand.N[time.Duration](5) // want `rand.N ignores`
	_ = uuid.NewV7()             // want `uuid.NewV7`
	_ = t.self.Rand().N(time.Second)
	_ = t.self.Rand().N[time.Duration](5)
	_, _ = uuid.Parse(uuid.Nil().String())
}

func (t *timed) poll[T any]() { time.Sleep(1) }

var _ = actor.To((*timed).stamp[int])

func serve(*node.Node) error {
	go new(timed).poll[int]() // want `a goroutine waits`
	_ = uuid.New()            // want `uuid.New`
	return nil
}
