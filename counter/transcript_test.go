package counter

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/internal/servicekit/route"
	"eddy/internal/test/transcript"
)

type testRoster []string

func (r testRoster) IDs() []string { return r }

func (r testRoster) Place(id string) (int, bool) { return slices.Index(r, id), slices.Contains(r, id) }

type sendFunc func(neighbour int, command linkCommand)

// scriptHost is the host of a replica in a transcript.
type scriptHost struct {
	script *transcript.Script
	send   sendFunc
	r      *replica
}

func (h *scriptHost) sendToLink(peer int, command linkCommand) { h.send(peer, command) }
func (h *scriptHost) now() time.Duration                       { return h.script.Now() }

func (h *scriptHost) setTimer(t route.Timer, after time.Duration) {
	h.script.After(t, after, func() { h.r.expire(t) })
}

// playReplica returns the handler of these inputs for n0, the hub of the given nodes. Its incarnation is 1.
//
//	add 5               a client adds to the counter
//	greet, tick         the handshake starts, or an interval ends
//	receive n1 {...}    a message from n1
//	view                shows the replica's view
func playReplica(s *transcript.Script, nodes testRoster, send sendFunc) func(transcript.Input) {
	h := &scriptHost{script: s, send: send}
	r := newReplica(h, nodes, Config{Interval: time.Second}, owner{0, 1}, 1)
	h.r = r

	var own shard
	return func(in transcript.Input) {
		switch in.Verb {
		case "add":
			own = own.withDelta(int64(in.Int(0)))
			r.setOwn(own)
		case "greet":
			r.startHandshake()
		case "tick":
			r.tick()
		case "receive":
			body := transcript.Decode[stateBody](in, in.Word(1))
			if _, err := r.receive(in.Word(0), &body); err != nil {
				s.Printf("error: %v", err)
			}
		case "view":
			s.Printf("%s\ncaught up: %v", r.view(), r.caughtUp())
		default:
			in.Unknown()
		}
	}
}

func TestReplicaTranscripts(t *testing.T) {
	transcript.Check(t, "testdata/replica*.txt", func(_ *testing.T, s *transcript.Script) func(transcript.Input) {
		return playReplica(s, testRoster{"n0", "n1", "n2"}, func(neighbour int, command linkCommand) {
			var state snapshot
			text := strings.TrimPrefix(fmt.Sprintf("%T", command), "counter.")
			switch c := command.(type) {
			case handshake:
				state = c.state
			case batchDue:
				state = c.state
			case received:
				state = c.state
				text = fmt.Sprintf("%s, covering %+v", text, c.covered)
			}
			s.Printf("link n%d: %s (%d shards, change %d)", neighbour, text, len(state.shards), state.lastChange)
		})
	})
}

// A replica produces the link's commands, and the transcript shows what the link sends. The interval is one second.
func TestLinkTranscripts(t *testing.T) {
	transcript.Check(t, "testdata/link*.txt", func(_ *testing.T, s *transcript.Script) func(transcript.Input) {
		nodes := testRoster{"n0", "n1"}
		var l *crdtLink
		env := transcript.NewEnv[linkCommand, peerSilent](s, func(c linkCommand) { l.Handle(c) })
		env.FormatReport = func(peerSilent) string { return "peer is silent" }
		l = newCRDTLink(env, linkConfig{ids: nodes, incarnation: 1, interval: time.Second, messageBytes: 1 << 20})
		return playReplica(s, nodes, func(_ int, command linkCommand) { l.Handle(command) })
	})
}
