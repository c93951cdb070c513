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
	wrap := func(a actor.Answer[int]) jobRunnerMessage { return outcome{a} }
	actor.Do(c, m.work, wrap, actor.Takes(100*time.Millisecond))
}

func (m outcome) handle(k *jobRunner, c *actor.Context[jobRunnerMessage]) {
	text := fmt.Sprint(m.Value)
	if m.Err != nil {
		text = m.Err.Error()
	}
	k.outcomes = append(k.outcomes, text)
	if len(k.outcomes) == k.want {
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
		text := strings.Join(got, "; ")
		if want := "42; actor clerk/work/"; !strings.HasPrefix(text, want) {
			t.Errorf("the outcomes are %q, want the prefix %q", text, want)
		}
		if want := " panicked: torn page; no such file"; !strings.HasSuffix(text, want) {
			t.Errorf("the outcomes are %q, want the suffix %q", text, want)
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
	if got, want := fmt.Sprint(<-done), "[100 100 200 200 300 300]"; got != want {
		t.Errorf("two workers finish jobs of 100 ms at %s, want %s", got, want)
	}
}

func TestStopCancelsWork(t *testing.T) {
	sys := actor.NewSystem("n1", actor.Live())
	began := make(chan struct{})
	cancelled := make(chan error, 1)
	ref := actor.Spawn(sys, "clerk", func(*actor.Context[jobRunnerMessage]) actor.Actor[jobRunnerMessage] {
		return &jobRunner{}
	})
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
			t.Errorf("the context of the work has the error %v, want %v", err, context.Canceled)
		}
	default:
		t.Error("the system has stopped, but the work is still running")
	}
}
