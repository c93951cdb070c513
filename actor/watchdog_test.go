package actor_test

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"eddy/actor"
)

func TestLiveSystemHasAWatchdogByDefault(t *testing.T) {
	// The second number overflows the watchdog's list of new actors.
	for _, siblings := range []int{0, 1000} {
		synctest.Test(t, func(t *testing.T) {
			stderr := captureStderr(t)
			sys := actor.NewSystem("s", actor.Live())
			defer stop(t, sys)
			do(t, actor.Spawn(sys, "parent", newStepper), func(c *actor.Context[step]) {
				for i := range siblings {
					actor.Spawn(c, fmt.Sprint(i), newStepper)
				}
				actor.Spawn(c, "stuck", newStepper).Send(func(*actor.Context[step]) { time.Sleep(8 * time.Second) })
			})

			time.Sleep(2900 * time.Millisecond)
			if got := stderr(); got != "" {
				t.Errorf("before the timeout, standard error has %q", got)
			}

			time.Sleep(6 * time.Second)
			got := stderr()
			mustContain(t, got, "actor parent/stuck of s has not returned", "watchdog_test.go:")
			if lines := strings.Count(got, "\n"); lines != 1 {
				t.Errorf("standard error has %d lines, want 1:\n%s", lines, got)
			}
		})
	}
}

func TestWatchdogReportsAnActorThatBlocksAfterALongRest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		stderr := captureStderr(t)
		sys := actor.NewSystem("s", actor.Live())
		defer stop(t, sys)
		ref := actor.Spawn(sys, "till", newStepper, actor.OnDemand())
		time.Sleep(time.Minute)

		do(t, ref, func(c *actor.Context[step]) {
			_, _ = actor.Call(ref, 5*time.Second, func(actor.Reply[int]) step { return doNothing })
		})
		mustContain(t, stderr(), "actor till of s has not returned", "a handler calls actor.Call")
	})
}

func TestWatchdogNamesTheActorWhoseHandlerWaits(t *testing.T) {
	waits := map[string]func(callee actor.Ref[step]){
		"calls time.Sleep":    func(actor.Ref[step]) { time.Sleep(300 * time.Millisecond) },
		"waits for a channel": func(actor.Ref[step]) { <-time.After(300 * time.Millisecond) },
		"calls actor.Call": func(callee actor.Ref[step]) {
			_, _ = actor.Call(callee, 300*time.Millisecond, func(actor.Reply[int]) step { return doNothing })
		},
	}
	for action, wait := range waits {
		synctest.Test(t, func(t *testing.T) {
			stderr := captureStderr(t)
			sys := actor.NewSystem("s", actor.Live())
			callee := actor.Spawn(sys, "callee", newStepper)
			caller := actor.Spawn(sys, "caller", newStepper)
			for range 30 {
				caller.Send(func(*actor.Context[step]) { wait(callee) })
			}

			time.Sleep(time.Minute)
			stop(t, sys)
			got := stderr()
			mustContain(t, got, "actor caller blocks: a handler "+action+" at ", "watchdog_test.go:")
			if lines := strings.Count(got, "\n"); lines != 1 {
				t.Errorf("standard error has %d lines, want 1:\n%s", lines, got)
			}
		})
	}
}

func TestWatchdogIsNotNoticedByIdleOrBusyActors(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		stderr := captureStderr(t)
		sys := actor.NewSystem("s", actor.Live())
		batches := 0
		sink := spawnWith(sys, "sink", func(*actor.Context[[]int], []int) { batches++ })
		actor.Spawn(sys, "batcher", func(*actor.Context[int]) actor.Actor[int] { return &batcher{to: sink} })
		compute := func(d time.Duration) { // Only a wait takes virtual time, and a sleep would be reported as such.
			var done sync.WaitGroup
			done.Add(1)
			time.AfterFunc(d, done.Done)
			done.Wait()
		}
		busy := spawnSlow(sys, "busy", virtualTime{work: compute}, 2500*time.Millisecond)
		for range 10 {
			busy.Send(doNothing)
		}

		time.Sleep(time.Minute)
		stop(t, sys)
		if batches != 1 {
			t.Errorf("Idle was called %d times, want only the call after the constructor", batches)
		}
		if got := stderr(); got != "" {
			t.Errorf("standard error has %q, want nothing", got)
		}
	})
}
