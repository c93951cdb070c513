//go:build eddywasi

package hosted

import (
	"math/rand/v2"
	"unsafe"

	"eddy/internal/actorkit/goroutine"
)

// generators has the layout of the fields chacha8 and cheaprand in the runtime's descriptor of a thread. They determine
// the results of package rand, the order of maps and the choices of select statements.
type generators struct {
	buffer                [32]uint64
	seed                  [4]uint64
	next, filled, counter uint32
	cheap                 uint64
}

// random points to the generators of the program's only thread.
var random = findGenerators()

// findGenerators searches the descriptor of the thread for a buffer that yields the next random number. If a version of
// Go has another layout, it returns a variable that nothing else uses, and tracing may then change a run.
func findGenerators() *generators {
	const (
		threadOffset = 48 // of the field m in the descriptor of a goroutine
		threadBytes  = 4096
	)
	key := goroutine.Current()
	thread := *(*unsafe.Pointer)(unsafe.Add(*(*unsafe.Pointer)(unsafe.Pointer(&key)), threadOffset))
	drawn := rand.Uint64()
	for offset := 0; offset < threadBytes; offset += 8 {
		g := (*generators)(unsafe.Add(thread, offset))
		if g.next > 0 && g.next <= g.filled && int(g.filled) <= len(g.buffer) && g.buffer[g.next-1] == drawn {
			return g
		}
	}
	return new(generators)
}

var seeds = rand.NewPCG(rand.Uint64(), rand.Uint64())

// Reseed leaves the buffer empty, so that the runtime fills it from the new seed when it is next used.
func Reseed() {
	*random = generators{seed: [4]uint64{seeds.Uint64(), seeds.Uint64()}, cheap: seeds.Uint64()}
}
