//go:build linux

package native

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"eddy/testbench/engine/guest"
)

// clockOrigin is the monotonic clock's time at the start of a run. It is not 0, because some programs use 0 for "not
// set".
const clockOrigin = time.Second

// Kinds of records that a program sends; see overlay/runtime/host.go.
const (
	recordStdout   = 1
	recordStderr   = 2
	recordIdle     = 3
	recordWarn     = 4
	recordFile     = 5
	recordNet      = 6
	recordFileData = 7
	recordPaused   = 10

	recordHeadBytes = 5

	waitReads = 1
	waitSpins = 2
)

// process is one running program, as a [guest.Program].
type process struct {
	node *guest.Guest
	home *home
	pid  int
	in   int // descriptors of the pipes to and from the program
	out  int

	begin     []byte // the seed and the pauses, before the first step
	buffer    []byte // what the program sent and nobody has parsed
	grant     []byte
	spins     int           // steps in a row that ended with a goroutine that spins
	longSpins int           // steps that spun since all goroutines last waited of their own accord
	heldUntil time.Duration // when the last paused or spinning goroutine runs again
	writes    int           // to standard output and standard error in the current step
	failure   error
}

// environment is the same on every machine. GOMAXPROCS and asyncpreemptoff leave the order of goroutines to the seed. A
// memory profile would draw random numbers by the bytes that a program has allocated, and so change all later ones.
func environment(dir string) []string {
	return []string{"GOMAXPROCS=1", "GODEBUG=asyncpreemptoff=1,netdns=go,memprofilerate=0", "HOME=" + dir, "TMPDIR=" + dir + "/tmp", "PATH=/usr/local/bin:/usr/bin:/bin", "TZ=UTC"}
}

// Start implements [guest.Home]. The program waits for its seed.
func (h *home) Start(node *guest.Guest, seed [32]byte) guest.Program {
	h.begin(seed)
	p := &process{node: node, home: h, begin: append(seed[:], h.program.pauses(node)...), in: -1, out: -1, failure: h.failure}
	if p.failure == nil {
		p.failure = p.spawn()
	}
	return p
}

func (p *process) spawn() error {
	var toProgram, fromProgram, unused, stderr [2]int // the last two only tell the standard streams apart
	for _, pair := range []*[2]int{&toProgram, &fromProgram, &unused, &stderr} {
		if err := syscall.Pipe2(pair[:], syscall.O_CLOEXEC); err != nil {
			return fmt.Errorf("no start: create pipe: %w", err)
		}
	}
	p.in, p.out = toProgram[1], fromProgram[0]
	env := environment(p.home.dir)
	if p.home.program.race {
		env = append(env, "GORACE=exitcode=0 log_path="+p.home.dir+racesSuffix)
	}
	// The program's own descriptors have the same numbers in each run, whatever eddy has inherited.
	_ = unix.CloseRange(3, math.MaxInt32, unix.CLOSE_RANGE_CLOEXEC)
	pid, err := syscall.ForkExec(p.home.program.file, append([]string{p.home.program.name}, p.home.args...), &syscall.ProcAttr{
		Dir: p.home.dir, Env: env,
		Sys:   &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL, Setpgid: true}, // Ctrl-C is for eddy, which ends its nodes
		Files: []uintptr{uintptr(unused[0]), uintptr(unused[1]), uintptr(stderr[1]), uintptr(toProgram[0]), uintptr(fromProgram[1])},
	})
	for _, fd := range []int{toProgram[0], fromProgram[1], unused[0], unused[1], stderr[0], stderr[1]} {
		_ = syscall.Close(fd)
	}
	if err != nil {
		return fmt.Errorf("no start: %w", err)
	}
	p.pid = pid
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

