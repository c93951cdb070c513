package wasi

import (
	"fmt"
	"os"
	"syscall"
	"testing"
	"time"

	"eddy/testbench/engine/sim"
)

// addressBytes returns the size of the process's address space.
func addressBytes(t *testing.T) int64 {
	var pages int64
	text, _ := os.ReadFile("/proc/self/statm")
	if _, err := fmt.Sscan(string(text), &pages); err != nil {
		t.Fatal(err)
	}
	return pages * int64(os.Getpagesize())
}

// expectMappings checks how many guests have a mapping during a run, and that none has afterwards.
func expectMappings(t *testing.T, p *Program, nodes, want int, args ...string) {
	t.Helper()
	o := options("echo")
	o.NodeCount, o.Rate = nodes, 100
	run(o, p, args...) // This compiles the program, and grows the heap.
	before := addressBytes(t)
	mappings := func() int { return int((addressBytes(t) - before + memoryBytesMax/8) / memoryBytesMax) }
	session, err := sim.Begin(o, config(o, p, args...))
	if err != nil {
		t.Fatal(err)
	}
	session.To(2 * time.Second)
	during := mappings()
	session.Close()
	if after := mappings(); during != want || after != 0 {
		t.Errorf("%v: %d mappings during the run and %d after it, want %d and 0", args, during, after, want)
	}
}

func TestMemoryIsMappedUntilAGuestExitsOrIsKilled(t *testing.T) {
	if addressesAreScarce() {
		t.Skip("guests stay in the heap on this machine")
	}
	expectMappings(t, program(t, "echo"), 3, 3)
	expectMappings(t, program(t, "rogue"), 1, 0, "-do", "exit")
	expectMappings(t, program(t, "rogue"), 1, 0, "-do", "panic")
}

func TestGuestsReserveNoAddressesUnderALimit(t *testing.T) {
	p := program(t, "echo")
	var was syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_AS, &was); err != nil {
		t.Fatal(err)
	}
	if err := syscall.Setrlimit(syscall.RLIMIT_AS, &syscall.Rlimit{Cur: min(was.Cur, 1<<50), Max: was.Max}); err != nil {
		t.Fatal(err)
	}
	defer func() { _ = syscall.Setrlimit(syscall.RLIMIT_AS, &was) }()
	expectMappings(t, p, 3, 0)
}

func TestGoGuestNeedsMegabytes(t *testing.T) {
	if size := program(t, "echo").MemoryBytesMin(); size < 3<<19 || size > 4<<20 {
		t.Errorf("got %d bytes", size)
	}
}
