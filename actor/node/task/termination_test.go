package task_test

import (
	"bytes"
	"fmt"
	"runtime"
	"strings"
	"testing"
	"time"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/nodetest"
	"eddy/actor/node/task"
)

// startLogged starts one node and lin-kv, and returns the node's warnings and errors too. After the test, it checks
// that no coroutine is left, although the node has not been killed.
func startLogged(t *testing.T, service node.Service) (*nodetest.Cluster, *bytes.Buffer) {
	checkLeaks(t)
	var log bytes.Buffer
	c := nodetest.Empty(t, 1, service)
	c.AllowPanics = true // The tests compare the logged panics.
	encoder := zapcore.NewJSONEncoder(zap.NewProductionEncoderConfig())
	c.Options.Log = zap.New(zapcore.NewCore(encoder, zapcore.AddSync(&log), zap.WarnLevel))
	c.IDs = []string{"n0"}
	c.Stores["lin-kv"] = nodetest.Store{}
	c.StartAll()
	return c, &log
}

// doing returns a service that handles the type work with f.
func doing(f func(*task.Task)) node.Service {
	return serving(func(t *task.Task, _ actor.Ref[add], _ int) (int, error) { f(t); return 0, nil })
}

// inSteps calls step for the indexes up to count, as steps of Each.
func inSteps(t *task.Task, count int, step func(i int)) {
	_, _ = task.Each(t, indexes(count), func(i int) (int, error) { step(i); return 0, nil })
}

func free(t *task.Task, key int) {
	_, _ = task.Update(t, t.Node().LinKV(), key, func(string) (string, error) { return "free", nil })
}

// releases are ways in which a deferred function can free two keys.
var releases = map[string]func(*task.Task){
	"loop":    func(t *task.Task) { free(t, 0); free(t, 1) },
	"steps":   func(t *task.Task) { inSteps(t, 2, func(i int) { free(t, i) }) },
	"nested":  func(t *task.Task) { inSteps(t, 1, func(int) { inSteps(t, 2, func(i int) { free(t, i) }) }) },
	"slow":    func(t *task.Task) { free(t, 0); t.Sleep(4 * time.Second); free(t, 1) },
	"recover": func(t *task.Task) { defer free(t, 1); defer func() { _ = recover() }(); free(t, 0) },
	"panicking step": func(t *task.Task) {
		inSteps(t, 3, func(i int) {
			if i == 0 {
				panic("in the release")
			}
			free(t, i-1)
		})
	},
}

func TestCallsOfDeferredFunctionsWorkAfterATermination(t *testing.T) {
	for cause, handler := range map[string]func(t *task.Task, release func(*task.Task)){
		"deadline": func(t *task.Task, release func(*task.Task)) { defer release(t); t.Sleep(time.Hour) },
		"deadline in a step": func(t *task.Task, release func(*task.Task)) {
			inSteps(t, 1, func(int) { defer release(t); t.Sleep(time.Hour) })
		},
		"recovered deadline": func(t *task.Task, release func(*task.Task)) {
			defer release(t)
			defer func() { _ = recover() }()
			t.Sleep(time.Hour)
		},
		"panic of a step": func(t *task.Task, release func(*task.Task)) {
			defer release(t)
			inSteps(t, 2, func(i int) { t.Sleep(time.Duration(1 / (1 - i))) }) // The second step divides by zero.
		},
		"panic shortly before the deadline": func(t *task.Task, release func(*task.Task)) {
			defer release(t)
			t.Sleep(4790 * time.Millisecond)
			panic("x")
		},
		"futile calls": func(t *task.Task, release func(*task.Task)) {
			defer release(t)
			for {
				_, _ = callAdd(t, actor.Ref[add]{}, 1)
			}
		},
	} {
		for way, release := range releases {
			t.Run(cause+"/"+way, func(t *testing.T) {
				c, log := startLogged(t, doing(func(t *task.Task) { handler(t, release) }))
				wantReply(t, c.Call("n0", `"type":"work"`), `"type":"error"`)
				c.Run(time.Minute)

				const want = `map[0:"free" 1:"free"]`
				if got := fmt.Sprint(c.Stores["lin-kv"]); got != want {
					t.Errorf("the store has %s, want %s; the log:\n%s", got, want, log)
				}
				if strings.Contains(log.String(), "short") {
					t.Errorf("want no deferred function to be cut short, but the log has:\n%s", log)
				}
				c.Healthy()
			})
		}
	}
}

