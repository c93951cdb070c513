package analysis

// marks holds a value for each key or version number within one transaction. Starting the next transaction clears all
// values in constant time, so a transaction with a million operations does not slow down the others.
type marks[T any] struct {
	round int32
	slots []mark[T]
}

type mark[T any] struct {
	round int32
	value T
}

func newMarks[T any](numbers int) *marks[T] {
	return &marks[T]{slots: make([]mark[T], numbers)}
}

func (m *marks[T]) next() { m.round++ }

// of returns a pointer to the value for a number. The value starts out as zero.
func (m *marks[T]) of(number int32) *T {
	slot := &m.slots[number]
	if slot.round != m.round {
		*slot = mark[T]{round: m.round}
	}
	return &slot.value
}
