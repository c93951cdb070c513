package kv

import (
	"errors"
	"strings"
	"testing"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/actor/node"
	"eddy/internal/services/kv/internal/kvstore"
)

func TestInvalidDataIsDescribedByItsError(t *testing.T) {
	if got := Describe([]byte("x\x00")); !strings.Contains(got, "unknown record part kind") {
		t.Errorf("an invalid record is described as %q", got)
	}
	if _, err := kvstore.Restore([]byte(`{"sessions":1}`)); err == nil || !strings.Contains(err.Error(), "cannot decode the sessions") {
		t.Errorf("a snapshot with invalid sessions gives %v", err)
	}
}

func TestRefusalKeepsTheCodeOfItsError(t *testing.T) {
	for err, want := range map[error]int{
		node.Errorf(maelstrom.NotSupported, "why"): maelstrom.NotSupported,
		errors.New("why"):                          maelstrom.MalformedRequest,
	} {
		if got := kvstore.Rejected(err); !got.Failed || got.Code != want || got.Text != "why" {
			t.Errorf("%v: got %+v, want error %d", err, got, want)
		}
	}
}
