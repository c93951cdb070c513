package exchange

import (
	"testing"

	"eddy/kafka/internal/mailbox"
)

func TestMessageForALinkDoesNotFitTheBrokersMailbox(t *testing.T) {
	for _, command := range []linkCommand{batch{}, receivedFrame{}, timerRetransmit{}} {
		if _, fits := command.(mailbox.Message); fits {
			t.Errorf("%T can be sent to the broker, want a compile error", command)
		}
	}
}
