package remote

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"eddy/internal/engine/child"
)

// Runner runs the nodes of tests as processes on this machine.
type Runner struct {
	Name, Build string
	Cores       int
	// Command returns the command that performs the given work, or an error to reject the work. Files in dir are kept
	// for as long as the runner runs.
	Command func(work json.RawMessage, dir string) (*exec.Cmd, error)
	// Log receives messages for the user. It is called on the goroutine of [Conn.RunProcesses].
	Log func(string)
}

// RunnerStats holds the counters of a [Runner].
type RunnerStats struct {
	Processes int
	Refused   int // rejected requests to start a process
}

// RunProcesses runs processes for test benches until the context is done, and then kills any that are still running.
// Each process starts in a temporary directory that belongs to its run and node.
func (c *Conn) RunProcesses(ctx context.Context, config Runner) (RunnerStats, error) {
	dir, err := os.MkdirTemp("", "eddy-nodes-")
	if err != nil {
		return RunnerStats{}, err
	}
	defer func() { _ = os.RemoveAll(dir) }()

	r := &runner{
		conn:     c,
		Runner:   config,
		dir:      dir,
		id:       rand.Text(),
		requests: make(chan *nats.Msg, 1024),
		ended:    make(chan struct{}),
		logged:   map[string]bool{},
	}
	for _, subject := range []string{benchWho, benchAt + r.id, benchOver + "*"} {
		s, err := c.nc.ChanSubscribe(subject, r.requests)
		if err != nil {
			return RunnerStats{}, c.explain(err)
		}
		defer func() { _ = s.Unsubscribe() }()
	}

	ctx, cancel := c.whileOpen(ctx)
	defer cancel()
	r.run(ctx)
	return r.stats, nil
}

// runner is a running [Runner]. One goroutine owns it, and each process is owned by another goroutine.
type runner struct {
	conn *Conn
	Runner
	dir, id  string
	requests chan *nats.Msg
	ended    chan struct{} // receives one value for each process that exits
	running  int
	stats    RunnerStats
	logged   map[string]bool
}

func (r *runner) run(ctx context.Context) {
	for done := ctx.Done(); done != nil || r.running > 0; {
		select {
		case m := <-r.requests:
			if done != nil {
				r.handle(ctx, m)
			}
		case <-r.ended:
			r.running--
		case <-done:
			done = nil
		}
	}
}

func (r *runner) handle(ctx context.Context, m *nats.Msg) {
	run, over := strings.CutPrefix(m.Subject, benchOver)
	switch {
	case over && tokenForm().MatchString(run):
		_ = os.RemoveAll(filepath.Join(r.dir, run))
	case over:
		r.stats.Refused++
	case m.Subject == benchWho:
		r.reply(m, "")
	default:
		rejection := r.startProcess(ctx, m)
		if rejection != "" {
			r.stats.Refused++
			if !r.logged[rejection] && len(r.logged) < 100 {
				r.logged[rejection] = true
				r.Log("Rejected a test node: " + rejection + ".")
			}
		}
		r.reply(m, rejection)
	}
}

func (r *runner) reply(m *nats.Msg, rejection string) {
	if !isInbox(m.Reply) {
		return
	}

	p := presence{ID: r.id, Name: r.Name, Build: r.Build, Cores: r.Cores, Refusal: rejection}
	text, _ := json.Marshal(p) // cannot fail

	// If the reply cannot be sent, the bench times out.
	_ = r.conn.nc.Publish(m.Reply, text)
}

// startProcess starts a process, or returns the reason for rejecting it.
func (r *runner) startProcess(ctx context.Context, m *nats.Msg) (rejection string) {
	var p placement
	switch err := json.Unmarshal(m.Data, &p); {
	case err != nil:
		return fmt.Sprintf("the placement is not JSON: %v", err)
	case p.Build != r.Build:
		return fmt.Sprintf("this worker runs a different build of Eddy (%s, the test bench is %.16s): "+
			"use the same binary on all machines", r.Build, p.Build)
	case !tokenForm().MatchString(p.Token) || !tokenForm().MatchString(p.Run) || !nameForm().MatchString(p.Node):
		return "the placement request has an invalid run, node or token"
	case r.running == processesMax:
		return fmt.Sprintf("%d processes are already running here", processesMax)
	}

	command, err := r.Command(p.Work, r.dir)
	if err != nil {
		return err.Error()
	}
	command.Dir = filepath.Join(r.dir, p.Run, p.Node)
	if err := os.MkdirAll(command.Dir, 0o700); err != nil {
		return err.Error()
	}

	local := &localProcess{
		conn:     r.conn,
		runner:   r,
		token:    p.Token,
		starter:  child.NewStarter(),
		commands: make(chan string, 64),
	}
	if err := local.start(command); err != nil {
		local.close()
		return fmt.Sprintf("it cannot be started: %v", err)
	}

	r.running++
	r.stats.Processes++
	go local.run(ctx)
	return ""
}

