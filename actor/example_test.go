package actor_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"eddy/actor"
)

// This actor is a counter. Its state is a local variable, which only the actor's goroutine can reach.
func Example() {
	type message struct {
		add   int
		total actor.Reply[int]
	}
	sys := actor.NewSystem("n1", actor.Live())
	counter := actor.Spawn(sys, "counter", func(*actor.Context[message]) actor.Actor[message] {
		sum := 0
		return actor.Func[message](func(_ *actor.Context[message], m message) {
			sum += m.add
			m.total.Send(sum)
		})
	})
	counter.Send(message{add: 40})
	total, err := actor.Call(counter, time.Second, func(r actor.Reply[int]) message {
		return message{add: 2, total: r}
	})
	fmt.Println(total, err)
	fmt.Println(sys.Stop(time.Second))
	// Output:
	// 42 <nil>
	// <nil>
}

// A simulator runs actors in virtual time, so an hour passes almost immediately.
func ExampleSimulator() {
	simulator := actor.NewSimulator(1)
	sys := actor.NewSystem("n1", simulator)
	ticks := 0
	beat := actor.Spawn(sys, "heart", func(*actor.Context[string]) actor.Actor[string] {
		return actor.Func[string](func(*actor.Context[string], string) { ticks++ })
	})
	actor.SpawnTicker(sys, "ticker", time.Second, "beat", beat)
	simulator.Run(time.Hour)
	fmt.Println(ticks)
	// Output: 3600
}

type (
	// message is what a thermostat can be sent.
	message interface {
		handle(*thermostat, *actor.Context[message])
	}
	set     struct{ degrees int }
	current struct{ reply actor.Reply[int] }
	cool    struct{} // sent by a timer
)

// thermostat is the state.
type thermostat struct{ degrees int }

func (t *thermostat) Receive(c *actor.Context[message], m message) { m.handle(t, c) }

func (m set) handle(t *thermostat, c *actor.Context[message]) {
	t.degrees = m.degrees
	c.After(time.Minute, cool{}) // a message to itself, later
}
func (cool) handle(t *thermostat, _ *actor.Context[message])      { t.degrees-- }
func (m current) handle(t *thermostat, _ *actor.Context[message]) { m.reply.Send(t.degrees) }

func newThermostat(*actor.Context[message]) actor.Actor[message] { return &thermostat{} }

func Example_first() {
	simulator := actor.NewSimulator(1) // in virtual time; actor.Live() for goroutines and the wall clock
	sys := actor.NewSystem("house", simulator)
	ref := actor.Spawn(sys, "thermostat", newThermostat)
	ref.Send(set{21})
	ask := func(r actor.Reply[int]) message { return current{r} }
	before, _ := actor.Call(ref, time.Second, ask)
	simulator.Run(time.Hour)
	after, err := actor.Call(ref, time.Second, ask)
	fmt.Println(before, after, err) // 21 20 <nil>
	// Output: 21 20 <nil>
}

// Two jobs run concurrently, and the third waits for a free worker.
func ExampleWorkers() {
	simulator := actor.NewSimulator(1)
	sys := actor.NewSystem("house", simulator)
	actor.Spawn(sys, "painter", func(c *actor.Context[actor.Answer[string]]) actor.Actor[actor.Answer[string]] {
		for _, room := range []string{"kitchen", "bath", "attic"} {
			paint := func(context.Context) (string, error) { return room, nil }
			actor.Do(c, paint, func(a actor.Answer[string]) actor.Answer[string] { return a }, actor.Takes(time.Hour))
		}
		return actor.Func[actor.Answer[string]](func(c *actor.Context[actor.Answer[string]], a actor.Answer[string]) {
			fmt.Println(c.Elapsed(), a.Value)
		})
	}, actor.Workers(2))
	simulator.Run(24 * time.Hour)
	// Unordered output:
	// 1h0m0s kitchen
	// 1h0m0s bath
	// 2h0m0s attic
}

