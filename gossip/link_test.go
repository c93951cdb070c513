package gossip

import (
	"strings"
	"testing"

	"eddy/actor/node/wire"
	"eddy/gossip/set"
	"eddy/internal/peer/link"
	"eddy/internal/test/transcript"
)

// The test plays the store of a node whose incarnation is 1.
//
//	start batch cumulative   the strategy and the kind of acknowledgement; "disk" as a third word adds a journal
//	add 7                    a client has added a value
//	tick                     the interval ends
//	receive {...}            a message from the peer
//	view                     shows the link's view
func TestLinkTranscripts(t *testing.T) {
	transcript.Check(t, "testdata/link-*.txt", func(t *testing.T, s *transcript.Script) func(transcript.Input) {
		var l *relayLink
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
				c, err := Config{Dissemination: Dissemination(in.Word(0)), Ack: Ack(in.Word(1))}.withDefaults()
				if err != nil {
					t.Fatal(err)
				}
				config := &linkConfig{Config: c, role: linkRole{neighbour: true, interval: c.Interval}}
				if strings.HasSuffix(in.Rest, " disk") {
					config.diskID = 2
				}
				env := transcript.NewEnv[linkCommand, linkReport](s, func(c linkCommand) { l.Handle(c) })
				l = newRelayLink(env, config, 1, false)
			case "add":
				learn(set.FromClient, wire.Raw(in.Rest))
				l.Handle(offer{values.Log})
			case "tick":
				l.Handle(batchDue{values.Log})
			case "receive":
				if l.config.Ack == AckCumulative {
					frame := transcript.Decode[link.Frame](in, in.Rest)
					learn(0, frame.Items...)
					l.Handle(receivedFrame{values.Log, frame})
				} else {
					body := transcript.Decode[gossipBody](in, in.Rest)
					learn(0, body.Values...)
					l.Handle(receivedBatch{values.Log, body.ID, body.Acked})
				}
			case "view":
				s.Printf("%s", l.View())
			default:
				in.Unknown()
			}
		}
	})
}
