package kafka

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"eddy/internal/nodekit/crashmodel"
	"eddy/internal/nodekit/handover"
)

// stop stops a node in an orderly way, and checks its last line and the virtual time that it takes.
func (n *network) stop(id, want string, limit time.Duration) {
	n.t.Helper()
	began := n.Simulator.Elapsed()
	exited := false
	n.Nodes[id].Stop(func() { exited = true })
	n.Simulator.RunWhile(func() bool { return !exited })
	delete(n.Nodes, id)

	lines := n.warnings.FilterMessage("the node stopped").All()
	text := lines[len(lines)-1].ContextMap()["text"].(string)
	if !strings.Contains(text, want) {
		n.t.Errorf("%s stopped with %q, want %q", id, text, want)
	}
	if took := n.Simulator.Elapsed() - began; took > limit {
		n.t.Errorf("%s stopped after %v, want at most %v", id, took, limit)
	}
}

func TestStopUnderLoadLosesNothing(t *testing.T) {
	for _, config := range []Config{
		{Strategy: Leaderless}, {Window: 2 * time.Second}, {Acks: AcksAll}, {Strategy: Owner}, {Strategy: CAS},
		{Strategy: Fallback}, withDisk(Leaderless), withDisk(Owner),
	} {
		t.Run(fmt.Sprint(config.Strategy, config.Acks, config.Journal.Dir, " ", config.Window), func(t *testing.T) {
			n := newNetwork(t, 1, 3, config)
			n.Run(20 * time.Second)

			var want []string
			rejected := map[string]bool{}
			for i := range 300 {
				n.Simulator.At(n.Simulator.Elapsed()+time.Duration(i)*3*ms, func() {
					id := n.IDs[i%3]
					if n.Nodes[id] == nil {
						return
					}
					key := testKeys[i%len(testKeys)]
					value := fmt.Sprint(i)
					n.callAsync(id, sendFields(key, value), func(r reply) {
						rejected[value] = r.Code == unavailable
						if r.Type == "send_ok" {
							want = append(want, fmt.Sprintf("%s/%d:%s", key, r.Offset, value))
						}
					})
				})
			}

			n.Run(150 * ms)
			n.call("n2", commitFields("a", 7))
			n.stop("n2", "Nothing remains", 500*ms)
			n.Run(6 * time.Second)

			n.Disks["n2"].Replace(crashmodel.New())
			n.Start("n2")
			n.Run(10 * time.Second)

			n.expectEverywhere(want)
			for _, e := range n.contents("n2") {
				if _, value, _ := strings.Cut(e, ":"); rejected[value] {
					t.Errorf("%s is in the log, want it absent because its send was rejected", e)
				}
			}
			if got := n.call("n2", listFields).Offsets["a"]; got != 7 {
				t.Errorf("committed offset = %d, want 7", got)
			}
		})
	}
}

func TestStopNeedsOnlyOnePeer(t *testing.T) {
	withJournals(t, "3 nodes", 3, func(n *network) {
		want := n.sendToAllKeys("n2", "1")
		n.Kill("n1")
		n.call("n2", commitFields("a", 6))
		n.call("n2", commitFields("a", 7))
		n.stop("n2", "Nothing remains", 600*ms)

		n.Start("n1")
		n.expectEverywhere(want)
		if got := n.call("n1", listFields).Offsets["a"]; got != 7 {
			n.t.Errorf("committed offset = %d, want 7", got)
		}
	})
}

// A node soon gives up on a peer that is stopping too, but that must not apply to the peer's next incarnation.
func TestStopWaitsForAPeerThatHasStoppedAndReturned(t *testing.T) {
	n := newNetwork(t, 1, 2, Config{Strategy: Leaderless})
	want := n.sendToAllKeys("n1", "1")
	n.stop("n1", "Nothing remains", time.Second)
	n.Start("n1")
	n.Run(5 * time.Second)

	n.isolate("n0")
	want = append(want, n.sendToAllKeys("n0", "2")...)
	n.Simulator.At(n.Simulator.Elapsed()+handover.JointStopTimeout+200*ms, func() { n.Cut = nil })
	n.stop("n0", "Nothing remains", 5*time.Second)
	n.Start("n0")
	n.expectEverywhere(want)
}

func TestStopReportsWhatRemains(t *testing.T) {
	n := newNetwork(t, 1, 3, withDisk(Leaderless))
	n.sendToAllKeys("n2", "1")
	n.isolate("n2")
	n.send("n2", "a", "2")
	n.call("n2", commitFields("a", 7))
	n.stop("n2", "confirmed the data of 8 keys", time.Minute)

	n.Start("n2")
	n.Run(ms)
	n.stop("n2", "confirmed the data of 8 keys", time.Minute)

	n.Cut = nil
	n.Start("n2")
	n.Run(ms)
	n.stop("n2", "Nothing remains", time.Second)

	other := n.startOtherCluster()
	n.restore("n2", other["n2"])
	n.Run(ms)
	n.stop("n2", "confirmed the data of 8 keys", time.Second)

	n = newNetwork(t, 1, 1, Config{Strategy: Local})
	n.send("n0", "a", "1")
	n.stop("n0", "confirmed the data of 1 key", 100*ms)
}

func TestStopEndsWhileTheStoreIsUnreachable(t *testing.T) {
	for _, strategy := range []Strategy{CAS, Fallback} {
		n := newNetwork(t, 1, 3, Config{Strategy: strategy})
		n.sendToAllKeys("n2", "1")
		n.isolate("lin-kv")
		for _, fields := range []string{sendFields("a", "2"), pollFields("b", 0), commitFields("c", 1), listFields} {
			n.Ask("n2", fields)
		}
		n.Run(ms)
		n.stop("n2", "Nothing remains", 5*time.Second)
	}
}