// Blocking work runs concurrently with the actor. In a simulator, it takes the virtual time that is given to Takes.
func ExampleDo() {
	simulator := actor.NewSimulator(1)
	sys := actor.NewSystem("house", simulator)
	actor.Spawn(sys, "reader", func(c *actor.Context[actor.Answer[[]byte]]) actor.Actor[actor.Answer[[]byte]] {
		read := func(context.Context) ([]byte, error) { return os.ReadFile("testdata/no-such-file") }
		same := func(a actor.Answer[[]byte]) actor.Answer[[]byte] { return a }
		actor.Do(c, read, same, actor.Takes(20*time.Millisecond))
		return actor.Func[actor.Answer[[]byte]](func(c *actor.Context[actor.Answer[[]byte]], a actor.Answer[[]byte]) {
			fmt.Println(c.Elapsed(), a.Err)
		})
	})
	simulator.Run(time.Second)
	// Output: 20ms open testdata/no-such-file: no such file or directory
}

// An actor sends requests to other actors. Each outcome arrives as a message: a reply, a rejection or a timeout.
func ExampleAsk() {
	type outcome struct {
		who string
		actor.Answer[int]
	}

	simulator := actor.NewSimulator(1)
	sys := actor.NewSystem("house", simulator)
	kitchen := actor.Spawn(sys, "kitchen", newThermostat)
	attic := actor.Spawn(sys, "attic", func(*actor.Context[message]) actor.Actor[message] {
		return actor.Func[message](func(*actor.Context[message], message) {}) // never replies
	})
	kitchen.Send(set{21})

	actor.Spawn(sys, "asker", func(c *actor.Context[outcome]) actor.Actor[outcome] {
		for _, room := range []struct {
			name string
			ref  actor.Ref[message]
		}{{"kitchen", kitchen}, {"attic", attic}} {
			actor.Ask(c, room.ref, time.Second,
				func(r actor.Reply[int]) message { return current{r} },
				func(a actor.Answer[int]) outcome { return outcome{room.name, a} })
		}
		return actor.Func[outcome](func(c *actor.Context[outcome], m outcome) {
			fmt.Println(c.Elapsed(), m.who, m.Value, m.Err)
		})
	})
	simulator.Run(time.Minute)
	// Output:
	// 0s kitchen 21 <nil>
	// 1s attic 0 actor: no reply before the deadline
}

// A function that takes an Asker can send requests for an actor of any type, and is compiled only once.
func ExampleAskBy() {
	temperature := func(by actor.Asker[int], room actor.Ref[message]) {
		actor.AskBy(by, room, time.Second, func(r actor.Reply[int]) message { return current{r} })
	}
	simulator := actor.NewSimulator(1)
	sys := actor.NewSystem("house", simulator)
	kitchen := actor.Spawn(sys, "kitchen", newThermostat)
	kitchen.Send(set{21})
	actor.Spawn(sys, "display", func(c *actor.Context[string]) actor.Actor[string] {
		describe := func(a actor.Answer[int]) string { return fmt.Sprint(a.Value, " degrees") }
		temperature(actor.ToMessage(c, describe), kitchen)
		return actor.Func[string](func(_ *actor.Context[string], text string) { fmt.Println(text) })
	})
	simulator.Run(time.Minute)
	// Output:
	// 21 degrees
}

// With AskFor, the component that sends a request handles the reply itself, in a callback.
func ExampleAskFor() {
	simulator := actor.NewSimulator(1)
	sys := actor.NewSystem("house", simulator)
	kitchen := actor.Spawn(sys, "kitchen", newThermostat)
	kitchen.Send(set{21})
	actor.Spawn(sys, "house", func(c *actor.Context[message]) actor.Actor[message] {
		actor.AskFor(c, kitchen, time.Second,
			func(r actor.Reply[int]) message { return current{r} },
			func(a actor.Answer[int]) { fmt.Println(a.Value, a.Err) })
		return actor.Func[message](func(*actor.Context[message], message) {})
	})
	simulator.Run(time.Minute)
	// Output:
	// 21 <nil>
}

