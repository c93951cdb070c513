package remote

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"eddy/internal/base/setting"
)

// SweepHandler receives the events of a sweep. Its functions are called on the goroutine of [Conn.RunSweep].
type SweepHandler struct {
	// Result is called once for each job, in order within each range. If it returns false, no later job is needed. If
	// it returns an error, the result is discarded and the range is run again.
	Result func(job int, result json.RawMessage) (more bool, err error)
	// Progress is called several times a second. If it returns false, the sweep stops with [ErrStopped].
	Progress func(SweepStatus) (more bool)
	// Log receives messages for the user.
	Log func(string)
	// Started receives the ID with which the sweep can be resumed.
	Started func(id string)
}

// SweepStatus is the state of a sweep.
type SweepStatus struct {
	Done, Jobs     int
	Workers, Cores int // workers that are currently responding, and their total number of cores
	Refused        int // number of invalid results
}

// ErrStopped is returned by [Conn.RunSweep] if Progress stopped the sweep.
var ErrStopped = errors.New("stopped")

const (
	progressEvery = 100 * time.Millisecond
	noWorkerAfter = 3 * time.Second  // time after which the user is told that no worker replies
	openTimeout   = 30 * time.Second // timeout for storing or loading the sweep
	turnsMax      = 1 << 13          // maximum number of queued turns; NATS drops any more, and the cores retry
)

// RunSweep runs the jobs of a sweep on the workers. If resume is the ID of an earlier sweep, which must otherwise be
// identical to s, it continues where that sweep stopped.
func (c *Conn) RunSweep(s Sweep, resume string, h SweepHandler) error {
	r := &coordinator{
		conn:         c,
		SweepHandler: h,
		ranges:       newRanges(s),
		id:           resume,
		taken:        map[int]int{},
		workers:      map[string]*seenWorker{},
		logged:       map[string]bool{},
	}
	if err := r.open(); err != nil {
		return err
	}

	err := r.run()
	r.close(err == nil)
	return err
}

// coordinator runs a sweep and owns its ranges. Each core of a worker requests one range at a time, and returns its
// results.
type coordinator struct {
	conn  *Conn
	store *sweepStore
	SweepHandler
	ranges     *ranges
	id         string
	taken      map[int]int // number of results already accepted from each range that had an invalid one
	inbox      string      // subject on which workers report their presence
	workers    map[string]*seenWorker
	logged     map[string]bool // workers whose rejection was logged; "" once the absence of workers was logged
	status     SweepStatus
	lastWorker time.Time
}

// seenWorker is a participating worker, and the time of its last message.
type seenWorker struct {
	cores int
	at    time.Time
}

// open stores the sweep, or loads the one to resume.
func (r *coordinator) open() (err error) {
	ctx, cancel := context.WithTimeout(context.Background(), openTimeout)
	defer cancel()

	resumes := r.id != ""
	switch {
	case !resumes:
		r.id = strings.ToLower(rand.Text()[:12])
	case !idForm().MatchString(r.id):
		return setting.Errorf("{resume} %s: this is not a sweep ID; an interrupted sweep prints its ID", r.id)
	}

	r.store, err = r.conn.openSweepStore(ctx, r.id)
	if err != nil {
		return err
	}
	r.status.Jobs = r.ranges.sweep.Jobs
	if resumes {
		return r.load(ctx)
	}

	err = r.store.create(ctx, r.ranges.sweep)
	switch {
	case errors.Is(err, nats.ErrMaxPayload):
		return errors.New("the comparison has too many points for one message: split it")
	case err != nil:
		for len(r.conn.events) > 0 { // connection events may explain the error
			r.Log(<-r.conn.events)
		}
		return r.conn.explain(err)
	}
	return nil
}

// load reads the sweep to resume, checks that it matches, and replays its stored results.
func (r *coordinator) load(ctx context.Context) error {
	sweep := r.ranges.sweep
	stored, err := r.store.read(ctx)
	switch {
	case errors.Is(err, jetstream.ErrKeyNotFound):
		return setting.Errorf("{resume} %s: %s has no such sweep: it has finished, or is older than %d days",
			r.id, r.conn.url, int(retention.Hours()/24))
	case err != nil:
		return setting.Errorf("{resume} %s: the sweep cannot be read: %w", r.id, err)
	case stored.Build != sweep.Build:
		return setting.Errorf("{resume} %s: it was started by a different build of Eddy (%s, this is %s), "+
			"whose runs may differ: resume it with that build, or start again",
			r.id, stored.Build, sweep.Build)
	case stored.Jobs != sweep.Jobs || string(stored.Work) != string(sweep.Work):
		return setting.Errorf("{resume} %s: it was started with different flags: "+
			"use the same ones, including {seed} and {seeds}: %s", r.id, stored.Work)
	}

	r.ranges = newRanges(stored)
	err = r.store.results(ctx, func(n int, results []json.RawMessage) { r.take("the server", n, results) })
	if err != nil {
		return r.conn.explain(err)
	}
	return nil
}

