//go:build faketime

// This file replaces vgetrandom_linux.go, so that random numbers that would come from the operating system are
// derived from the program's seed.

package runtime

import _ "unsafe" // for go:linkname

//go:linkname vgetrandom
func vgetrandom(p []byte, _ uint32) (ret int, supported bool) {
	for i := 0; i < len(p); i += 8 {
		for j, x := i, rand(); j < min(i+8, len(p)); j, x = j+1, x>>8 {
			p[j] = byte(x)
		}
	}
	return len(p), true
}

// hostUnseededDraw returns a number less than n without affecting later random numbers. It is for choices that the
// program cannot observe, and whose number depends on how the program was built.
//
//go:nosplit
func hostUnseededDraw(n uint32) uint32 { return uint32(cputicks()) % n }

func vgetrandomDestroy(*m) {}

func vgetrandomInit() {}
