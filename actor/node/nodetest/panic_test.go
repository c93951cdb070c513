package nodetest

import (
	"fmt"
	"strings"
	"testing"

	"eddy/actor/node"
	"eddy/actor/node/task"
)

// recorder is a test that collects its errors and its cleanups.
type recorder struct {
	testing.TB
	errors   []string
	cleanups []func()
}

func (r *recorder) Cleanup(f func()) { r.cleanups = append(r.cleanups, f) }

func (r *recorder) Errorf(format string, args ...any) {
	r.errors = append(r.errors, fmt.Sprintf(format, args...))
}

type undecodable struct{}

func (*undecodable) UnmarshalJSON([]byte) error { panic("in a decoder") }

func TestPanicFailsTheTestUnlessItIsAllowed(t *testing.T) {
	service := func(n *node.Node) error {
		task.Handle(n, "handler", func(*task.Task, node.None) (node.None, error) { panic("in a handler") })
		task.Handle(n, "decoder", func(*task.Task, undecodable) (node.None, error) { return node.None{}, nil })
		return nil
	}

	for _, typ := range []string{"handler", "decoder"} {
		for allowed, want := range map[bool]int{false: 1, true: 0} {
			test := &recorder{TB: t}
			c := New(test, 1, service, 1)
			c.AllowPanics = allowed
			c.Call("n0", `"type":"`+typ+`"`)
			c.Call("n0", `"type":"`+typ+`"`)
			c.Restart("n0")
			for _, cleanup := range test.cleanups {
				cleanup()
			}

			if len(test.errors) != want || strings.Count(strings.Join(test.errors, ""), "in a "+typ) != want {
				t.Errorf("%s, allowed %v: the errors are %q, want %d", typ, allowed, test.errors, want)
			}
		}
	}
}
