package library // want package:"raw false, standard false"

import (
	"eddy/actor/node"
	"eddy/actor/node/task"
)

// Serve leaves the choice of the form to its caller.
func Serve(n *node.Node) error {
	task.Handle(n, "map", func(_ *task.Task, body map[string]any) (node.None, error) {
		_ = body["n"].(float64)
		_ = body["n"].(int) // want `the assertion to int fails`
		return node.None{}, nil
	})
	return nil
}
