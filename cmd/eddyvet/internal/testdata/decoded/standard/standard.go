package standard // want package:"raw false, standard true"

import (
	"encoding/json"

	"eddy/actor/node"
	"eddy/actor/node/task"
	"eddy/actor/node/wire"
)

func Serve(n *node.Node) error {
	n.UseRecommended()
	task.Handle(n, "map", func(t *task.Task, body map[string]any) (node.None, error) {
		seen := map[any]bool{body["key"]: body["f"] == "r"}
		_, _ = body["n"].(float64), body["big"].(json.Number)
		for _, v := range body["list"].([]any) {
			seen[v] = v == nil || v == 1.0
			_ = v == 1 // want `the comparison with the int 1 finds no match, because the value holds decoded JSON`
		}
		_ = body["n"].(int)                           // want `the assertion to int fails`
		_ = body["map"].(map[string]any)["a"].([]int) // want `the assertion to \[\]int fails`
		_ = body["echo"].(wire.Raw)                   // want `the assertion to .*Raw.* fails`
		switch body["n"].(type) {
		case int, float64:
		}
		if _, ok := body["w"].(int); ok {
		} else if _, ok := body["w"].(float64); ok {
		}
		if _, ok := body["list"].([]any)[0].(int); !ok {
			_ = body["list"].([]any)[0].(float64)
		}
		if _, ok := body["other"].(int); ok { // want `the assertion to int fails`
		} else if _, ok := body["other"].(int64); ok {
		}
		var byWire, byNode []any
		_, _ = wire.Unmarshal(nil, &byWire), n.Unmarshal(nil, &byNode)
		_ = byWire[0] == "r" // want `holds raw JSON.*use Node.Unmarshal`
		_ = byNode[0] == "r"
		return node.None{}, nil
	})
	return nil
}