// run hands out ranges and collects their results until the sweep is complete.
func (r *coordinator) run() error {
	r.inbox = r.conn.nc.NewInbox()
	presences := make(chan *nats.Msg, 256)
	turns := make(chan *nats.Msg, turnsMax)
	for subject, to := range map[string]chan *nats.Msg{r.inbox: presences, turnSubject(r.id): turns} {
		subscription, err := r.conn.nc.ChanSubscribe(subject, to)
		if err != nil {
			return err
		}
		defer func() { _ = subscription.Unsubscribe() }()
	}

	r.Started(r.id)
	r.notify()

	progress := time.NewTicker(progressEvery)
	defer progress.Stop()
	notice := time.NewTicker(r.conn.waits.silence / signsPerSilence)
	defer notice.Stop()

	r.lastWorker = time.Now()
	for !r.ranges.complete() {
		select {
		case m := <-turns:
			r.serve(m)
		case m := <-presences:
			r.meet(m.Data)
		case text := <-r.conn.events:
			r.Log(text)
		case <-r.conn.closed:
			return r.conn.lost()
		case <-notice.C:
			r.checkWorkers()
			r.notify()
		case <-progress.C:
			if !r.Progress(r.status) {
				return ErrStopped
			}
		}
	}

	if !r.Progress(r.status) { // Result may have noticed the interrupt first
		return ErrStopped
	}
	return nil
}

// serve replies to a worker's core. It sends either the sweep's description or, after accepting the results of the
// previous range, the next range.
func (r *coordinator) serve(m *nats.Msg) {
	reply := any(r.ranges.sweep)
	if len(m.Data) > 0 {
		var t turn
		if json.Unmarshal(m.Data, &t) != nil || t.Worker == "" || t.Range < -1 || t.Range >= len(r.ranges.done) {
			r.status.Refused++
			return
		}
		reply = r.handle(t)
	}

	text, _ := json.Marshal(reply) // cannot fail
	_ = m.Respond(text)            // on failure, the core retries
}

// handle accepts the results in a core's turn, and returns its next task.
func (r *coordinator) handle(t turn) task {
	if r.workers[t.Worker] == nil {
		r.workers[t.Worker] = &seenWorker{}
	}
	r.workers[t.Worker].at = time.Now()

	isPending := t.Range >= 0 && !r.ranges.done[t.Range]
	if isPending && r.take("worker "+t.Worker, t.Range, t.Results) {
		r.store.put(t.Range, t.Results)
	}

	from := core{t.Worker, t.Core}
	r.ranges.free(from) // a core that asks again did not get the last reply
	if !t.Leaves {
		if n, ok := r.ranges.give(from); ok {
			return task{Range: n, Deaths: r.ranges.deaths[n]}
		}
	}
	return task{Range: -1}
}

// take passes the results of a range to the handler. If one of them is invalid, the range is run again.
func (r *coordinator) take(from string, n int, results []json.RawMessage) (valid bool) {
	var err error
	first, end := r.ranges.sweep.jobsOf(n)
	if len(results) != end-first {
		err = fmt.Errorf("got %d results for %d jobs", len(results), end-first)
	}

	for i := r.taken[n]; err == nil && i < len(results); i++ {
		var more bool
		more, err = r.Result(first+i, results[i])
		if err != nil {
			r.taken[n] = i
		} else if !more {
			r.ranges.bound = min(r.ranges.bound, first+i)
		}
	}

	if err != nil {
		r.status.Refused++
		r.Log(fmt.Sprintf("The result of jobs %d to %d from %s is invalid (%v): they will run again.",
			first, end-1, from, err))
		return false
	}

	r.ranges.add(n)
	r.status.Done = r.ranges.jobsDone
	return true
}

// notify announces the sweep and the last job that is needed. Workers reply with their presence.
func (r *coordinator) notify() {
	n := notice{Build: r.ranges.sweep.Build, Programs: r.ranges.sweep.Programs, Bound: r.ranges.bound}
	text, _ := json.Marshal(n) // cannot fail

	// The notice is sent periodically, so a failure is harmless.
	_ = r.conn.nc.PublishRequest(noticeSubject(r.id), r.inbox, text)
}

// meet records a worker's reply. A rejection is logged once.
func (r *coordinator) meet(text []byte) {
	var p presence
	if json.Unmarshal(text, &p) != nil || p.Name == "" || p.Cores < 0 {
		r.status.Refused++
		return
	}

	if p.Refusal == "" {
		r.workers[p.ID] = &seenWorker{p.Cores, time.Now()}
		return
	}
	if !r.logged[p.Name] {
		r.logged[p.Name] = true
		r.Log(fmt.Sprintf("Worker %s is excluded: %s.", p.Name, p.Refusal))
	}
}

// checkWorkers counts the workers, and reclaims the ranges of any that have gone silent.
func (r *coordinator) checkWorkers() {
	now := time.Now()
	r.status.Workers = 0
	r.status.Cores = 0
	for id, w := range r.workers {
		if !r.conn.nc.IsConnected() {
			w.at = now // while disconnected, silence is not the worker's fault
		}
		if now.Sub(w.at) > r.conn.waits.silence {
			r.ranges.died(id)
			delete(r.workers, id)
			continue
		}

		r.status.Workers++
		r.status.Cores += w.cores
		r.lastWorker = now
	}

	if now.Sub(r.lastWorker) > noWorkerAfter && !r.logged[""] && r.conn.nc.IsConnected() {
		r.logged[""] = true
		r.Log(fmt.Sprintf("No worker with this build has replied: start one with eddy worker --nats %s.", r.conn.url))
	}
}

// close tells the workers that the sweep is over. Unless the sweep is complete, the server keeps the data needed to
// resume it.
func (r *coordinator) close(complete bool) {
	r.ranges.bound = -1
	r.notify()

	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	if err := r.store.close(ctx, complete); err != nil {
		r.Log(fmt.Sprintf("%s could not be cleaned up (%v): it will delete the remains of %s after %d days.",
			r.conn.url, err, r.id, int(retention.Hours()/24)))
	}
}
