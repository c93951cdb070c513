package exchange

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"eddy/internal/nodekit/limits"
	"eddy/internal/servicekit/link"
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
		l = newPeerLink(env, 1, 0, limits.KafkaBatchBytes.Get(), 100*time.Millisecond, 600*time.Millisecond)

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
