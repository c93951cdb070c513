package nodetest

import (
	"testing"

	"eddy/actor/node"
	"eddy/actor/node/task"
)

type value struct {
	Value int `json:"value"`
}

// serveValue keeps one value in seq-kv.
func serveValue(n *node.Node) error {
	kv := n.SeqKV()
	task.Handle(n, "write", func(t *task.Task, v value) (node.None, error) {
		return node.None{}, task.Write(t, kv, "key", v.Value)
	})
	task.Handle(n, "read", func(t *task.Task, _ node.None) (value, error) {
		v, err := task.ReadOr(t, kv, "key", 0)
		return value{v}, err
	})
	return nil
}

func TestClusterBeginsWithMaelstromsServices(t *testing.T) {
	staleReads := 0
	for seed := range uint64(20) {
		c := New(t, seed, serveValue, 2)
		c.Must("n0", `"type":"write","value":1`)
		c.Must("n0", `"type":"write","value":2`)

		if got := c.Must("n0", `"type":"read"`).Int("value"); got != 2 {
			t.Errorf("seed %d: the writer reads %d, want 2", seed, got)
		}
		if c.Must("n1", `"type":"read"`).Int("value") != 2 {
			staleReads++
		}
	}

	if staleReads == 0 {
		t.Error("seq-kv has never replied from an earlier state")
	}
}

func TestNodeTakesThePlaceOfTheServiceWithItsName(t *testing.T) {
	c := New(t, 1, serveValue, 1)
	c.Service = func(n *node.Node) error {
		task.Handle(n, "read", func(*task.Task, node.None) (value, error) { return value{7}, nil })
		return nil
	}
	c.IDs = append(c.IDs, "seq-kv")
	c.Start("seq-kv")

	if got := c.Must("n0", `"type":"read"`).Int("value"); got != 7 {
		t.Errorf("n0 reads %d, want 7 from the node seq-kv", got)
	}
}
