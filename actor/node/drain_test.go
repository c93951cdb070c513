package node_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/wire"
)

// work is a request that is passing through a chain of actors.
type work struct {
	request echoRequest
	reply   actor.Reply[wire.Raw]
	result  actor.Answer[wire.Raw]
}

// Refuse fails the client's request.
func (w work) Refuse(cause error) { w.request.Fail(cause) }

// chain returns a service of length actors, each of which sends a request to the next. The last one delays its reply.
func chain(length int, takes time.Duration) node.Service {
	return func(n *node.Node) error {
		var next actor.Ref[work]
		for i := range length {
			behind := next
			next = actor.Spawn(n, fmt.Sprint("link-", i), func(*actor.Context[work]) actor.Actor[work] {
				return actor.Func[work](func(c *actor.Context[work], w work) {
					switch {
					case w.result.Err != nil:
						w.request.Fail(w.result.Err)
					case w.result.Value != nil && w.reply == (actor.Reply[wire.Raw]{}):
						w.request.Reply(echoBody{w.result.Value})
					case w.result.Value != nil:
						w.reply.Send(w.result.Value)
					case behind.IsZero():
						w.result.Value = w.request.Body.Echo
						c.After(takes, w)
					default:
						toRequest := func(r actor.Reply[wire.Raw]) work { return work{request: w.request, reply: r} }
						toResult := func(a actor.Answer[wire.Raw]) work {
							return work{request: w.request, reply: w.reply, result: a}
						}
						actor.Ask(c, behind, time.Minute, toRequest, toResult)
					}
				})
			}, actor.Capacity(256))
		}

		node.Handle(n, "echo", next, func(r echoRequest) work { return work{request: r} })
		return nil
	}
}

func TestEOFDrainsPendingMessages(t *testing.T) {
	for name, service := range map[string]node.Service{
		"one actor":                 echoService,
		"a chain of two":            chain(2, 0),
		"a chain of seven":          chain(7, 0),
		"a chain that takes a time": chain(3, 20*time.Millisecond),
	} {
		const requests = 200
		var input strings.Builder
		input.WriteString(initLine + "\n")
		for i := range requests {
			input.WriteString(echo(i+2, `1`) + "\n")
		}

		got := run(t, service, node.Options{}, input.String())
		if got.err != nil {
			t.Errorf("%s: the node exited with %v, want no error", name, got.err)
		}
		for i := range requests {
			wantEcho(t, got.out, "c1", i+2, `1`)
		}
		if w := got.warnings(); len(w) > 0 {
			t.Errorf("%s: logged %q, want nothing", name, w)
		}
	}
}

func TestBusyActorDoesNotBlockExitAtEOF(t *testing.T) {
	t.Parallel()
	got := run(t, func(n *node.Node) error {
		actor.Spawn(n, "restless", func(c *actor.Context[int]) actor.Actor[int] {
			return actor.Func[int](func(c *actor.Context[int], _ int) { c.Self().Send(1) })
		}).Send(1)
		return echoService(n)
	}, node.Options{DrainFor: 2 * time.Second}, afterInit(echo(2, `1`)))
	wantEcho(t, got.out, "c1", 2, `1`) // Run has also returned.
}

func TestCallAfterEOFIsSentAndFails(t *testing.T) {
	got := run(t, func(n *node.Node) error {
		to := actor.Spawn(n, "caller", func(*actor.Context[any]) actor.Actor[any] {
			return actor.Func[any](func(c *actor.Context[any], m any) {
				switch m := m.(type) {
				case noneRequest:
					c.After(20*time.Millisecond, func() { // By then the input has ended.
						node.Write(c, n.SeqKV(), "k", 1, node.KVOptions{Within: time.Hour}, func(err error) any {
							return func() { m.Fail(err) }
						})
					})
					actor.Ask(c, c.Self(), time.Hour,
						func(r actor.Reply[int]) any { return r },
						func(actor.Answer[int]) any { return nil })
				case actor.Reply[int]:
					c.After(60*time.Millisecond, func() { m.Send(1) })
				case func():
					m()
				}
			})
		})
		node.Handle(n, "late", to, func(r noneRequest) any { return r })
		return nil
	}, node.Options{}, afterInit(request(2, "late", "")))

	wantError(t, got.out, "c1", 2, codeTimeout)
	if len(got.out) != 3 || got.out[1].Dest != "seq-kv" {
		t.Errorf("the node wrote %v, want init_ok, a call to seq-kv and the error", got.out)
	}
}
