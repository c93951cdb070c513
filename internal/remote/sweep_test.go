//go:build check

package remote

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"net"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"eddy/internal/test/testhome"
	"eddy/internal/test/testscale"
)

func TestMain(m *testing.M) {
	flag.Parse()
	if err := flag.Set("test.parallel", "16"); err != nil { // most tests wait and use little CPU time
		panic(err)
	}
	if _, err := serverProgram(); err != nil { // builds it before tests ask for it together
		panic(err)
	}
	os.Exit(testhome.Run(m))
}

const testBuild = "0123456789abcdef"

// must returns a value, or ends the test.
func must[T any](v T, err error) func(t testing.TB) T {
	return func(t testing.TB) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
}

// serve starts a server for a test.
func serve(t *testing.T) *Server {
	t.Helper()
	s := must(StartServer(ServerOptions{Listen: "127.0.0.1:0", Data: t.TempDir()}))(t)
	t.Cleanup(s.Close)
	return s
}

// lastingAddress returns an address for a server that restarts. Its port is below the ephemeral range, so nothing else
// takes it while the server is down. It is probed by dialling rather than by listening, because any process that
// another test forks in the meantime would briefly hold a listening port.
func lastingAddress() string {
	for {
		address := fmt.Sprint("127.0.0.1:", 10_000+(os.Getpid()*8+int(lastingPorts.Add(1)))%6_000)
		c, err := net.Dial("tcp", address)
		if err != nil {
			return address
		}
		_ = c.Close()
	}
}

var lastingPorts atomic.Int32

// timeout limits the wait for events that happen immediately on an idle machine.
const timeout = 30 * time.Second

// receive receives from a channel, or ends the test if nothing comes.
func receive[T any](t *testing.T, from <-chan T) (v T) {
	t.Helper()
	select {
	case v = <-from:
	case <-time.After(timeout):
		t.Fatal("nothing comes")
	}
	return v
}

// until returns when a channel is closed, or when the test ends.
func until(t *testing.T, closed <-chan struct{}) {
	select {
	case <-closed:
	case <-t.Context().Done():
	}
}

func connect(t *testing.T, s *Server) *Conn {
	t.Helper()
	c := must(Connect(Access{URL: s.URL()}))(t)
	c.waits.otherWorkers = 100 * time.Millisecond
	c.waits.firstWorker, c.waits.hello = timeout, timeout
	t.Cleanup(c.Close)
	return c
}

// counting is a set of jobs, each of which returns its own number.
type counting struct {
	done  []atomic.Int32 // how often each was done
	delay time.Duration  // duration of each job
	hold  func(job int)  // returns when a job may begin; may be nil
}

func (c *counting) Do(job int) json.RawMessage {
	if c.hold != nil {
		c.hold(job)
	}
	time.Sleep(c.delay)
	c.done[job].Add(1)
	return json.RawMessage(fmt.Sprint(job))
}

func (c *counting) GiveUp(job, times int) json.RawMessage {
	return json.RawMessage(fmt.Sprintf(`"given up after %d"`, times))
}

// work starts a worker, and returns a function that stops it and waits for it to exit.
func work(t *testing.T, c *Conn, name string, jobs Jobs, change func(*Worker)) (end func() WorkerStats) {
	t.Helper()
	w := Worker{Name: name, Build: testBuild, Cores: 2, Log: func(string) {},
		Prepare: func(json.RawMessage) (Jobs, error) { return jobs, nil }}
	if change != nil {
		change(&w)
	}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan WorkerStats, 1)
	go func() {
		worked, err := c.Work(ctx, w)
		if err != nil {
			t.Errorf("worker %s: %v", name, err)
		}
		ended <- worked
	}()
	var worked *WorkerStats
	end = func() WorkerStats {
		cancel()
		if worked == nil {
			w := <-ended
			worked = &w
		}
		return *worked
	}
	t.Cleanup(func() { end() })
	return end
}

// asked records what the handler of a sweep received.
type asked struct {
	id    string
	taken []int
	said  []string
	last  SweepStatus
}

