package remote

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"eddy/internal/base/lazy"
)

// The nodes of a test run as processes on workers, and their pipes are connected to the test bench. Every message
// between two nodes passes through the bench, which applies the faults, records the message and checks the run. A
// distributed run therefore has one clock, one order of events and one source of randomness, like a run on one machine.
//
//	eddy.bench.who            discovers workers; each replies with a presence
//	eddy.bench.at.WORKER      starts a process: a placement, whose reply is a presence
//	eddy.bench.over.RUN       ends a run: workers delete its directories
//	eddy.bench.run.TOKEN.in   bytes for the standard input of a process
//	eddy.bench.run.TOKEN.do   a command: kill, pause, resume, or the bench's keepalive, stay
//	eddy.bench.run.TOKEN.up   the worker's heartbeat while the process runs
//	eddy.bench.run.TOKEN.from.out, from.err, from.end   the output of the process, and how it exited
//
// A token is a secret. Chunks of bytes are numbered, because a message that NATS lost would otherwise look like a fault
// in the run. When a chunk is missing, the process is stopped with an error instead.
const (
	benchWho  = "eddy.bench.who"
	benchAt   = "eddy.bench.at."
	benchOver = "eddy.bench.over."
	benchRun  = "eddy.bench.run."

	pollInterval     = 50 * time.Millisecond
	signsPerSilence  = 10
	placementTimeout = 30 * time.Second // the worker may have to compile the program
	processesMax     = 512              // maximum number of processes on one worker
)

var tokenForm = lazy.Regexp(`^[A-Z2-7]{26}$`)

// placement asks a worker to start a process.
type placement struct {
	Build string          `json:"build"`
	Run   string          `json:"run"`
	Node  string          `json:"node"`
	Token string          `json:"token"`
	Work  json.RawMessage `json:"work"` // describes the process; opaque to this package
}

// processState is the status of a running process, or how it exited.
type processState struct {
	Status string        `json:"status"`
	Lost   string        `json:"lost,omitempty"` // the external reason why the process was stopped, if any
	CPU    time.Duration `json:"cpu_ns"`
	Peak   int64         `json:"peak_bytes"`
}

// Bench starts the processes of one run on workers.
type Bench struct {
	conn    *Conn
	build   string
	run     string
	workers []presence
	closed  chan struct{}
}

// OpenBench finds the workers that run the given build. Until the bench is closed, log receives status messages about
// the connection, possibly on other goroutines.
func (c *Conn) OpenBench(ctx context.Context, build string, log func(string)) (*Bench, error) {
	b := &Bench{conn: c, build: build, run: rand.Text(), closed: make(chan struct{})}
	if err := b.findWorkers(ctx, log); err != nil {
		return nil, err
	}
	if len(b.workers) == 0 {
		return nil, fmt.Errorf("no worker with this build has replied: start one with eddy worker --nats %s", c.url)
	}

	go func() {
		for {
			select {
			case text := <-c.events:
				log(text)
			case <-b.closed:
				return
			}
		}
	}()

	slices.SortFunc(b.workers, func(p, q presence) int { return strings.Compare(p.Name+p.ID, q.Name+q.ID) })
	return b, nil
}

// findWorkers collects replies until no further worker replies for a while.
func (b *Bench) findWorkers(ctx context.Context, log func(string)) error {
	c := b.conn
	replies := make(chan *nats.Msg, 256)
	inbox := c.nc.NewInbox()
	subscription, err := c.nc.ChanSubscribe(inbox, replies)
	if err != nil {
		return c.explain(err)
	}
	defer func() { _ = subscription.Unsubscribe() }()

	poll := time.NewTicker(pollInterval)
	defer poll.Stop()
	timeout := time.NewTimer(c.waits.firstWorker)
	defer timeout.Stop()

	seen := map[string]bool{}
	for {
		select {
		case m := <-replies:
			var p presence
			if json.Unmarshal(m.Data, &p) != nil || !tokenForm().MatchString(p.ID) || seen[p.ID] {
				continue
			}
			seen[p.ID] = true

			if p.Build != b.build {
				log(fmt.Sprintf("Worker %s is excluded: it runs a different build of Eddy (%s, this is %s): "+
					"use the same binary on all machines.", p.Name, p.Build, b.build))
				continue
			}
			b.workers = append(b.workers, p)
			timeout.Reset(c.waits.otherWorkers)
		case <-poll.C:
			_ = c.nc.PublishRequest(benchWho, inbox, nil) // sent periodically, so a failure is harmless
		case <-timeout.C:
			return nil
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// Workers returns the names of the workers, in the order in which they get nodes.
func (b *Bench) Workers() []string {
	var names []string
	for _, w := range b.workers {
		names = append(names, w.Name)
	}
	return names
}

// Close tells the workers that the run is over. It must be called once.
func (b *Bench) Close() {
	_ = b.conn.nc.Publish(benchOver+b.run, nil)
	close(b.closed)
}

// Start starts the process for a node. It chooses the worker by number, round robin, so that a restarted node runs on
// the same worker and finds its files.
func (b *Bench) Start(number int, node string, work json.RawMessage) (*Process, error) {
	w := b.workers[number%len(b.workers)]
	p, err := b.conn.newProcess(w.Name)
	if err != nil {
		return nil, err
	}
	text, err := json.Marshal(placement{Build: b.build, Run: b.run, Node: node, Token: p.token, Work: work})
	if err != nil {
		return nil, err
	}

	m, err := p.nc.Request(benchAt+w.ID, text, placementTimeout)
	go p.run(b.conn.waits.silence)

	var reply presence
	switch {
	case errors.Is(err, nats.ErrNoResponders):
		err = fmt.Errorf("worker %s has disconnected", w.Name)
	case err != nil:
		err = fmt.Errorf("worker %s did not reply: %w", w.Name, err)
	case json.Unmarshal(m.Data, &reply) != nil:
		err = fmt.Errorf("the reply from worker %s is not JSON", w.Name)
	case reply.Refusal != "":
		err = fmt.Errorf("worker %s rejected the request: %s", w.Name, reply.Refusal)
	}
	if err != nil {
		p.Release()
		return nil, err
	}
	return p, nil
}
