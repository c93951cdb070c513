package wasi

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"iter"
	"math/rand/v2"
	"strings"

	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/api"
	"github.com/tetratelabs/wazero/sys"

	"eddy/internal/actorkit/hosted"
	"eddy/internal/engine/guest"
	"eddy/internal/logformat/overload"
)

// instance is a running module. It implements [guest.Program] and runs as a coroutine of the simulator.
type instance struct {
	node    *guest.Guest
	args    []string // including the program's name
	env     []string
	program *Program
	files   *fileTable
	random  *rand.ChaCha8

	next     func() (guest.Wait, bool) // runs the module until it blocks again
	stop     func()                    // unwinds the module's stack
	yield    func(guest.Wait) bool
	failure  error // why the module exited or crashed
	noMemory bool  // the program has logged that an allocation failed

	clock     clock
	pauses    pauses
	inspector inspector
	query     string           // see [instance.Query]
	polling   bool             // the guest is blocked in poll_oneoff
	dump      *strings.Builder // receives standard error once the stacks have been requested

	fuel   api.MutableGlobal // loop iterations left in this step; nil before the first step
	calls  int               // number of host function calls in this step
	yields int               // number of sched_yield calls since the last call to another function
}

// home holds the disk of a node. It implements [guest.Home].
type home struct {
	program *Program
	args    []string
	*disk
}

// Home implements [guest.Executable].
func (p *Program) Home(args []string) guest.Home { return &home{p, args, newDisk()} }

func (h *home) Start(node *guest.Guest, seed [32]byte) guest.Program {
	h.Seed(seed)
	node.Sockets.Take() // Discard the pending socket events, because WASI programs open no sockets.

	g := &instance{
		node:    node,
		args:    append([]string{h.program.name}, h.args...),
		program: h.program,
		random:  rand.NewChaCha8(seed),
		files:   newFileTable(h.disk, h.program.isGo),
		pauses:  newPauses(node, h.program, seed),
	}
	g.clock.isGo = h.program.isGo
	if h.program.NoActors() == "" {
		g.clock.hasActors = true
		g.env = append([]string{overload.Variable(node.ClientTimeout())}, node.Env()...)
	}

	g.next, g.stop = iter.Pull(func(yield func(guest.Wait) bool) {
		g.yield = yield
		g.failure = g.run()
	})
	return g
}

func (h *home) Remove()       {}
func (h *home) Races() []byte { return nil }

func (g *instance) Continue() (guest.Wait, bool) {
	// A pause does not show that a loop has ended, so it does not renew the limits on a step.
	if g.pauses.beginStep(g.node.Simulator.Elapsed()) && g.fuel != nil {
		g.calls = 0
		g.fuel.Set(g.loopsMax())
	}
	return g.next()
}

func (g *instance) Failure() error { return g.failure }

func (g *instance) Close() { g.stop() }

// run runs the program until it exits, and returns the reason. The error is never nil.
func (g *instance) run() error {
	ctx, release := withMemory(context.WithValue(context.Background(), guestKey{}, g))
	defer func() {
		// These are the only references to the module that outlive this call.
		g.pauses.memory = nil
		g.fuel = nil
		g.clock.collector = nil
		release()
	}()

	variant := g.program.plain
	if g.pauses.enabled {
		variant = g.program.module
	}
	code, err := variant.get()
	if err != nil {
		return fmt.Errorf("%w: %w", guest.ErrNoStart, err)
	}

	config := wazero.NewModuleConfig().WithName("").WithStartFunctions()
	module, err := g.program.host.runtime.InstantiateModule(ctx, code, config)
	if err != nil {
		return fmt.Errorf("no start: %s", firstLine(err.Error()))
	}
	defer module.Close(ctx)
	if fuel, counted := module.ExportedGlobal(fuelExport).(api.MutableGlobal); counted {
		g.fuel = fuel
		fuel.Set(g.loopsMax())
	}
	g.clock.collector, _ = module.ExportedGlobal(collectorExport).(api.MutableGlobal)

	_, err = module.ExportedFunction("_start").Call(ctx)
	var exit *sys.ExitError
	var reached *guest.LimitError
	switch {
	case err == nil:
		return errors.New("exit status 0")
	case errors.As(err, &reached):
		return reached
	case g.noMemory, module.Memory().Size() > memoryBytesMax-memoryBytesMax/32:
		return errMemory
	case errors.As(err, &exit):
		return fmt.Errorf("exit status %d", exit.ExitCode())
	case g.fuel != nil && g.fuel.Get() == 0:
		return stepLimit(g.loopsMax(), "loop iterations")
	case strings.Contains(firstLine(err.Error()), "stack overflow"):
		return errStack
	}
	return fmt.Errorf("a trap: %s", firstLine(strings.TrimPrefix(err.Error(), "wasm error: ")))
}

func firstLine(text string) string {
	line, _, _ := strings.Cut(text, "\n")
	return line
}

// await yields to the simulator until the next step.
func (g *instance) await(w guest.Wait) {
	if !g.yield(w) {
		panic(sys.NewExitError(0)) // The guest was killed, so unwind its stack.
	}
}

// These errors stop a program that has used up a resource.
var (
	errMemory    = &guest.LimitError{Limit: fmt.Sprintf("%d MiB of memory", memoryBytesMax>>20)}
	errStack     = &guest.LimitError{Limit: "nested calls", Advice: "Check for an endless recursion."}
	errDiskBytes = &guest.LimitError{Limit: fmt.Sprintf("%d MiB of files", diskBytesMax>>20)}
	errDiskNames = &guest.LimitError{Limit: fmt.Sprintf("%d files in a directory", diskNamesMax)}
	errOpenFiles = &guest.LimitError{Limit: fmt.Sprintf("%d open files", filesOpenMax)}
)

// complain handles text on standard error. The host is not told when memory fails to grow, so complain looks for the
// messages with which Go and Rust then abort.
func (g *instance) complain(text []byte) {
	if g.dump != nil {
		g.dump.Write(text)
		return
	}

	if bytes.HasPrefix(text, []byte("runtime: out of memory")) ||
		bytes.HasPrefix(text, []byte("memory allocation of ")) {
		g.noMemory = true
	}

	if g.inspector.file != nil {
		g.node.Report(hosted.ClockReport(hosted.ClockOrigin + g.clock.spent))
	}
	g.node.Complain(bytes.Clone(text)) // The receiver of the log may keep it.
}

func stepLimit(most uint64, what string) error {
	return &guest.LimitError{Limit: fmt.Sprintf("%d %s without waiting", most, what), Advice: guest.WorkAdvice}
}

func (g *instance) loopsMax() uint64 { return uint64(g.program.loopsMax) * uint64(g.node.MaxWork()) }

// These limits on a single step are far above what handling a message requires. They count the guest's work rather
// than time, so that they do not depend on the speed of the machine.
const (
	stepLoopsMax = 200_000_000 // loop iterations; equivalent to a few seconds
	stepCallsMax = 20_000_000  // host function calls
)

// spend counts a host function call, and terminates the guest if the step has exceeded its limit.
func (g *instance) spend() {
	g.calls++
	if most := g.program.callsMax * g.node.MaxWork(); g.calls > most {
		panic(stepLimit(uint64(most), "system calls"))
	}
}
