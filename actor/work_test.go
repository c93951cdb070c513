package actor_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/actor"
)

// clerk runs jobs with Do and collects their outcomes.
type clerk struct {
	outcomes []string
	want     int
	done     chan<- []string
}

type clerkMessage interface {
	handle(*clerk, *actor.Context[clerkMessage])
}

type (
	assign struct {
		work func(context.Context) (int, error)
	}
	outcome struct{ actor.Answer[int] }
)

func (k *clerk) Receive(c *actor.Context[clerkMessage], m clerkMessage) { m.handle(k, c) }

func (m assign) handle(_ *clerk, c *actor.Context[clerkMessage]) {
	actor.Do(c, m.work, func(a actor.Answer[int]) clerkMessage { return outcome{a} }, actor.Takes(100*time.Millisecond))
}

func (m outcome) handle(k *clerk, c *actor.Context[clerkMessage]) {
	text := fmt.Sprint(m.Value)
	if m.Err != nil {
		text = m.Err.Error()
	}
	if k.outcomes = append(k.outcomes, text); len(k.outcomes) == k.want {
		k.done <- k.outcomes
	}
}

func TestWorkReturnsItsResultErrorOrPanic(t *testing.T) {
	onBoth(t, func(t *testing.T, on actor.Executor) {
		sys := actor.NewSystem("n1", on)
		defer stop(t, sys)
		done := make(chan []string, 1)
		ref := actor.Spawn(sys, "clerk", func(*actor.Context[clerkMessage]) actor.Actor[clerkMessage] {
			return &clerk{want: 3, done: done}
		})
		ref.Send(assign{func(context.Context) (int, error) { return 42, nil }})
		ref.Send(assign{func(context.Context) (int, error) { return 0, errors.New("no such file") }})
		ref.Send(assign{func(context.Context) (int, error) { panic("torn page") }})
		settle(on)
		got := <-done
		slices.Sort(got)
		if want := "42; actor clerk/work/"; !strings.HasPrefix(strings.Join(got, "; "), want) ||
			!strings.HasSuffix(strings.Join(got, "; "), " panicked: torn page; no such file") {
			t.Errorf("outcomes: %q", got)
		}
	})
}

func TestWorkersLimitsConcurrency(t *testing.T) {
	simulator := actor.NewSimulator(1)
	sys := actor.NewSystem("n1", simulator)
	done := make(chan []string, 1)
	ref := actor.Spawn(sys, "clerk", func(*actor.Context[clerkMessage]) actor.Actor[clerkMessage] {
		return &clerk{want: 6, done: done}
	}, actor.Workers(2))
	for range 6 {
		ref.Send(assign{func(context.Context) (int, error) { return int(simulator.Elapsed() / time.Millisecond), nil }})
	}
	simulator.Run(time.Second)
	if got := fmt.Sprint(<-done); got != "[100 100 200 200 300 300]" {
		t.Errorf("two at a time, each 100 ms, end at %s", got)
	}
}

func TestStopCancelsWork(t *testing.T) {
	sys := actor.NewSystem("n1", actor.Live())
	began, cancelled := make(chan struct{}), make(chan error, 1)
	ref := actor.Spawn(sys, "clerk", func(*actor.Context[clerkMessage]) actor.Actor[clerkMessage] { return &clerk{} })
	ref.Send(assign{func(ctx context.Context) (int, error) {
		close(began)
		<-ctx.Done()
		cancelled <- ctx.Err()
		return 0, ctx.Err()
	}})
	<-began
	stop(t, sys)
	select {
	case err := <-cancelled:
		if !errors.Is(err, context.Canceled) {
			t.Error(err)
		}
	default:
		t.Error("the system has ended, and the work goes on")
	}
}
