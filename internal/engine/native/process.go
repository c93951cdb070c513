//go:build linux

package native

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"eddy/internal/actorkit/hosted"
	"eddy/internal/base/affinity"
	"eddy/internal/engine/guest"
	"eddy/internal/logformat/overload"
)

// These are the kinds of records that a program sends; see overlay/runtime/host.go.
const (
	recordStdout   = 1
	recordStderr   = 2
	recordIdle     = 3
	recordWarn     = 4
	recordFile     = 5
	recordNet      = 6
	recordFileData = 7
	recordPaused   = 10
	recordSpun     = 11
	recordComputed = 12
	recordLock     = 13
	recordReport   = 14

	recordHeadBytes = 5

	waitReads = 1
	waitSpins = 2
)

// process is a running native program. It implements [guest.Program].
type process struct {
	node *guest.Guest
	home *home
	pid  int
	in   int // descriptor of the pipe to the program; out is the pipe from it
	out  int
	cpu  affinity.Process

	begin     []byte // the seed and pause settings, which are sent with the first step
	buffer    []byte // data from the program that has not been parsed yet
	grant     []byte
	query     string        // is sent with the next step; see [process.Query]
	spins     int           // number of steps with a spinning goroutine since all goroutines last blocked voluntarily
	spinsAt   string        // where the last spinning goroutine was, as ", at FILE:LINE"; empty if unknown
	heldUntil time.Duration // when the last paused or spinning goroutine runs again
	writes    int           // number of writes to standard output and standard error in the current step
	preempted bool          // a signal has preempted a goroutine
	failure   error
}

// environment returns a program's environment, which is the same on every machine. GOMAXPROCS and asyncpreemptoff
// ensure that only the seed determines the order of goroutines. Memory profiling is disabled because it draws
// random numbers depending on how many bytes the program has allocated, which would change all later draws.
//
// Stacks keep the starting size that the overlay sets, and never shrink. Moving the stack of a goroutine that waits for
// a mutex can visit all other waiters, so shrinking would take quadratic time when a storm piles up handlers.
func environment(dir string) []string {
	const debug = "GODEBUG=asyncpreemptoff=1,netdns=go,memprofilerate=0,adaptivestackstart=0,gcshrinkstackoff=1"
	return []string{
		"GOMAXPROCS=1", debug, "HOME=" + dir, "TMPDIR=" + dir + "/tmp", "PATH=/usr/local/bin:/usr/bin:/bin", "TZ=UTC",
	}
}

// Start implements [guest.Home]. The new process blocks until the first step sends it its seed.
func (h *home) Start(node *guest.Guest, seed [32]byte) guest.Program {
	h.begin(seed)
	p := &process{
		node:    node,
		home:    h,
		begin:   append(seed[:], h.program.pauses(node)...),
		in:      -1,
		out:     -1,
		failure: h.failure,
	}

	if p.failure == nil {
		p.failure = p.spawn()
	}
	if p.failure != nil {
		p.failure = fmt.Errorf("%w: %w", guest.ErrNoStart, p.failure)
	}
	return p
}

