package remote

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go"
)

// Worker runs the jobs of sweeps that were started by the same build.
type Worker struct {
	Name  string
	Build string
	Cores int
	// Programs is set if the worker accepts sweeps that run uploaded programs.
	Programs bool
	// Prepare creates the jobs of a sweep. If it returns an error, the worker rejects the sweep. Its calls do not
	// overlap, and other sweeps continue during them.
	Prepare func(work json.RawMessage) (Jobs, error)
	// Log receives messages for the user. It is called on the goroutine of [Conn.Work].
	Log func(string)
}

// Jobs runs the jobs of one sweep. It must be safe for concurrent use.
type Jobs interface {
	// Do runs a job and returns its result.
	Do(job int) json.RawMessage
	// GiveUp returns the result for a job that is abandoned because the given number of workers died while holding its
	// range.
	GiveUp(job, workers int) json.RawMessage
}

// WorkerStats holds the counters of a [Worker].
type WorkerStats struct {
	Ranges, Jobs int
	Refused      int // invalid messages
}

const (
	// a range is abandoned after this many deaths, because it may be killing its workers
	deathsMax = 5
	idlePause = 100 * time.Millisecond // delay between requests for a range while none is available
)

// Work runs ranges of sweeps until the context is done or the server closes the connection.
func (c *Conn) Work(ctx context.Context, config Worker) (WorkerStats, error) {
	w := &worker{
		conn:     c,
		Worker:   config,
		id:       rand.Text(),
		notices:  make(chan *nats.Msg, 256),
		idle:     make(chan struct{}, config.Cores),
		finished: make(chan int),
		left:     make(chan struct{}),
		prepared: make(chan preparation),
		sweeps:   map[string]*knownSweep{},
	}

	subscription, err := c.nc.ChanSubscribe(noticeSubjects, w.notices)
	if err != nil {
		return WorkerStats{}, c.explain(err)
	}
	defer func() { _ = subscription.Unsubscribe() }()

	for range config.Cores {
		w.idle <- struct{}{}
	}

	ctx, cancel := c.whileOpen(ctx)
	defer cancel()
	w.run(ctx)
	return w.stats, c.lost()
}

// worker is a running [Worker]. It is owned by the goroutine that calls run, to which the takeRanges goroutines send
// messages.
type worker struct {
	conn *Conn
	Worker
	id       string
	notices  chan *nats.Msg
	idle     chan struct{} // one token for each idle core, shared by all running sweeps
	finished chan int      // receives the number of jobs in each range whose results were sent
	left     chan struct{} // receives one value from each takeRanges goroutine that exits
	takers   int
	prepared chan preparation // receives the result of Prepare
	// preparing is the ID of the sweep for which Prepare is running, or empty.
	preparing string
	sweeps    map[string]*knownSweep
	stats     WorkerStats
}

// knownSweep is a running sweep.
type knownSweep struct {
	isDecided bool          // the worker has accepted or rejected the sweep
	rejection error         // why the worker does not take part
	heard     time.Time     // time of the last notice
	over      chan struct{} // closed when the sweep is over
}

// preparation is the result of [Worker.Prepare].
type preparation struct {
	announcement *nats.Msg
	sweep        Sweep
	jobs         Jobs
	err          error
}

// run handles the worker's events until the context is done and all of its goroutines have exited.
func (w *worker) run(ctx context.Context) {
	check := time.NewTicker(w.conn.waits.silence / signsPerSilence)
	defer check.Stop()

	for done := ctx.Done(); done != nil || w.takers > 0 || w.preparing != ""; {
		select {
		case m := <-w.notices:
			if done != nil {
				w.notice(ctx, m)
			}
		case p := <-w.prepared:
			w.begin(ctx, p)
		case jobs := <-w.finished:
			w.stats.Ranges++
			w.stats.Jobs += jobs
		case <-w.left:
			w.takers--
		case text := <-w.conn.events:
			w.Log(text)
		case now := <-check.C:
			w.forgetSilent(now)
		case <-done:
			done = nil
		}
	}
}

// forgetSilent stops work on the sweeps whose coordinators have been silent for too long.
func (w *worker) forgetSilent(now time.Time) {
	for id, k := range w.sweeps {
		if !w.conn.nc.IsConnected() {
			k.heard = now // while disconnected, silence is not the coordinator's fault
		}
		if now.Sub(k.heard) > w.conn.waits.silence {
			w.forget(id)
		}
	}
}

// notice replies to the announcement of a sweep. It starts work on a new sweep, and stops when the sweep is over.
func (w *worker) notice(ctx context.Context, m *nats.Msg) {
	id := m.Subject[len(noticeSubjects)-1:]
	var got notice
	if json.Unmarshal(m.Data, &got) != nil || !idForm().MatchString(id) || !got.isValid() {
		w.stats.Refused++
		return
	}
	if got.Bound < 0 {
		w.forget(id)
		return
	}

	if w.sweeps[id] == nil {
		w.join(id, got, m)
	}
	if k := w.sweeps[id]; k != nil {
		k.heard = time.Now()
		w.present(k, m)
	}
}