// ask runs a sweep, and checks that each result belongs to its job.
func ask(t *testing.T, c *Conn, o Sweep, resume string, take func(job int) bool, attend func(SweepStatus) bool, heed ...func(string)) (asked, error) {
	t.Helper()
	var got asked
	began := time.Now()
	err := c.RunSweep(o, resume, SweepHandler{
		Result: func(job int, result json.RawMessage) (bool, error) {
			if string(result) != fmt.Sprint(job) && !strings.Contains(string(result), "given up") {
				return true, fmt.Errorf("%s", result)
			}
			got.taken = append(got.taken, job)
			return take == nil || take(job), nil
		},
		Progress: func(s SweepStatus) bool {
			got.last = s
			return time.Since(began) < 4*timeout && (attend == nil || attend(s))
		},
		Log: func(text string) {
			got.said = append(got.said, text)
			for _, f := range heed {
				f(text)
			}
		},
		Started: func(id string) { got.id = id },
	})
	return got, err
}

// eachOnce checks that the result of every job was received exactly once.
func eachOnce(t *testing.T, taken []int, jobs int) {
	t.Helper()
	sorted := slices.Sorted(slices.Values(taken))
	if len(sorted) != jobs || len(slices.Compact(sorted)) != jobs {
		t.Fatalf("%d results, %d different, of %d jobs", len(taken), len(slices.Compact(sorted)), jobs)
	}
}

