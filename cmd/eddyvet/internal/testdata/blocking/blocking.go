package blocking

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"net"
	"os"
	"sync"
	"time"

	"go.uber.org/zap"

	"eddy/actor"
	"example.org/testdata/helper"
)

type ctx = *actor.Context[any]

type storage interface{ save() }
type file struct{ f *os.File }

func (f file) save() { f.f.Sync() } // want `os.File.Sync blocks the actor, in state.indirect -> file.save: run it with actor.Do`

type state struct {
	ch      chan int
	mu      sync.Mutex
	other   actor.Ref[any]
	conn    net.Conn
	storage storage
	hook    func()
	log     *zap.Logger
}

func newState(ctx) actor.Actor[any] {
	os.ReadFile("settings")                                                // want `os.ReadFile blocks the actor, in newState`
	return &state{storage: file{}, hook: func() { time.Sleep(time.Hour) }} // want `in state.indirect -> func in newState`
}

func (s *state) Receive(c ctx, m any) {
	time.Sleep(time.Second) // want `time.Sleep blocks the actor, in state.Receive: use Context.After`
	s.ch <- 1               // want `a channel send`
	<-s.ch                  // want `a channel receive`
	for range s.ch {        // want `a channel receive`
	}
	select { // want `a select without a default case`
	case <-s.ch:
	case s.ch <- 1:
	}
	s.mu.Lock()                                                                 // want `sync.Mutex.Lock`
	s.other.SendWait(m)                                                         // want `Ref.SendWait`
	actor.Call(s.other, time.Second, func(r actor.Reply[int]) any { return r }) // want `actor.Call blocks .* use actor.Ask`
	s.other.Await(time.Second)                                                  // want `Ref.Await blocks .* use actor.Watch`
	s.conn.Write(nil)                                                           // want `net.Conn.Write`
	fmt.Fprintln(s.conn, m)                                                     // want `fmt.Fprintln on a file or connection`
}

func (s *state) Idle() { defer time.Sleep(1) } // want `in state.Idle`

func (s *state) indirect(c ctx, m map[int]int) {
	s.storage.save()
	s.hook()
	helper.Backoff()                       // want `in state.indirect -> helper.Backoff -> pause at helper.go:\d+`
	helper.Twice(func() { time.Sleep(1) }) // want `time.Sleep`
	retry(func() {})
	for range maps.Keys(m) {
		time.Sleep(1) // want `time.Sleep`
	}
	actor.Do(c, s.work, func(actor.Answer[int]) any { return <-s.ch }) // want `a channel receive`
}

func retry(f func()) { f() }

func (s *state) work(context.Context) (int, error) { time.Sleep(time.Second); return 0, nil }

func (s *state) correct(c ctx) {
	select {
	case s.ch <- 1:
	default:
	}
	queue := make(chan int, 1)
	queue <- 1
	<-queue
	s.log.Info("a logger has locks of its own")
	fmt.Fprintln(os.Stderr, "printing")
	fmt.Fprintln(new(bytes.Buffer), "in memory")
	helper.Reviewed()
	go time.Sleep(time.Second)
	actor.Do(c, s.work, func(a actor.Answer[int]) any { return a })
}

func outside(to actor.Ref[any]) {
	to.SendWait(1)
	retry(func() { time.Sleep(time.Second) })
}
