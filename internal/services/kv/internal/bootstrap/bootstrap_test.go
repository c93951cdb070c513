package bootstrap

import (
	"math/rand/v2"
	"slices"
	"testing"

	"eddy/internal/services/kv/internal/raftid"
	"eddy/internal/test/testscale"
)

// bootstraps holds the bootstrap state machines of a cluster, and the messages in flight between them.
type bootstraps struct {
	at    []*Machine
	next  uint64 // number of the most recent incarnation
	queue []posted
}

type posted struct {
	from int
	Message
}

func newBootstraps(size int) *bootstraps {
	b := &bootstraps{at: make([]*Machine, size)}
	for nodeIndex := range size {
		b.restart(nodeIndex)
	}
	return b
}

// restart replaces a node's state machine with a new incarnation that remembers nothing.
func (b *bootstraps) restart(nodeIndex int) {
	b.next++
	members := make([]int, len(b.at))
	for i := range members {
		members[i] = i
	}
	b.at[nodeIndex] = New(members, len(members))
	b.at[nodeIndex].Self = raftid.New(nodeIndex, b.next)
	b.at[nodeIndex].start()
	b.collect(nodeIndex)
}

func (b *bootstraps) collect(nodeIndex int) {
	for _, m := range b.at[nodeIndex].Out {
		b.queue = append(b.queue, posted{nodeIndex, m})
	}
	b.at[nodeIndex].Out = nil
}

// deliver delivers the message at index i. If keep is true, a copy stays in the queue.
func (b *bootstraps) deliver(i int, keep bool) {
	m := b.queue[i]
	if !keep {
		b.queue = slices.Delete(b.queue, i, i+1)
	}
	b.at[m.To].Step(m.from, m.Body)
	b.collect(m.To)
}

func (b *bootstraps) settle() {
	for range 200 {
		for len(b.queue) > 0 {
			b.deliver(0, false)
		}
		for nodeIndex := range b.at {
			b.at[nodeIndex].retry()
			b.collect(nodeIndex)
		}
	}
}

func TestFirstStartAgreesOnEveryMember(t *testing.T) {
	b := newBootstraps(3)
	b.settle()
	for nodeIndex, at := range b.at {
		if len(at.Decided) != 3 || !slices.Contains(at.Decided, at.Self) {
			t.Errorf("node %d has decided on %v, want itself and two others", nodeIndex, at.Decided)
		}
	}
}

func TestKilledNodeFindsTheClusterItDoesNotBelongTo(t *testing.T) {
	for killed := range 3 {
		b := newBootstraps(3)
		b.settle()
		before := b.at[killed].Decided
		b.restart(killed)
		b.settle()
		if at := b.at[killed]; !slices.Equal(at.Decided, before) || slices.Contains(at.Decided, at.Self) {
			t.Errorf("node %d, killed, knows of %v, want %v without its new id", killed, at.Decided, before)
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
				nodeIndex := rng.IntN(size)
				b.at[nodeIndex].retry()
				b.collect(nodeIndex)
			case n < 25 && len(b.queue) > 0:
				i := rng.IntN(len(b.queue))
				b.queue = slices.Delete(b.queue, i, i+1)
			case len(b.queue) > 0:
				b.deliver(rng.IntN(len(b.queue)), n < 35)
			}
			for nodeIndex, at := range b.at {
				switch {
				case at.Decided == nil:
				case decided == nil:
					decided = at.Decided
					clusters++
				case !slices.Equal(decided, at.Decided):
					t.Fatalf("seed %d: node %d has decided on %x, another on %x", seed, nodeIndex, at.Decided, decided)
				}
			}
		}
	}
	if clusters < int(seeds)/3 {
		t.Errorf("only %d of %d runs began a cluster, want a third", clusters, seeds)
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
	for nodeIndex := 1; nodeIndex < 3; nodeIndex++ {
		proposer.Step(nodeIndex, Body{Kind: kindAccepted, Ballot: other, ID: b.at[nodeIndex].Self})
		if proposer.acceptors[nodeIndex] {
			t.Errorf("node %d counts as an acceptor", nodeIndex)
		}
	}
}
