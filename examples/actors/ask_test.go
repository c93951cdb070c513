package actors_test

import (
	"fmt"
	"time"

	"eddy/actor"
)

type (
	// question is what the asker can be sent: to begin, and the answers.
	question interface {
		handle(*asker, *actor.Context[question])
	}
	begin    struct{}
	answered struct {
		who string
		actor.Answer[int]
	}
)

// asker asks three actors for a total, all at once: nothing here waits.
type asker struct{ asked map[string]actor.Ref[message] }

func (a *asker) Receive(c *actor.Context[question], m question) { m.handle(a, c) }

func (begin) handle(a *asker, c *actor.Context[question]) {
	for _, who := range []string{"counter", "silent", "gone"} {
		actor.Ask(c, a.asked[who], time.Second,
			func(r actor.Reply[int]) message { return total{r} },
			func(answer actor.Answer[int]) question { return answered{who, answer} })
	}
}

func (m answered) handle(_ *asker, c *actor.Context[question]) {
	fmt.Println(c.Elapsed(), m.who, m.Value, m.Err)
}

func Example_ask() {
	simulator := actor.NewSimulator(1)
	sys := actor.NewSystem("n1", simulator)
	counter := actor.Spawn(sys, "counter", newCounter)
	counter.Send(add{42})
	silent := actor.Spawn(sys, "silent", func(*actor.Context[message]) actor.Actor[message] {
		return actor.Func[message](func(*actor.Context[message], message) {})
	})
	gone := actor.Spawn(sys, "gone", newCounter)
	gone.Stop()
	simulator.Run(0)
	actor.Spawn(sys, "asker", func(c *actor.Context[question]) actor.Actor[question] {
		return &asker{map[string]actor.Ref[message]{"counter": counter, "silent": silent, "gone": gone}}
	}).Send(begin{})
	simulator.Run(time.Minute)
	// Output:
	// 0s gone 0 actor: the actor has stopped
	// 0s counter 42 <nil>
	// 1s silent 0 actor: no reply before the deadline
}
