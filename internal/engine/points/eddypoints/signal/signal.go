//go:build eddywasi

// Package signal stands in for os/signal. WebAssembly has no signals, but the original waits for them in a loop that
// keeps the program from reading its input.
package signal

import (
	"context"
	"os"
)

func Notify(chan<- os.Signal, ...os.Signal) {}
func Stop(chan<- os.Signal)                 {}
func Ignore(...os.Signal)                   {}
func Reset(...os.Signal)                    {}
func Ignored(os.Signal) bool                { return false }

func NotifyContext(parent context.Context, _ ...os.Signal) (context.Context, context.CancelFunc) {
	return context.WithCancel(parent)
}
