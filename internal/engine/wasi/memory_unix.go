//go:build linux || darwin

package wasi

import (
	"context"
	"math"
	"math/bits"
	"os"
	"syscall"

	"github.com/tetratelabs/wazero/experimental"

	"eddy/internal/base/lazy"
)

// withMemory returns a context for instantiating one guest, whose memory is then outside Go's heap. In the heap, it
// would be copied as it grows, and collected late. The memory must not be used after release.
//
// The mapping has the largest size from the start, and the system provides only the pages that the guest touches. Where
// addresses are scarce, such mappings would starve Go's runtime, so the guest stays in the heap.
func withMemory(ctx context.Context) (_ context.Context, release func()) {
	if addressesAreScarce() {
		return ctx, func() {}
	}

	const flags = syscall.MAP_ANON | syscall.MAP_PRIVATE | syscall.MAP_NORESERVE
	space, err := syscall.Mmap(-1, 0, memoryBytesMax, syscall.PROT_READ|syscall.PROT_WRITE, flags)
	if err != nil {
		return ctx, func() {}
	}
	return experimental.WithMemoryAllocator(ctx, mapping(space)), func() { _ = syscall.Munmap(space) }
}

// addressesAreScarce reports whether the untouched pages of a mapping count towards a limit.
func addressesAreScarce() bool {
	for _, resource := range []int{syscall.RLIMIT_AS, syscall.RLIMIT_DATA} { // ulimit -v and ulimit -d
		var limit syscall.Rlimit
		if syscall.Getrlimit(resource, &limit) != nil || limit.Cur < math.MaxInt64 {
			return true
		}
	}
	return bits.UintSize < 64 || neverOvercommits()
}

var neverOvercommits = lazy.Of(func() bool {
	mode, _ := os.ReadFile("/proc/sys/vm/overcommit_memory") // Only Linux has this setting.
	return string(mode) == "2\n"
})

// mapping is the memory of one guest. Free does nothing, because wazero may omit that call if a module fails to start.
type mapping []byte

func (m mapping) Allocate(_, _ uint64) experimental.LinearMemory { return m }
func (m mapping) Reallocate(size uint64) []byte                  { return m[:size:size] }
func (m mapping) Free()                                          {}
