// This program runs one of the twelve benchmarks on protoactor-go, with its default, unbounded mailboxes.
//
// Only this file uses the library, so replacing it ports the benchmarks to another library with untyped messages.
package main

import (
	"log/slog"

	"github.com/asynkron/protoactor-go/actor"

	"eddy/internal/perf/peers/savina/suite"
)

type (
	ref   = *actor.PID
	scope = actor.Context
)

// handler is an actor. It also receives the library's life cycle messages, which it must ignore.
type handler func(c scope, m any)

func (h handler) Receive(c scope) { h(c, c.Message()) }

func (h handler) props() *actor.Props {
	return actor.PropsFromProducer(func() actor.Actor { return h })
}

var root *actor.RootContext

func spawn(h handler) ref               { return root.Spawn(h.props()) }
func spawnChild(c scope, h handler) ref { return c.Spawn(h.props()) }
func post(to ref, m any)                { root.Send(to, m) }
func send(c scope, to ref, m any)       { c.Send(to, m) }
func self(c scope) ref                  { return c.Self() }
func stop(c scope)                      { c.Stop(c.Self()) }

func main() { suite.Main(prepare) }

func prepare(name string) func() int {
	quiet := actor.WithLoggerFactory(func(*actor.ActorSystem) *slog.Logger { return slog.New(slog.DiscardHandler) })
	root = actor.NewActorSystem(quiet).Root
	return func() int { return run(name) }
}
