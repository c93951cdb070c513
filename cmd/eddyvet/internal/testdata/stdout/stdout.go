package stdout // want package:"has a node"

import (
	"fmt"
	"os"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/task"
	"example.org/testdata/helper"
)

type (
	message interface{ handle(*state) }
	read    struct {
		node.Request[node.None, node.None]
	}
	state struct{}
	plain struct{}
)

func (s *state) Receive(_ *actor.Context[message], m message) { m.handle(s) }

func (read) handle(*state) { fmt.Print("read") } // want `fmt.Print writes to standard output`

func debug() { fmt.Fprintln(os.Stdout) } // want `os.Stdout is used`

func serve(n *node.Node) error {
	fmt.Println("started") // want `fmt.Println writes`
	fmt.Println("{}")      //eddyvet:ignore stdout this is a message
	fmt.Fprintln(os.Stderr, "started")
	go debug()
	node.Route[read](n, "read", actor.Spawn(n, "state", func(*actor.Context[message]) actor.Actor[message] { return &state{} }))
	actor.Spawn(n, "printer", func(*actor.Context[any]) actor.Actor[any] { return &helper.Printer{} }) // want `Printer.Receive at node.go`
	return nil
}

func handle(*task.Task) { fmt.Printf("handled") } // want `fmt.Printf writes.*: use Node.Log`

func (plain) Receive(*actor.Context[any], any) { fmt.Println("not in a node") } // want Receive:"fmt.Println"

func start(s *actor.System) {
	actor.Spawn(s, "plain", func(*actor.Context[any]) actor.Actor[any] { return plain{} })
}
