package nodetest

import (
	"errors"
	"io/fs"
	"math"
	"strings"
	"testing"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/task"
)

type object = map[string]any

type failingEncoder struct{}

func (failingEncoder) MarshalJSON() ([]byte, error) { return nil, errors.New("out of order") }

type panickingEncoder struct{}

func (panickingEncoder) MarshalJSON() ([]byte, error) { panic("in an encoder") }

// meter counts the requests of type work, and replies to them with the results of its function.
type meter struct {
	count int
	do    func() (object, error)
}

func (m *meter) work(node.None) (object, error) {
	m.count++
	return m.do()
}

func (m *meter) read(node.None) (object, error) { return object{"count": m.count}, nil }

func serveMeter(do func(*node.Node) (object, error)) node.Service {
	return func(n *node.Node) error {
		owner := actor.Spawn(n, "meter", actor.Own(func(actor.Self[meter]) *meter {
			return &meter{do: func() (object, error) { return do(n) }}
		}))
		node.Serve(n, "work", owner, (*meter).work)
		node.Serve(n, "read", owner, (*meter).read)
		return nil
	}
}

func TestUnsendableValueFailsTheTestButKeepsTheState(t *testing.T) {
	returning := func(value any, err error) func(*node.Node) (object, error) {
		return func(*node.Node) (object, error) { return object{"v": value}, err }
	}
	sending := func(dest string, fields object) func(*node.Node) (object, error) {
		return func(n *node.Node) (object, error) { return object{"v": n.Send(dest, "note", fields).String()}, nil }
	}

	const lost = "the request was handled"
	const dropped = "dropped"
	const inProgram = "unsendable_test.go:"
	const inEddy = "actor/node/node.go:"
	for name, test := range map[string]struct {
		do       func(*node.Node) (object, error)
		field    string
		reply    string
		reason   string
		position string
	}{
		"NaN":               {returning(math.NaN(), nil), "text", lost, "NaN", inEddy},
		"failing encoder":   {returning(failingEncoder{}, nil), "text", lost, "out of order", inEddy},
		"panicking encoder": {returning(panickingEncoder{}, nil), "text", lost, "in an encoder", inProgram},
		"nil error":         {returning(1, (*fs.PathError)(nil)), "code", "13", "nil pointer", "errors.go:"},
		"send NaN":          {sending("n0", object{"v": math.NaN()}), "v", dropped, "NaN", inProgram},
		"send msg_id":       {sending("n0", object{"msg_id": 1}), "v", dropped, "reserved for the header", inProgram},
		"send to nobody":    {sending("", nil), "v", dropped, "no destination", inProgram},
	} {
		t.Run(name, func(t *testing.T) {
			recorded := &recorder{TB: t}
			c := New(recorded, 1, serveMeter(test.do), 1)
			if reply := c.Call("n0", `"type":"work"`); !strings.Contains(reply.Text(test.field), test.reply) {
				t.Errorf("the reply is %s, want %s", reply.Body, test.reply)
			}
			if count := c.Must("n0", `"type":"read"`).Int("count"); count != 1 {
				t.Errorf("the count is %d, want 1", count)
			}

			c.Healthy()
			for _, cleanup := range recorded.cleanups {
				cleanup()
			}
			if len(recorded.errors) != 1 {
				t.Fatalf("the errors are %q, want one", recorded.errors)
			}
			for _, want := range []string{test.reason, test.position} {
				if !strings.Contains(recorded.errors[0], want) {
					t.Errorf("the error is %q, want it to contain %q", recorded.errors[0], want)
				}
			}
		})
	}
}

func TestTaskContinuesAfterAnUnsendableWrite(t *testing.T) {
	c := New(t, 1, func(n *node.Node) error {
		task.Handle(n, "work", func(t *task.Task, _ node.None) (object, error) {
			err := task.Write(t, n.LinKV(), "mean", math.NaN())
			return object{"failed": err != nil}, nil
		})
		return nil
	}, 1)
	c.AllowPanics = true

	if failed := c.Must("n0", `"type":"work"`).Text("failed"); failed != "true" {
		t.Errorf("failed is %s, want true", failed)
	}
}

func TestNilErrorCountsAsSuccess(t *testing.T) {
	var none *node.Error
	c := New(t, 1, func(n *node.Node) error {
		task.Handle(n, "each", func(t *task.Task, _ node.None) (object, error) {
			results, err := task.Each(t, []int{1}, func(i int) (int, error) { return i, none })
			return object{"v": len(results), "failed": err != nil}, none
		})
		_ = serveMeter(func(*node.Node) (object, error) { return object{"v": 1, "failed": false}, none })(n)
		return none
	}, 1)

	for _, typ := range []string{"work", "each"} {
		reply := c.Must("n0", `"type":"`+typ+`"`)
		if reply.Int("v") != 1 || reply.Text("failed") != "false" {
			t.Errorf("the reply to %s is %s, want v 1 and no failure", typ, reply.Body)
		}
	}
	if node.HasCode(none, 0) {
		t.Error("a nil *node.Error has code 0, want no code")
	}
	c.Healthy()
}
