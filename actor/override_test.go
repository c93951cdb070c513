package actor_test

import (
	"fmt"
	"time"

	"eddy/actor"
)

type printRejections struct{}

func (printRejections) Record(r *actor.Record) {
	if r.Kind == actor.RecordOverrideRejected {
		fmt.Println(r.Err)
	}
}

// The override shrinks the mailbox of one link and slows it down. The other link has fixed its capacity, and the third
// actor does not match.
func ExampleWithOverride() {
	simulator := actor.NewSimulator(1)
	sys := actor.NewSystem("n1", simulator, actor.WithObserver(printRejections{}),
		actor.WithOverride("link/*", actor.Capacity(1), actor.WhenFull(actor.Reject)),
		actor.WithOverride("link/n2", actor.ServiceTime(time.Second)))

	report := func(*actor.Context[int]) actor.Actor[int] {
		return actor.Func[int](func(c *actor.Context[int], n int) {
			if n == 1 {
				fmt.Println(c.Path(), "is done after", c.Elapsed())
			}
		})
	}

	for _, ref := range []actor.Ref[int]{
		actor.Spawn(sys, "link/n2", report),
		actor.Spawn(sys, "link/n3", report, actor.Fixed(actor.Capacity(2), "it gets messages in pairs")),
		actor.Spawn(sys, "store", report),
	} {
		fmt.Println(ref.Path(), ref.Send(1), ref.Send(2), ref.Send(3))
	}
	simulator.Run(time.Minute)
	// Unordered output:
	// the mailbox of link/n3 is fixed: it gets messages in pairs
	// link/n2 accepted rejected rejected
	// link/n3 accepted accepted rejected
	// store accepted accepted accepted
	// store is done after 0s
	// link/n3 is done after 0s
	// link/n2 is done after 2s
}