// Call blocks until the reply arrives. It is for code outside actors, such as main.
func ExampleCall() {
	sys := actor.NewSystem("house", actor.Live())
	ref := actor.Spawn(sys, "thermostat", newThermostat)
	ref.Send(set{19})
	fmt.Println(actor.Call(ref, time.Second, func(r actor.Reply[int]) message { return current{r} }))
	fmt.Println(sys.Stop(time.Second))
	// Output:
	// 19 <nil>
	// <nil>
}

// CallContext returns the context's cause if the context is done before the reply arrives.
func ExampleCallContext() {
	sys := actor.NewSystem("house", actor.Live())
	ref := actor.Spawn(sys, "silent", func(*actor.Context[message]) actor.Actor[message] {
		return actor.Func[message](func(*actor.Context[message], message) {})
	})
	ctx, cancel := context.WithCancelCause(context.Background())
	cancel(errors.New("the user left"))
	_, err := actor.CallContext(ctx, ref, func(r actor.Reply[int]) message { return current{r} })
	fmt.Println(err)
	// Output: the user left
}

func ExampleWatch() {
	simulator := actor.NewSimulator(1)
	sys := actor.NewSystem("house", simulator)
	ref := actor.Spawn(sys, "thermostat", newThermostat)
	actor.Spawn(sys, "watcher", func(c *actor.Context[actor.Ended]) actor.Actor[actor.Ended] {
		actor.Watch(c, ref, func(e actor.Ended) actor.Ended { return e })
		return actor.Func[actor.Ended](func(_ *actor.Context[actor.Ended], e actor.Ended) {
			fmt.Println(e.Path, "ended:", e.Err)
		})
	})
	simulator.Run(0)
	ref.Stop()
	simulator.Run(0)
	// Output: thermostat ended: <nil>
}

// An actor spawns children on its Context. Their paths begin with the parent's path.
func ExampleSpawn() {
	simulator := actor.NewSimulator(1)
	sys := actor.NewSystem("house", simulator)
	actor.Spawn(sys, "floor", func(c *actor.Context[message]) actor.Actor[message] {
		for _, room := range []string{"bath", "hall"} {
			actor.Spawn(c, room, func(c *actor.Context[message]) actor.Actor[message] {
				fmt.Println(c.Path())
				return &thermostat{}
			})
		}
		return actor.Func[message](func(*actor.Context[message], message) {})
	})
	simulator.Run(0)
	// Unordered output:
	// floor/bath
	// floor/hall
}

// A ticker sends a message to one or more actors periodically. Sending it a Pace changes the period.
func ExampleSpawnTicker() {
	simulator := actor.NewSimulator(1)
	sys := actor.NewSystem("house", simulator)
	clock := actor.Spawn(sys, "clock", func(*actor.Context[string]) actor.Actor[string] {
		return actor.Func[string](func(c *actor.Context[string], m string) { fmt.Println(c.Elapsed(), m) })
	})
	pace := actor.SpawnTicker(sys, "ticker", time.Second, "tick", clock)
	simulator.Run(2 * time.Second)
	pace.Send(actor.Pace{Every: 10 * time.Second})
	simulator.Run(10 * time.Second)
	// Output:
	// 1s tick
	// 2s tick
	// 12s tick
}

// If the receiver's message type is an interface, SpawnTicker needs it as a type argument.
func ExampleSpawnTicker_interface() {
	simulator := actor.NewSimulator(1)
	sys := actor.NewSystem("house", simulator)
	ref := actor.Spawn(sys, "thermostat", newThermostat)
	actor.SpawnTicker[message](sys, "ticker", time.Second, cool{}, ref)
	simulator.Run(3 * time.Second)
	fmt.Println(actor.Call(ref, time.Second, func(r actor.Reply[int]) message { return current{r} }))
	// Output: -3 <nil>
}

