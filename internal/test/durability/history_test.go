//go:build check

package durability

import (
	"testing"
	"time"
)

// This seed once had a node reject its own journal; see the next test.
func TestKafkaAcceptsItsOwnJournalWithSmallLimits(t *testing.T) {
	r, built := kafkaRow(t, "leaderless", disk)
	trySmallLimits(t, r, built, 8470002)
}

// A client's write can become durable before the record that names its incarnation. The successor must count that write
// when it seals the incarnation, or a later start takes the journal for one with writes that were rolled back.
func TestKafkaAcceptsAJournalWhoseWriteOvertookItsHistory(t *testing.T) {
	r, built := kafkaRow(t, "leaderless", disk)
	c := newCluster(t, 1, r, built)
	b := &burst{cluster: c, load: loads[r.service]}
	c.Run(time.Second)
	b.send("n0")
	c.settle()

	// The second incarnation cannot write its history. Its only write reaches the disk before the retry, and no peer.
	c.Restart("n0")
	c.Run(time.Millisecond)
	c.Disks["n0"].Faults.Full = true
	c.Run(2 * time.Second)
	c.isolate("n0")
	c.Disks["n0"].Faults.Full = false
	b.send("n0")
	c.Run(20 * time.Millisecond)
	if !b.acknowledged(1) {
		t.Fatal("the second incarnation has not acknowledged its write")
	}

	// The third learns of the second from n1, and writes that. It seals when it reaches n2, but cannot write the seal.
	c.Restart("n0")
	c.isolate("n2")
	c.Run(time.Second)
	c.Disks["n0"].Faults.Full = true
	c.Cut = nil
	c.Run(10 * time.Second)

	c.Kill("n0")
	c.Disks["n0"].Faults.Full = false
	c.Start("n0")
	c.settle()
	b.verify("after the third restart")
}
