// This node has a method with a value receiver, so its IDs repeat. Its echoes are correct.
package main

import (
	"log"

	"eddy/actor"
	"eddy/actor/node"
)

type counter struct{ last int }

func (c counter) generate(node.None) (map[string]int, error) {
	c.last++
	return map[string]int{"id": c.last}, nil
}

func (*counter) echo(body map[string]any) (map[string]any, error) { return body, nil }

func serve(n *node.Node) error {
	owner := actor.Spawn(n, "counter", actor.Own(func(actor.Self[counter]) *counter { return new(counter) }))
	node.Serve(n, "generate", owner, (*counter).generate)
	node.Serve(n, "echo", owner, (*counter).echo)
	return nil
}

func main() {
	if err := node.Run(serve, node.Options{}); err != nil {
		log.Fatal(err)
	}
}
