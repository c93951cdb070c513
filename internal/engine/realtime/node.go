package realtime

import (
	"fmt"
	"strings"
	"time"

	"eddy/internal/cluster/network"
	"eddy/internal/logformat/jepsenlog"
	"eddy/testbench"
	"eddy/workload/report"
)

// node is a member of the cluster. The nemesis can kill its process and start another, so a node has one process
// for each incarnation. It is owned by the event loop.
type node struct {
	engine  *engine
	id      string
	bin     string
	logPath string
	process *process // the current process, or the killed one until the node restarts
}

var (
	_ testbench.Killable = (*node)(nil)
	_ testbench.Pausable = (*node)(nil)
)

// Deliver writes a message to the node's standard input, without waiting for the node.
func (n *node) Deliver(m *network.Message, planned time.Duration) {
	e := n.engine
	e.line = network.AppendLine(e.line[:0], m)
	n.process.input.put(e.line, planned)
}

// LastStderr returns the last lines of the node's log. It reads the file, because the lines in memory belong to the
// goroutine that copies them.
func (n *node) LastStderr() []string {
	lines, _ := jepsenlog.LastStderr(n.engine.dir, n.id) // A missing log has no lines.
	return report.LastLines([]byte(strings.Join(lines, "\n")), len(lines))
}

// Kill sends SIGKILL to the process and everything it has started. Output that has not been read yet is discarded,
// because it may end in the middle of a line.
func (n *node) Kill() {
	n.process.killed = true
	n.process.kill()
	n.process.input.end()
}

// Start starts a new process for a killed node, and then calls started. The new process appends to the node's log.
// Start first waits for the killed process to exit, because that process may still hold a lock on the node's files.
func (n *node) Start(started func(error)) {
	e := n.engine
	e.starting++
	killed := n.process

	go func() {
		select {
		case <-killed.exited:
		case <-time.After(stopTimeout):
		}

		p, err := n.start()
		e.loop.events <- func() {
			e.starting--
			if err != nil {
				started(err)
				return
			}
			n.process = p
			e.processes = append(e.processes, p)
			e.watch.add(p)
			started(nil)
		}
	}()
}

// start starts a process for the node, locally or on another machine. It may be called from any goroutine.
func (n *node) start() (*process, error) {
	e := n.engine
	p := &process{id: n.id, exited: make(chan struct{}), ended: make(chan struct{})}
	var err error
	p.log, err = openLog(n.logPath, &e.options)
	if err != nil {
		return nil, err
	}

	if e.config.Host == nil {
		p.program, err = e.startLocal(n.bin)
	} else {
		p.program, err = e.config.Host.Start(n.id)
	}
	if err != nil {
		_ = p.log.file.Close()
		return nil, fmt.Errorf("node %s cannot be started: %w", n.id, err)
	}

	e.connect(p)
	return p, nil
}

// Pause sends SIGSTOP to the process and everything it has started. Messages to the node queue up in its pipe.
func (n *node) Pause() {
	n.process.paused = true
	n.process.ifRunning(n.process.program.Pause)
}

// Resume sends SIGCONT to a paused process.
func (n *node) Resume() {
	n.process.paused = false
	n.process.ifRunning(n.process.program.Resume)
}