// A live system runs actors in goroutines, on the wall clock. Stop lets the actors handle their queued messages,
// terminates them, and returns an error that names any that hang.
func ExampleLive() {
	sys := actor.NewSystem("house", actor.Live())
	actor.Spawn(sys, "thermostat", newThermostat).Send(set{21})
	fmt.Println(sys.Stop(time.Second))
	// Output: <nil>
}

// Systems of one Simulator share its clock and its seed, as the nodes of a cluster do.
func ExampleNewSystem() {
	simulator := actor.NewSimulator(1)
	for _, name := range []string{"n1", "n2"} {
		sys := actor.NewSystem(name, simulator)
		actor.Spawn(sys, "hello", func(c *actor.Context[string]) actor.Actor[string] {
			fmt.Println(c.System().Name(), c.Path())
			return actor.Func[string](func(*actor.Context[string], string) {})
		})
	}
	simulator.Run(0)
	// Unordered output:
	// n1 hello
	// n2 hello
}

// A simulation is deterministic: the seed determines the actors' random numbers and the order in which they run.
func ExampleNewSimulator() {
	draw := func(seed uint64) (drawn uint64) {
		simulator := actor.NewSimulator(seed)
		sys := actor.NewSystem("n1", simulator)
		actor.Spawn(sys, "drawer", func(c *actor.Context[string]) actor.Actor[string] {
			drawn = c.Rand().Uint64()
			return actor.Func[string](func(*actor.Context[string], string) {})
		})
		simulator.Run(0)
		return drawn
	}

	once := draw(7)
	again := draw(7)
	other := draw(8)
	fmt.Println(once == again, once == other)
	// Output: true false
}

// Nothing runs this simulator, so no message is handled, and the first message fills a mailbox with capacity 1. The
// policy Reject then sheds load, whereas a mailbox would grow by default.
func ExampleCapacity() {
	sys := actor.NewSystem("house", actor.NewSimulator(1))
	ref := actor.Spawn(sys, "thermostat", newThermostat, actor.Capacity(1), actor.WhenFull(actor.Reject))
	fmt.Println(ref.Send(set{20}), ref.Send(set{21}))
	// Output: accepted rejected
}

// Back-pressure holds up a Call to any actor while some mailbox is full. A health check with Send does not wait for that.
func ExampleRef_Send_healthCheck() {
	sys := actor.NewSystem("server", actor.Live())
	defer sys.Stop(time.Second)
	health := actor.Spawn(sys, "health", func(*actor.Context[chan struct{}]) actor.Actor[chan struct{}] {
		return actor.Func[chan struct{}](func(_ *actor.Context[chan struct{}], alive chan struct{}) { close(alive) })
	})

	alive := make(chan struct{}) // The actor closes it, which does not block if the check has given up.
	health.Send(alive)
	select {
	case <-alive:
		fmt.Println("healthy")
	case <-time.After(5 * time.Second):
		fmt.Println("not responding")
	}
	// Output: healthy
}

func ExampleWhenFull() {
	simulator := actor.NewSimulator(1)
	sys := actor.NewSystem("house", simulator)
	ref := actor.Spawn(sys, "thermostat", newThermostat, actor.Capacity(1), actor.WhenFull(actor.DropOldest))
	fmt.Println(ref.Send(set{20}), ref.Send(set{21}))
	simulator.Run(0)
	fmt.Println(actor.Call(ref, time.Second, func(r actor.Reply[int]) message { return current{r} }))
	// Output:
	// accepted accepted
	// 21 <nil>
}

// fragile panics on every message, and prints how often it has been restarted.
func fragile(c *actor.Context[string]) actor.Actor[string] {
	fmt.Println("restarts:", c.Restarts())
	return actor.Func[string](func(_ *actor.Context[string], m string) { panic(m) })
}

