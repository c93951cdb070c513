package actor

import (
	"errors"
	"fmt"
	"runtime/debug"
	"strings"
	"time"

	"eddy/internal/actorkit/panicsite"
)

var (
	// ErrTimeout means that no reply arrived before the deadline. The request may or may not have been handled.
	ErrTimeout = errors.New("actor: no reply before the deadline")
	// ErrStopped means that the actor terminated before it handled the message. For a request that was passed to
	// [Reply.Keep], or made by [Call] while the system stops, it means that there was no reply before the termination.
	ErrStopped = errors.New("actor: the actor has stopped")
	// ErrAnswered means that the request already has a reply.
	ErrAnswered = errors.New("actor: the request already has a reply")
	// ErrFull means that the message was rejected because the mailbox was full.
	ErrFull = errors.New("actor: the mailbox is full")
)

// PanicError describes a panic in a handler. The panic causes a restart, and the request that was being handled fails
// with this error.
type PanicError struct {
	Path  string // path of the actor that panicked
	Value any    // the argument of panic
	Stack []byte // the goroutine's stack at the time of the panic
	Place string // source position of the panic, as FILE:LINE; empty if unknown
}

// newPanicError describes the panic that is being recovered. It must be called, directly or indirectly, by a deferred
// function. value is nil if the goroutine is exiting instead.
func newPanicError(path string, value any) *PanicError {
	if value == nil {
		value = goexit
	}
	return &PanicError{Path: path, Value: value, Stack: debug.Stack(), Place: strings.TrimPrefix(panicsite.Here(), " at ")}
}

func (e *PanicError) Error() string { return fmt.Sprintf("actor %s panicked: %v", e.Path, e.Value) }

// Unwrap returns the value of the panic, if it is an error.
func (e *PanicError) Unwrap() error {
	err, _ := e.Value.(error)
	return err
}

// BudgetError is the error with which a supervisor fails when one of its children exceeds its restart limit; see
// [Restarts].
type BudgetError struct {
	Path     string        // path of the child
	Restarts int           // number of restarts allowed within Window
	Window   time.Duration // length of the sliding window in which restarts are counted
	Cause    error         // the last failure
}

func (e *BudgetError) Error() string {
	return fmt.Sprintf("actor %s failed more than %d times in %v: %v", e.Path, e.Restarts, e.Window, e.Cause)
}

func (e *BudgetError) Unwrap() error { return e.Cause }

// HungError reports the actors that failed to terminate before the stop timeout expired.
type HungError struct {
	Paths  []string
	Within time.Duration // the stop timeout that expired
}

func (e *HungError) Error() string {
	return fmt.Sprintf("actor: still busy %v after being asked to stop: %s", e.Within, strings.Join(e.Paths, ", "))
}
