package node

import (
	"fmt"
	"reflect"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/actor"
	"eddy/actor/node/wire"
	"eddy/internal/nodekit/nodestate"
)

// KV is a client for one of Maelstrom's key-value services. Keys and values may be any JSON. Operations return the same
// errors as [RPC]. An [*Error] has code 20 if the key does not exist, and 22 if a compare-and-set found another value.
type KV struct {
	node *Node
	store
}

// store holds the name of the service; see package nodestate.
type store = nodestate.Store

// LinKV returns a client for the linearizable key-value service.
func (n *Node) LinKV() KV { return KV{n, nodestate.NewStore(maelstrom.LinKV)} }

// SeqKV returns a client for the sequentially consistent key-value service. That service may execute an operation
// against a stale state if the operation changes nothing, as is the case for every read. See [ReadFresh].
func (n *Node) SeqKV() KV { return KV{n, nodestate.NewStore(maelstrom.SeqKV)} }

// LWWKV returns a client for the last-writer-wins key-value service, which has two replicas that may disagree.
func (n *Node) LWWKV() KV { return KV{n, nodestate.NewStore(maelstrom.LWWKV)} }

// KVOptions configure a call to a service. A compare-and-set that is retried may find the value that its first attempt
// stored, and fail with error 22 although it took effect.
type KVOptions struct {
	Within time.Duration // timeout; the default is WithinDefault
	Retry  Retry
}

// newCall returns a call to the service whose first step is the given request.
func (kv KV) newCall(o KVOptions, typ string, fields any) *pendingCall {
	call := Call{Dest: nodestate.ServiceOf(kv), Type: typ, Fields: fields, Within: o.Within, Retry: o.Retry}
	return kv.node.newPendingCall(call)
}

type readFields struct {
	Key any `json:"key"`
}

type writeFields struct {
	Key   any `json:"key"`
	Value any `json:"value"`
}

type casFields struct {
	Key    any  `json:"key"`
	From   any  `json:"from"`
	To     any  `json:"to"`
	Create bool `json:"create_if_not_exists,omitzero"`
}

// readReply is the body of the reply to a read. The value is decoded in a second step, because null is a valid value
// for a V of any type, whereas a required field of that type would reject it.
type readReply struct {
	Value wire.Raw `json:"value" wire:"required"`
}

// Read reads the value of a key.
func Read[M, V any](c *actor.Context[M], kv KV, key any, o KVOptions, wrap func(actor.Answer[V]) M) {
	sendRequest(c, kv.node, kv.newCall(o, "read", readFields{key}), wrapValue(kv, wrap))
}

// wrapValue returns a function that decodes the value in the reply to a read and passes it to wrap.
func wrapValue[M, V any](kv KV, wrap func(actor.Answer[V]) M) func(actor.Answer[readReply]) M {
	kv.node.checkBody(reflect.TypeFor[V]())
	return func(reply actor.Answer[readReply]) M {
		answer := actor.Answer[V]{Err: reply.Err}
		if raw, isRaw := any(&answer.Value).(*wire.Raw); isRaw {
			*raw = reply.Value.Value
		} else if answer.Err == nil {
			answer.Err = kv.node.unmarshalReply(reply.Value.Value, &answer.Value)
		}
		return wrap(answer)
	}
}

// ReadFresh reads the current value of a key, even from seq-kv, where a plain [Read] may return a stale value. It first
// writes a unique value to a key that belongs to this node, which makes seq-kv reply from its latest state (see
// Maelstrom's doc/services.md and src/maelstrom/service.clj). KVOptions.Within is the timeout for both steps together.
func ReadFresh[M, V any](c *actor.Context[M], kv KV, key any, o KVOptions, wrap func(actor.Answer[V]) M) {
	call := kv.newCall(o, "write", freshWrite(c, kv))
	call.addStep(kv.node, "read", readFields{key})
	sendRequest(c, kv.node, call, wrapValue(kv, wrap))
}

// Freshen is a read barrier for seq-kv: later calls to [Read] see a state that is at least as recent as the barrier. It
// performs the same write as [ReadFresh], without the read. Use it before a series of reads.
func Freshen[M any](c *actor.Context[M], kv KV, o KVOptions, wrap func(error) M) {
	sendRequest(c, kv.node, kv.newCall(o, "write", freshWrite(c, kv)), wrapError(wrap))
}

// freshWrite returns the fields of a write of a unique value to this node's own key; see [ReadFresh].
func freshWrite[M any](c *actor.Context[M], kv KV) writeFields {
	unique := fmt.Sprintf("%d-%016x", c.Now().UnixNano(), c.Rand().Uint64())
	return writeFields{Key: "eddy-fresh-" + kv.node.id, Value: unique}
}

// Write sets the value of a key.
func Write[M any](c *actor.Context[M], kv KV, key, value any, o KVOptions, wrap func(error) M) {
	kv.node.checkFields(key)
	kv.node.checkFields(value)
	sendRequest(c, kv.node, kv.newCall(o, "write", writeFields{key, value}), wrapError(wrap))
}

// CompareAndSet changes the value of a key from one value to another. If create is true and the key does not exist, the
// key is created. lww-kv does not support create, so on that service CompareAndSet fails with error 10 if create is
// true.
func CompareAndSet[M any](c *actor.Context[M], kv KV, key, from, to any, create bool, o KVOptions, wrap func(error) M) {
	if create && nodestate.ServiceOf(kv) == maelstrom.LWWKV {
		c.After(0, wrap(Errorf(maelstrom.NotSupported, "lww-kv ignores create_if_not_exists")))
		return
	}

	kv.node.checkFields(key)
	kv.node.checkFields(to)
	sendRequest(c, kv.node, kv.newCall(o, "cas", casFields{key, from, to, create}), wrapError(wrap))
}

// wrapError returns a function that passes only the error of an empty reply to wrap.
func wrapError[M any](wrap func(error) M) func(actor.Answer[None]) M {
	return func(a actor.Answer[None]) M { return wrap(a.Err) }
}

// Timestamp requests a timestamp from lin-tso: an integer that is larger than all earlier ones.
func Timestamp[M any](c *actor.Context[M], n *Node, o KVOptions, wrap func(actor.Answer[int64]) M) {
	type ts struct {
		TS int64 `json:"ts" wire:"required"`
	}
	tso := KV{n, nodestate.NewStore(timestampService)}
	sendRequest(c, n, tso.newCall(o, "ts", nil), func(a actor.Answer[ts]) M {
		return wrap(actor.Answer[int64]{Value: a.Value.TS, Err: a.Err})
	})
}

const timestampService = "lin-tso"
