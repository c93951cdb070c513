package raft

import (
	"fmt"
	"strings"
	"testing"

	"eddy/internal/servicekit/stateful"
)

func TestInvalidSnapshotIsRejected(t *testing.T) {
	m := newMachine(Config{})
	m.logOf("k").append([]byte("1"))
	valid := m.Snapshot()
	invalid := []byte{stateful.Mark, 'x'}

	for want, blocks := range map[string]stateful.Blocks{
		"the header of a log": {invalid},
		"expected an offset":  {valid[0], invalid},
	} {
		if err := newMachine(Config{}).Restore(blocks); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestUnknownCommandStopsTheReplica(t *testing.T) {
	defer func() {
		if got := fmt.Sprint(recover()); !strings.Contains(got, `unknown command "erase"`) {
			t.Errorf("got the panic %s, want one about the unknown command", got)
		}
	}()
	newMachine(Config{}).Execute(nil, []byte("erase {}"))
}

func TestInvalidConfigStopsTheStart(t *testing.T) {
	if err := Service(Config{Refresh: -1})(nil); err == nil || !strings.Contains(err.Error(), "efresh") {
		t.Errorf("got %v, want an error about Refresh", err)
	}
}
