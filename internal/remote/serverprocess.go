package remote

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"time"

	"eddy/internal/base/shell"
	"eddy/internal/remote/natsconfig"
)

// serverProcess is one run of the server program.
type serverProcess struct {
	address string
	input   io.Closer     // the program runs until this is closed
	exited  chan struct{} // closed after reason is set
	reason  error         // why the program has exited
}

// startServerProcess starts the server program, and waits for it to print its address.
func startServerProcess(program *exec.Cmd, c natsconfig.Server) (*serverProcess, error) {
	input, err := program.StdinPipe()
	if err != nil {
		return nil, err
	}
	pipe, err := program.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := program.Start(); err != nil {
		return nil, err
	}

	writeErr := json.NewEncoder(input).Encode(c)
	output := bufio.NewReader(pipe)
	line, err := output.ReadString('\n')
	wait := func() string {
		rest, _ := io.ReadAll(output)
		_ = program.Wait() // The result is in ProcessState.
		return string(rest)
	}

	if address, ready := strings.CutPrefix(strings.TrimSpace(line), natsconfig.Listening); ready {
		p := &serverProcess{address: address, input: input, exited: make(chan struct{})}
		go func() {
			defer close(p.exited)
			text := strings.TrimSpace(wait())
			if text == "" {
				text = program.ProcessState.String()
			}
			p.reason = errors.New(text)
		}()
		return p, nil
	}

	_ = input.Close() // An outdated program is running, and would never close its output.
	rest := wait()
	switch {
	case line == "":
		return nil, fmt.Errorf("%s printed no output (%v): %w",
			program.Path, program.ProcessState, errors.Join(writeErr, err))
	case program.ProcessState.Success():
		return nil, fmt.Errorf("%s is from another release: replace it with the one from this release's archive, "+
			"or build it in Eddy's source with go build -o %s ./cmd/%s",
			program.Path, shell.Quote(program.Path), serverName)
	}
	return nil, errors.New(strings.TrimSpace(line + rest))
}

// A server is given up after restartsMax restarts in a row that fail, or after which it runs for less than stableAfter.
const (
	restartsMax  = 5
	restartPause = 100 * time.Millisecond // doubles with each restart in a row
	stableAfter  = time.Minute
)

// launch starts a process for the server.
func (s *Server) launch() (*serverProcess, error) {
	program := exec.Command(s.program)
	program.Stderr = s.log
	return startServerProcess(program, s.config)
}

// supervise replaces the server's process whenever it exits. It returns nil after Close, or else the reason why it has
// given up.
func (s *Server) supervise(p *serverProcess) error {
	restarts := 0
	for {
		started := time.Now()
		select {
		case <-s.closing.Done():
			_ = p.input.Close()
			<-p.exited
			return nil
		case <-p.exited:
		}
		if time.Since(started) >= stableAfter {
			restarts = 0
		}

		for err := p.reason; err != nil; restarts++ {
			if restarts == restartsMax {
				return fmt.Errorf("the NATS server has stopped, and %d restarts did not help: %w", restarts, err)
			}
			fmt.Fprintf(s.log, "The NATS server has stopped (%v); restarting it.\n", err)
			select {
			case <-s.closing.Done():
				return nil
			case <-time.After(restartPause << restarts):
			}

			// The program would create the directory, and serve an empty store.
			if _, err = os.Stat(s.config.Data); err == nil {
				p, err = s.launch()
			}
		}
	}
}
