// Package jobs_test has a queue of jobs over files. A job that fails is tried again after a growing pause.
package jobs_test

import (
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"eddy/actor"
)

const triesMax = 3

type (
	// message is what the queue can be sent.
	message interface {
		handle(*queue, *actor.Context[message])
	}
	job struct { // hash a file
		path string
		try  int
	}
	hashed struct { // the outcome of a job
		job
		actor.Answer[string]
	}
)

// queue owns the jobs. Reading files happens beside it.
type queue struct{ report chan<- string }

func (q *queue) Receive(c *actor.Context[message], m message) { m.handle(q, c) }

func (j job) handle(_ *queue, c *actor.Context[message]) {
	j.try++
	actor.Do(c, j.hash, func(a actor.Answer[string]) message { return hashed{j, a} })
}

func (j job) hash(context.Context) (string, error) {
	data, err := os.ReadFile(j.path)
	return fmt.Sprintf("%.4x", sha256.Sum256(data)), err
}

//eddyvet:ignore blocking the channel has room for the report of every job
func (m hashed) handle(q *queue, c *actor.Context[message]) {
	name := filepath.Base(m.path)
	switch {
	case m.Err == nil:
		q.report <- fmt.Sprintf("%s: %s on try %d", name, m.Value, m.try)
	case m.try == triesMax:
		q.report <- fmt.Sprintf("%s: given up after %d tries", name, m.try)
	default:
		c.After(10*time.Millisecond<<m.try, m.job)
	}
}

func Example() {
	dir, _ := os.MkdirTemp("", "jobs")
	defer os.RemoveAll(dir)
	_ = os.WriteFile(filepath.Join(dir, "a.txt"), []byte("hello"), 0o600)

	report := make(chan string, 2)
	sys := actor.NewSystem("jobs", actor.Live())
	jobs := actor.Spawn(sys, "queue", func(*actor.Context[message]) actor.Actor[message] { return &queue{report} },
		actor.Workers(4))
	for _, name := range []string{"a.txt", "missing.txt"} {
		jobs.SendWait(job{path: filepath.Join(dir, name)})
	}
	fmt.Println(<-report)
	fmt.Println(<-report)
	fmt.Println(sys.Stop(time.Second))
	// Output:
	// a.txt: 2cf24dba on try 1
	// missing.txt: given up after 3 tries
	// <nil>
}
