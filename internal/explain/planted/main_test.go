//go:build check

package planted

import (
	"runtime/debug"
	"testing"
)

// TestMain makes garbage collections rarer. The runs allocate much but keep little, so the heap stays small.
func TestMain(m *testing.M) {
	debug.SetGCPercent(600)
	m.Run()
}
