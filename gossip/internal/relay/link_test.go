package relay

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/node/wire"
	"eddy/gossip/internal/set"
	"eddy/internal/nodekit/limits"
	"eddy/internal/servicekit/link"
	"eddy/internal/servicekit/sketch"
	"eddy/internal/test/transcript"
)

// firstStart is the argument of [NewLink] for a link that has not been restarted.
const firstStart = false

// The test plays the store of a node whose incarnation is 1. The links of nodes add comparesBase to theirs.
//
//	start batch cumulative   the strategy and the kind of acknowledgement; "disk" as a third word adds a journal
//	add 7                    a client has added a value
//	greet                    the node may have restarted
//	tick                     the interval ends
//	receive {...}            a message from the peer
//	summary 3 7 9            the reply to query 3, from a peer that has the values 7 and 9
//	view                     shows the link's view
func TestLinkTranscripts(t *testing.T) {
	transcript.Check(t, "testdata/link-*.txt", func(t *testing.T, s *transcript.Script) func(transcript.Input) {
		var l *Link
		var values set.Set
		learn := func(origin int32, texts ...wire.Raw) {
			for _, text := range texts {
				v, _ := set.ValueOf(text)
				values.Learn(v, set.Origin{Link: origin})
			}
		}

		return func(in transcript.Input) {
			switch in.Verb {
			case "start":
				config := &Config{
					Ack: Ack(in.Word(1)), Retry: time.Second, RetryMax: 2 * time.Second, BatchBytes: 64 << 10,
					MessageBytes: 1 << 20, Role: Role{Neighbour: true},
				}
				if in.Word(0) == "batch" {
					config.Rules.Batches = true
					config.Role.Interval = 250 * time.Millisecond
				}
				if config.Ack == AckCumulative {
					config.AckDelay = max(3*config.Role.Interval, 250*time.Millisecond)
					config.Retry += config.AckDelay
					config.RetryMax = config.Retry
				}
				if strings.HasSuffix(in.Rest, " disk") {
					config.Durable = true
				}

				env := transcript.NewEnv[Command, Report](s, func(c Command) { l.Handle(c) })
				l = NewLink(env, config, 1-comparesBase, firstStart)
			case "add":
				learn(set.FromClient, wire.Raw(in.Rest))
				l.Handle(Offer{values.Log})
			case "greet":
				l.Handle(Handshake{values.Log})
			case "tick":
				l.Handle(BatchDue{values.Log})
			case "receive":
				if l.config.Ack == AckCumulative {
					frame := transcript.Decode[link.Frame](in, in.Rest)
					learn(0, frame.Items...)
					l.Handle(ReceivedFrame{values.Log, frame})
				} else {
					body := transcript.Decode[Body](in, in.Rest)
					learn(0, body.Values...)
					l.Handle(ReceivedBatch{values.Log, body.ID, body.Acked, body.SenderID(), len(body.Values) == 0})
				}
			case "summary":
				var keys Keys
				for _, value := range strings.Fields(in.Rest)[1:] {
					keys = append(keys, sketch.Key([]byte(value)))
				}
				q := Query{ID: int64(in.Int(0)), Count: values.Len(), Cells: initialCells}
				l.Handle(ReceivedSummary{values.Log, Keys{}.Extend(values.Log), keys.Summarize(q, len(keys))})
			case "view":
				s.Printf("%s", l.View())
			default:
				in.Unknown()
			}
		}
	})
}

// quietEnv is an environment in which time stands still and messages are lost.
type quietEnv struct{ Env }

func (quietEnv) Now() time.Duration                               { return 0 }
func (quietEnv) Send(string, wire.Appender)                       {}
func (quietEnv) SetTimer(Command, time.Duration)                  {}
func (quietEnv) SetJitteredTimer(Command, time.Duration, float64) {}
func (quietEnv) StopTimer(Command)                                {}
func (quietEnv) Trace(actor.RecordKind, actor.Fact)               {}
func (quietEnv) Log() *zap.Logger                                 { return zap.NewNop() }

func TestLinkHoldsBoundedBytesForAnAbsentPeer(t *testing.T) {
	const size = 100_000
	var values set.Set
	for i := range 2 * limits.CumulativeBytes.Get() / size {
		v, _ := set.ValueOf(fmt.Appendf(nil, `"%0*d"`, size, i))
		values.Learn(v, set.Origin{Link: set.FromClient})
	}

	for ack, limit := range map[Ack]int{AckEach: limits.EachBytes.Get(), AckCumulative: limits.CumulativeBytes.Get()} {
		config := &Config{
			Ack: ack, Retry: time.Second, RetryMax: time.Second, BatchBytes: 1, Role: Role{Neighbour: true},
		}
		l := NewLink(quietEnv{}, config, 1, firstStart)
		l.Handle(Offer{values.Log})
		l.Handle(Offer{values.Log})
		held := l.selected
		if held != limit/size+1 {
			t.Errorf("--ack %s: the link holds %d values of %d bytes, want about %d bytes", ack, held, size, limit)
		}

		if ack == AckEach {
			l.Handle(ReceivedBatch{Log: values.Log, Acked: comparesBase + 2})
		} else {
			l.Handle(ReceivedFrame{values.Log, link.Frame{From: 9, Epoch: 1, To: comparesBase + 1, Of: 1, Ack: 1}})
		}
		if l.selected != held+1 {
			t.Errorf("--ack %s: one acknowledgement has made space for %d values, want 1", ack, l.selected-held)
		}
	}
}
