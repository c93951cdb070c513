//go:build !linux && !darwin

package wasi

import "context"

// withMemory leaves a guest's memory in Go's heap.
func withMemory(ctx context.Context) (_ context.Context, release func()) { return ctx, func() {} }