// Continue sends the program the time and its input, and handles what it sends until it waits again.
func (p *process) Continue() (waits guest.Wait, alive bool) {
	if p.failure != nil {
		return guest.Wait{}, false
	}
	if err := p.resumeAt(clockOrigin + p.node.Simulator.Elapsed()); err != nil {
		return guest.Wait{}, p.ended()
	}
	for p.writes = 0; ; {
		waits, idle := p.take()
		if !idle && p.writes > stepWritesMax {
			p.failure = errors.New("a loop that prints and never waits" + p.node.Input.Handling())
			p.home.mirror.incomplete = true
			p.Close()
			return guest.Wait{}, false
		}
		if idle && (p.spins > spinsMax || p.longSpins > longSpinsMax) {
			p.failure = errors.New("a goroutine that spins and never waits" + p.node.Input.Handling())
			p.Close()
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
	b = append(b, events...)
	p.grant = b
	for len(b) > 0 {
		n, err := syscall.Write(p.in, b)
		if err != nil && !errors.Is(err, syscall.EINTR) {
			return err
		}
		b = b[max(n, 0):]
	}
	return nil
}

// A step takes microseconds. One that takes long computes much, waits for another goroutine in a loop, or never ends.
const (
	lookEvery    = 50 * time.Millisecond
	preemptAfter = 100 * time.Millisecond // of processor time; other goroutines run then, too
	spinsMax     = 20
	stepMax      = 10 * time.Second // of processor time
	blockedMax   = time.Minute      // without processor time, in a system call
)

// A loop that never waits may still be interrupted by pauses and by input. Only a step after which the simulator holds
// no goroutine back shows that the loop has ended.
const (
	longSpinsMax = 50
	spinTime     = 10 * time.Millisecond // how long the program's runtime holds a spinning goroutine back
)

// countSpins is called at the end of each step. spun says that the runtime has interrupted a loop in that step.
func (p *process) countSpins(spun bool) {
	now := p.node.Simulator.Elapsed()
	if spun {
		p.spins, p.longSpins, p.heldUntil = p.spins+1, p.longSpins+1, max(p.heldUntil, now+spinTime)
		p.node.Spun()
	} else if p.spins = 0; now >= p.heldUntil {
		p.longSpins = 0
	}
}

// stepWritesMax bounds the output of one step. The limits on CPU time above apply only while a program is silent.
const stepWritesMax = 1_000_000

// receive reads more of what the program sends. If the program has ended or must end, it sets failure and returns false.
func (p *process) receive() bool {
	var long longStep
	for {
		ready, err := unix.Poll([]unix.PollFd{{Fd: int32(p.out), Events: unix.POLLIN}}, int(lookEvery.Milliseconds()))
		if errors.Is(err, syscall.EINTR) {
			continue
		}
		if err == nil && ready == 0 {
			if p.failure = long.look(p.pid); p.failure != nil {
				p.failure = fmt.Errorf("%w%s", p.failure, p.node.Input.Handling())
				p.home.mirror.incomplete = true
				p.Close()
				return false
			}
			continue
		}
		if cap(p.buffer)-len(p.buffer) < 64<<10 {
			p.buffer = append(make([]byte, 0, 2*cap(p.buffer)+128<<10), p.buffer...)
		}
		n, err := syscall.Read(p.out, p.buffer[len(p.buffer):cap(p.buffer)])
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
	first time.Duration // processor time when the step was noticed
	last  time.Duration
	moved time.Time // when the processor time last grew
}

// look preempts a goroutine that keeps the others from running, and returns why the step must end, if it must.
func (l *longStep) look(pid int) error {
	used, now := processorTime(pid), time.Now()
	if traced, _ := tracing(pid); traced { // a person looks at it
		*l = longStep{}
		return nil
	}
	if !l.began {
		l.began, l.first, l.last, l.moved = true, used, used, now
	}
	if used > l.last {
		l.last, l.moved = used, now
	}
	switch {
	case used-l.first > stepMax:
		return errors.New("a step that does not end")
	case now.Sub(l.moved) > blockedMax:
		return errors.New("a system call that does not end")
	case used-l.first > preemptAfter:
		_ = syscall.Kill(pid, syscall.SIGURG)
	}
	return nil
}

// processorTime returns what a process has used, 0 if it has ended.
func processorTime(pid int) time.Duration {
	const scheduled = 2 // the kind of clock, as in clock_getcpuclockid(3)
	var used unix.Timespec
	_ = unix.ClockGettime(int32(^pid<<3|scheduled), &used)
	return time.Duration(used.Nano())
}

// ended sets failure to how the process ended. It returns false.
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

// take handles the complete records in the buffer, up to the one that says that the program waits.
func (p *process) take() (waits guest.Wait, idle bool) {
	b := p.buffer
	for len(b) >= recordHeadBytes && !idle {
		kind, size := b[0], int(binary.LittleEndian.Uint32(b[1:]))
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
		case recordNet:
			p.node.Sockets.Do(content)
		case recordWarn:
			p.warn(string(content))
		case recordFile:
			p.home.mirror.next = parseChange(content)
		case recordFileData:
			p.home.mirror.apply(content)
		case recordPaused:
			place, visit := binary.LittleEndian.Uint32(content), binary.LittleEndian.Uint32(content[4:])
			pause := time.Duration(binary.LittleEndian.Uint64(content[8:]))
			p.node.Paused(p.home.program.place(place), int(visit), pause)
			p.heldUntil = max(p.heldUntil, p.node.Simulator.Elapsed()+pause)
		case recordIdle:
			idle = true
			waits.Input = content[8]&waitReads != 0
			p.countSpins(content[8]&waitSpins != 0)
			if next := binary.LittleEndian.Uint64(content); next != 0 {
				waits.Timed, waits.Due = true, time.Duration(next)-clockOrigin
			}
		}
	}
	p.buffer = p.buffer[:copy(p.buffer, b)]
	return waits, idle
}

// warn adds a warning to the report. The record consists of a key of refusals and a name, or of the word "unsupported",
// an error number and the feature that failed with it. Each key and each feature is reported once.
func (p *process) warn(record string) {
	what, name, _ := strings.Cut(record, " ")
	if what != "unsupported" {
		p.node.WarnOnce("native", what, fmt.Sprintf(refusals[what], name))
		return
	}
	number, feature, _ := strings.Cut(name, " ")
	errno, _ := strconv.Atoi(number)
	const format = "used %s, which the simulator does not support, so the call failed with %q"
	p.node.WarnOnce("native", feature, fmt.Sprintf(format, feature, syscall.Errno(errno)))
}

// refusals say what a program did and should not do in the simulator, with the name of the file.
var refusals = map[string]string{
	"file": "wrote to a file outside of its directory (%s), where it is visible to other nodes and later runs: use a relative path, $HOME or $TMPDIR",
	"exec": "started another program (%s), which the simulator cannot control, so this failed with \"permission denied\"",
}
