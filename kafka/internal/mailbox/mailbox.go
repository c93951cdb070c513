// Package mailbox defines what the broker's mailbox accepts: the type of its messages, and the clients' requests with
// their replies. It has no state. The packages whose code runs in the broker declare their own timers and results.
package mailbox

import (
	"strconv"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/wire"
	"eddy/internal/nodekit/handover"
	"eddy/internal/servicekit/deadline"
	"eddy/kafka/internal/mailbox/kafka"
	"eddy/kafka/internal/protocol"
)

// Message is a message for the broker.
type Message = kafka.Message

// Context is the context of the broker.
type Context = actor.Context[Message]

// TimeLeft returns how long a client's request may still wait.
func TimeLeft(c *Context, r deadline.Request) time.Duration { return r.Deadline() - c.Elapsed() }

// The client requests; see kafka in Maelstrom's doc/workloads.md.
type (
	Send struct {
		node.Request[protocol.Send, node.None]
	}
	Poll struct {
		node.Request[protocol.Offsets, node.None]
	}
	Commit struct {
		node.Request[protocol.Offsets, node.None]
	}
	List struct {
		node.Request[protocol.Keys, node.None]
	}
)

// HandOver is the request with which a stopping node polls the broker.
type HandOver struct {
	node.Request[node.None, handover.Status]
}

func (Send) ForBroker()     {}
func (Poll) ForBroker()     {}
func (Commit) ForBroker()   {}
func (List) ForBroker()     {}
func (HandOver) ForBroker() {}

// Finish replies with the "offset" field, or with an error.
func (m Send) Finish(offset wire.Appender, err error) {
	if err != nil {
		m.Fail(err)
		return
	}
	m.ReplyWith(offset)
}

// Finish replies with the pages that have arrived, in at most bytesMax bytes. Missing pages are not an error.
func (m Poll) Finish(pairs []KeyValue, bytesMax int) {
	m.ReplyWith(objectField{"msgs", protocol.Fit(pairs, bytesMax)})
}

// Finish replies with the result of the commit.
func (m Commit) Finish(err error) {
	if err != nil {
		m.Fail(err)
		return
	}
	m.Reply(node.None{})
}

// Finish replies with the committed offsets, or with an error.
func (m List) Finish(pairs []KeyValue, err error) {
	if err != nil {
		m.Fail(err)
		return
	}
	m.ReplyWith(objectField{"offsets", pairs})
}

// KeyValue is a key and its value in the reply to a poll or a list.
type KeyValue = protocol.KeyValue

// KeyOffset returns a KeyValue whose value is an offset.
func KeyOffset(key string, offset int64) KeyValue {
	return KeyValue{Key: key, Value: strconv.AppendInt(nil, offset, 10)}
}

// objectField is a field of a reply that holds an object with a member for each key.
type objectField struct {
	name  string
	pairs []KeyValue
}

// AppendFields appends "name":{"key":value,...}.
func (f objectField) AppendFields(dst []byte) []byte {
	dst = append(dst, '"')
	dst = append(dst, f.name...)
	dst = append(dst, `":{`...)
	for _, p := range f.pairs {
		dst = append(protocol.AppendKey(dst, p.Key), p.Value...)
	}
	return append(dst, '}')
}
