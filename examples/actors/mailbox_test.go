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

// The shop sends far more jobs than the capacity of the printer's mailbox. All arrive, even if the system stops early.
func Example_burst() {
	sys := actor.NewSystem("n1", actor.Live(), actor.WithStopInReverse())
	printer := actor.Spawn(sys, "printer", func(*actor.Context[int]) actor.Actor[int] {
		printed := 0
		return actor.Func[int](func(_ *actor.Context[int], job int) {
			printed++
			if printed%5000 == 0 {
				fmt.Println("job", job, "is number", printed)
			}
		})
	})
	shop := actor.Spawn(sys, "shop", func(*actor.Context[int]) actor.Actor[int] {
		return actor.Func[int](func(_ *actor.Context[int], jobs int) {
			for job := range jobs {
				printer.Send(job + 1)
			}
		})
	})
	shop.SendWait(10_000)
	fmt.Println(sys.Stop(time.Minute))
	// Output:
	// job 5000 is number 5000
	// job 10000 is number 10000
	// <nil>
}
