package counter

import (
	"fmt"
	"testing"
	"time"

	"eddy/actor/node/nodetest"
)

func TestReadsBeyondWaitingMaxAreRejected(t *testing.T) {
	for name, config := range map[string]Config{"crdt": {}, "store": {Strategy: Store}} {
		for _, warm := range []bool{false, true} {
			if warm && name == "crdt" { // Its reads wait only during the handshake.
				continue
			}
			config.WaitingMax = 2
			l := newLab(t, PNCounter(config), "n0", "n1", "n2")
			if warm {
				l.expectReads("0")
			}

			l.Cut = func(string, string) bool { return true }
			var last int64
			for range 6 {
				last = l.read("n0")
			}
			l.Run(time.Millisecond)
			if got := l.describeReply(last); got != "error 11" {
				t.Errorf("%s, warm %v: the sixth read got %s, want error 11", name, warm, got)
			}
		}
	}
}

// The request table rejects most of the fetches of a read. Those shards must not be left out of the sum.
func TestFullRequestTableCausesNoPartialSum(t *testing.T) {
	l := &lab{nodetest.Empty(t, 1, PNCounter(Config{Strategy: Store})), t}
	l.Stores["seq-kv"] = nodetest.Store{}
	l.Options.Actors = []string{"rpc:mailbox=1,overflow=reject"}
	for i := range 8 {
		l.IDs = append(l.IDs, fmt.Sprint("n", i))
	}
	l.StartAll()

	for _, id := range l.IDs {
		l.expect("add_ok", l.add(id, 1))
	}
	l.expectReads("8")
}

func TestNodeRecoversFromAnOutageOfTheStoreAtItsStart(t *testing.T) {
	l := newLab(t, PNCounter(Config{Strategy: Store}), "n0", "n1")
	l.expect("add_ok", l.add("n0", 5))

	l.Cut = func(string, string) bool { return true }
	l.Restart("n0")
	l.read("n0")
	l.Run(3 * storeTimeout)

	l.Cut = nil
	l.Run(storeTimeout)
	l.expect("add_ok", l.add("n0", 1))
	l.expectReads("6")
}
