package node_test

import (
	"strings"
	"testing"
	"time"

	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/task"
	texts "eddy/internal/logformat/overload"
)

// keep routes the type wait to an actor that passes each request to f.
func keep(n *node.Node, f func(node.Request[node.None, node.None])) {
	type request = node.Request[node.None, node.None]
	node.Handle(n, "wait", actor.Spawn(n, "keeper", func(*actor.Context[request]) actor.Actor[request] {
		return actor.Func[request](func(_ *actor.Context[request], q request) { f(q) })
	}), func(q request) request { return q })
}

func TestDeadlineCountsFromTheReadingOfTheRequest(t *testing.T) {
	for _, c := range []struct {
		src                         string
		timeout, replyTimeout, want time.Duration
	}{
		{"c1", 5 * time.Second, 5 * time.Second, 4800 * ms},
		{"c1", 5 * time.Second, 2 * time.Second, 1800 * ms},
		{"c1", 2 * time.Second, 5 * time.Second, 1800 * ms},
		{"n1", 2 * time.Second, 5 * time.Second, 4800 * ms},
	} {
		onBothNodes(t, func(r *rig) {
			deadlines := make(chan time.Duration, 1)
			r.start(node.Options{ClientTimeout: c.timeout}, func(n *node.Node) {
				n.AnswerWithin(c.replyTimeout)
				r.routeToSlowActor(n, "a", 10*ms, func(int) {}, "work")
				keep(n, func(q node.Request[node.None, node.None]) { deadlines <- q.Deadline() })
			})

			sent := r.now()
			for range 80 { // A client's next request waits behind these in the admitter.
				r.request(c.src, "work")
			}
			r.request(c.src, "wait")
			r.run(2 * time.Second)

			if len(deadlines) == 0 {
				r.t.Fatalf("%+v: the request has not arrived", c)
			}
			if got := <-deadlines - sent; got != c.want {
				r.t.Errorf("%+v: the deadline is after %v, want %v", c, got, c.want)
			}
		})
	}
}

func TestStopWaitsForARequestOnlyUntilItsTimeout(t *testing.T) {
	for age, wait := range map[time.Duration]time.Duration{3 * time.Second: 1800 * ms, time.Minute: 0} {
		onBothNodes(t, func(r *rig) {
			r.start(withTimeouts, func(n *node.Node) { keep(n, func(node.Request[node.None, node.None]) {}) })
			r.request("", "wait")
			r.run(age)

			r.stop()
			r.expectExit(wait, wait+200*ms, "does not report")
			if wait > 0 {
				r.expectOneReply("wait", codeCrash)
			}
		})
	}
}

func TestWarningAboutAWindowNamesMayWaitWhichRemovesIt(t *testing.T) {
	for _, declared := range [][]string{nil, {"put"}} {
		r := &rig{t: t}
		r.start(withTimeouts, func(n *node.Node) {
			n.MayWait(declared...)
			handle(n, "put", func(t *task.Task, i int) error { t.Sleep(time.Duration(i) * 20 * ms); return nil })
		})
		r.load("put", 100, 8*time.Second)

		warnings := r.logs.FilterMessage("overloaded").All()
		if declared != nil {
			if len(warnings)+len(r.causes("put")) > 0 {
				t.Errorf("a declared type has the warnings %v and the rejections %q, want neither",
					warnings, r.causes("put"))
			}
			continue
		}

		const remedy = `n.MayWait("put")`
		if len(warnings) == 0 || !strings.Contains(warnings[0].ContextMap()["remedy"].(string), remedy) {
			t.Errorf("the warnings are %v, want the remedy %s in the first", warnings, remedy)
		}
	}
}

func TestEachLimitedTypeGetsItsOwnWarning(t *testing.T) {
	r := &rig{t: t}
	types := []string{"put", "get"}
	r.start(withTimeouts, func(n *node.Node) {
		for _, typ := range types {
			handle(n, typ, func(t *task.Task, i int) error { t.Sleep(time.Duration(i) * 10 * ms); return nil })
		}
	})

	r.every(10*ms, 5*time.Second, func() {
		for _, typ := range types {
			r.request("", typ)
		}
	})

	for _, typ := range types {
		if len(r.causes(typ)) == 0 {
			t.Errorf("no request of type %s was rejected, want some", typ)
		}
		remedy := zap.String("remedy", texts.Cause{Type: typ}.Remedy())
		if warnings := r.logs.FilterField(remedy).Len(); warnings != 1 {
			t.Errorf("%s has %d warnings, want 1", typ, warnings)
		}
	}
}

func TestMayWaitRejectsATypeWithoutARoute(t *testing.T) {
	service := func(n *node.Node) error {
		n.MayWait("pol")
		return nil
	}
	w := actor.NewSimulator(1)
	n := node.Simulate(w, "n0", service, func(node.Line) {}, withTimeouts)

	n.Feed([]byte(`{"src":"c0","dest":"n0","body":{"type":"init","msg_id":1,"node_id":"n0","node_ids":["n0"]}}`))
	w.Run(time.Second)
	wantErrorText(t, n.Err(), `"pol", which has no route`)
}