// localProcess is a process on this worker.
type localProcess struct {
	conn          *Conn
	runner        *runner
	token         string
	starter       child.Starter
	process       *child.Process
	commands      chan string
	subscriptions []*nats.Subscription
}

func (p *localProcess) subject(what string) string { return benchRun + p.token + "." + what }

// start starts the process and subscribes to its input. The bench writes as soon as it has the reply.
func (p *localProcess) start(command *exec.Cmd) (err error) {
	p.process, err = p.starter.StartPiped(command)
	if err != nil {
		return err
	}

	input := chunkReader{to: p.process.Stdin()}
	handlers := map[string]nats.MsgHandler{
		p.subject("in"): func(m *nats.Msg) {
			if !input.take(m.Data) {
				p.enqueue("lost")
			}
		},
		p.subject("do"): func(m *nats.Msg) { p.enqueue(string(m.Data)) },
	}

	for subject, handler := range handlers {
		s, err := p.conn.nc.Subscribe(subject, handler)
		if err != nil {
			return err
		}
		_ = s.SetPendingLimits(-1, inputBytesMax)
		p.subscriptions = append(p.subscriptions, s)
	}

	return p.conn.nc.Flush()
}

// inputBytesMax limits the input that is queued for a process that does not read. Beyond that, NATS drops input, which
// causes the process to be killed.
const inputBytesMax = 256 << 20

// enqueue passes a command to the process's owner. It drops the command if many are already queued.
func (p *localProcess) enqueue(command string) { offer(p.commands, command) }

// run owns the process until it has exited.
func (p *localProcess) run(ctx context.Context) {
	exited := make(chan struct{})
	var status string
	go func() {
		status, _ = p.process.Wait()
		close(exited)
	}()

	printed := make(chan struct{}, 2)
	go p.forward(p.process.Stdout(), "from.out", printed)
	go p.forward(p.process.Stderr(), "from.err", printed)

	end := p.supervise(ctx, exited)
	awaitOutput(printed)
	p.close()

	end.CPU = p.process.CPU()
	end.Status = status
	p.send("from.end", end)
	p.runner.ended <- struct{}{}
}

// forward sends an output stream of the process to the bench, on the subject with the given suffix. It sends an empty
// chunk whenever the stream is idle, and a value on printed when the stream is closed.
func (p *localProcess) forward(stream io.Reader, suffix string, printed chan<- struct{}) {
	from := stream.(*os.File)
	to := chunkWriter{nc: p.conn.nc, subject: p.subject(suffix)}
	buffer := make([]byte, 64<<10)

	for open := true; open; {
		_ = from.SetReadDeadline(time.Now().Add(p.conn.waits.silence / signsPerSilence))
		n, err := from.Read(buffer)
		open = err == nil || errors.Is(err, os.ErrDeadlineExceeded)
		to.send(buffer[:n])
	}
	printed <- struct{}{}
}

// awaitOutput waits until both output streams of a process have been forwarded, for at most outputTimeout.
func awaitOutput(printed <-chan struct{}) {
	timeout := time.After(outputTimeout)
	for range 2 {
		select {
		case <-printed:
		case <-timeout:
			return
		}
	}
}

// outputTimeout limits how long a process's output may stay open after it has exited, because a child may have
// inherited the pipes. It must be long enough for the last output to arrive on a busy machine.
const outputTimeout = 2 * time.Second

// supervise executes the bench's commands until the process has exited. It kills the process if the bench goes silent.
func (p *localProcess) supervise(ctx context.Context, exited <-chan struct{}) (end processState) {
	heartbeat := time.NewTicker(p.conn.waits.silence / signsPerSilence)
	defer heartbeat.Stop()
	timeout := time.NewTimer(p.conn.waits.silence)
	defer timeout.Stop()

	done := ctx.Done()
	for {
		select {
		case command := <-p.commands:
			timeout.Reset(p.conn.waits.silence)
			switch command {
			case "kill":
				p.process.Kill()
			case "pause":
				p.process.Pause()
			case "resume":
				p.process.Resume()
			case "lost":
				end.Lost = "NATS lost part of its input"
				p.process.Kill()
			}
		case <-heartbeat.C:
			end.Peak = max(end.Peak, p.process.PeakBytes())
			p.send("up", end)
		case <-timeout.C:
			p.process.Kill()
		case <-done:
			done = nil
			end.Lost = "worker " + p.runner.Name + " was stopped"
			p.process.Kill()
		case <-exited:
			return end
		}
	}
}

func (p *localProcess) send(what string, s processState) {
	text, _ := json.Marshal(s) // cannot fail
	_ = p.conn.nc.Publish(p.subject(what), text)
}

// close releases all resources. On Linux, this also terminates the process.
func (p *localProcess) close() {
	for _, s := range p.subscriptions {
		_ = s.Unsubscribe()
	}
	if p.process != nil {
		p.process.Release()
	}
	p.starter.End()
}
