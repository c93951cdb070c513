package star

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"eddy/actor/node/wire"
	"eddy/gossip/internal/set"
	"eddy/internal/servicekit/route"
	"eddy/internal/test/transcript"
)

var testConfig = Config{
	Window: 400 * time.Millisecond, AckDelay: 1600 * time.Millisecond, Retry: 2100 * time.Millisecond,
	BatchBytes: 64 << 10,
}

// The test plays the coordinator of a new cluster whose hub is n0. This node's incarnation is 1.
//
//	start n0 n1     this node is n0, and the link's peer is n1
//	add 7           a client has added a value; a link to the hub is offered it
//	close           a window closes
//	probe           the router has doubts about the hub
//	receive {...}   a message from the peer
//	role none       the peer is no longer this node's hub or leaf; also role hub
//	panic           the link restarts
//	view            shows the link's view
func TestLinkTranscripts(t *testing.T) {
	transcript.Check(t, "testdata/link-*.txt", func(_ *testing.T, s *transcript.Script) func(transcript.Input) {
		var l *Link
		node := snapshot{timing: route.Timing{Timeout: route.MinTimeout, Round: 2 * time.Second}}
		var peer member
		env := transcript.NewEnv[Command, Report](s, func(c Command) { l.Handle(c) })

		return func(in transcript.Input) {
			switch in.Verb {
			case "start":
				l = NewLink(env, LinkConfig{
					Config: testConfig, self: in.Int(0), peer: in.Int(1), incarnation: 1, peerEmpty: true,
				}, 0)
				node.role = peerIsLeaf
				node.advert.Path = route.Path{0}
				if in.Int(0) != 0 {
					node.role = peerIsHub
					node.advert.Path = route.Path{0, int64(in.Int(0))}
				}
			case "add":
				self := int32(l.config.self)
				id := valueID{incarnation{self, 1}, int64(len(node.items) + 1)}
				node.items = append(node.items, item{id, []byte(in.Rest), self})
				if node.role == peerIsHub {
					l.Handle(update{node})
				}
			case "close":
				node.closes = s.Now() + testConfig.Window
				node.window = testConfig.Window
				l.Handle(flush{acks: true, snapshot: node})
			case "probe":
				node.checks++
				l.Handle(check{node})
			case "role":
				node.role = map[string]role{"none": peerIsNeither, "hub": peerIsHub}[in.Rest]
				l.Handle(update{node})
			case "panic":
				l = NewLink(env, l.config, 1)
				l.Handle(flush{acks: true, snapshot: node})
			case "receive":
				body := transcript.Decode[Body](in, in.Rest)
				peer.observe(s.Now(), body.Incarnation, len(node.items))
				peer.inbound.receive(&body)
				node.inbound = peer.inbound
				l.Handle(received{numbered{body: &body}, node})
			case "view":
				s.Printf("%s", l.View())
			default:
				in.Unknown()
			}
		}
	})
}

// The test plays the links of a node in a new cluster.
//
//	start n1 3          this node is n1 of 3
//	add 7               a client adds a value
//	receive n0 {...}    a message from n0
//	silent n0           the link to n0 reports that its peer is silent
func TestCoordinatorTranscripts(t *testing.T) {
	transcript.Check(t, "testdata/coordinator-*.txt", func(t *testing.T, s *transcript.Script) func(transcript.Input) {
		h := &scriptHost{Script: s}

		return func(in transcript.Input) {
			switch in.Verb {
			case "start":
				h.c = NewCoordinator(h, testConfig, route.Layout{Nodes: in.Int(1)}, in.Int(0), 1)
				const afterTopology = true
				h.c.Start(afterTopology)
			case "add":
				v, err := set.ValueOf(wire.Raw(in.Rest))
				if err != nil {
					t.Fatal(err)
				}
				h.c.Add(h.c.Own(v))
			case "receive":
				body := transcript.Decode[Body](in, in.Word(1))
				h.c.Receive(in.Int(0), &body)
			case "silent":
				h.c.Report(in.Int(0), peerSilent)
			default:
				in.Unknown()
			}
		}
	})
}

type scriptHost struct {
	*transcript.Script
	c *Coordinator
}

func (h *scriptHost) Learned(value []byte) { h.Printf("learn %s", value) }

func (h *scriptHost) SetTimer(t Timer, after time.Duration) {
	h.After(t, after, func() { h.c.Expire(t) })
}

func (h *scriptHost) SendToLink(peer int, command Command) {
	name := strings.TrimPrefix(fmt.Sprintf("%T", command), "star.")
	s := command.(interface{ state() snapshot }).state()
	h.Printf("link n%d: %s (history %d, hub n%d)", peer, name, len(s.items), s.advert.Parent)
}
