package services

import (
	"encoding/json"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/journal"
)

// durableRequest is an add, which has an element, or a read.
type durableRequest = node.Request[struct{ Element json.RawMessage }, map[string]any]

// durable serves g-set on one node, and acknowledges an element when its journal has it.
func durable(n *node.Node) error {
	var held []json.RawMessage
	options := journal.Options{Dir: "data", Holds: "set", Format: 1}
	j, err := journal.Load[durableRequest](n, options, func(_ journal.Position, record []byte) error {
		held = append(held, json.RawMessage(string(record)))
		return nil
	})
	if err != nil {
		return err
	}

	owner := actor.Spawn(n, "set", func(*actor.Context[durableRequest]) actor.Actor[durableRequest] {
		held := held
		return actor.Func[durableRequest](func(c *actor.Context[durableRequest], r durableRequest) {
			if r.Body.Element == nil {
				r.Reply(map[string]any{"value": held})
				return
			}
			j.Append(c, r.Body.Element, func(err error) {
				if err != nil {
					r.Fail(err)
					return
				}
				held = append(held, r.Body.Element)
				r.Reply(nil)
			})
		})
	})
	for _, typ := range []string{"add", "read"} {
		node.Handle(n, typ, owner, func(r durableRequest) durableRequest { return r })
	}
	return nil
}
