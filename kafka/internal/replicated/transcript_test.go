package replicated

import (
	"math"
	"strings"
	"testing"

	"eddy/internal/nodekit/limits"
	"eddy/internal/test/transcript"
	"eddy/kafka/internal/msglog"
)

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
		const durable, clockKnown = false, true
		links := &scriptLinks{Script: s}
		o := newOffsets(durable)
		all := make(logs)
		a := leaderlessAssigner{offsets: o, nodes: 3}
		r := newReplication(Config{Strategy: Leaderless}, links, "n0", []string{"n1", "n2"}, o, a)

		insert := func(key string, offset int64) {
			all.getOrCreate(key).Put(msglog.MemoryEntry(offset, []byte("0")))
			o.extend(key, offset)
		}
		transfer := func(peer int) {
			for next, ok := r.nextPart(peer); ok; next, ok = r.nextPart(peer) {
				budget := msglog.Budget{Count: 2, Bytes: limits.KafkaPartBytes.Get()}
				entries := all.getOrCreate(next.key).Read(next.from, math.MaxInt64, budget)
				r.sendPart(peer, next, 0, entries)
			}
		}

		return func(in transcript.Input) {
			switch in.Verb {
			case "greet":
				r.startHandshake()
			case "frame":
				r.receiveHeader(in.Int(0)-1, int64(in.Int(1)), clockKnown, strings.HasSuffix(in.Rest, " lost"))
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

func (l *scriptLinks) Push(to int, item []byte, mark int64) {
	l.Printf("link n%d: %s, mark %d", to+1, item, mark)
}
func (l *scriptLinks) ScheduleHandshake(to int)       { l.Printf("link n%d: greet", to+1) }
func (l *scriptLinks) Pushed(int) int64               { return 0 }
func (l *scriptLinks) FlushSoon()                     {}
func (l *scriptLinks) Backlog(int) (items, bytes int) { return l.unacked, 0 }
