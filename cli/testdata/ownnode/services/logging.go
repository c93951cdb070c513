package services

import (
	"fmt"
	"log"
	"log/slog"
	"os"

	"eddy/actor/node"
	"eddy/actor/node/task"
)

// logging returns an echo service that passes each text through a store. It calls a step's function before each of its
// messages.
func logging(put, get, reply func(t *task.Task, line string)) node.Service {
	return func(n *node.Node) error {
		task.Handle(n, "echo", func(t *task.Task, request text) (text, error) {
			put(t, "step: put")
			if err := task.Write(t, n.LinKV(), n.ID(), request.Echo); err != nil {
				return text{}, err
			}

			get(t, "step: get")
			stored, err := task.Read[string](t, n.LinKV(), n.ID())

			reply(t, "step: reply")
			return text{stored}, err
		})
		return nil
	}
}

// The runtime stamps the lines of these functions.

func withLog(_ *task.Task, line string)  { log.Print(line) }
func withSlog(_ *task.Task, line string) { slog.Warn(line) }
func withZap(t *task.Task, line string)  { t.Log().Warn(line) }

// These functions write to standard error themselves.

func withPrint(_ *task.Task, line string) { fmt.Fprintln(os.Stderr, line) }
func withText(_ *task.Task, line string)  { slog.New(slog.NewTextHandler(os.Stderr, nil)).Warn(line) }
func withJSON(_ *task.Task, line string)  { slog.New(slog.NewJSONHandler(os.Stderr, nil)).Warn(line) }
