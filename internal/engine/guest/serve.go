package guest

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"strings"
	"time"

	"eddy/actor"
	"eddy/testbench/engine/sim"
)

// Serve runs a program as a node in real time, using a simulator whose clock follows the real one. The program has
// access only to the given streams and an in-memory disk. Serve returns when the input ends or the program exits.
// It returns an error if the program exits with a non-zero status.
func Serve(program Executable, config Config, in io.Reader, out, errs io.Writer) error {
	const id = "node"
	config.Log = func(_ string, text []byte) { _, _ = errs.Write(text) }
	s := actor.NewSimulator(rand.Uint64())
	printed := bufio.NewWriter(out)

	printLine := func(line []byte) { _, _ = printed.Write(append(line, '\n')) }
	node := NewCluster([]string{id}, []Executable{program}, config).Start(s, id, printLine)
	watcher := &watcher{errs: errs}
	if attached, ok := node.(sim.Attached); ok {
		attached.Attach(watcher)
		defer attached.Close()
	}
	node.SetClock(time.Since(s.Now()))

	lines, failed := readLines(in)
	start := time.Now()
	timer := time.NewTimer(0)
	advance := func() { s.Run(max(0, time.Since(start)-s.Elapsed())) }
	for !watcher.ended {
		select {
		case line, more := <-lines:
			if !more {
				return <-failed
			}
			advance() // Fire any timers that are due before delivering the line.
			node.Feed(line)
		case <-timer.C:
		}

		advance()
		if err := printed.Flush(); err != nil {
			return err
		}
		if at, ok := s.Next(); ok {
			timer.Reset(at - time.Since(start))
		}
	}
	return watcher.failure
}

// readLines reads lines on a goroutine until the input ends.
func readLines(in io.Reader) (lines <-chan []byte, failed <-chan error) {
	to := make(chan []byte, 64)
	end := make(chan error, 1)

	go func() {
		from := bufio.NewReader(in)
		for {
			line, err := from.ReadBytes('\n')
			if err != nil {
				if errors.Is(err, io.EOF) {
					err = nil
				}
				end <- err
				close(to)
				return
			}
			to <- line[:len(line)-1]
		}
	}()
	return to, end
}

// watcher records how the program exits.
type watcher struct {
	errs    io.Writer
	ended   bool
	failure error
}

func (w *watcher) Exited(status string, _ []string) {
	w.ended = true
	if !strings.HasPrefix(status, "exit status 0") {
		w.failure = fmt.Errorf("the program exited: %s", status)
	}
}

func (w *watcher) Warn(_, what, _ string) { fmt.Fprintf(w.errs, "The program %s.\n", what) }

func (w *watcher) LineTooLong(_ []byte, limit int) {
	w.ended = true
	w.failure = fmt.Errorf("the program printed a line of more than %d MiB", limit>>20)
}
