package sim

import (
	"bytes"
	"fmt"
	"hash/crc32"
	"time"

	"eddy/actor/node"
	"eddy/testbench"
	"eddy/testbench/cluster/nemesis"
	"eddy/testbench/cluster/network"
)

// host connects the conductor to the process of one node, reports when the process ends, and carries out the faults of
// the nemesis.
type host struct {
	run     *Session
	id      string
	process Process
	ended   bool
	ahead   time.Duration // of its clock, kept through restarts

	disturbed bool   // the node has been killed or paused
	written   uint64 // a checksum of the output, except that of a current process that computes its own
}

var (
	_ nemesis.ProcessKillable = (*host)(nil)
	_ testbench.Pausable      = (*host)(nil)
	_ testbench.Skewable      = (*host)(nil)
	_ testbench.DiskFaulty    = (*host)(nil)
)

func (n *host) begin() {
	n.noteActors()
	n.ended, n.written = false, n.digest()
	n.process = n.run.config.Start(n.run.simulator, n.id, func(line []byte) {
		n.run.printed += int64(len(line))
		if !n.run.config.Actors {
			n.written = fold(n.written, uint64(crc32.ChecksumIEEE(line)))
		}
		n.run.conductor.FromNode(n.id, line)
	})
	if p, ok := n.process.(sharing); ok && n.run.conductor.SharesLists() > 0 {
		p.ShareLists(n.run.conductor.SharesLists(), func(l node.Line) {
			n.run.printed += int64(len(l.Data) - len("\n") + len(l.List))
			n.run.conductor.FromNodeSharing(n.id, bytes.TrimSuffix(l.Data, []byte("\n")), l.List)
		})
	}
	if attached, ok := n.process.(Attached); ok {
		attached.Attach(n)
	}
	if n.ahead != 0 {
		n.process.SetClock(n.ahead)
	}
}

// noteActors adds the actors of the node's current process to those that the run has had.
func (n *host) noteActors() {
	if p, ok := n.process.(*node.Simulated); ok {
		paths, rejected := p.Overridden()
		n.run.seen.Paths, n.run.seen.Rejected = append(n.run.seen.Paths, paths...), append(n.run.seen.Rejected, rejected...)
	}
}

// digest returns a checksum of what all incarnations of the node have written.
func (n *host) digest() uint64 {
	if p, ok := n.process.(*node.Simulated); ok && n.run.config.Actors {
		return fold(n.written, p.Digest())
	}
	return n.written
}

// sharing is a process that can hand over the elements of its lists without copying them.
type sharing interface {
	ShareLists(bytesMin int, out func(node.Line))
}

// parsing is a process that can read messages without parsing whole lines.
type parsing interface{ FeedMessage(node.Parsed) }

// Deliver gives the process a message, as a line unless the process takes it parsed.
func (n *host) Deliver(m *network.Message, _ time.Duration) {
	if n.ended {
		return
	}
	if err := n.process.Err(); err != nil {
		n.ended = true
		n.run.conductor.Exited(n.id, fmt.Sprintf("error: %v", err), nil)
		return
	}
	if p, ok := n.process.(parsing); ok {
		p.FeedMessage(parsed{*m})
		return
	}
	n.process.Feed(parsed{*m}.Line())
}

// parsed is a message as a [node.Parsed].
type parsed struct{ network.Message }

func (p parsed) Parts() (src, dest string, body []byte) { return p.Src, p.Dest, p.Body }
func (p parsed) Line() []byte                           { return bytes.TrimSuffix(network.Line(&p.Message), []byte("\n")) }

// disk returns the node's disk, or nil if it has none.
func (n *host) disk() Disk {
	if n.run.config.Disk == nil {
		return nil
	}
	return n.run.config.Disk(n.id)
}

// Kill ends the process, and reports unsynced writes.
func (n *host) Kill() {
	n.disturbed = true
	disk := n.disk()
	if d, knows := disk.(interface{ Unsynced() bool }); knows && n.run.config.Unsynced != nil && d.Unsynced() {
		n.run.config.Unsynced(n.run.simulator.Elapsed(), n.id)
	}
	n.process.Kill()
	if disk != nil {
		disk.Killed(n.run.simulator.Rand())
		n.notePowerCut()
	}
}

// KillProcess ends the process. Its disk keeps what was written.
func (n *host) KillProcess() {
	n.disturbed = true
	if process, knows := n.process.(interface{ KillProcess() }); knows {
		process.KillProcess()
	} else {
		n.process.Kill()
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

// BreakDisk makes the disk fail, if there is one that can.
func (n *host) BreakDisk(harm string, slowdown int) bool {
	d, can := n.disk().(testbench.DiskFaulty)
	return can && d.BreakDisk(harm, slowdown)
}

// RepairDisk is called after [host.BreakDisk] has returned true.
func (n *host) RepairDisk() (restart bool) { return n.disk().(testbench.DiskFaulty).RepairDisk() }

func (n *host) close() {
	if attached, ok := n.process.(Attached); ok {
		attached.Close()
	}
}

// The process reports about itself with the methods of [Bench].

func (n *host) Exited(status string, lastStderr []string) {
	n.ended = true
	n.run.conductor.Exited(n.id, status, lastStderr)
}

func (n *host) Warn(kind, what, expected string) { n.run.conductor.Warn(n.id, kind, what, expected) }

func (n *host) LineTooLong(start []byte, limit int) { n.run.conductor.LineTooLong(n.id, start, limit) }

// Spun accounts for a loop of the node that the engine had to interrupt.
func (n *host) Spun() { n.run.conductor.Spun(n.id) }

// Carry carries a packet of the nodes' own connections.
func (n *host) Carry(src, dest string, shown []byte, after time.Duration, arrive func()) time.Duration {
	return n.run.conductor.Carry(src, dest, shown, after, arrive)
}
