package requests_test

import (
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/nodetest"
	"eddy/actor/node/task"
)

type batch struct {
	Items []int `json:"items"`
}

// list asks an actor for its items, to which it only appends.
type list struct{ reply actor.Reply[[]int] }

// replicate sends a peer the owner's items until the peer has acknowledged them.
func replicate(n *node.Node, owner actor.Ref[list], peer string) {
	task.Spawn(n, "link/"+peer, func(t *task.Task) {
		acked := 0
		for {
			t.Sleep(100 * time.Millisecond)
			all, err := task.Call(t, owner, func(r actor.Reply[[]int]) list { return list{r} })
			if err != nil || len(all) <= acked {
				continue
			}
			_, err = task.RPC[node.None](t, node.Call{Dest: peer, Type: "batch", Fields: batch{all[acked:]}})
			if err == nil {
				acked = len(all)
			}
		}
	})
}

func TestReplicateRetransmitsUntilAcknowledged(t *testing.T) {
	c := nodetest.New(t, 1, func(n *node.Node) error {
		task.Handle(n, "batch", func(*task.Task, batch) (node.None, error) { return node.None{}, nil })
		if n.ID() == "n0" {
			replicate(n, actor.Spawn(n, "items", func(*actor.Context[list]) actor.Actor[list] {
				return actor.Func[list](func(_ *actor.Context[list], m list) { m.reply.Send([]int{7}) })
			}), "n1")
		}
		return nil
	}, 2)
	c.Cut = func(string, string) bool { return c.Sent <= 2 }
	c.Run(time.Minute)
	if c.Sent != 4 {
		t.Errorf("%d messages, want two lost batches, a third one and its reply", c.Sent)
	}
}
