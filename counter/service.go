package counter

import (
	"math/big"
	"strconv"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/internal/nodekit/handover"
	"eddy/internal/nodekit/limits"
	"eddy/internal/nodekit/nodestate"
	"eddy/internal/nodekit/peers"
	"eddy/internal/servicekit/deadline"
)

// The bodies of client requests; see g-counter and pn-counter in Maelstrom's doc/workloads.md.

type addBody struct {
	Delta int64 `json:"delta" wire:"required"`
}

type readReply struct {
	Value int64 `json:"value"`
}

// AppendFields encodes the reply without reflection.
func (r readReply) AppendFields(dst []byte) []byte {
	return strconv.AppendInt(append(dst, `"value":`...), r.Value, 10)
}

// The messages that both strategies handle. Each strategy declares additional message types, in crdt.go and seqkv.go.
type (
	add struct {
		node.Request[addBody, node.None]
	}
	read struct {
		node.Request[node.None, readReply]
	}
	tick struct{} // ends an interval
)

// GCounter returns a service that implements Maelstrom's g-counter (grow-only counter) workload.
func GCounter(config Config) node.Service { return service(config, false) }

// PNCounter returns a service that implements Maelstrom's pn-counter workload, which also allows negative deltas.
func PNCounter(config Config) node.Service { return service(config, true) }

func service(config Config, signed bool) node.Service {
	return func(n *node.Node) error {
		config, err := config.withDefaults()
		if err != nil {
			return err
		}
		config.signed = signed

		name := "g-counter"
		if signed {
			name = "pn-counter"
		}
		nodestate.Announce(n, name, config.Settings)
		deadline.AllowFor(n, 0)

		r := config.row()
		peers.Declare(n, peers.Terms{Strategy: "counter --strategy " + r.Name, Compatible: r.compatible})
		return r.start(n, config)
	}
}

// constructor is a function that creates the actor that implements a strategy.
type constructor[M any] func(*actor.Context[M], *node.Node, Config, *saved[M]) actor.Actor[M]

// spawn starts the actor of a strategy, and routes client requests to it.
func spawn[M any](n *node.Node, config Config, s *saved[M], strategy constructor[M]) actor.Ref[M] {
	to := actor.Spawn(n, "counter", func(c *actor.Context[M]) actor.Actor[M] {
		if s.journal == nil {
			s = &saved[M]{writer: s.writer} // a restarted actor starts from zero
		}
		return strategy(c, n.For(c), config, s)
	}, actor.Capacity(limits.CounterMailbox.Get()), actor.WhenFull(actor.Reject))

	node.Route[read](n, "read", to)
	node.Route[add](n, "add", to)
	node.Route[handOver](n, handover.Type, to)
	return to
}

// admit reports whether a delta may be added to a sum. If not, it fails the request.
func admit(c Config, r add, sum *big.Int) bool {
	if r.Body.Delta < 0 && !c.signed {
		r.Fail(node.Errorf(maelstrom.MalformedRequest, "delta is %d: a g-counter only grows, expected 0 or more",
			r.Body.Delta))
		return false
	}
	if after := new(big.Int).Add(sum, big.NewInt(r.Body.Delta)); !fitsInt64(after) {
		r.Fail(node.Errorf(maelstrom.PreconditionFailed,
			"adding %d to %d takes the sum to %d, which overflows 64 bits: nothing was added",
			r.Body.Delta, sum, after))
		return false
	}
	return true
}

// replySum replies to a read with sum, or with an error if sum overflows an int64.
func replySum(r read, sum *big.Int) {
	if !fitsInt64(sum) {
		r.Fail(node.Errorf(maelstrom.PreconditionFailed, "the sum is %d, which overflows 64 bits", sum))
		return
	}
	r.Reply(readReply{sum.Int64()})
}
