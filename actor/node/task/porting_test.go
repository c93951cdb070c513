package task_test

import (
	"strings"
	"testing"
	"time"

	"eddy/actor/node"
	"eddy/actor/node/task"
)

func TestDiscardedReplyWithAHandlerIsLoggedOnce(t *testing.T) {
	for _, c := range []struct {
		handles, sendsBack bool
		warnings           int
	}{
		{handles: true, warnings: 1},
		{handles: false, warnings: 0},
		{handles: true, sendsBack: true, warnings: 0},
	} {
		cluster, log := startLogged(t, func(n *node.Node) error {
			task.Handle(n, "work", func(t *task.Task, _ node.None) (node.None, error) {
				n.Send("n0", "share", nil)
				n.Send("n0", "share", nil)
				t.Sleep(time.Second)
				return node.None{}, nil
			})
			task.Handle(n, "share", func(t *task.Task, _ node.None) (node.None, error) {
				if c.sendsBack {
					n.Send(t.From(), "share_ok", nil)
				}
				return node.None{}, nil
			})
			if c.handles {
				task.Handle(n, "share_ok", func(*task.Task, node.None) (node.None, error) { return node.None{}, nil })
			}
			return nil
		})

		cluster.Must("n0", `"type":"work"`)
		if got := strings.Count(log.String(), "share_ok has a handler, but is discarded"); got != c.warnings {
			t.Errorf("%+v: got %d warnings, want %d:\n%s", c, got, c.warnings, log)
		}
	}
}
