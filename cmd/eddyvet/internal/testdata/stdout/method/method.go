package method // want package:"has a node"

import (
	"fmt"

	"eddy/actor"
	"eddy/actor/node"
)

type set struct{}

func (*set) add(int) { fmt.Println() } // want `set.add`
func (*set) Idle()   { fmt.Println() } // want `set.Idle` Idle:"standard output"

func serve(n *node.Node) error {
	owner := actor.Spawn(n, "set", actor.Own(func(actor.Self[set]) *set { return &set{} }))
	node.Accept(n, "add", owner, (*set).add)
	return nil
}

// A printer is not part of a node.
type printer struct{}

func (*printer) print(text string) { fmt.Println(text) }

var _ = actor.To((*printer).print)