func TestEveryJobIsDoneOnceByTwoWorkers(t *testing.T) {
	t.Parallel()
	s := serve(t)
	const jobs = 2000
	var begun atomic.Int32
	both := make(chan struct{}) // closed when three jobs have begun: a worker has two cores
	c := &counting{done: make([]atomic.Int32, jobs), hold: func(int) {
		if begun.Add(1) == 3 {
			close(both)
		}
		until(t, both)
	}}
	one, two := work(t, connect(t, s), "one", c, nil), work(t, connect(t, s), "two", c, nil)
	got, err := ask(t, connect(t, s), NewSweep(testBuild, jobs, json.RawMessage(`"x"`)), "", nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	eachOnce(t, got.taken, jobs)
	for job := range c.done {
		if times := c.done[job].Load(); times != 1 {
			t.Errorf("job %d was done %d times", job, times)
		}
	}
	first, second := one(), two()
	if first.Jobs+second.Jobs != jobs || first.Ranges == 0 || second.Ranges == 0 {
		t.Errorf("one did %+v, two %+v", first, second)
	}
	kept := must(connect(t, s).openSweepStore(t.Context(), got.id))(t)
	must(0, kept.results(t.Context(), func(n int, _ []json.RawMessage) { t.Errorf("the result %d is kept of a sweep that is over", n) }))(t)
}

func TestADeadWorkerLosesNoRange(t *testing.T) {
	t.Parallel()
	s := serve(t)
	const jobs = 50
	hold := make(chan struct{})
	dead := connect(t, s)
	work(t, dead, "dead", &counting{done: make([]atomic.Int32, jobs), hold: func(int) { until(t, hold) }}, nil)
	c := &counting{done: make([]atomic.Int32, jobs)}
	killed := false
	asker := connect(t, s)
	asker.waits.silence = 400 * time.Millisecond
	got, err := ask(t, asker, NewSweep(testBuild, jobs, nil), "", nil, func(st SweepStatus) bool {
		if !killed && st.Workers == 1 {
			killed = true
			dead.nc.Close() // with two ranges
			work(t, connect(t, s), "alive", c, nil)
		}
		return true
	})
	close(hold)
	if err != nil {
		t.Fatal(err)
	}
	eachOnce(t, got.taken, jobs)
}

func TestLongRangeStaysWithItsWorker(t *testing.T) {
	testscale.CheckOnly(t)
	t.Parallel()
	s := serve(t)
	c := &counting{done: make([]atomic.Int32, 2), delay: 4500 * time.Millisecond}
	work(t, connect(t, s), "one", c, nil)
	work(t, connect(t, s), "two", c, nil)
	asker := connect(t, s)
	asker.waits.silence = 3 * time.Second
	got, err := ask(t, asker, NewSweep(testBuild, 2, nil), "", nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	eachOnce(t, got.taken, 2)
	if c.done[0].Load() != 1 || c.done[1].Load() != 1 {
		t.Errorf("done %d and %d times", c.done[0].Load(), c.done[1].Load())
	}
}

func TestNoJobBeforeTheFirstFailureIsLeftOut(t *testing.T) {
	t.Parallel()
	s := serve(t)
	const jobs, failing = 20_000, 137
	over := make(chan struct{})
	c := &counting{done: make([]atomic.Int32, jobs), delay: 100 * time.Microsecond, hold: func(job int) {
		if job == jobs-1 { // or fast workers are done before the failure is known
			until(t, over)
		}
	}}
	work(t, connect(t, s), "one", c, nil)
	work(t, connect(t, s), "two", c, nil)
	got, err := ask(t, connect(t, s), NewSweep(testBuild, jobs, nil), "", func(job int) bool { return job < failing }, nil)
	close(over)
	if err != nil {
		t.Fatal(err)
	}
	for job := range failing + 1 {
		if !slices.Contains(got.taken, job) {
			t.Errorf("job %d was not taken", job)
		}
	}
	if len(got.taken) == jobs {
		t.Error("all jobs were done, though one failed early")
	}
}

func TestInterruptedSweepIsResumed(t *testing.T) {
	t.Parallel()
	s := serve(t)
	const jobs = 1200
	c := &counting{done: make([]atomic.Int32, jobs), delay: time.Millisecond}
	end := work(t, connect(t, s), "one", c, nil)
	o := NewSweep(testBuild, jobs, json.RawMessage(`{"a":1}`))
	taken := 0 // in any order
	got, err := ask(t, connect(t, s), o, "", func(int) bool { taken++; return taken < 100 }, func(SweepStatus) bool { return taken < 100 })
	if !errors.Is(err, ErrStopped) || len(got.taken) < 100 || len(got.taken) == jobs {
		t.Fatalf("%v, %d taken", err, len(got.taken))
	}
	end()
	before := make([]int32, jobs)
	for job := range before {
		before[job] = c.done[job].Load()
	}
	work(t, connect(t, s), "two", c, nil)
	other := NewSweep(testBuild, jobs, json.RawMessage(`{"a":2}`))
	if _, err := ask(t, connect(t, s), other, got.id, nil, nil); err == nil || !strings.Contains(err.Error(), "different flags") {
		t.Errorf("another order is resumed: %v", err)
	}
	again, err := ask(t, connect(t, s), o, got.id, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	eachOnce(t, again.taken, jobs)
	for _, job := range got.taken {
		if c.done[job].Load() != before[job] {
			t.Errorf("job %d was done again, though its result was kept", job)
		}
	}
	if _, err := ask(t, connect(t, s), o, got.id, nil, nil); err == nil || !strings.Contains(err.Error(), "has no such sweep") {
		t.Errorf("an order that is over is resumed: %v", err)
	}
}

func TestAWorkerOfAnotherBuildRefusesByName(t *testing.T) {
	t.Parallel()
	s := serve(t)
	const jobs = 20
	c := &counting{done: make([]atomic.Int32, jobs)}
	other := &counting{done: make([]atomic.Int32, jobs)}
	work(t, connect(t, s), "stranger", other, func(w *Worker) { w.Build = "fedcba9876543210" })
	rejected := false
	want := "Worker stranger is excluded: the worker runs build fedcba9876543210, but the sweep was started by build 0123456789abcdef"
	got, err := ask(t, connect(t, s), NewSweep(testBuild, jobs, nil), "", nil, nil, func(text string) {
		if !rejected && strings.Contains(text, want) {
			rejected = true
			work(t, connect(t, s), "friend", c, nil)
		}
	})
	if err != nil || !rejected {
		t.Fatalf("got the error %v (rejected: %v), want no error and a rejection by the worker", err, rejected)
	}
	eachOnce(t, got.taken, jobs)
	for job := range other.done {
		if other.done[job].Load() > 0 {
			t.Fatal("the stranger works")
		}
	}
}

// visitors repeatedly requests a range, each time as a different worker, and then starts a real worker.
func visitors(t *testing.T, s *Server, c *counting, leave bool, count int) (asked, error) {
	asker, visitor := connect(t, s), connect(t, s)
	if !leave {
		asker.waits.silence = 100 * time.Millisecond
	}
	started := make(chan string, 1)
	go func() {
		id := receive(t, started)
		for number := 0; number < count && t.Context().Err() == nil; {
			var got task
			visit := func(change turn) {
				change.Worker, change.Range = fmt.Sprint("visitor", number), -1
				for t.Context().Err() == nil { // the sweep may have just started
					m, err := visitor.nc.Request(turnSubject(id), must(json.Marshal(change))(t), timeout)
					if err == nil && json.Unmarshal(m.Data, &got) == nil {
						return
					}
				}
			}
			if visit(turn{}); got.Range == 0 {
				if leave {
					visit(turn{Leaves: true})
				}
				number++
			}
		}
		work(t, connect(t, s), "last", c, nil)
	}()
	var got asked
	err := asker.RunSweep(NewSweep(testBuild, 1, nil), "", SweepHandler{
		Result:   func(job int, _ json.RawMessage) (bool, error) { got.taken = append(got.taken, job); return true, nil },
		Progress: func(SweepStatus) bool { return t.Context().Err() == nil }, Log: func(string) {}, Started: func(id string) { started <- id },
	})
	return got, err
}

func TestRangeThatKillsItsWorkersIsAbandoned(t *testing.T) {
	t.Parallel()
	c := &counting{done: make([]atomic.Int32, 1)}
	got, err := visitors(t, serve(t), c, false, deathsMax)
	if err != nil || len(got.taken) != 1 || c.done[0].Load() != 0 {
		t.Errorf("%v, %d taken, done %d times", err, len(got.taken), c.done[0].Load())
	}
}

// A range that stopping workers hand back does not count as having killed them.
func TestReturnedRangeIsDoneByTheNextWorker(t *testing.T) {
	t.Parallel()
	c := &counting{done: make([]atomic.Int32, 1)}
	got, err := visitors(t, serve(t), c, true, 2*deathsMax)
	if err != nil || len(got.taken) != 1 || c.done[0].Load() != 1 {
		t.Errorf("%v, %d taken, done %d times", err, len(got.taken), c.done[0].Load())
	}
}

func TestOnlyWorkersThatAcceptProgramsGetTheirSweeps(t *testing.T) {
	t.Parallel()
	s := serve(t)
	const jobs = 100
	careful, open := &counting{done: make([]atomic.Int32, jobs)}, &counting{done: make([]atomic.Int32, jobs)}
	work(t, connect(t, s), "careful", careful, nil)
	o := NewSweep(testBuild, jobs, nil)
	o.Programs = true
	started := false
	got, err := ask(t, connect(t, s), o, "", nil, nil, func(text string) {
		if strings.Contains(text, "careful is excluded: it does not run uploaded programs") && !started {
			started = true
			work(t, connect(t, s), "open", open, func(w *Worker) { w.Programs = true })
		}
	})
	if err != nil || !started {
		t.Fatalf("got the error %v and the log %v, want the sweep to start and complete", err, got.said)
	}
	eachOnce(t, got.taken, jobs)
	got, err = ask(t, connect(t, s), NewSweep(testBuild, jobs, nil), "", nil, nil) // both take part in this one
	if err != nil {
		t.Fatal(err)
	}
	eachOnce(t, got.taken, jobs)
}

func TestWorkerContinuesASweepWhileItPreparesAnother(t *testing.T) {
	t.Parallel()
	s := serve(t)
	running, preparing, firstDone := make(chan struct{}), make(chan struct{}), make(chan struct{})
	first := &counting{done: make([]atomic.Int32, 20), hold: func(job int) {
		if job == 0 {
			close(running)
		}
		until(t, preparing)
	}}
	work(t, connect(t, s), "w", nil, func(w *Worker) {
		w.Prepare = func(work json.RawMessage) (Jobs, error) {
			if string(work) == "1" {
				return first, nil
			}
			close(preparing)
			until(t, firstDone)
			return &counting{done: make([]atomic.Int32, 3)}, nil
		}
	})

	firstConn := connect(t, s)
	go func() {
		defer close(firstDone)
		if _, err := ask(t, firstConn, NewSweep(testBuild, 20, json.RawMessage("1")), "", nil, nil); err != nil {
			t.Errorf("the first sweep: %v", err)
		}
	}()
	receive(t, running)

	got, err := ask(t, connect(t, s), NewSweep(testBuild, 3, json.RawMessage("2")), "", nil, nil)
	receive(t, firstDone)
	if err != nil || len(got.taken) != 3 {
		t.Errorf("the second sweep has the results %v and the error %v", got.taken, err)
	}
}
