package wasi

import (
	"bytes"
	"testing"
)

func TestJumpForwardIsDirect(t *testing.T) {
	function := func(forward byte, check ...byte) []byte {
		return join([]byte{0, // no local variables
			opLoop, blockEmpty, opBlock, blockEmpty, opBlock, blockEmpty, opBlock, blockEmpty,
			opLocalGet, 0, opBranchTable, 2, 0, 1, 2, opEnd,
			opI32Const, 2, opLocalSet, 0, opBranch, forward, opEnd, // from block 0 to block 2
			opI32Const, 0, opLocalSet, 0}, check, []byte{opBranch, 1, opEnd, // from block 1 to block 0
			opEnd, opEnd})
	}
	check := []byte{0x01} // a nop
	got := meterBody(nil, function(2), check)
	if want := function(1, check...); !bytes.Equal(got, want) {
		t.Errorf("got\n%x, want\n%x", got, want)
	}
}
