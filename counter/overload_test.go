package counter

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/actor"
	"eddy/actor/node"
)

// The counter takes 1 ms per message and gets 1,100 adds per second, so its mailbox is soon always full.
func TestOverloadedWriteBehindKeepsWriting(t *testing.T) {
	const seconds, rate = 7, 1100
	sim := actor.NewSimulator(1)
	var n *node.Simulated
	feed := func(src, format string, args ...any) {
		n.Feed(fmt.Appendf(nil, `{"src":%q,"dest":"n0","body":{%s}}`, src, fmt.Sprintf(format, args...)))
	}

	// The test acts as an empty seq-kv that accepts every write.
	writes := 0
	n = node.Simulate(sim, "n0", GCounter(Config{Strategy: Store, Write: Behind}), func(l node.Line) {
		var m struct {
			Body struct {
				Type string
				ID   int64 `json:"msg_id"`
			}
		}
		if err := json.Unmarshal(l.Data, &m); err != nil {
			t.Errorf("cannot decode the output %s: %v", l.Data, err)
		}
		switch m.Body.Type {
		case "read":
			feed("seq-kv", `"type":"error","code":%d,"in_reply_to":%d`, maelstrom.KeyDoesNotExist, m.Body.ID)
		case "cas":
			writes++
			feed("seq-kv", `"type":"cas_ok","in_reply_to":%d`, m.Body.ID)
		}
	}, node.Options{Actors: []string{"counter:service-time=1ms"}})

	feed("c0", `"type":"init","msg_id":1,"node_id":"n0","node_ids":["n0"]`)
	for i := range seconds * rate {
		sim.At(time.Duration(i)*time.Second/rate, func() { feed("c1", `"type":"add","delta":1,"msg_id":%d`, i+1) })
	}
	sim.Run(seconds * time.Second)

	if writes < seconds-1 {
		t.Errorf("%d writes in %d s, want one per second", writes, seconds)
	}
}
