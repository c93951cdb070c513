package points

import (
	"os"
	"path/filepath"
	"testing"
)

// TestHabitsOfGoroutines in package programs checks the offset for the installed Go.
func TestWritingOffsetFollowsTheSourceOfTheRuntime(t *testing.T) {
	for fields, want := range map[string]int{
		"used uint64; seed uintptr; dir unsafe.Pointer; n int; depth, shift uint8; writing uint8": 34,
		"small bool; dir *table; n uint32; writing uint8; later other":                            20,
		"used uint64; first other; writing uint8":                                                 0,
		"used uint64; first atomic.Pointer; writing uint8":                                        0,
		"used uint64; writing uint32":                                                             0,
		"used uint64; flags uint8":                                                                0,
	} {
		dir := t.TempDir()
		text := "package maps\n\ntype table struct{ n int; writing uint8 }\n\ntype Map struct{ " + fields + " }\n"
		if err := os.WriteFile(filepath.Join(dir, "map.go"), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}

		if got := writingOffset([]goPackage{{ImportPath: "internal/runtime/maps", Dir: dir}}); got != want {
			t.Errorf("%s: got the offset %d, want %d", fields, got, want)
		}
	}
}
