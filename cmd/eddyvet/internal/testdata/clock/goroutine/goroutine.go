package goroutine

import (
	"context"
	"sync"
	"time"

	"github.com/rs/xid"

	"example.org/testdata/helper"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/task"
)

type state struct{ ticker *time.Ticker }

func (s *state) Receive(c *actor.Context[any], _ any) { // want Receive:"a goroutine waits" Receive:"calls actor.Do"
	go s.loop() // want `a goroutine waits on the wall clock with a ticker or timer, in .*state.loop at goroutine.go`
	actor.Do(c, func(context.Context) (int, error) { sleep(); return 0, nil }, func(a actor.Answer[int]) any { return a })
}

func (s *state) loop() {
	for range s.ticker.C {
	}
}

func sleep() { time.Sleep(time.Second) }

func background(f func()) { go f() } // want `a goroutine waits`

func guarded(f func()) { go func() { f() }() } // want `a goroutine waits`

func serve(n *node.Node) error {
	actor.Spawn(n, "state", func(*actor.Context[any]) actor.Actor[any] { return &state{} })
	go func() { // want `a goroutine waits.*actor.SpawnTicker`
		select {
		case <-time.After(time.Second):
		case <-context.Background().Done():
		}
	}()
	background(sleep)
	guarded(sleep)
	new(sync.WaitGroup).Go(sleep)          // want `with time.Sleep`
	go helper.Backoff()                    // want `helper.Backoff -> pause at helper.go`
	helper.StartPolling()                  // want `helper.StartPolling -> pause at helper.go`
	time.AfterFunc(time.Second, func() {}) // want `time.AfterFunc uses the wall clock`
	go sleep()                             //eddyvet:ignore clock it has no effect
	go func() {
		time.Sleep(time.Second) //eddyvet:ignore clock it has no effect
	}()
	go n.Send("n1", "hello", nil) // want `a goroutine calls node.Node.Send`
	go func() {                   // want `a goroutine calls node.Request.Reply`
		node.Request[int, int]{}.Reply(1)
	}()
	go func() { n.Log().Info("harmless") }()
	return nil
}

func handle(*task.Task) {
	go sleep() // want `a goroutine waits.*task.Spawn`
	xid.New()  // want `xid.New makes an ID`
}

func notInNode(*actor.Context[any]) {
	go sleep()
	xid.New() // want `xid.New makes an ID`
}
