package recheck

import (
	"strings"
	"testing"
	"time"

	"eddy/internal/cluster/network"
	"eddy/internal/stored/jepsenstore"
	"eddy/testbench"
	"eddy/trace"
	"eddy/workload/history"
)

// deliveries passes messages to a measurement of lateness, for a run with a latency of 100 ms.
type deliveries struct {
	out  testbench.Outcome
	late *lateness
}

func newDeliveries() *deliveries {
	d := &deliveries{out: testbench.Outcome{Options: options("broadcast")}}
	d.out.Options.LatencyMs = 100
	d.late = newLateness(&d.out.Options)
	return d
}

func (d *deliveries) add(at time.Duration, kind trace.MessageKind, m network.Message) {
	d.late.add(&jepsenstore.Event{At: at, Kind: kind, Message: m})
}

func (d *deliveries) warning() string {
	d.late.warn(&d.out)
	return strings.Join(d.out.Meta.Warnings, " ")
}

func TestHeadOfLineWaitIsNotLateness(t *testing.T) {
	const ms = time.Millisecond
	for late, warns := range map[time.Duration]bool{ms: false, 80 * ms: true} {
		d := newDeliveries()
		for i := range int64(20) {
			at := time.Duration(i) * time.Second
			peer := network.Message{ID: 2 * i, Src: "n1", Dest: "n0"}
			request := network.Message{ID: 2*i + 1, Src: "c1", Dest: "n0", Body: []byte(`{"type":"x"}`)}
			d.add(at, trace.MessageSent, peer)
			d.add(at+5*ms, trace.MessageSent, request)
			d.add(at+100*ms, trace.MessageReceived, peer)
			d.add(at+100*ms+late, trace.MessageReceived, request)

			duplicate := network.Message{ID: 100 + i, Src: "n0", Dest: "c1"} // It waits for the next request.
			d.add(at+200*ms, trace.MessageSent, duplicate)
			d.add(at+900*ms, trace.MessageReceived, duplicate)
		}
		if warning := d.warning(); strings.Contains(warning, "too busy") != warns {
			t.Errorf("%v late: warning %q", late, warning)
		}
	}
}

func TestLateDeliveriesCauseAWarning(t *testing.T) {
	for late, warns := range map[time.Duration]bool{2 * time.Millisecond: false, 80 * time.Millisecond: true} {
		d := newDeliveries()
		for id := range int64(20) {
			sent := time.Duration(id) * time.Second
			gossip := network.Message{ID: id, Src: "n0", Dest: "n1"}
			d.add(sent, trace.MessageSent, gossip)
			d.add(sent+100*time.Millisecond+late, trace.MessageReceived, gossip)
		}
		if warning := d.warning(); strings.Contains(warning, "too busy") != warns {
			t.Errorf("%v late: warning %q", late, warning)
		}
	}
}

func TestMoreClientsAreAdvisedOnlyIfTheRepliesArrive(t *testing.T) {
	const advice = "increase --concurrency"
	request := history.Op{Type: history.Invoke, F: "echo"}

	slow := history.History{request, {Type: history.OK, F: "echo", Time: 4 * time.Second}}
	if got := reasonForLowRate(slow, 1); !strings.Contains(got, advice) {
		t.Errorf("after a slow reply, the reason is %q, want it to contain %q", got, advice)
	}

	timedOut := history.History{request, {Type: history.Info, F: "echo", Time: 5 * time.Second, Error: []byte(`"net-timeout"`)}}
	const want = "The clients mostly waited for 1 request that timed out."
	if got := reasonForLowRate(timedOut, 1); got != want {
		t.Errorf("after a timeout, the reason is %q, want %q", got, want)
	}
}
