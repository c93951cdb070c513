package kafka

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"eddy/internal/peer/link"
	"eddy/internal/test/transcript"
)

// The test acts as the broker of a node whose incarnation is 1. The window is 100 ms.
//
//	batch 0 5 a b    a batch with its number of losses, the clock, and items
//	greet            a batch that requests the peer's clock
//	receive {...}    a frame from the peer
func TestLinkTranscripts(t *testing.T) {
	transcript.Check(t, "testdata/link*.txt", func(_ *testing.T, s *transcript.Script) func(transcript.Input) {
		var l *peerLink
		env := transcript.NewEnv[linkCommand, linkReport](s, func(c linkCommand) { l.Handle(c) })
		env.FormatReport = func(r linkReport) string {
			return fmt.Sprintf("items %s, lost %v, settled %d, stalled %v", r.Items, r.Lost, r.settled, r.stalled)
		}
		l = newPeerLink(env, 1, 0, maxBatchBytes, 100*ms, 600*ms)
		return func(in transcript.Input) {
			switch in.Verb {
			case "batch":
				b := batch{first: l.taken, gen: generation{losses: in.Int(0)}, clock: int64(in.Int(1))}
				for _, word := range strings.Fields(in.Rest)[2:] {
					b.items = append(b.items, markedItem{data: fmt.Appendf(nil, "%q", word)})
				}
				l.Handle(b)
			case "greet":
				l.Handle(batch{first: l.taken, greet: true})
			case "receive":
				l.Handle(receivedFrame{frame: transcript.Decode[link.Frame](in, in.Rest)})
			default:
				in.Unknown()
			}
		}
	})
}

// The test acts as the links and the logs of n0, one of three nodes with the strategy leaderless.
//
//	greet                  the handshake starts
//	frame n1 7             a frame from n1 with its clock; "lost" as a third word if the link reports a loss
//	item n1 {...}          an item from n1
//	append k, commit k 3   a client appends to the key k, or commits an offset
//	absent n2              n2 has stopped replying
//	tick                   the window ends
//	backlog 5000           the peers have this many unacknowledged items
//	view                   shows whether offsets may be assigned, and how far polls may read
func TestReplicationTranscripts(t *testing.T) {
	transcript.Check(t, "testdata/replication*.txt", func(_ *testing.T, s *transcript.Script) func(transcript.Input) {
		links, o, all := &scriptLinks{Script: s}, newOffsets(false), make(logs)
		a := leaderlessAssigner{offsets: o, nodes: 3}
		r := newReplication(Config{Strategy: Leaderless}, links, "n0", []string{"n1", "n2"}, o, a)
		insert := func(key string, offset int64) {
			all.getOrCreate(key).put(memoryEntry(offset, []byte("0")))
			o.extend(key, offset)
		}
		transfer := func(peer int) {
			for next, ok := r.nextPart(peer); ok; next, ok = r.nextPart(peer) {
				r.sendPart(peer, next, 0, all.getOrCreate(next.key).read(next.from, math.MaxInt64, budget{2, maxPartBytes}))
			}
		}
		return func(in transcript.Input) {
			switch in.Verb {
			case "greet":
				r.startHandshake()
			case "frame":
				r.receiveHeader(in.Int(0)-1, int64(in.Int(1)), true, strings.HasSuffix(in.Rest, " lost"))
				r.finishFrame()
				transfer(in.Int(0) - 1)
			case "item":
				it := transcript.Decode[item](in, in.Word(1))
				if it.Type == itemEntry {
					insert(it.Key, it.Offset)
				}
				r.receive(in.Int(0)-1, &it)
				r.finishFrame()
				transfer(in.Int(0) - 1)
			case "append":
				offset := a.assign(in.Rest)
				insert(in.Rest, offset)
				r.publish(in.Rest, offset, []byte("0"))
			case "commit":
				o.committed[in.Word(0)] = int64(in.Int(1))
				r.publishCommit(in.Word(0))
			case "absent":
				r.markAbsent(r.progress[in.Int(0)-1])
			case "tick":
				r.endWindow()
			case "backlog":
				links.unacked = in.Int(0)
			case "view":
				s.Printf("ready %v, polls read up to %d", r.mayAssign(), a.pollBound("", r))
			default:
				in.Unknown()
			}
		}
	})
}

type scriptLinks struct {
	*transcript.Script
	unacked int
}

func (l *scriptLinks) push(to int, item []byte, mark int64) {
	l.Printf("link n%d: %s, mark %d", to+1, item, mark)
}
func (l *scriptLinks) greet(to int)       { l.Printf("link n%d: greet", to+1) }
func (l *scriptLinks) flushSoon()         {}
func (l *scriptLinks) backlog(int) budget { return budget{count: l.unacked} }
