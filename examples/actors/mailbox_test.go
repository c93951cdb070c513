package actors_test

import (
	"fmt"
	"time"

	"eddy/actor"
)

// In a simulator that nobody steps, nothing is handled, so that mailboxes fill.
func Example_fullMailbox() {
	sys := actor.NewSystem("n1", actor.NewSimulator(1))
	for _, policy := range []actor.Overflow{actor.Reject, actor.DropNewest, actor.DropOldest} {
		name := fmt.Sprintf("policy-%d", policy)
		ref := actor.Spawn(sys, name, newCounter, actor.Capacity(1), actor.WhenFull(policy))
		fmt.Println(ref.Send(add{1}), ref.Send(add{2}))
	}
	var nobody actor.Ref[message]
	fmt.Println(nobody.Send(add{1}))
	// Output:
	// accepted rejected
	// accepted dropped
	// accepted accepted
	// stopped
}

// The mailbox of the printer holds one job. The shop sends the others later, in order.
func Example_refusedSend() {
	simulator := actor.NewSimulator(1)
	sys := actor.NewSystem("n1", simulator)
	printer := actor.Spawn(sys, "printer", func(*actor.Context[string]) actor.Actor[string] {
		return actor.Func[string](func(c *actor.Context[string], job string) { fmt.Println(c.Elapsed(), job) })
	}, actor.Capacity(1))
	shop := actor.Spawn(sys, "shop", func(*actor.Context[[]string]) actor.Actor[[]string] {
		return actor.Func[[]string](func(c *actor.Context[[]string], jobs []string) {
			for i, job := range jobs {
				if printer.Send(job) == actor.Rejected {
					c.After(10*time.Millisecond, jobs[i:]) // to itself
					return
				}
			}
		})
	})
	shop.Send([]string{"letter", "poster", "book"})
	simulator.Run(time.Second)
	// Output:
	// 0s letter
	// 10ms poster
	// 20ms book
}
