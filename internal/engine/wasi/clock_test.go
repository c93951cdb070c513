package wasi

import (
	"encoding/binary"
	"os"
	"path/filepath"
	"testing"
	"time"

	"eddy/internal/engine/guest"
	"eddy/testbench/engine/sim"
)

// clockReader returns a module that is not written in Go. It reads a clock twice, sleeps, reads it again, and writes the
// three readings to its standard error.
func clockReader(id byte, sleep time.Duration) string {
	// These are addresses. They are below 64, so that each one is a constant of one byte.
	const (
		readings     = 0
		vector       = 24
		count        = 32
		subscription = 40 // The event overwrites it.
	)
	memory := make([]byte, subscription+subscriptionBytes)
	memory[vector+4] = 3 * 8
	memory[subscription+16] = id
	binary.LittleEndian.PutUint64(memory[subscription+24:], uint64(sleep))

	const i32Const, i64Const, call, drop, end = 0x41, 0x42, 0x10, 0x1a, 0x0b
	const clockTimeGet, pollOneoff, fdWrite = 0, 1, 2
	body := []byte{
		0, // no local variables
		i32Const, id, i64Const, 0, i32Const, readings, call, clockTimeGet, drop,
		i32Const, id, i64Const, 0, i32Const, readings + 8, call, clockTimeGet, drop,
		i32Const, subscription, i32Const, subscription, i32Const, 1, i32Const, count, call, pollOneoff, drop,
		i32Const, id, i64Const, 0, i32Const, readings + 16, call, clockTimeGet, drop,
		i32Const, 2, i32Const, vector, i32Const, 1, i32Const, count, call, fdWrite, drop,
		end,
	}

	types := wasmVector("\x60\x00\x00", "\x60\x03\x7f\x7e\x7f\x01\x7f", "\x60\x04\x7f\x7f\x7f\x7f\x01\x7f")
	imports := wasmVector(
		wasmText(moduleName)+wasmText("clock_time_get")+"\x00\x01",
		wasmText(moduleName)+wasmText("poll_oneoff")+"\x00\x02",
		wasmText(moduleName)+wasmText("fd_write")+"\x00\x02",
	)
	return "\x00asm\x01\x00\x00\x00" +
		wasmSection(1, types) +
		wasmSection(sectionImport, imports) +
		wasmSection(3, wasmVector("\x00")) +
		wasmSection(5, wasmVector("\x00\x01")) +
		wasmSection(sectionExport, wasmVector(wasmText("_start")+"\x00\x03", wasmText("memory")+"\x02\x00")) +
		wasmSection(sectionCode, wasmVector(wasmText(string(body)))) +
		wasmSection(sectionData, wasmVector("\x00\x41\x00\x0b"+wasmText(string(memory))))
}

func TestReadingsOfAModuleIncreaseAndItsSleepIsNotShort(t *testing.T) {
	const sleep = 10 * time.Millisecond
	h, err := host()
	if err != nil {
		t.Fatal(err)
	}

	for _, id := range []byte{clockRealtime, clockMonotonic} {
		path := filepath.Join(t.TempDir(), "node.wasm")
		err := os.WriteFile(path, []byte(clockReader(id, sleep)), 0o600)
		if err != nil {
			t.Fatal(err)
		}
		p, err := h.Load(path)
		if err != nil {
			t.Fatal(err)
		}

		var log []byte
		o := options("echo")
		o.NodeCount = 1
		config := guest.Config{Log: func(_ string, text []byte) { log = append(log, text...) }}
		sim.Run(o, guest.NewCluster(o.Nodes(), []guest.Executable{p}, config).Config())

		var readings [3]time.Duration
		_, err = binary.Decode(log, binary.LittleEndian, &readings)
		if err != nil {
			t.Fatalf("clock %d: the log is %q: %v", id, log, err)
		}
		if readings[1] <= readings[0] {
			t.Errorf("clock %d: the reading %d follows %d", id, readings[1], readings[0])
		}
		if slept := readings[2] - readings[1]; slept < sleep {
			t.Errorf("clock %d: a sleep of %v takes %v", id, sleep, slept)
		}
	}
}
