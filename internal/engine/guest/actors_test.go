package guest

import (
	"encoding/binary"
	"testing"

	"eddy/internal/actorkit/hosted"
	"eddy/testbench/engine/sim"
)

// countingBench counts the bytes that a node has logged. The embedded interface stands for its unused methods.
type countingBench struct {
	sim.Bench
	logged int
}

func (b *countingBench) Logged(bytes int) { b.logged += bytes }

func TestStampsDoNotCountAsWork(t *testing.T) {
	bench := new(countingBench)
	g := &Guest{cluster: new(Cluster), bench: bench}

	g.Report(binary.AppendVarint([]byte{byte(hosted.KindStamp)}, 100))
	g.Complain(make([]byte, 30)) // Another goroutine writes first.
	g.Complain(make([]byte, 100+20))
	g.Complain(make([]byte, 5))
	if bench.logged != 55 {
		t.Errorf("%d bytes count as work, want 55", bench.logged)
	}
}
