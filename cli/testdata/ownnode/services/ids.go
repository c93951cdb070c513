package services

import (
	"encoding/json"
	"fmt"
	"strconv"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/task"
)

type (
	generated struct {
		ID string `json:"id"`
	}

	// readClock asks a shard for the nanoseconds of the wall clock.
	readClock struct {
		Asked encodedAt
		reply actor.Reply[int64]
	}

	// encodedAt reads the clock when it is encoded, which only a trace does.
	encodedAt struct{}
)

func (encodedAt) MarshalJSON() ([]byte, error) { return json.Marshal(time.Now()) }

// clockShard replies with a reading of the clock, after it has done everything that a trace does differently.
type clockShard struct {
	node    *node.Node
	work    func()
	handled int
}

func (s *clockShard) Receive(c *actor.Context[readClock], m readClock) {
	s.handled++
	s.node.Log().Info("reading the clock") // Only a full trace enables this level.
	s.node.RecordDecision("handled", "", strconv.Itoa(s.handled-1), strconv.Itoa(s.handled))
	s.work()

	first := c.Now().UnixNano()
	second := c.Now().UnixNano()
	if second <= first {
		panic(fmt.Sprintf("the reading %d follows %d", second, first))
	}
	m.reply.Send(second)
}

// clockIDs returns a service for unique-ids. An ID holds a reading of the clock from each of three shards, so it also
// shows the order in which they ran. Each shard calls work first.
func clockIDs(work func()) node.Service {
	return func(n *node.Node) error {
		shards := actor.SpawnShards(n, "ids", func(*actor.Context[readClock]) actor.Actor[readClock] {
			return &clockShard{node: n, work: work}
		}, actor.Shards(3))

		task.Handle(n, "generate", func(t *task.Task, _ node.None) (generated, error) {
			readings, err := task.Each(t, shards, func(to actor.Ref[readClock]) (int64, error) {
				return task.Call(t, to, func(r actor.Reply[int64]) readClock { return readClock{reply: r} })
			})
			return generated{fmt.Sprint(n.ID(), readings)}, err
		})
		return nil
	}
}

// garbage makes the allocations of allocate escape to the heap.
var garbage []byte

// allocate returns a function that allocates a number of kibibytes, in small pieces.
func allocate(kibibytes int) func() {
	return func() {
		for range kibibytes / 4 {
			garbage = make([]byte, 4<<10)
		}
	}
}

// readOften reads the clock so often that the native engine lets time pass.
func readOften() {
	for range 1500 {
		time.Now()
	}
}
