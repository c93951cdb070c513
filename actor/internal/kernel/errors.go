package kernel

import (
	"errors"
	"runtime/debug"
	"strings"

	"eddy/internal/base/panicsite"
)

// Package actor exports and documents these errors.
var (
	ErrTimeout  = errors.New("actor: no reply before the deadline")
	ErrStopped  = errors.New("actor: the actor has stopped")
	ErrAnswered = errors.New("actor: the request already has a reply")
	ErrFull     = errors.New("actor: the mailbox is full")
)

// Panic describes a panic. It has the fields of actor.PanicError.
type Panic struct {
	Path  string
	Value any
	Stack []byte
	Place string
}

// Goexit is the value of the [Panic] for a call of runtime.Goexit.
const Goexit = "runtime.Goexit"

// Recovered describes the panic that is being recovered. It must be called, directly or indirectly, by a deferred
// function. value is nil if the goroutine is exiting instead.
func Recovered(path string, value any) *Panic {
	if value == nil {
		value = Goexit
	}
	return &Panic{Path: path, Value: value, Stack: debug.Stack(), Place: strings.TrimPrefix(panicsite.Here(), " at ")}
}
