//go:build !gc || !(amd64 || arm64 || wasm)

package goroutine

// Local holds one pointer for each goroutine. A goroutine that has set its pointer must set it to nil before it exits.
//
// On this architecture a [Key] is never used again, so entries must be deleted. The goroutines pass one map around.
type Local[T any] struct{ values chan map[Key]*T }

// NewLocal returns a Local in which the pointers of all goroutines are nil.
func NewLocal[T any]() Local[T] {
	l := Local[T]{make(chan map[Key]*T, 1)}
	l.values <- make(map[Key]*T)
	return l
}

// Get returns the pointer of the calling goroutine.
func (l Local[T]) Get() *T {
	key := Current()
	values := <-l.values
	p := values[key]
	l.values <- values
	return p
}

// Swap sets the pointer of the calling goroutine, and returns its previous value.
func (l Local[T]) Swap(p *T) (previous *T) {
	key := Current()
	values := <-l.values
	previous = values[key]
	if p == nil {
		delete(values, key)
	} else {
		values[key] = p
	}
	l.values <- values
	return previous
}
