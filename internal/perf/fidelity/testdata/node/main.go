// Command node has the nodes on Maelstrom's library that only the command fidelity needs. Its arguments select one:
//
//	tick INTERVAL           broadcast; sends its new values to its neighbours on a ticker that starts in main
//	tick-topology INTERVAL  the same, but the ticker starts when the topology arrives
//	retry TIMEOUT           broadcast; sends each value to its neighbours until they acknowledge it in time
//	dirty                   txn-rw-register; writes to lin-kv in the middle of a transaction, which is a mistake
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"slices"
	"sync"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
)

type request struct {
	Type     string
	Message  int
	Values   []int
	Topology map[string][]string
	Txn      [][3]any
}

type server struct {
	*maelstrom.Node
	mode   string
	period time.Duration

	mu         sync.Mutex
	neighbours []string
	seen       map[int]bool
	values     []int
}

func main() {
	s := &server{Node: maelstrom.NewNode(), mode: os.Args[1], seen: map[int]bool{}, values: []int{}}
	s.period, _ = time.ParseDuration(os.Args[len(os.Args)-1]) // The mode dirty has none.
	for _, kind := range []string{"topology", "broadcast", "read", "gossip"} {
		s.Handle(kind, s.handle)
	}
	s.Handle("txn", s.transact)
	if s.mode == "tick" {
		go s.tick()
	}
	if err := s.Run(); err != nil {
		log.Fatal(err)
	}
}

func (s *server) handle(m maelstrom.Message) error {
	var r request
	if err := json.Unmarshal(m.Body, &r); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	reply := map[string]any{"type": r.Type + "_ok"}
	switch r.Type {
	case "topology":
		s.neighbours = r.Topology[s.ID()]
		if s.mode == "tick-topology" {
			go s.tick()
		}
	case "broadcast":
		s.learn(m.Src, r.Message)
	case "read":
		reply["messages"] = s.values
	case "gossip":
		s.learn(m.Src, r.Values...)
		if s.mode != "retry" {
			return nil
		}
	}
	return s.Reply(m, reply)
}

func (s *server) learn(from string, values ...int) {
	for _, v := range values {
		if s.seen[v] {
			continue
		}
		s.seen[v] = true
		s.values = append(s.values, v)
		for _, peer := range s.neighbours {
			if s.mode == "retry" && peer != from {
				go s.retry(peer, v)
			}
		}
	}
}

func gossip(values ...int) any { return map[string]any{"type": "gossip", "values": values} }

func (s *server) tick() {
	sent := 0
	for range time.Tick(s.period) {
		s.mu.Lock()
		fresh, peers := slices.Clone(s.values[sent:]), s.neighbours
		s.mu.Unlock()
		sent += len(fresh)
		for _, peer := range peers {
			if len(fresh) > 0 {
				_ = s.Send(peer, gossip(fresh...))
			}
		}
	}
}

func (s *server) retry(peer string, value int) {
	for {
		ctx, cancel := context.WithTimeout(context.Background(), s.period)
		_, err := s.SyncRPC(ctx, peer, gossip(value))
		cancel()
		if err == nil {
			return
		}
	}
}

func (s *server) transact(m maelstrom.Message) error {
	var r request
	if err := json.Unmarshal(m.Body, &r); err != nil {
		return err
	}
	store := maelstrom.NewLinKV(s.Node)
	for i, op := range r.Txn {
		key := fmt.Sprint(op[1])
		if op[0] == "r" {
			r.Txn[i][2], _ = store.Read(context.Background(), key) // A missing key reads as null.
		} else if err := store.Write(context.Background(), key, op[2]); err != nil {
			return err
		}
	}
	return s.Reply(m, map[string]any{"type": "txn_ok", "txn": r.Txn})
}
