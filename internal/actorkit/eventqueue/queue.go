// Package eventqueue implements the queue of timed events that drives simulators and event loops.
//
// It uses functions instead of methods to reduce build time: the compiler instantiates the methods of a generic type
// again in every package that sees a struct with a field of that type.
package eventqueue

import (
	"slices"
	"time"
)

// Event is a value with the time at which it is due.
type Event[T any] struct {
	At    time.Duration
	Order uint64 // decides among events of the same time: the lowest comes first
	Value T
}

func before[T any](a, b *Event[T]) bool {
	if a.At != b.At {
		return a.At < b.At
	}
	return a.Order < b.Order
}

// Queue is a binary heap of events, the next one at index 0. It holds values, not pointers, because a simulator uses no
// structure more often.
type Queue[T any] []Event[T]

// Push adds an event.
func Push[T any](q *Queue[T], e Event[T]) {
	h := append(*q, e)
	hole := len(h) - 1
	for hole > 0 {
		parent := (hole - 1) / 2
		if !before(&e, &h[parent]) {
			break
		}
		h[hole] = h[parent]
		hole = parent
	}
	h[hole] = e
	*q = h
}

// Pop removes and returns the next event. The queue must not be empty.
func Pop[T any](q *Queue[T]) Event[T] {
	h := *q
	next := h[0]
	last := len(h) - 1
	moved := h[last]
	h[last] = Event[T]{} // lets the garbage collector free what it refers to
	h = h[:last]
	*q = h
	if last == 0 {
		return next
	}

	hole := 0
	for {
		child := 2*hole + 1
		if child >= last {
			break
		}
		if right := child + 1; right < last && before(&h[right], &h[child]) {
			child = right
		}
		if !before(&h[child], &moved) {
			break
		}
		h[hole] = h[child]
		hole = child
	}
	h[hole] = moved
	return next
}

// DeleteFunc removes the events for which del returns true.
func DeleteFunc[T any](q *Queue[T], del func(Event[T]) bool) {
	*q = slices.DeleteFunc(*q, del)
	slices.SortFunc(*q, func(a, b Event[T]) int { // a sorted slice is a heap
		if before(&a, &b) {
			return -1
		}
		return 1
	})
}
