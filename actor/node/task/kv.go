package task

import (
	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/actor/node"
	"eddy/actor/node/internal/nilerror"
	"eddy/actor/node/wire"
	"eddy/internal/actorkit/inspect"
	"eddy/internal/nodekit/nodestate"
)

// Read returns the value of a key, or error 20 if the key does not exist. A value from seq-kv may be stale; see
// [Freshen]. All functions for stores can also return the errors of [RPC].
func Read[V any](t *Task, kv node.KV, key any) (V, error) { return decode[V](t, read(t, kv, key)) }

// ReadOr is like [Read], but returns fallback if the key does not exist.
func ReadOr[V any](t *Task, kv node.KV, key any, fallback V) (V, error) {
	value, err := Read[V](t, kv, key)
	if node.HasCode(err, maelstrom.KeyDoesNotExist) {
		return fallback, nil
	}
	return value, err
}

// Write sets the value of a key.
func Write(t *Task, kv node.KV, key, value any) error {
	return callStore(t, kv, "write", key, func(o node.KVOptions, result *resumption) {
		node.Write(t.host.context, kv, key, value, o, result.withError)
	}).Err
}

// CompareAndSet changes the value of a key from one value to another. It returns error 22 if the key has a different
// value. If the key does not exist, it is created if create is true, and otherwise the error is 20.
func CompareAndSet(t *Task, kv node.KV, key, from, to any, create bool) error {
	return callStore(t, kv, "cas", key, func(o node.KVOptions, result *resumption) {
		node.CompareAndSet(t.host.context, kv, key, from, to, create, o, result.withError)
	}).Err
}

// Freshen is a read barrier for seq-kv: this node's later reads see all writes that were complete before the call.
func Freshen(t *Task, kv node.KV) error {
	return callStore(t, kv, "a read barrier", nil, func(o node.KVOptions, result *resumption) {
		node.Freshen(t.host.context, kv, o, result.withError)
	}).Err
}

// Update atomically replaces the value of a key with the result of change, and returns the new value. The function gets
// the zero V if the key does not exist, and may modify its argument. If it returns an error, Update stores nothing and
// returns that error.
//
// Update reads the key and then uses [CompareAndSet]. It starts again only after a definite conflict (error 22), so
// change may be called several times, but at most one result is stored. It returns any other error, with the zero V.
// After a timeout, the new value may or may not have been stored. On lww-kv, which has no atomic update, the error is
// 10.
//
// Update assumes that the network does not duplicate messages to the store, as Maelstrom's does not. Under the fault
// duplicate, a copy of the request can conflict with the original, so change must recognise a value that already
// contains its effect.
func Update[V any](t *Task, kv node.KV, key any, change func(old V) (V, error)) (V, error) {
	const createIfMissing = true

	var zero V
	for {
		stored := read(t, kv, key)
		old, err := decode[V](t, stored)
		if err != nil && !node.HasCode(err, maelstrom.KeyDoesNotExist) {
			return zero, err
		}

		value, err := change(old)
		if nilerror.Normalize(err) != nil {
			return zero, err
		}

		// The comparison uses the stored JSON, because old may have been modified, or may encode differently.
		err = CompareAndSet(t, kv, key, stored.Value, value, createIfMissing)
		if err == nil {
			return value, nil
		}
		if !node.HasCode(err, maelstrom.PreconditionFailed) {
			return zero, err
		}
	}
}

// read returns the value of a key as a wire.Raw.
func read(t *Task, kv node.KV, key any) *resumption {
	return callStore(t, kv, "read", key, func(o node.KVOptions, result *resumption) {
		node.Read(t.host.context, kv, key, o, withAnswer[wire.Raw](result))
	})
}

// callStore calls send, and waits for the result. The operation and its key, which may be nil, describe the wait.
func callStore(t *Task, kv node.KV, operation string, key any, send func(node.KVOptions, *resumption)) *resumption {
	s := t.running()
	result := s.expect()
	send(node.KVOptions{Within: s.limit(s.timeout, node.WithinDefault)}, result)
	s.await(result, func() string {
		return "a reply to " + operation + describeKey(key) + " from " + nodestate.ServiceOf(kv)
	})
	return result
}

func describeKey(key any) string {
	switch key := key.(type) {
	case nil:
		return ""
	case string:
		return " " + key
	}
	return " " + string(inspect.Append(nil, key, inspect.Limits{Depth: 4, Elements: 8, Bytes: 80}))
}
