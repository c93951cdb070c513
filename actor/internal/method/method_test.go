package method

import "testing"

type (
	set        struct{}
	box[T any] struct{}
)

func (*set) add(int)   {}
func (set) size()      {}
func (*box[T]) put(T)  {}
func plain(*set, bool) {}

func TestNameOmitsThePackageAndThePointer(t *testing.T) {
	for want, function := range map[string]any{
		"set.add":  (*set).add,
		"set.size": (*set).size,
		"box.put":  (*box[int]).put,
		"plain":    plain,
		"":         (func(*set))(nil),
	} {
		if got := Name(function); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
