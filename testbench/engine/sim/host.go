package sim

import (
	"bytes"
	"fmt"
	"hash/crc32"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/internal/cluster/machine"
	"eddy/internal/cluster/nemesis"
	"eddy/internal/cluster/network"
	"eddy/internal/logformat/logtimes"
	"eddy/internal/nodekit/crashmodel"
	"eddy/internal/nodekit/nodestate"
	"eddy/testbench"
)

// host connects the runner to the process of one node. It reports when the process exits, and applies the
// nemesis's faults to it.
type host struct {
	run     *Session
	id      string
	process Process       // nil until the node has started
	start   machine.Start // zero with exact timing
	ended   bool
	ahead   time.Duration      // clock skew, which persists across restarts
	backups []*crashmodel.Disk // copies of the node's files, latest first
	reports reports

	disturbed bool   // the node has been killed or paused
	written   uint64 // checksum of the node's output, excluding a current process that computes its own
	logBytes  int64  // the size of the logs of all its processes
}

var (
	_ nemesis.ProcessKillable = (*host)(nil)
	_ nemesis.Restorable      = (*host)(nil)
	_ testbench.Pausable      = (*host)(nil)
	_ testbench.Skewable      = (*host)(nil)
	_ testbench.DiskFaulty    = (*host)(nil)
)

// begin starts a new process of the node, and connects it to the run.
func (n *host) begin() {
	n.noteActors()
	n.ended = false
	n.written = n.digest()

	n.process = n.run.config.Start(n.run.simulator, n.id, func(line []byte) {
		n.run.printed += int64(len(line))
		if !n.run.config.Actors {
			n.written = fold(n.written, uint64(crc32.ChecksumIEEE(line)))
		}
		n.run.config.logs.countMessage(n.id)
		n.run.runner.FromNode(n.id, line)
	})
	if p, ok := n.process.(sharing); ok && n.run.runner.SharesLists() > 0 {
		p.ShareLists(n.run.runner.SharesLists(), func(l node.Line) {
			n.run.printed += int64(len(l.Data) - len("\n") + len(l.List))
			n.run.config.logs.countMessage(n.id)
			n.run.runner.FromNodeSharing(n.id, bytes.TrimSuffix(l.Data, []byte("\n")), l.List)
		})
	}

	if p, ok := n.process.(*node.Simulated); ok {
		observers := nodestate.ObserversOf(p)
		observers.Event = func(r *actor.Record) {
			n.run.actorEvents.Add(n.id, n.run.Now(), r)
			n.run.planOvertime(r)
		}
		observers.Logged = func() { n.run.logged = true }
		observers.Fatal = func(line string) { n.Exited("exit status 1", []string{line}) }
	}

	if attached, ok := n.process.(Attached); ok {
		n.reports = newReports(n.run.config.overrides)
		attached.Attach(n)
	}
	if n.ahead != 0 {
		n.process.SetClock(n.ahead)
	}
}

// noteActors adds the actors of the node's current process to the set of actors seen in the run.
func (n *host) noteActors() {
	n.reports.addTo(&n.run.seen)
	if p, ok := n.process.(*node.Simulated); ok {
		paths, rejected := p.Overridden()
		n.run.seen.AddDefaults(p.Defaults())
		n.run.seen.Groups = append(n.run.seen.Groups, nodestate.ObserversOf(p).Effects.Groups()...)
		n.run.seen.Paths = append(n.run.seen.Paths, paths...)
		n.run.seen.Rejected = append(n.run.seen.Rejected, rejected...)
	}
}

// digest returns a checksum of the output of all incarnations of the node.
func (n *host) digest() uint64 {
	if p, ok := n.process.(*node.Simulated); ok && n.run.config.Actors {
		return fold(n.written, p.Digest())
	}
	return n.written
}

// sharing is implemented by processes that can pass the elements of a list without copying them.
type sharing interface {
	ShareLists(bytesMin int, out func(node.Line))
}

// parsing is implemented by processes that accept already parsed messages instead of lines.
type parsing interface{ FeedMessage(node.Parsed) }

// Deliver passes a message to the process, as soon as that can read it.
func (n *host) Deliver(m *network.Message, _ time.Duration) {
	n.run.config.logs.countMessage(n.id)
	if until, held := n.heldUntil(m); held {
		kept := *m // The network may reuse m.
		n.run.simulator.At(until, func() { n.feed(&kept) })
		return
	}
	n.feed(m)
}

// feed passes a message to the process: in parsed form if the process supports that, and otherwise as a line.
func (n *host) feed(m *network.Message) {
	n.checkErr()
	if n.ended {
		return
	}

	if p, ok := n.process.(parsing); ok {
		p.FeedMessage(parsed{*m})
		return
	}
	n.process.Feed(parsed{*m}.Line())
}

// parsed adapts a message to the [node.Parsed] interface.
type parsed struct{ network.Message }

func (p parsed) Parts() (src, dest string, body []byte) { return p.Src, p.Dest, p.Body }

func (p parsed) Line() []byte {
	return bytes.TrimSuffix(network.Line(&p.Message), []byte("\n"))
}

// LastStderr returns the last lines of a program's standard error, or those that a node in this process has logged.
func (n *host) LastStderr() []string {
	if program, ok := n.process.(interface{ LastStderr() []string }); ok {
		return program.LastStderr()
	}
	return n.run.config.logs.lastLines(n.id)
}