// The budget allows one restart per minute, so the second panic terminates the system.
func ExampleRestarts() {
	simulator := actor.NewSimulator(1)
	sys := actor.NewSystem("house", simulator)
	ref := actor.Spawn(sys, "fragile", fragile, actor.Restarts(1, time.Minute))
	ref.Send("one")
	ref.Send("two")
	simulator.Run(0)
	fmt.Println(sys.Err() != nil)
	// Output:
	// restarts: 0
	// restarts: 1
	// true
}

// The delay before a restart doubles with each failure.
func ExampleBackoff() {
	simulator := actor.NewSimulator(1)
	sys := actor.NewSystem("house", simulator)
	ref := actor.Spawn(sys, "fragile", func(c *actor.Context[string]) actor.Actor[string] {
		fmt.Println("starts at", c.Elapsed())
		return actor.Func[string](func(_ *actor.Context[string], m string) { panic(m) })
	}, actor.Backoff(time.Second, time.Minute))
	ref.Send("one")
	ref.Send("two")
	simulator.Run(time.Minute)
	// Output:
	// starts at 0s
	// starts at 1s
	// starts at 3s
}

// When the connection fails, the reader, which depends on it, restarts too.
func ExampleOneForAll() {
	simulator := actor.NewSimulator(1)
	sys := actor.NewSystem("house", simulator)
	connection := actor.Spawn(sys, "connection", fragile, actor.OneForAll())
	actor.Spawn(sys, "reader", fragile, actor.OneForAll())
	simulator.Run(0)
	connection.Send("broken pipe")
	simulator.Run(0)
	// Output:
	// restarts: 0
	// restarts: 0
	// restarts: 1
	// restarts: 1
}

// With EndsAlone, an actor's failure does not make its parent fail.
func ExampleEndsAlone() {
	simulator := actor.NewSimulator(1)
	sys := actor.NewSystem("house", simulator)
	actor.Spawn(sys, "fragile", fragile, actor.Restarts(0, 0), actor.EndsAlone()).Send("one")
	simulator.Run(0)
	fmt.Println(sys.Err())
	// Output:
	// restarts: 0
	// <nil>
}

// A thermostat that rarely receives messages has no goroutine while it is idle.
func ExampleOnDemand() {
	sys := actor.NewSystem("house", actor.Live())
	ref := actor.Spawn(sys, "thermostat", newThermostat, actor.OnDemand())
	ref.Send(set{21})
	degrees, err := actor.Call(ref, time.Second, func(r actor.Reply[int]) message { return current{r} })
	fmt.Println(degrees, err)
	// Output: 21 <nil>
}

// StopWithin gives this actor one second to handle its queued messages when it stops.
func ExampleStopWithin() {
	sys := actor.NewSystem("house", actor.Live())
	ref := actor.Spawn(sys, "thermostat", newThermostat, actor.StopWithin(time.Second))
	ref.Send(set{21})
	ref.Stop()
	fmt.Println(sys.Stop(time.Second))
	// Output: <nil>
}

// events prints the life cycle events of actors. It skips the system's root, whose path is empty.
type events struct{}

func (events) Record(e *actor.Record) {
	if e.Path != "" {
		fmt.Println(e.Kind, e.Path)
	}
}

func ExampleWithObserver() {
	simulator := actor.NewSimulator(1)
	sys := actor.NewSystem("house", simulator, actor.WithObserver(events{}))
	actor.Spawn(sys, "fragile", fragile, actor.Restarts(1, time.Minute)).Send("one")
	simulator.Run(0)
	// Output:
	// spawn fragile
	// restarts: 0
	// panic fragile
	// restart fragile
	// restarts: 1
}

func ExampleContext_After() {
	simulator := actor.NewSimulator(1)
	sys := actor.NewSystem("house", simulator)
	actor.Spawn(sys, "egg", func(c *actor.Context[string]) actor.Actor[string] {
		c.After(5*time.Minute, "hard")
		soft := c.After(3*time.Minute, "soft")
		soft.Cancel()
		return actor.Func[string](func(c *actor.Context[string], m string) { fmt.Println(c.Elapsed(), m) })
	})
	simulator.Run(time.Hour)
	// Output: 5m0s hard
}

