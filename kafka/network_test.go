package kafka

import (
	"fmt"
	"strconv"
	"testing"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
	"go.uber.org/zap"
	"go.uber.org/zap/zaptest/observer"

	"eddy/actor/node/nodetest"
	"eddy/actor/node/wire"
)

const ms = time.Millisecond

// unavailable is the error code of a request that was rejected and has had no effect.
const unavailable = maelstrom.TemporarilyUnavailable

// reply is a reply to a client.
type reply struct {
	Type    string                   `json:"type"`
	Code    int                      `json:"code"`
	Text    string                   `json:"text"`
	Offset  int64                    `json:"offset"`
	Msgs    map[string][][2]wire.Raw `json:"msgs"`
	Offsets map[string]int64         `json:"offsets"`
}

// network is a cluster with lin-kv whose messages take up to 20 ms.
type network struct {
	*nodetest.Cluster
	t        testing.TB
	replies  map[int64]func(reply) // reply callbacks, by request ID
	warnings *observer.ObservedLogs
}

func newNetwork(t testing.TB, seed uint64, nodes int, config Config) *network {
	core, warnings := observer.New(zap.WarnLevel)
	n := &network{nodetest.Empty(t, seed, Service(config)), t, make(map[int64]func(reply)), warnings}
	n.Options.Log = zap.New(core)
	n.OnReply = func(number int64, m *nodetest.Message) {
		if then := n.replies[number]; then != nil {
			then(n.decode(m))
		}
	}
	n.Stores["lin-kv"] = nodetest.Store{}
	n.Latency = func() time.Duration { return n.Simulator.Rand().N(20 * ms) }

	for i := range nodes {
		n.IDs = append(n.IDs, fmt.Sprint("n", i))
	}
	n.StartAll()
	n.Run(ms)
	return n
}

func (n *network) decode(m *nodetest.Message) (r reply) {
	n.t.Helper()
	if err := m.Decode(&r); err != nil {
		n.t.Fatalf("cannot decode the reply %s: %v", m.Data, err)
	}
	return r
}

// callAsync sends a client's request and calls done with the reply.
func (n *network) callAsync(to, fields string, done func(reply)) {
	n.replies[n.Ask(to, fields)] = done
}

// call sends a client's request and runs the simulator until the reply comes.
func (n *network) call(to, fields string) reply {
	n.t.Helper()
	m := n.Call(to, fields)
	if m == nil {
		n.t.Fatalf("%s did not reply to %s", to, fields)
	}
	return n.decode(m)
}

func sendFields(key, value string) string {
	return fmt.Sprintf(`"type":"send","key":%q,"msg":%s`, key, value)
}

func pollFields(key string, from int64) string {
	return fmt.Sprintf(`"type":"poll","offsets":{%q:%d}`, key, from)
}

func (n *network) send(to, key, value string) int64 {
	n.t.Helper()
	s := n.call(to, sendFields(key, value))
	if s.Type != "send_ok" {
		n.t.Fatalf("%s to %s: got %+v, want send_ok", sendFields(key, value), to, s)
	}
	return s.Offset
}

// entries returns a key's entries in a poll reply, formatted as offset:value.
func entries(s reply, key string) (out []string) {
	for _, e := range s.Msgs[key] {
		out = append(out, string(e[0])+":"+string(e[1]))
	}
	return out
}

// pollAll polls a key from the beginning until a poll returns no new entries.
func (n *network) pollAll(from, key string) (out []string) {
	next := int64(0)
	for {
		s := n.call(from, pollFields(key, next))
		part := s.Msgs[key]
		if len(part) == 0 {
			return out
		}
		out = append(out, entries(s, key)...)
		last, _ := strconv.ParseInt(string(part[len(part)-1][0]), 10, 64)
		next = last + 1
	}
}
