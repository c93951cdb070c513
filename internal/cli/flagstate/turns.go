package flagstate

// turns admits any number of goroutines that have the same key, or a single one that has the zero key. Turns follow the
// order of arrival, so that a long sweep cannot starve another.
type turns struct {
	key     key // the key of the current turn
	holders int
	waiting []waiter
}

type waiter struct {
	key      key
	admitted chan struct{}
}

// queue holds the turns while no goroutine uses them.
var queue = owned(&turns{})

// owned returns a channel from which one goroutine at a time can borrow the value.
func owned[T any](value *T) chan *T {
	c := make(chan *T, 1)
	c <- value
	return c
}

// enter waits for a turn of the given key. The caller must call leave afterwards.
func enter(k key) {
	w := waiter{k, make(chan struct{})}
	t := <-queue
	if len(t.waiting) == 0 && t.accepts(k) {
		t.admit(w)
	} else {
		t.waiting = append(t.waiting, w)
	}
	queue <- t

	<-w.admitted
}

// leave gives up the caller's share of the current turn. The last holder starts the next turn.
func leave() {
	t := <-queue
	defer func() { queue <- t }()

	t.holders--
	if t.holders > 0 {
		return
	}

	waiting := t.waiting
	t.waiting = nil
	for _, w := range waiting {
		if t.accepts(w.key) {
			t.admit(w)
		} else {
			t.waiting = append(t.waiting, w)
		}
	}
}

func (t *turns) accepts(k key) bool {
	sharesTurn := k == t.key && k != key{}
	return t.holders == 0 || sharesTurn
}

func (t *turns) admit(w waiter) {
	t.key = w.key
	t.holders++
	close(w.admitted)
}