func TestStepsUnwindBeforeTheirCaller(t *testing.T) {
	var order []string
	c, _ := startLogged(t, doing(func(t *task.Task) {
		defer func() { order = append(order, "caller") }()
		inSteps(t, 2, func(i int) {
			defer func() {
				t.Sleep(time.Duration(2-i) * time.Second)
				order = append(order, fmt.Sprint(i))
			}()
			t.Sleep(time.Hour)
		})
		order = append(order, "Each has returned")
	}))

	wantReply(t, c.Call("n0", `"type":"work"`), `"code":0`)
	c.Run(time.Minute)
	if got := strings.Join(order, " "); got != "1 0 caller" {
		t.Errorf("the order is %q, want %q", got, "1 0 caller")
	}
}

// endless are deferred functions that never return.
var endless = map[string]func(*task.Task){
	"sleeps": func(t *task.Task) {
		for {
			t.Sleep(time.Second)
		}
	},
	"steps": func(t *task.Task) {
		for {
			inSteps(t, 2, func(int) { t.Sleep(time.Second) })
		}
	},
	"recovers": func(t *task.Task) {
		for {
			func() { defer func() { _ = recover() }(); t.Sleep(time.Second) }()
		}
	},
}

func TestDeferredFunctionIsCutShortWithAWarning(t *testing.T) {
	for name, f := range endless {
		t.Run(name, func(t *testing.T) {
			var finished time.Duration
			c, log := startLogged(t, doing(func(t *task.Task) {
				defer func() { finished = t.Elapsed() }()
				defer inSteps(t, 2, func(i int) { _ = task.Write(t, t.Node().LinKV(), i, "sent") })
				defer f(t)
				t.Sleep(time.Hour)
			}))

			wantReply(t, c.Call("n0", `"type":"work"`), `"code":0`)
			c.Run(time.Minute)

			if want := 9800 * time.Millisecond; finished != want {
				t.Errorf("the task finished at %v, want %v", finished, want)
			}
			const want = `map[0:"sent" 1:"sent"]`
			if got := fmt.Sprint(c.Stores["lin-kv"]); got != want {
				t.Errorf("the store has %s, want %s", got, want)
			}
			const terminated = `^[^\n]*terminated a task.*\n`
			const cutShort = `.*cut a deferred function short.*termination_test.go:\d+.*a sleep of 1s.*\n$`
			wantMatches(t, log.String(), terminated+cutShort)
		})
	}
}

func TestTerminationDoesNotHideAPanic(t *testing.T) {
	partitioned := func(t *task.Task) {
		for range 3 {
			_, _ = task.RPC[node.None](t, node.Call{Dest: "n0", Type: "abort", Within: time.Hour})
		}
	}

	for name, wait := range map[string]func(*task.Task){
		"calls": partitioned,
		"sleep": func(t *task.Task) { t.Sleep(time.Hour) },
		"steps": func(t *task.Task) { inSteps(t, 2, func(int) { partitioned(t) }) },
	} {
		for where, handler := range map[string]func(*task.Task){
			"handler": func(t *task.Task) { defer wait(t); panic("the real bug") },
			"step":    func(t *task.Task) { inSteps(t, 2, func(int) { defer wait(t); panic("the real bug") }) },
			"deferred function": func(t *task.Task) {
				defer wait(t)
				defer func() { panic("the real bug") }()
				t.Sleep(time.Hour)
			},
			"Goexit": func(t *task.Task) { defer wait(t); runtime.Goexit() },
		} {
			t.Run(name+"/"+where, func(t *testing.T) {
				c, log := startLogged(t, doing(handler))
				c.Cut = func(_, dest string) bool { return dest == "n0" }
				wantReply(t, c.Call("n0", `"type":"work"`), `"type":"error"`)
				c.Run(time.Minute)
				wantMatches(t, log.String(), "the real bug|runtime.Goexit was called")
			})
		}
	}
}

