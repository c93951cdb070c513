//go:build gc && (amd64 || arm64 || wasm)

package goroutine

// Local holds one pointer for each goroutine. A goroutine that has set its pointer must set it to nil before it exits,
// because a later goroutine may get the same [Key].
//
// It is a hash trie that only grows. An entry is published by closing a channel, so a lookup takes no lock and never
// waits. Go reuses the descriptors of goroutines, so there are no more entries than goroutines have existed at one
// time.
type Local[T any] struct{ roots *[1 << rootBits]entry[T] }

const rootBits = 3

// entry is a node of the trie. It belongs to the first goroutine that claims it, and to those that later get that
// goroutine's Key.
type entry[T any] struct {
	claimed  chan struct{} // holds a token once a goroutine has begun to fill the entry
	filled   chan struct{} // closed when key and children are set; they never change afterwards
	key      Key
	children *[2]entry[T]
	value    *T // used only by the goroutine that has the key
}

// NewLocal returns a Local in which the pointers of all goroutines are nil.
func NewLocal[T any]() Local[T] {
	l := Local[T]{new([1 << rootBits]entry[T])}
	initEntries(l.roots[:])
	return l
}

func initEntries[T any](all []entry[T]) {
	for i := range all {
		all[i].claimed = make(chan struct{}, 1)
		all[i].filled = make(chan struct{})
	}
}

// Get returns the pointer of the calling goroutine.
//
// The runtime orders the exit of a goroutine before the reuse of its descriptor. The race detector does not know that,
// so it must not see the accesses to value.
//
//go:norace
func (l Local[T]) Get() *T {
	if e := l.find(lookUpOnly); e != nil {
		return e.value
	}
	return nil
}

// Swap sets the pointer of the calling goroutine, and returns its previous value.
//
//go:norace
func (l Local[T]) Swap(p *T) (previous *T) {
	e := l.find(addIfMissing)
	previous = e.value
	e.value = p
	return previous
}

// The arguments of [Local.find].
const (
	lookUpOnly   = false
	addIfMissing = true
)

// find returns the entry of the calling goroutine. If there is none, it adds one or returns nil.
func (l Local[T]) find(add bool) *entry[T] {
	key := Current()
	hash := uint64(key) * 0x9e3779b97f4a7c15 // The factor is odd, so different keys have different hashes.
	e := &l.roots[hash>>(64-rootBits)]
	hash <<= rootBits

	for {
		select {
		case <-e.filled:
		default:
			if !add {
				return nil
			}
			e.fill(key)
		}
		if e.key == key {
			return e
		}

		e = &e.children[hash>>63]
		hash <<= 1
	}
}

// fill gives the entry to key, or waits until another goroutine has filled it.
func (e *entry[T]) fill(key Key) {
	select {
	case e.claimed <- struct{}{}:
		e.key = key
		e.children = new([2]entry[T])
		initEntries(e.children[:])
		close(e.filled)
	default:
		<-e.filled
	}
}