func (p *process) spawn() error {
	// The pipes unused and stderr carry no data. They only give the standard streams distinct identities.
	var toProgram, fromProgram, unused, stderr [2]int
	for _, pair := range []*[2]int{&toProgram, &fromProgram, &unused, &stderr} {
		if err := syscall.Pipe2(pair[:], syscall.O_CLOEXEC); err != nil {
			return fmt.Errorf("create pipe: %w", err)
		}
	}
	p.in = toProgram[1]
	p.out = fromProgram[0]

	env := append(environment(p.home.dir), overload.Variable(p.node.ClientTimeout()))
	if p.home.program.NoActors() == "" {
		env = append(env, p.node.Env()...)
	}
	if p.home.program.race {
		env = append(env, `GORACE=exitcode=0 log_path="`+p.home.dir+racesSuffix+`"`) // The path may have spaces.
	}

	// Ensure that the program's descriptors have the same numbers in every run, whatever eddy itself has inherited.
	_ = unix.CloseRange(3, math.MaxInt32, unix.CLOSE_RANGE_CLOEXEC)
	args := append([]string{p.home.program.name}, p.home.args...)
	pid, err := syscall.ForkExec(p.home.program.file, args, &syscall.ProcAttr{
		Dir: p.home.dir,
		Env: env,
		// Setpgid keeps Ctrl-C from reaching the node. Eddy handles the signal and stops its nodes itself.
		Sys: &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL, Setpgid: true},
		Files: []uintptr{
			uintptr(unused[0]), uintptr(unused[1]), uintptr(stderr[1]), uintptr(toProgram[0]), uintptr(fromProgram[1]),
		},
	})

	for _, fd := range []int{toProgram[0], fromProgram[1], unused[0], unused[1], stderr[0], stderr[1]} {
		_ = syscall.Close(fd)
	}
	if err != nil {
		return err
	}
	p.pid = pid
	p.cpu.ID = pid
	return nil
}

func (p *process) Failure() error { return p.failure }

func (p *process) Close() {
	if p.pid != 0 {
		_ = syscall.Kill(p.pid, syscall.SIGKILL)
		p.reap()
	}
	for _, fd := range []*int{&p.in, &p.out} {
		if *fd >= 0 {
			_ = syscall.Close(*fd)
			*fd = -1
		}
	}
}

func (p *process) reap() syscall.WaitStatus {
	var status syscall.WaitStatus
	for {
		if _, err := syscall.Wait4(p.pid, &status, 0, nil); !errors.Is(err, syscall.EINTR) {
			break
		}
	}
	p.pid = 0
	return status
}

// Continue sends the program the current time and its input, and handles its output until it blocks again.
func (p *process) Continue() (waits guest.Wait, alive bool) {
	if p.failure != nil {
		return guest.Wait{}, false
	}

	p.node.Turn(&p.cpu)
	if err := p.resumeAt(hosted.ClockOrigin + p.node.Simulator.Elapsed()); err != nil {
		return guest.Wait{}, p.ended()
	}

	p.writes = 0
	for {
		waits, idle := p.take()
		if most := stepWritesMax * p.node.MaxWork(); p.writes > most {
			p.stop(fmt.Sprintf("%d writes to stdout and stderr without waiting", most), guest.WorkAdvice)
			return guest.Wait{}, false
		}
		if most := spinsMax * p.node.MaxWork(); p.spins > most {
			p.stop(fmt.Sprintf("%d time slices for a loop that does not wait%s", most, p.spinsAt), guest.WorkAdvice)
			return guest.Wait{}, false
		}

		if idle {
			p.home.mirror.endStep()
			return waits, true
		}
		if !p.receive() {
			return guest.Wait{}, false
		}
	}
}

// Query passes the program a query for the states of its actors; see package hosted. It returns false if the
// program has crashed.
func (p *process) Query(text string) bool {
	p.query = text[:min(len(text), hosted.QueryBytesMax)]
	if text != hosted.QueryNow || p.begin != nil {
		return true
	}

	_, alive := p.Continue()
	return !alive && p.failure.Error() == "exit status 0"
}

// stop terminates a program that has reached a limit of the simulator.
func (p *process) stop(reached, advice string) {
	p.failure = &guest.LimitError{Limit: reached, Advice: advice}
	p.home.mirror.incomplete = true
	p.Close()
}

