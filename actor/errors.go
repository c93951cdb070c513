package actor

import (
	"fmt"
	"strings"
	"time"

	"eddy/actor/internal/kernel"
	"eddy/internal/actorkit/goroutine"
)

var (
	// ErrTimeout means that no reply arrived before the deadline. The request may or may not have been handled. If
	// back-pressure has held up a [Call] until then, its error wraps ErrTimeout, and names the full mailbox.
	ErrTimeout = kernel.ErrTimeout
	// ErrStopped means that the actor terminated before it handled the message, or that its system is stopping. For a
	// request that was passed to [Reply.Keep], or made by [Call], it can also mean that there was no reply before the
	// termination.
	ErrStopped = kernel.ErrStopped
	// ErrAnswered means that the request already has a reply.
	ErrAnswered = kernel.ErrAnswered
	// ErrFull means that the message was rejected because the mailbox was full.
	ErrFull = kernel.ErrFull
)

// PanicError describes a panic in a handler. The panic causes a restart, and the request that was being handled fails
// with this error.
type PanicError struct {
	Path  string // path of the actor that panicked
	Value any    // the argument of panic
	Stack []byte // the goroutine's stack at the time of the panic
	Place string // source position of the panic, as FILE:LINE; empty if unknown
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

// HungError reports the actors that had not finished their work, or had not terminated, when a stop timeout expired.
type HungError struct {
	Paths  []string
	Within time.Duration // the stop timeout that expired

	limitOf string // path of the actor whose [StopWithin] has expired; empty for the timeout of [System.Stop]
}

func (e *HungError) Error() string {
	text := fmt.Sprintf("actor: still busy %v after being asked to stop: %s", e.Within, strings.Join(e.Paths, ", "))
	if e.limitOf != "" {
		text += fmt.Sprintf(" (the limit is the StopWithin of %s)", e.limitOf)
	}
	return text
}

// BlockedError describes a handler that has not returned; see [Simulator.Guard] and [WithWatchdog]. If Path is empty,
// it describes the service of a simulated node instead.
type BlockedError struct {
	Step            // the step that has not finished
	Contents string // the message being handled, as truncated JSON; empty if unknown
	State    string // goroutine state as shown in a traceback, such as "chan receive" or "running"
	Position string // FILE:LINE of the innermost call in the handler's own code; empty if it is not known
	Stack    string // stack frames of the handler and the functions that it called, one per line
}

func (e *BlockedError) Error() string {
	if e.Path == "" {
		return fmt.Sprintf("the service of %s has not returned (%s%s)", e.System, e.State, goroutine.At(e.Position))
	}

	message := strings.TrimSpace(e.Message + " " + e.Contents)
	return fmt.Sprintf("actor %s of %s has not returned from %s (%s%s)",
		e.Path, e.System, message, e.State, goroutine.At(e.Position))
}

func newBlockedError(b *kernel.Blocked) error {
	return &BlockedError{Step(b.Step), b.Contents, b.State, b.Position, b.Stack}
}

// systemOwner implements [kernel.Owner].
type systemOwner struct{ system *System }

func (systemOwner) PanicError(p *kernel.Panic) error { return (*PanicError)(p) }

func (systemOwner) BudgetError(path string, restarts int, window time.Duration, cause error) error {
	return &BudgetError{Path: path, Restarts: restarts, Window: window, Cause: cause}
}

func (systemOwner) HungError(paths []string, timeout time.Duration, limitOf string) error {
	return &HungError{Paths: paths, Within: timeout, limitOf: limitOf}
}
