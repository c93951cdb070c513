package timeline

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/trace"
)

// trailAfter returns the bodies that are shown, and the conclusion, for an actor that has sent a value on a tick. It then
// handles an acknowledgement for each number, and a tick for each 0.
func trailAfter(numbers ...int) (bodies []string, conclusion string) {
	a := newValueFlow(&ValueTrace{Value: "77"}, []Cause{{Kind: NotRepeated}})
	a.sends["n0:1.0"] = &Transfer{}

	for i, n := range append([]int{0}, numbers...) {
		e := &trace.Record{
			At: time.Duration(i+1) * time.Second, Node: "n0", Actor: "my set", Kind: trace.Receive,
			ID: fmt.Appendf(nil, "n0:1.%d", i), Type: "acked", Body: fmt.Appendf(nil, `{"value":%d}`, n),
		}
		if n == 0 {
			e.Type = "tick"
			e.Body = []byte("{}")
		}
		a.add(e, false, false)
	}

	v := a.visits[0]
	for _, step := range v.later.shown {
		bodies = append(bodies, step.Body)
	}
	var s Timeline
	a.concludeVisit(&s, v)
	return bodies, strings.Join(s.Conclusion, "\n")
}

func TestTrailHasEveryMessageUntilTheTickThatNoLongerSendsTheValue(t *testing.T) {
	got, _ := trailAfter(1, 3, 0, 4, 0)
	if want := []string{`{"value":1}`, `{"value":3}`, `{}`}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestTrailEndsOnlyAtADropIfRecordsMayBeMissing(t *testing.T) {
	for kind, want := range map[string]bool{trace.Receive: false, trace.Drop: true} {
		a := newValueFlow(&ValueTrace{Value: "77"}, []Cause{{Kind: NotSent}})
		a.add(&trace.Record{Node: "n0", Actor: "set", Kind: kind, ID: []byte("n0:1.0")}, true, false)

		var whole, partial Timeline
		a.conclude(&whole, false)
		a.conclude(&partial, true)
		if len(whole.Conclusion) == 0 {
			t.Errorf("after a %s, a whole trace has no conclusion", kind)
		}
		if got := len(partial.Conclusion) > 0; got != want {
			t.Errorf("after a %s, the conclusion from a partial trace is %q", kind, partial.Conclusion)
		}
	}
}

func TestTrailNamesTheFilterForTheMessagesThatItOmits(t *testing.T) {
	const filter = "--node n0 --actor 'my set' --between 1.000s.. lists all"
	if _, text := trailAfter(1, 0, 3); !strings.Contains(text, filter) {
		t.Errorf("want %q in:\n%s", filter, text)
	}
	if _, text := trailAfter(1, 0); strings.Contains(text, "--between") {
		t.Errorf("nothing is omitted, but the conclusion is:\n%s", text)
	}
}
