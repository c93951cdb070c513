package raftlog

import (
	"testing"

	"eddy/internal/servicekit/stateful"
)

func TestSnapshotWithoutItsBlocksIsAnError(t *testing.T) {
	if err := new(Blocks).install([]byte{stateful.Mark, 1}); err == nil {
		t.Error("a snapshot was installed without its blocks")
	}
}
