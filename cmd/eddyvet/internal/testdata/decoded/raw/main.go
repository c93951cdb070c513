package main

import (
	"encoding/json"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/task"
	"eddy/actor/node/wire"
)

type txn struct {
	Txn   [][]any `json:"txn"`
	Extra any     `json:"extra"`
}

type server struct{ owner actor.Ref[apply] }

func (s *server) transact(_ *task.Task, q txn) (txn, error) {
	var last any
	for _, op := range q.Txn {
		switch op[0] {
		case "w": // want `the comparison with the string "w" finds no match, because the value holds raw JSON, in server.transact: begin the service with n.UseRecommended`
			last = op[2]
		}
		if op[2] == nil && q.Extra != nil { // want `the comparison with nil`
			op[2] = last
		}
	}
	s.owner.Send(apply{q.Txn})
	return q, nil
}

type apply struct{ ops [][]any }

type store map[any]any

func (s store) Receive(_ *actor.Context[apply], m apply) {
	for _, op := range m.ops {
		s[op[1]] = op[2] // want `the use as a map key panics`
	}
}

func number(v any) int { return int(v.(float64)) } // want `the assertion to float64 fails`

func text(v any) string { return v.(string) }

type direct struct{ node.Request[txn, txn] }

func (d direct) handle() bool { return d.Body.Extra == true } // want `the comparison with the bool true`

func serve(n *node.Node) error {
	task.Handle(n, "txn", new(server).transact)
	task.Handle(n, "map", func(t *task.Task, body map[string]any) (map[string]any, error) {
		_ = number(body["delta"])
		_ = text(body["name"]) + text("another caller")
		_ = body["echo"].(wire.Raw)
		body["count"] = 1
		_ = body["count"].(int)
		switch body["key"].(type) {
		case string, float64: // want `the assertion to string fails`
		}
		switch body["key"].(type) {
		case string, json.RawMessage:
		}
		var own map[string]any
		_ = json.Unmarshal(body["echo"].(wire.Raw), &own)
		_ = own["n"].(float64)
		value, _ := task.Read[any](t, n.LinKV(), "k")
		_, _ = value.(float64) // want `the assertion to float64 fails`
		_, _ = task.Update(t, n.LinKV(), "k", func(old []any) ([]any, error) {
			return old, old[0].(error)
		})
		_ = body["ignored"].(bool) //eddyvet:ignore decoded this line tests the comment
		return body, nil
	})
	return nil
}

func main() { _ = node.Run(serve, node.Options{}) }