// resumeAt grants the program a step at the given time. It sends the state of the disk, the input, the network events
// and any query.
func (p *process) resumeAt(now time.Duration) error {
	b := append(p.grant[:0], p.begin...)
	p.begin = nil
	b = binary.LittleEndian.AppendUint64(b, uint64(now))
	b = binary.LittleEndian.AppendUint64(b, uint64(p.node.Now().UnixNano()-int64(now)))
	b = p.home.appendDiskState(b)

	head := len(b)
	b = append(b, make([]byte, 12)...)
	for p.node.Input.There() {
		size := p.node.Input.Size()
		b = append(b, make([]byte, size)...)
		p.node.Input.Read(b[len(b)-size:])
	}
	binary.LittleEndian.PutUint32(b[head:], uint32(len(b)-head-12))

	events := p.node.Sockets.Take()
	binary.LittleEndian.PutUint32(b[head+4:], uint32(len(events)))
	binary.LittleEndian.PutUint32(b[head+8:], uint32(len(p.query)))
	b = append(b, events...)
	b = append(b, p.query...)
	p.grant = b
	p.query = ""

	for len(b) > 0 {
		n, err := writePipe(p.in, b)
		if err != nil && !errors.Is(err, syscall.EINTR) {
			return err
		}
		b = b[max(n, 0):]
	}
	return nil
}

// A step normally takes microseconds. A long step means that the program is computing heavily, is busy-waiting for
// another goroutine, or is in an infinite loop.
const (
	lookEvery   = 50 * time.Millisecond
	signalEvery = 40 * time.Millisecond // CPU time between two signals, so that a busy machine causes no preemption
	stepMax     = 10 * time.Second      // CPU time after which a step is considered endless
	blockedMax  = time.Minute           // time that a program may block in a system call without using the CPU

	// Preemption by signals makes a run depend on the machine, so it begins only after this much CPU time in one step.
	// Once it has happened, there is no reason to wait that long again.
	preemptAfter      = stepMax / 2
	preemptAgainAfter = 100 * time.Millisecond
)

// A loop that never blocks may still be interrupted by pauses and by input. The loop is known to have ended only
// after a step in which the simulator is not holding back any goroutine.
const (
	spinsMax = 50
	spinTime = 10 * time.Millisecond // how long the program's runtime suspends a spinning goroutine
	// A goroutine may resume this much later than the simulator expects, because the program's clock runs ahead of the
	// simulator's when it is read; see hostAheadMax in overlay/runtime/pauses.go.
	clockAheadMax = 200 * time.Microsecond
)

// countSpins is called at the end of each step. spun is true if the runtime interrupted a spinning goroutine in
// that step.
func (p *process) countSpins(spun bool) {
	now := p.node.Simulator.Elapsed()
	if spun {
		p.spins++
		p.heldUntil = max(p.heldUntil, now+spinTime)
		p.node.Spun()
	} else if now >= p.heldUntil+clockAheadMax {
		p.spins = 0
	}
}

// stepWritesMax limits the number of writes in one step. It is needed because the CPU time limits above apply only
// while a program produces no output.
const stepWritesMax = 1_000_000

// receive reads more data from the program. If the program has exited or must be terminated, receive sets p.failure
// and returns false.
func (p *process) receive() bool {
	var long longStep
	for isFirst := true; ; isFirst = false {
		ready, err := pollPipe(p.out, lookEvery, isFirst)
		if errors.Is(err, syscall.EINTR) {
			continue
		}
		if err == nil && !ready {
			p.look(&long)
			if p.failure != nil {
				return false
			}
			continue
		}

		if cap(p.buffer)-len(p.buffer) < 64<<10 {
			p.buffer = append(make([]byte, 0, 2*cap(p.buffer)+128<<10), p.buffer...)
		}

		n, err := readPipe(p.out, p.buffer[len(p.buffer):cap(p.buffer)])
		switch {
		case errors.Is(err, syscall.EINTR):
			continue
		case err != nil || n <= 0:
			return p.ended()
		}
		p.buffer = p.buffer[:len(p.buffer)+n]
		return true
	}
}

type longStep struct {
	began bool
	first time.Duration // CPU time when the long step was first noticed
	last  time.Duration
	moved time.Time // when the CPU time last increased

	signalled time.Duration // CPU time at the last signal
}

