package journal_test

import (
	"fmt"
	"os"
	"strings"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/journal"
)

type (
	visit struct {
		Page string `json:"page" wire:"required"`
	}
	request = node.Request[visit, map[string]int]

	// count tells a shard about a visit that is durable. A visit that is replayed has no request.
	count struct {
		page    string
		request *request
	}
)

// newShard returns an actor that counts the visits of some pages.
func newShard(*actor.Context[count]) actor.Actor[count] {
	visits := make(map[string]int)
	return actor.Func[count](func(_ *actor.Context[count], m count) {
		visits[m.page]++
		if m.request != nil {
			m.request.Reply(map[string]int{"visits": visits[m.page]})
		}
	})
}

func serveVisits(n *node.Node, dir string) error {
	// A shard that restarted would have lost its state, so a panic must terminate the node. The journal sees to that
	// only for its owner.
	shards := actor.SpawnShards(n, "pages", newShard, actor.Restarts(0, 0))
	j, err := journal.Load[request](n, journal.Options{Dir: dir, Holds: "visits", Format: 1},
		func(_ journal.Position, record []byte) error {
			page := string(record)
			shards.Owner(page).Send(count{page: page})
			return nil
		})
	if err != nil {
		return err
	}

	store := actor.Spawn(n, "store", func(*actor.Context[request]) actor.Actor[request] {
		return actor.Func[request](func(c *actor.Context[request], r request) {
			j.Append(c, []byte(r.Body.Page), func(err error) {
				if err != nil {
					r.Fail(err)
					return
				}
				shards.Owner(r.Body.Page).Forward(count{r.Body.Page, &r}, r)
			})
		})
	})
	node.Handle(n, "visit", store, func(r request) request { return r })
	return nil
}

// A node has one journal, so one actor writes for all shards, and passes each record to the shard that owns its key.
// The records do not name a shard, so the number of shards may change between two starts.
func ExampleLoad_shards() {
	dir, err := os.MkdirTemp("", "visits")
	if err != nil {
		panic(err)
	}
	defer os.RemoveAll(dir)

	const input = `{"src":"c1","dest":"n1","body":{"type":"init","msg_id":1,"node_id":"n1","node_ids":["n1"]}}
{"src":"c1","dest":"n1","body":{"type":"visit","msg_id":2,"page":"/home"}}
`
	for _, shards := range []string{"pages:shards=1", "pages:shards=4", "pages:shards=7"} {
		var output strings.Builder
		o := node.Options{In: strings.NewReader(input), Out: &output, Actors: []string{shards}}
		if err := node.Run(func(n *node.Node) error { return serveVisits(n, dir) }, o); err != nil {
			panic(err)
		}
		_, reply, _ := strings.Cut(output.String(), "\n")
		fmt.Print(reply)
	}
	// Output:
	// {"src":"n1","dest":"c1","body":{"type":"visit_ok","in_reply_to":2,"visits":1}}
	// {"src":"n1","dest":"c1","body":{"type":"visit_ok","in_reply_to":2,"visits":2}}
	// {"src":"n1","dest":"c1","body":{"type":"visit_ok","in_reply_to":2,"visits":3}}
}
