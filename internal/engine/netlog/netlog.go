// Package netlog prints the messages of a run while it is in progress.
package netlog

import (
	"bytes"
	"time"

	"eddy/internal/cluster/network"
	"eddy/testbench"
	"eddy/workload/report"
)

// Wrap returns a recorder that also calls show with one line for each message that the options ask to log.
func Wrap(to testbench.Recorder, o *testbench.Options, show func(line string)) testbench.Recorder {
	if !o.LogNetSend && !o.LogNetRecv {
		return to
	}
	return netLog{Recorder: to, send: o.LogNetSend, recv: o.LogNetRecv, show: show}
}

type netLog struct {
	testbench.Recorder
	send, recv bool
	show       func(line string)
}

func (n netLog) Sent(at time.Duration, m *network.Message) {
	n.Recorder.Sent(at, m)
	if n.send {
		n.show("send " + lineOf(m))
	}
}

func (n netLog) Received(at time.Duration, m *network.Message) {
	n.Recorder.Received(at, m)
	if n.recv {
		n.show("recv " + lineOf(m))
	}
}

func lineOf(m *network.Message) string {
	return report.Printable(string(bytes.TrimSuffix(network.Line(m), []byte("\n"))))
}