// look checks on a long step. It preempts a goroutine that is starving the others, and stops the program at the
// limits of a step.
func (p *process) look(l *longStep) {
	used := cpuTime(p.pid)
	now := time.Now()
	if traced, _ := tracing(p.pid); traced { // The process is being debugged.
		*l = longStep{}
		return
	}

	if !l.began {
		l.began = true
		l.first = used
		l.last = used
		l.moved = now
	}
	if used > l.last {
		l.last = used
		l.moved = now
	}

	factor := time.Duration(p.node.MaxWork())
	took := used - l.first
	preemptsAgain := p.preempted && took > preemptAgainAfter
	preempts := took/factor > preemptAfter || preemptsAgain
	switch {
	case took/factor > stepMax:
		p.stop(fmt.Sprintf("%v of CPU time without waiting", factor*stepMax), guest.WorkAdvice)
	case now.Sub(l.moved) > blockedMax:
		p.stop(fmt.Sprintf("%v of real time in one system call", blockedMax), "")
	case preempts && used-l.signalled >= signalEvery:
		l.signalled = used
		_ = syscall.Kill(p.pid, syscall.SIGURG)
	}
}

// cpuTime returns the CPU time that a process has used, or 0 if it has exited.
func cpuTime(pid int) time.Duration {
	const scheduled = 2 // the kind of clock, as in clock_getcpuclockid(3)
	var used unix.Timespec
	_ = unix.ClockGettime(int32(^pid<<3|scheduled), &used)
	return time.Duration(used.Nano())
}

// ended reaps the process and records its exit status in p.failure. It always returns false.
func (p *process) ended() bool {
	status := p.reap()
	p.failure = fmt.Errorf("exit status %d", status.ExitStatus())
	if status.Signaled() {
		p.failure = fmt.Errorf("killed by signal %v", status.Signal())
		p.home.mirror.incomplete = true
	}
	p.Close()
	return false
}

// take handles the complete records in the buffer, stopping after a record that reports that the program is idle.
func (p *process) take() (waits guest.Wait, idle bool) {
	b := p.buffer
	for len(b) >= recordHeadBytes && !idle {
		kind := b[0]
		size := int(binary.LittleEndian.Uint32(b[1:]))
		if len(b) < recordHeadBytes+size {
			break
		}
		content := b[recordHeadBytes:][:size]
		b = b[recordHeadBytes+size:]

		switch kind {
		case recordStdout:
			p.writes++
			p.node.Print(content)
		case recordStderr:
			p.writes++
			p.node.Complain(content)
		case recordReport:
			p.node.Report(content)
		case recordNet:
			p.node.Sockets.Do(content)
		case recordWarn:
			p.warn(string(content))
		case recordFile:
			p.home.mirror.next = parseChange(content)
		case recordFileData:
			p.home.mirror.apply(content)
		case recordPaused:
			site := binary.LittleEndian.Uint32(content)
			visit := binary.LittleEndian.Uint32(content[4:])
			pause := time.Duration(binary.LittleEndian.Uint64(content[8:]))
			p.node.Paused(p.home.program.positionOf(site), int(visit), pause)
			p.heldUntil = max(p.heldUntil, p.node.Simulator.Elapsed()+pause)
		case recordSpun:
			// After earlier spins, the loop is the same, even if this step interrupted a goroutine without a site.
			if p.spins == 0 {
				p.spinsAt = ""
			}
			if position := p.home.program.positionOf(binary.LittleEndian.Uint32(content)); position != "" {
				p.spinsAt = ", at " + position
			}
		case recordComputed:
			site := binary.LittleEndian.Uint32(content)
			statements := binary.LittleEndian.Uint32(content[4:])
			p.node.Computed(p.home.program.positionOf(site), int(statements))
		case recordIdle:
			idle = true
			waits.Input = content[8]&waitReads != 0
			p.countSpins(content[8]&waitSpins != 0)
			if next := binary.LittleEndian.Uint64(content); next != 0 {
				waits.Timed = true
				waits.Due = time.Duration(next) - hosted.ClockOrigin
			}
		}
	}

	p.buffer = p.buffer[:copy(p.buffer, b)]
	return waits, idle
}
