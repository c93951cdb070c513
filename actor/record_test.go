package actor

import (
	"regexp"
	"strings"
	"testing"
	"time"
)

func TestFailuresAreReportedWithoutAnObserver(t *testing.T) {
	var out strings.Builder
	simulator := NewSimulator(1)
	sys := NewSystem("shop", simulator, WithObserver(failureReporter{&out}))
	bad := Spawn(sys, "orders", func(*Context[int]) Actor[int] {
		return Func[int](func(*Context[int], int) { panic("no stock") })
	}, Restarts(1, time.Minute))
	bad.Send(1)
	bad.Send(2)
	simulator.Run(time.Second)
	got := regexp.MustCompile(`at \S+record_test\.go:\d+`).ReplaceAllString(out.String(), "at LINE")
	want := []string{
		"actor shop/orders panicked at LINE: no stock",
		"actor shop/orders restarts (1 of 1 within 1m0s)",
		"actor shop/orders panicked at LINE: no stock",
		"actor shop/orders stops: actor orders failed more than 1 times in 1m0s: actor orders panicked: no stock",
		"system shop stops, with all its actors",
	}
	if got != strings.Join(want, "\n")+"\n" {
		t.Errorf("got\n%s\nwant\n%s", got, strings.Join(want, "\n"))
	}
	if _, reports := NewSystem("other", simulator).observer.(failureReporter); !reports {
		t.Error("a system without an observer reports nothing")
	}
}
