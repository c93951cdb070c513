package task_test

import (
	"testing"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/nodetest"
	"eddy/actor/node/task"
)

// increment modifies its argument, and rejects a negative number.
func increment(t *task.Task, _ actor.Ref[add], n int) (int, error) {
	list, err := task.Update(t, t.Node().LinKV(), "k", func(list []int) ([]int, error) {
		if n < 0 {
			return nil, node.Errorf(maelstrom.Abort, "negative")
		}
		if list == nil {
			list = []int{0}
		}
		list[0] += n
		return list, nil
	})
	return len(list), err
}

func TestUpdateRetriesAfterConflicts(t *testing.T) {
	c := start(t, serving(increment))
	for i := range 20 {
		c.Ask(c.IDs[i%2], `"type":"work","n":1`)
	}
	for id := int64(1); id <= 20; id++ {
		wantReply(t, c.Await(id), `"n":1`)
	}

	wantReply(t, c.Call("n0", `"type":"work","n":-1`), `"code":14`)
	if got := c.Stores["lin-kv"]["k"]; got != "[20]" {
		t.Errorf("the key holds %s, want [20]", got)
	}
}

func TestUpdateDoesNotRetryAfterTimeout(t *testing.T) {
	c := start(t, serving(increment))
	c.Route = func(m *nodetest.Message) []time.Duration {
		if m.Type() == "cas_ok" {
			return []time.Duration{}
		}
		return nil
	}

	wantReply(t, c.Call("n0", `"type":"work","n":1`), `"code":0`)
	if got := c.Stores["lin-kv"]["k"]; got != "[1]" {
		t.Errorf("the key holds %s, want [1]", got)
	}
}

func TestUpdateKeepsAValueOfAnotherType(t *testing.T) {
	c := start(t, serving(increment))
	c.Stores["lin-kv"]["k"] = `"text"`
	wantReply(t, c.Call("n0", `"type":"work","n":1`), "expected an array")
}

func TestStoreOperationsReturnValuesAndCodes(t *testing.T) {
	const createIfMissing, mustExist = true, false
	c := start(t, serving(func(h *task.Task, _ actor.Ref[add], _ int) (int, error) {
		kv := h.Node().LinKV()
		if _, err := task.Read[int](h, kv, 1); !node.HasCode(err, maelstrom.KeyDoesNotExist) {
			t.Errorf("Read of a missing key: got %v, want error %d", err, maelstrom.KeyDoesNotExist)
		}

		fallback, _ := task.ReadOr(h, kv, 1, 7)
		_ = task.Write(h, kv, 1, fallback)
		err := task.CompareAndSet(h, kv, 1, 6, 0, createIfMissing)
		if !node.HasCode(err, maelstrom.PreconditionFailed) {
			t.Errorf("CompareAndSet of another value: got %v, want error %d", err, maelstrom.PreconditionFailed)
		}

		err = task.CompareAndSet(h, h.Node().LWWKV(), 1, 6, 0, createIfMissing)
		if !node.HasCode(err, maelstrom.NotSupported) {
			t.Errorf("CompareAndSet on lww-kv: got %v, want error %d", err, maelstrom.NotSupported)
		}

		_ = task.CompareAndSet(h, kv, 1, 7, 8, mustExist)
		return task.ReadOr(h, kv, 1, 0)
	}))
	wantReply(t, c.Call("n0", `"type":"work"`), `"n":8`)
}
