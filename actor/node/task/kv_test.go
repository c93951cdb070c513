package task_test

import (
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/nodetest"
	"eddy/actor/node/task"
)

// increment modifies its argument, and rejects a negative number.
func increment(t *task.Task, _ actor.Ref[add], n int) (int, error) {
	list, err := task.Update(t, t.Node().LinKV(), "k", func(list []int) ([]int, error) {
		if n < 0 {
			return nil, node.Errorf(14, "negative")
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
		t.Errorf("the key holds %s", got)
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
		t.Errorf("the key holds %s", got)
	}
}

func TestUpdateKeepsAValueOfAnotherType(t *testing.T) {
	c := start(t, serving(increment))
	c.Stores["lin-kv"]["k"] = `"text"`
	wantReply(t, c.Call("n0", `"type":"work","n":1`), "expected an array")
}

func TestStoreOperationsReturnValuesAndCodes(t *testing.T) {
	c := start(t, serving(func(h *task.Task, _ actor.Ref[add], _ int) (int, error) {
		kv := h.Node().LinKV()
		if _, err := task.Read[int](h, kv, 1); !node.HasCode(err, 20) {
			t.Errorf("Read of a missing key: %v", err)
		}
		fallback, _ := task.ReadOr(h, kv, 1, 7)
		_ = task.Write(h, kv, 1, fallback)
		if err := task.CompareAndSet(h, kv, 1, 6, 0, true); !node.HasCode(err, 22) {
			t.Errorf("CompareAndSet of another value: %v", err)
		}
		if err := task.CompareAndSet(h, h.Node().LWWKV(), 1, 6, 0, true); !node.HasCode(err, 10) {
			t.Errorf("CompareAndSet on lww-kv: %v", err)
		}
		_ = task.CompareAndSet(h, kv, 1, 7, 8, false)
		return task.ReadOr(h, kv, 1, 0)
	}))
	wantReply(t, c.Call("n0", `"type":"work"`), `"n":8`)
}
