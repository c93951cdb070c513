package kafka

import (
	"strconv"

	"eddy/actor/node"
	"eddy/actor/node/wire"
	"eddy/internal/peer/link"
	"eddy/kafka/internal/protocol"
)

// The client requests; see kafka in Maelstrom's doc/workloads.md.
type (
	send struct {
		node.Request[protocol.Send, node.None]
	}
	poll struct {
		node.Request[protocol.Offsets, node.None]
	}
	commit struct {
		node.Request[protocol.Offsets, node.None]
	}
	list struct {
		node.Request[protocol.Keys, node.None]
	}
)

// peerMessage is a message from another node. Its type is peerType.
type peerMessage struct {
	node.Request[link.Frame, node.None]
}

const peerType = "kafka"

func (m send) reply(offset wire.Appender, err error) {
	if err != nil {
		m.Fail(err)
		return
	}
	m.ReplyWith(offset)
}

// reply replies to a poll with the parts that have arrived. Missing parts are not an error.
func (m poll) reply(pairs []keyValue, _ error) { m.ReplyWith(objectField{"msgs", pairs}) }

func (m commit) reply(err error) {
	if err != nil {
		m.Fail(err)
		return
	}
	m.Reply(node.None{})
}

func (m list) reply(pairs []keyValue, err error) {
	if err != nil {
		m.Fail(err)
		return
	}
	m.ReplyWith(objectField{"offsets", pairs})
}

// offsetField is the "offset" field of the reply to a send.
type offsetField = protocol.Offset

// keyValue is a key and its value in the reply to a poll or a list.
type keyValue struct {
	key   string
	value []byte // as JSON
}

// objectField is a field of a reply that holds an object with a member for each key.
type objectField struct {
	name  string
	pairs []keyValue
}

// AppendFields appends "name":{"key":value,...}.
func (f objectField) AppendFields(dst []byte) []byte {
	dst = append(append(append(dst, '"'), f.name...), `":{`...)
	for _, p := range f.pairs {
		dst = append(protocol.AppendKey(dst, p.key), p.value...)
	}
	return append(dst, '}')
}

func encodeInt(n int64) []byte { return strconv.AppendInt(nil, n, 10) }
