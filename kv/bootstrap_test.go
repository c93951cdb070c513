package kv

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"eddy/internal/test/testscale"
)

// bootstraps holds the bootstrap state machines of a cluster, and the messages in flight between them.
type bootstraps struct {
	at    []*bootstrap
	next  uint64 // number of the most recent incarnation
	queue []posted
}

type posted struct {
	from int
	bootstrapMessage
}

func newBootstraps(size int) *bootstraps {
	b := &bootstraps{at: make([]*bootstrap, size)}
	for place := range size {
		b.restart(place)
	}
	return b
}

// restart replaces a node's state machine with a new incarnation that remembers nothing.
func (b *bootstraps) restart(place int) {
	b.next++
	members := make([]int, len(b.at))
	for i := range members {
		members[i] = i
	}
	b.at[place] = newBootstrap(members, len(members))
	b.at[place].self = raftID(place, b.next)
	b.at[place].start()
	b.collect(place)
}

func (b *bootstraps) collect(place int) {
	for _, m := range b.at[place].out {
		b.queue = append(b.queue, posted{place, m})
	}
	b.at[place].out = nil
}

// deliver delivers the message at index i. If keep is true, a copy stays in the queue.
func (b *bootstraps) deliver(i int, keep bool) {
	m := b.queue[i]
	if !keep {
		b.queue = slices.Delete(b.queue, i, i+1)
	}
	b.at[m.to].step(m.from, m.body)
	b.collect(m.to)
}

func (b *bootstraps) settle() {
	for range 200 {
		for len(b.queue) > 0 {
			b.deliver(0, false)
		}
		for place := range b.at {
			b.at[place].retry()
			b.collect(place)
		}
	}
}

func TestFirstStartAgreesOnEveryMember(t *testing.T) {
	b := newBootstraps(3)
	b.settle()
	for place, at := range b.at {
		if len(at.decided) != 3 || !slices.Contains(at.decided, at.self) {
			t.Errorf("node %d has decided on %v, want itself and two others", place, at.decided)
		}
	}
}

func TestKilledNodeFindsTheClusterItDoesNotBelongTo(t *testing.T) {
	for killed := range 3 {
		b := newBootstraps(3)
		b.settle()
		before := b.at[killed].decided
		b.restart(killed)
		b.settle()
		if at := b.at[killed]; !slices.Equal(at.decided, before) || slices.Contains(at.decided, at.self) {
			t.Errorf("node %d, killed, knows of %v, want %v without its new id", killed, at.decided, before)
		}
	}
}

// Message loss, duplication, reordering and kills of a minority of the nodes never produce two clusters.
func TestAtMostOneClusterBegins(t *testing.T) {
	clusters, seeds := 0, testscale.Seeds(300, 1000, 3000)
	for seed := range seeds {
		rng := rand.New(rand.NewPCG(seed, 0))
		size := 3 + rng.IntN(3)
		b := newBootstraps(size)
		killable, kills := rng.Perm(size)[:(size-1)/2], 0
		var decided []uint64
		for range 400 {
			switch n := rng.IntN(100); {
			case n < 2 && kills < 4:
				kills++
				b.restart(killable[rng.IntN(len(killable))])
			case n < 20:
				place := rng.IntN(size)
				b.at[place].retry()
				b.collect(place)
			case n < 25 && len(b.queue) > 0:
				i := rng.IntN(len(b.queue))
				b.queue = slices.Delete(b.queue, i, i+1)
			case len(b.queue) > 0:
				b.deliver(rng.IntN(len(b.queue)), n < 35)
			}
			for place, at := range b.at {
				switch {
				case at.decided == nil:
				case decided == nil:
					decided = at.decided
					clusters++
				case !slices.Equal(decided, at.decided):
					t.Fatalf("seed %d: node %d has decided on %x, another on %x", seed, place, at.decided, decided)
				}
			}
		}
	}
	if clusters < int(seeds)/3 {
		t.Errorf("only %d of %d runs began a cluster, want a third", clusters, seeds)
	}
}

func TestNodeKilledWithoutADiskRejoinsAndCountsAgain(t *testing.T) {
	c := newCluster(t, 1, 3, Config{SnapshotEvery: 10, SnapshotBehind: 2})
	for i := range 30 {
		c.must("n1", write(fmt.Sprint(i), "1"))
	}
	// Kill each node in turn, including the leader, so that none of the initial incarnations is left.
	for _, id := range c.IDs {
		c.Kill(id)
		c.Simulator.Run(time.Second)
		c.Start(id)
		c.Simulator.Run(3 * time.Second)
		if got := c.must(id, read("7")); string(got.Value) != "1" {
			t.Fatalf("%s reads %s after its kill, want 1", id, got.Value)
		}
	}
	c.Kill("n2") // the other two nodes form a majority, although both have rejoined after a kill
	c.Simulator.Run(time.Second)
	c.must("n1", write(`"last"`, "2"))
}

func TestClusterThatLostItsMajorityRefusesForGood(t *testing.T) {
	c := newCluster(t, 1, 3, Config{})
	c.must("n1", write("1", "1"))
	c.Simulator.Run(time.Second)
	c.Kill("n1")
	c.Kill("n2")
	c.Start("n1")
	c.Start("n2")
	c.Simulator.Run(10 * time.Second)
	for _, id := range c.IDs {
		if got := c.do(id, read("1")); got.Code != 11 {
			t.Errorf("%s answers %+v, want error 11", id, got)
		}
		if got := c.do(id, write("1", "2")); got.Code != 11 {
			t.Errorf("%s answers a write with %+v, want error 11", id, got)
		}
	}
}

func TestAcceptanceOfAnotherBallotDoesNotCount(t *testing.T) {
	b := newBootstraps(3)
	for b.at[0].proposed == nil {
		b.deliver(0, false)
	}
	proposer := b.at[0]
	other := proposer.ballot
	other.Round++
	for place := 1; place < 3; place++ {
		proposer.step(place, bootstrapBody{Kind: bootstrapAccepted, Ballot: other, ID: b.at[place].self})
		if proposer.acceptors[place] {
			t.Errorf("node %d counts as an acceptor", place)
		}
	}
}
