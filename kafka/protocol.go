package kafka

import (
	"slices"
	"strconv"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/actor/node"
	"eddy/actor/node/wire"
	"eddy/internal/peer/link"
	"eddy/internal/text/jsontext"
)

// The client requests; see kafka in Maelstrom's doc/workloads.md.
type (
	send struct {
		node.Request[sendBody, node.None]
	}
	poll struct {
		node.Request[offsetsBody, node.None]
	}
	commit struct {
		node.Request[offsetsBody, node.None]
	}
	list struct {
		node.Request[keysBody, node.None]
	}

	sendBody struct {
		Key string   `json:"key" wire:"required"`
		Msg wire.Raw `json:"msg" wire:"required"`
	}
	offsetsBody struct {
		Offsets map[string]int64 `json:"offsets" wire:"required"`
	}
	keysBody struct {
		Keys []string `json:"keys" wire:"required"`
	}
)

// peerMessage is a message from another node. Its type is peerType.
type peerMessage struct {
	node.Request[link.Frame, node.None]
}

const peerType = "kafka"

// check rejects negative offsets.
func (b *offsetsBody) check() error {
	var negative []string
	for key, offset := range b.Offsets {
		if offset < 0 {
			negative = append(negative, key)
		}
	}
	if len(negative) == 0 {
		return nil
	}
	slices.Sort(negative)
	return node.Errorf(maelstrom.MalformedRequest, "offsets: the offset of key %q is %d, expected a "+
		"non-negative integer", negative[0], b.Offsets[negative[0]])
}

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
type offsetField int64

// AppendFields appends "offset":n.
func (o offsetField) AppendFields(dst []byte) []byte {
	return strconv.AppendInt(append(dst, `"offset":`...), int64(o), 10)
}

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
	for i, p := range f.pairs {
		if i > 0 {
			dst = append(dst, ',')
		}
		dst = append(append(jsontext.AppendString(dst, p.key), ':'), p.value...)
	}
	return append(dst, '}')
}

func encodeInt(n int64) []byte { return strconv.AppendInt(nil, n, 10) }
