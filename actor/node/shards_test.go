package node_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
)

type (
	keyed struct {
		Key string `json:"key" wire:"required"`
	}
	keyedRequest = node.Request[keyed, map[string]string]
)

// shardService replies with the path of the shard that has got the request.
func shardService(n *node.Node) error {
	n.RejectOverload()
	group := actor.SpawnShards(n, "log", func(*actor.Context[keyedRequest]) actor.Actor[keyedRequest] {
		return actor.Func[keyedRequest](func(c *actor.Context[keyedRequest], r keyedRequest) {
			r.Reply(map[string]string{"by": c.Path()})
		})
	}, actor.Shards(2))
	node.HandleByKey(n, "get", group, func(k keyed) string {
		if k.Key == "panic" {
			panic("a bug")
		}
		return k.Key
	}, func(r keyedRequest) keyedRequest { return r })
	return nil
}

func TestRequestGoesToTheOwnerOfItsKey(t *testing.T) {
	lines := []string{
		initLine, request(10, "get", `,"key":"panic"`), request(11, "get", `,"key":1`), request(12, "get", ""),
	}
	for i := range 4 {
		lines = append(lines, request(20+i, "get", fmt.Sprintf(`,"key":"%d"`, i)))
	}

	for shards, want := range map[int]string{1: "0000", 2: "1010", 4: "3012"} {
		o := node.Options{Actors: []string{fmt.Sprint("log:shards=", shards)}}
		got := run(t, shardService, o, joinLines(lines...))
		if failures := outcomes(t, got.out, 3); failures != "13 12 12" {
			t.Errorf("%d shards: the bad requests have the outcomes %s, want 13 12 12", shards, failures)
		}
		for i := range 4 {
			if by := replyTo(t, got.out, "c1", 20+i).text("by"); by != fmt.Sprintf(`"log/%c"`, want[i]) {
				t.Errorf("%d shards: the key %d went to %s, want log/%c", shards, i, by, want[i])
			}
		}
	}
}

func TestOverloadedShardDoesNotHoldUpTheOthers(t *testing.T) {
	sim, n := alone(1, shardService, node.Options{Actors: []string{"log:service-time=10ms"}})
	sim.Run(time.Second)

	sent := make(map[string]time.Duration)
	for i := range 10_000 { // The key 0 gets ten times what its shard can handle.
		client := fmt.Sprint("c", 100+i)
		key := "0"
		if i%50 == 0 {
			key = "1"
			sent[client] = sim.Elapsed()
		}
		n.Feed(fmt.Appendf(nil, `{"src":%q,"dest":"n1","body":{"type":"get","msg_id":1,"key":%q}}`, client, key))
		sim.Run(time.Millisecond)
	}
	sim.Run(10 * time.Second)

	var prompt, rejected int
	for i, reply := range n.output {
		if at, isOther := sent[reply.Dest]; isOther && reply.typ() == "get_ok" && n.at[i]-at < 100*time.Millisecond {
			prompt++
		} else if strings.Contains(reply.text("text"), "log/1") {
			rejected++
		}
	}

	if prompt != len(sent) {
		t.Errorf("%d requests for the idle shard were served promptly, want %d", prompt, len(sent))
	}
	if rejected < 8000 {
		t.Errorf("%d requests for the overloaded shard were rejected, want at least 8000", rejected)
	}
}
