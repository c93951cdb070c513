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

// jobRunner runs jobs with Do and collects their outcomes.
type jobRunner struct {
	outcomes []string
	want     int
	done     chan<- []string
}

type jobRunnerMessage interface {
	handle(*jobRunner, *actor.Context[jobRunnerMessage])
}

type (
	assign struct {
		work func(context.Context) (int, error)
	}
	outcome struct{ actor.Answer[int] }
)

func (k *jobRunner) Receive(c *actor.Context[jobRunnerMessage], m jobRunnerMessage) { m.handle(k, c) }

func (m assign) handle(_ *jobRunner, c *actor.Context[jobRunnerMessage]) {
	actor.Do(c, m.work, func(a actor.Answer[int]) jobRunnerMessage { return outcome{a} }, actor.Takes(100*time.Millisecond))
}

func (m outcome) handle(k *jobRunner, c *actor.Context[jobRunnerMessage]) {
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
		ref := actor.Spawn(sys, "clerk", func(*actor.Context[jobRunnerMessage]) actor.Actor[jobRunnerMessage] {
			return &jobRunner{want: 3, done: done}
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
	ref := actor.Spawn(sys, "clerk", func(*actor.Context[jobRunnerMessage]) actor.Actor[jobRunnerMessage] {
		return &jobRunner{want: 6, done: done}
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
	ref := actor.Spawn(sys, "clerk", func(*actor.Context[jobRunnerMessage]) actor.Actor[jobRunnerMessage] { return &jobRunner{} })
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
