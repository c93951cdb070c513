package method

import (
	"fmt"
	"runtime"
	"testing"
)

type (
	set        struct{}
	box[T any] struct{}
)

func (*set) add(int)   {}
func (set) size()      {}
func (*box[T]) put(T)  {}
func plain(*set, bool) {}

func (*set) reply[T any](T)      {}
func (*box[T]) convert[U any](U) {}
func generic[T any](*set, T)     {}

func TestNameOmitsThePackageAndThePointer(t *testing.T) {
	for want, function := range map[string]any{
		"set.add":  (*set).add,
		"set.size": (*set).size,
		"box.put":  (*box[int]).put,
		"generic":  generic[int],
		"plain":    plain,
		"":         (func(*set))(nil),
	} {
		if got := Name(function); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestAnonymousHandlerIsNamedByItsStateAndPosition(t *testing.T) {
	_, _, line, _ := runtime.Caller(0)
	for i, c := range []struct {
		state   string
		handler any
	}{
		{"set", (*set).reply[int]},
		{"box", (*box[set]).convert[string]},
		{"set", func(*set) {}},
	} {
		const linesToFirstHandler = 5
		want := fmt.Sprintf("%s@method_test.go:%d", c.state, line+linesToFirstHandler+i)
		if got := Name(c.handler); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