// disk returns the node's disk, or nil if it has none.
func (n *host) disk() Disk {
	if n.run.config.Disk == nil {
		return nil
	}
	return n.run.config.Disk(n.id)
}

// Kill simulates a power cut: it terminates the process and reports any unsynced writes, which may be lost.
func (n *host) Kill() {
	n.disturbed = true
	disk := n.disk()
	if d, ok := disk.(interface{ Unsynced() bool }); ok && n.run.config.Unsynced != nil && d.Unsynced() {
		n.run.config.Unsynced(n.run.simulator.Elapsed(), n.id)
	}

	n.process.Kill()
	if disk != nil {
		disk.Killed(n.run.simulator.Rand())
		n.notePowerCut()
	}
}

// KillProcess terminates only the process. Its disk keeps everything that was written.
func (n *host) KillProcess() {
	n.disturbed = true
	if process, ok := n.process.(interface{ KillProcess() }); ok {
		process.KillProcess()
	} else {
		n.process.Kill()
	}
}

// Stop begins an orderly stop. A process that has none exits immediately, like a program without a signal handler.
func (n *host) Stop(exited func()) {
	n.disturbed = true
	if process, orderly := n.process.(interface{ Stop(exited func()) }); orderly {
		process.Stop(func() { n.run.simulator.At(n.run.simulator.Elapsed(), exited) })
	} else {
		exited()
	}
}

func (n *host) Pause() {
	n.disturbed = true
	n.process.Pause()
}

func (n *host) Resume() { n.process.Resume() }

func (n *host) Start(started func(error)) {
	n.begin()
	started(nil)
}

func (n *host) SetClock(ahead time.Duration) {
	n.ahead = ahead
	n.run.skews++
	n.process.SetClock(ahead)
}

// BreakDisk injects a disk fault if the node has a disk that supports it, and reports whether it did so.
func (n *host) BreakDisk(fault string, slowdown int) bool {
	d, ok := n.disk().(testbench.DiskFaulty)
	return ok && d.BreakDisk(fault, slowdown)
}

// RepairDisk ends the disk fault. It must be called only after [host.BreakDisk] has returned true.
func (n *host) RepairDisk() (restart bool) { return n.disk().(testbench.DiskFaulty).RepairDisk() }

func (n *host) close() {
	if attached, ok := n.process.(Attached); ok {
		attached.Close()
	}
}

// The following methods implement [Bench], through which the process reports its own events.

func (n *host) Exited(status string, lastStderr []string) {
	n.ended = true
	n.run.runner.Exited(n.id, status, lastStderr)
}

func (n *host) Warn(kind, what, expected string) { n.run.runner.Warn(n.id, kind, what, expected) }

func (n *host) LineTooLong(start []byte, limit int) {
	n.Limited(fmt.Sprintf("%d MiB for a line of output", limit>>20),
		fmt.Sprintf("; the line begins with %.100s", start),
		"Check that each message ends with a newline.")
}

// Limited stops the run because the node has reached a limit of the simulator.
func (n *host) Limited(limit, detail, advice string) {
	n.run.runner.Limited(n.id, limit, detail, advice)
}

// Lost fails the run because the engine cannot run the node.
func (n *host) Lost(err error) { n.run.runner.Lost(n.id, err) }

// MaxWork returns the factor for the limits on the node's work.
func (n *host) MaxWork() int { return n.run.maxWork }

// TimedOut reports whether a client's request has timed out since the node last replied to one.
func (n *host) TimedOut() bool { return n.run.runner.TimedOut(n.id) }

// ClientWaits reports whether any client is waiting for a reply.
func (n *host) ClientWaits() bool { return n.run.runner.ClientWaits() }

// RoundTrip returns how long jitter may make a round trip that would otherwise take no time.
func (n *host) RoundTrip() time.Duration { return n.run.roundTrip }

// Polled notes that the node's next step is delayed, because the node seems to poll.
func (n *host) Polled(delay time.Duration) { n.run.runner.Delayed(n.id, delay, true) }

// Spun accounts for a loop of the node that the engine had to interrupt.
func (n *host) Spun() { n.run.runner.Spun(n.id) }

// Computed accounts for statements that the node has executed, one of them at the given source position.
func (n *host) Computed(position string, statements int) {
	n.run.attendDue = true
	n.run.runner.Computed(n.id, position, statements)
}

// Logs notes that a program is about to write to its log. It has printed messages that have not been sent yet, and its
// clock may be ahead of the simulator's.
func (n *host) Logs(unsent int, ahead time.Duration) {
	if logs := n.run.config.logs; logs != nil {
		logs.next = logtimes.Written{Rank: unsent, Ahead: ahead}
	}
}

// Carry sends a packet of a socket connection between two nodes through the simulated network.
func (n *host) Carry(src, dest string, shown []byte, after time.Duration, arrive func()) time.Duration {
	logs := n.run.config.logs
	if logs == nil {
		return n.run.runner.Carry(src, dest, shown, after, arrive)
	}

	logs.countMessage(src)
	return n.run.runner.Carry(src, dest, shown, after, func() {
		logs.countMessage(dest)
		arrive()
	})
}
