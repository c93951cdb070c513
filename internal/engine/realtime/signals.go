package realtime

import (
	"fmt"
	"os"
	"os/signal"
	"slices"
	"syscall"
	"time"

	"eddy/testbench"
)

// Interrupts returns a channel for [Config.Interrupts] that receives SIGINT (Ctrl-C), SIGTERM and SIGHUP (terminal
// closed), and a function that restores the default behaviour of these signals. Under nohup, SIGHUP remains
// ignored. A run receives from the channel between steps, so if the first signal is still pending when the second
// arrives, a step is stuck. In that case Interrupts terminates the program.
func Interrupts() (signals <-chan os.Signal, release func()) {
	raw := make(chan os.Signal, 2)
	signal.Notify(raw, os.Interrupt, syscall.SIGTERM)
	if !signal.Ignored(syscall.SIGHUP) {
		signal.Notify(raw, syscall.SIGHUP)
	}

	forwarded := make(chan os.Signal, 1)
	over := make(chan struct{})
	go forward(raw, forwarded, over, sameSignal, func() {
		fmt.Fprintln(os.Stderr, "\nInterrupted while a generator, a handler or a checker was stuck. "+
			"To see where, send SIGQUIT (Ctrl-\\) instead of the second Ctrl-C.")
		os.Exit(testbench.ExitCouldNot)
	})

	return forwarded, func() {
		signal.Stop(raw)
		close(over)
	}
}

// sameSignal is the interval within which a repeated signal is treated as a duplicate. timeout(1) sends its signal
// first to its command and then to the whole process group.
const sameSignal = 100 * time.Millisecond

// stepTimeout is how long a step may last after the second interrupt.
const stepTimeout = time.Second

// forward forwards signals until over is closed. It drops a signal that repeats the previous one within the
// interval given by same. If the receiver does not accept a signal within stepTimeout, forward calls hung.
func forward(from <-chan os.Signal, to chan<- os.Signal, over <-chan struct{}, same time.Duration, hung func()) {
	var last os.Signal
	var at time.Time
	for {
		select {
		case s := <-from:
			now := time.Now()
			if s == last && now.Sub(at) < same {
				continue
			}
			last = s
			at = now

			select {
			case to <- s:
				continue
			default:
			}

			select {
			case to <- s:
			case <-over:
				return
			case <-time.After(stepTimeout):
				hung()
			}
		case <-over:
			return
		}
	}
}

// watch handles interrupts: the first stops the run, and the second kills the nodes and terminates the program. It
// remains active after the run, while the history is being checked.
type watch struct {
	quit    chan struct{}
	started chan *process
}

// add registers a process that was started during the run, so that the second interrupt kills it. It never blocks. If
// the channel is full, it skips the process; on Linux the kernel kills that process together with the program.
func (w *watch) add(p *process) {
	select {
	case w.started <- p:
	default:
	}
}

// watchInterrupts starts a watch. On the first interrupt, the watch calls first from its own goroutine.
func watchInterrupts(config Config, processes []*process, first func()) *watch {
	w := &watch{quit: make(chan struct{}), started: make(chan *process, 1024)}
	processes = slices.Clone(processes)

	go func() {
		for interrupts := 0; interrupts < 2; {
			select {
			case <-config.Interrupts:
				interrupts++
				if interrupts == 1 {
					first()
				}
			case p := <-w.started:
				processes = append(processes, p)
			case <-w.quit:
				return
			}
		}

		for _, p := range processes {
			p.kill()
		}
		if config.Abort == nil {
			os.Exit(testbench.ExitCouldNot)
		}
		config.Abort()
	}()
	return w
}

func (w *watch) end() { close(w.quit) }