func ExampleRef_Send() {
	simulator := actor.NewSimulator(1)
	sys := actor.NewSystem("house", simulator)
	ref := actor.Spawn(sys, "thermostat", newThermostat)
	fmt.Println(ref.Send(set{21}))
	ref.Stop()
	simulator.Run(0)
	fmt.Println(ref.Send(set{22}))
	// Output:
	// accepted
	// stopped
}

func ExampleReply_Fail() {
	sys := actor.NewSystem("house", actor.Live())
	ref := actor.Spawn(sys, "broken", func(*actor.Context[message]) actor.Actor[message] {
		return actor.Func[message](func(_ *actor.Context[message], m message) {
			m.(current).reply.Fail(errors.New("no sensor"))
		})
	})
	_, err := actor.Call(ref, time.Second, func(r actor.Reply[int]) message { return current{r} })
	fmt.Println(err, sys.Stop(time.Second))
	// Output: no sensor <nil>
}

// Each incarnation releases its resource before the next one begins.
func ExampleContext_Cleanup() {
	simulator := actor.NewSimulator(1)
	sys := actor.NewSystem("house", simulator, actor.WithObserver(nil))
	actor.Spawn(sys, "store", func(c *actor.Context[string]) actor.Actor[string] {
		fmt.Println("open")
		c.Cleanup(func() { fmt.Println("close") })
		return actor.Func[string](func(_ *actor.Context[string], m string) { panic(m) })
	}).Send("torn page")
	simulator.Run(time.Second)
	fmt.Println(sys.Stop(time.Second))
	// Output:
	// open
	// close
	// open
	// close
	// <nil>
}

// After Unwatch, the termination of an actor sends no message.
func ExampleUnwatch() {
	simulator := actor.NewSimulator(1)
	sys := actor.NewSystem("house", simulator)
	attic := actor.Spawn(sys, "attic", newThermostat)
	cellar := actor.Spawn(sys, "cellar", newThermostat)
	actor.Spawn(sys, "monitor", func(c *actor.Context[string]) actor.Actor[string] {
		for _, room := range []actor.Ref[message]{attic, cellar} {
			actor.Watch(c, room, func(e actor.Ended) string { return e.Path })
			room.Stop()
		}
		actor.Unwatch(c, attic)
		return actor.Func[string](func(_ *actor.Context[string], path string) { fmt.Println(path, "has terminated") })
	})
	simulator.Run(time.Second)
	// Output: cellar has terminated
}

func ExampleSpawnShards() {
	simulator := actor.NewSimulator(1)
	sys := actor.NewSystem("shop", simulator)
	counters := actor.SpawnShards(sys, "counter", func(*actor.Context[string]) actor.Actor[string] {
		counts := make(map[string]int) // Each shard has its own.
		return actor.Func[string](func(c *actor.Context[string], key string) {
			counts[key]++
			fmt.Println(c.Path(), key, counts[key])
		})
	}, actor.Shards(4))
	for _, key := range []string{"apple", "pear", "apple"} {
		counters.Owner(key).Send(key)
		simulator.Run(time.Second)
	}
	// Output:
	// counter/3 apple 1
	// counter/0 pear 1
	// counter/3 apple 2
}

// An override changes the number of shards from outside, as the flag --actor does.
func ExampleShards() {
	sys := actor.NewSystem("shop", actor.NewSimulator(1), actor.WithOverride("*", actor.Shards(8)))
	newShard := func(*actor.Context[string]) actor.Actor[string] {
		return actor.Func[string](func(*actor.Context[string], string) {})
	}
	caches := actor.SpawnShards(sys, "cache", newShard, actor.Shards(2))
	fmt.Println(len(caches), caches[7].Path())
	// Output: 8 cache/7
}