// present tells the coordinator of a sweep whether the worker takes part.
func (w *worker) present(k *knownSweep, announcement *nats.Msg) {
	reply := presence{ID: w.id, Name: w.Name, Build: w.Build, Cores: w.Cores}
	if k.rejection != nil {
		reply.Refusal = k.rejection.Error()
	}
	if announcement.Reply != "" && k.isDecided {
		text, _ := json.Marshal(reply)                  // cannot fail
		_ = w.conn.nc.Publish(announcement.Reply, text) // notices are repeated
	}
}

// join starts to prepare a sweep, or rejects it. The sweep remains unknown if another one is being prepared, or if the
// coordinator does not send its description. The next notice then tries again.
func (w *worker) join(id string, n notice, announcement *nats.Msg) {
	var sweep Sweep
	var rejection error
	switch {
	case n.Build != w.Build:
		rejection = fmt.Errorf("the worker runs build %s, but the sweep was started by build %s: "+
			"run the same program on all machines", w.Build, n.Build)
	case n.Programs && !w.Programs:
		rejection = errors.New("it does not run uploaded programs: start it with --allow-wasm")
	case w.preparing != "":
		return
	default:
		m, err := w.conn.nc.Request(turnSubject(id), nil, requestTimeout)
		if err != nil {
			return
		}
		rejection = json.Unmarshal(m.Data, &sweep)
		if rejection == nil {
			rejection = sweep.validate()
		}
	}

	w.sweeps[id] = &knownSweep{over: make(chan struct{})}
	if rejection != nil {
		w.reject(id, rejection)
		return
	}

	// Prepare may wait for the jobs of other sweeps, whose coordinators would take that silence for the worker's death.
	w.preparing = id
	go func() {
		jobs, err := w.Prepare(sweep.Work)
		w.prepared <- preparation{announcement, sweep, jobs, err}
	}()
}

// begin starts work on the sweep that has been prepared, or rejects it.
func (w *worker) begin(ctx context.Context, p preparation) {
	id := w.preparing
	w.preparing = ""
	k := w.sweeps[id]
	if k == nil || ctx.Err() != nil { // The sweep or the worker has stopped in the meantime.
		return
	}

	defer w.present(k, p.announcement)
	if p.err != nil {
		w.reject(id, p.err)
		return
	}

	k.isDecided = true
	w.Log(fmt.Sprintf("Working on sweep %s.", id))
	for number := range w.Cores {
		w.takers++
		go w.takeRanges(ctx, id, &p.sweep, p.jobs, number, k.over)
	}
}

func (w *worker) reject(id string, rejection error) {
	k := w.sweeps[id]
	k.isDecided = true
	k.rejection = rejection
	w.Log(fmt.Sprintf("Rejected sweep %s: %v.", id, rejection))
}

// forget stops work on a sweep.
func (w *worker) forget(id string) {
	if k := w.sweeps[id]; k != nil {
		close(k.over)
		delete(w.sweeps, id)
	}
}

// takeRanges acts as one core. It runs one range of a sweep at a time, until the sweep is over or the worker stops.
func (w *worker) takeRanges(ctx context.Context, id string, s *Sweep, jobs Jobs, number int, over <-chan struct{}) {
	defer func() { w.left <- struct{}{} }()

	t := turn{Worker: w.id, Core: number, Range: -1}
	for !t.Leaves {
		next, replied := w.request(ctx, id, t, over)
		if !replied {
			return
		}
		if len(t.Results) > 0 {
			w.finished <- len(t.Results)
		}
		t.Range = -1
		t.Results = nil

		if next.Range < 0 {
			select {
			case <-time.After(idlePause):
			case <-over:
				return
			case <-ctx.Done():
				return
			}
			continue
		}

		<-w.idle
		t.Results = w.do(ctx, s, jobs, next, over)
		w.idle <- struct{}{}
		if t.Results != nil {
			t.Range = next.Range
		}
		t.Leaves = ctx.Err() != nil
	}
}

// request sends a turn until there is a reply, the sweep is over or the worker stops.
func (w *worker) request(ctx context.Context, id string, t turn, over <-chan struct{}) (next task, replied bool) {
	text, _ := json.Marshal(t) // cannot fail
	for {
		m, err := w.conn.nc.Request(turnSubject(id), text, requestTimeout)
		if err == nil && json.Unmarshal(m.Data, &next) == nil {
			return next, true
		}
		if errors.Is(err, nats.ErrMaxPayload) {
			w.conn.report(fmt.Sprintf("The results of a range have %d bytes, but %s accepts %d: raise its max_payload.",
				len(text), w.conn.url, w.conn.nc.MaxPayload()))
			return task{Range: -1}, true
		}

		select {
		case <-time.After(reconnectFirst):
		case <-over:
			return next, false
		case <-ctx.Done():
			return next, false
		}
	}
}

// do runs the jobs of a range. It returns nil if the sweep is over or the worker stops.
func (w *worker) do(ctx context.Context, s *Sweep, jobs Jobs, t task, over <-chan struct{}) []json.RawMessage {
	var results []json.RawMessage
	first, end := s.jobsOf(t.Range)
	for job := first; job < end; job++ {
		select {
		case <-over:
			return nil
		case <-ctx.Done():
			return nil
		default:
		}

		if t.Deaths >= deathsMax {
			results = append(results, jobs.GiveUp(job, t.Deaths))
		} else {
			results = append(results, jobs.Do(job))
		}
	}
	return results
}
