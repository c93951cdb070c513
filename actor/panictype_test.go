package actor_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"eddy/actor"
)

type (
	bellMessage interface{ isBellMessage() }
	bellRing    struct{}
	bellTimer   struct{}
	bellResult  struct{}
	bellStart   struct {
		do func(c *actor.Context[bellMessage])
	}
)

func (bellRing) isBellMessage()   {}
func (bellTimer) isBellMessage()  {}
func (bellResult) isBellMessage() {}
func (bellStart) isBellMessage()  {}

type panicTypes []string

func (p *panicTypes) Record(r *actor.Record) {
	if r.Kind == actor.RecordPanic {
		*p = append(*p, r.Type)
	}
}

func TestPanicRecordNamesTheMessage(t *testing.T) {
	simulator := actor.NewSimulator(1)
	var got panicTypes
	bell := actor.Spawn(actor.NewSystem("house", simulator, actor.WithObserver(&got)), "bell",
		func(*actor.Context[bellMessage]) actor.Actor[bellMessage] {
			return actor.Func[bellMessage](func(c *actor.Context[bellMessage], m bellMessage) {
				m.(bellStart).do(c) // panics for every other message
			})
		}, actor.Restarts(10, time.Hour))

	for _, m := range []bellMessage{
		bellRing{},
		bellStart{func(c *actor.Context[bellMessage]) { c.After(time.Millisecond, bellTimer{}) }},
		bellStart{func(c *actor.Context[bellMessage]) {
			actor.Do(c, func(context.Context) (int, error) { return 1, nil },
				func(actor.Answer[int]) bellMessage { return bellResult{} })
		}},
	} {
		bell.Send(m)
		simulator.Run(time.Second)
	}

	want := panicTypes{"actor_test.bellRing", "actor_test.bellTimer", "actor_test.bellResult"}
	if !slices.Equal(got, want) {
		t.Errorf("the panics name %v, want %v", got, want)
	}
}
