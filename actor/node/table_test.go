package node

import (
	"fmt"
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node/wire"
)

// The table panics while one call is outstanding. That call must still time out, a late reply to it must not match a
// later call, and the msg_ids must continue.
func TestRequestTableRestartDoesNotMismatchReplies(t *testing.T) {
	w := actor.NewSimulator(1)
	var n *Node
	var outcomes []string
	s := Simulate(w, "n1", func(started *Node) error {
		n = started
		return nil
	}, func(Line) {}, Options{})
	s.Feed([]byte(`{"src":"c0","dest":"n1","body":{"type":"init","msg_id":1,"node_id":"n1","node_ids":["n1","n2"]}}`))
	w.Run(0)

	caller := actor.Spawn(n, "asker", func(*actor.Context[any]) actor.Actor[any] {
		return actor.Func[any](func(c *actor.Context[any], m any) {
			switch m := m.(type) {
			case string:
				call := Call{Dest: "n2", Type: m, Within: time.Second}
				RPC(c, n, call, func(a actor.Answer[struct{ V string }]) any { return a })
			case actor.Answer[struct{ V string }]:
				outcomes = append(outcomes, fmt.Sprintf("%q %v at %v", m.Value.V, m.Err, c.Elapsed()))
			}
		})
	})
	feedReply := func(id int) {
		const format = `{"src":"n2","dest":"n1","body":{"type":"ok","in_reply_to":%d,"V":"reply to %d"}}`
		s.Feed(fmt.Appendf(nil, format, id, id))
		w.Run(0)
	}

	caller.Send("first")
	w.Run(0)

	// Fields with a line feed cannot be written, so the table panics.
	bad := &pendingCall{dest: "n2", within: time.Second, steps: []step{{"bad", wire.Encoded("\n")}}}
	n.rpc.(rpcTableRef).to.Send(rpcMessage{kind: rpcCall, call: bad})
	w.Run(0)

	caller.Send("second")
	w.Run(0)
	feedReply(1)
	feedReply(3)
	w.Run(time.Hour)

	want := fmt.Sprintf(`["reply to 3" <nil> at 0s "" %v at 2s]`, actor.ErrTimeout)
	if fmt.Sprint(outcomes) != want {
		t.Errorf("the outcomes of the calls are\n%v\nwant\n%v", outcomes, want)
	}
	for _, stats := range s.Stats() {
		if stats.Path == "rpc" && stats.Restarts != 1 {
			t.Errorf("the table was restarted %d times, want once", stats.Restarts)
		}
	}
}