func TestPanicBeforeAnEndlessDeferredFunctionIsLoggedWithItsStack(t *testing.T) {
	for _, name := range []string{"sleeps", "steps"} {
		c, log := startLogged(t, doing(func(t *task.Task) { defer endless[name](t); panicHere() }))
		wantReply(t, c.Call("n0", `"type":"work"`), `"code":0`)
		c.Run(time.Minute)
		wantMatches(t, log.String(), `a deferred function kept waiting.*panicHere`)
	}
}

func panicHere() { panic("x") }

func TestStopOfTheNodeDoesNotHideAPanic(t *testing.T) {
	checkLeaks(t)
	var log bytes.Buffer
	encoder := zapcore.NewJSONEncoder(zap.NewProductionEncoderConfig())
	logger := zap.New(zapcore.NewCore(encoder, zapcore.Lock(zapcore.AddSync(&log)), zap.WarnLevel))
	service := func(n *node.Node) error {
		n.AnswerWithin(time.Hour)
		return doing(func(t *task.Task) {
			defer t.Sleep(time.Hour)
			panic("the real bug")
		})(n)
	}

	in := strings.NewReader(initLine + line("work", 1, 0))
	_ = node.Run(service, node.Options{In: in, Out: new(bytes.Buffer), DrainFor: time.Second, Log: logger})
	wantMatches(t, log.String(), "the real bug", "cut a deferred function short.*the node stopped")
}

func TestBackgroundTaskRestartsAfterItsDeferredFunctions(t *testing.T) {
	var starts []time.Duration
	c, _ := startLogged(t, func(n *node.Node) error {
		task.Spawn(n, "background", func(t *task.Task) {
			starts = append(starts, t.Elapsed())
			if len(starts) == 1 {
				defer t.Sleep(time.Second)
				inSteps(t, 1, func(int) { panic("x") })
			}
		})
		return nil
	})
	c.Run(time.Minute)
	if got := fmt.Sprint(starts); got != "[0s 1s]" {
		t.Errorf("the task started at %s, want [0s 1s]", got)
	}
}

func TestPanicOfADeferredFunctionKeepsThePositionOfAnEarlierOne(t *testing.T) {
	for _, handler := range []func(*task.Task){
		func(*task.Task) { defer func() { panic("later") }(); panicHere() },
		func(t *task.Task) { defer func() { t.Sleep(time.Hour); panic("later") }(); panicHere() },
		func(t *task.Task) {
			defer t.Sleep(time.Hour)
			defer func() { panic("later") }()
			defer panicHere()
			t.Sleep(time.Hour)
		},
	} {
		c, log := startLogged(t, doing(handler))
		wantReply(t, c.Call("n0", `"type":"work"`), `"type":"error"`)
		c.Run(time.Minute)
		wantMatches(t, log.String(), `panicked: later.*panicHere\(.{0,8}\\n\\t[^\\]*termination_test.go:\d+`)
	}
}

// This is the remedy in the package's documentation.
func TestReleaseThatIsDeferredTwiceOutlastsTheDeadline(t *testing.T) {
	for work, wantAttempts := range map[time.Duration]int{time.Second: 1, 4750 * time.Millisecond: 2, time.Hour: 1} {
		attempts := 0
		released := false
		c, _ := startLogged(t, doing(func(t *task.Task) {
			release := func() {
				if !released {
					attempts++
					t.Sleep(100 * time.Millisecond)
					free(t, 0)
					released = true
				}
			}
			defer release()
			defer release()
			t.Sleep(work)
		}))

		c.Call("n0", `"type":"work"`)
		c.Run(time.Minute)

		const want = `map[0:"free"]`
		if got := fmt.Sprint(c.Stores["lin-kv"]); got != want {
			t.Errorf("after %v of work, the store has %s, want %s", work, got, want)
		}
		if attempts != wantAttempts {
			t.Errorf("after %v of work, the release took %d attempts, want %d", work, attempts, wantAttempts)
		}
	}
}
