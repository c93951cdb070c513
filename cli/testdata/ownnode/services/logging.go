package services

import (
	"log"
	"log/slog"

	"eddy/actor/node"
	"eddy/actor/node/task"
)

// logging is an echo service that passes each text through a store, and logs a line before each of its messages.
func logging(n *node.Node) error {
	task.Handle(n, "echo", func(t *task.Task, request text) (text, error) {
		log.Print("step: put")
		if err := task.Write(t, n.LinKV(), n.ID(), request.Echo); err != nil {
			return text{}, err
		}

		slog.Warn("step: get")
		stored, err := task.Read[string](t, n.LinKV(), n.ID())

		t.Log().Warn("step: reply")
		return text{stored}, err
	})
	return nil
}
