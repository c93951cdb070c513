// Package replay records live runs and executes them again. It owns two executors, whose methods mirror each other: one
// logs every result that is not deterministic, and the other substitutes it. Package recording owns the file format.
// Of the runtime's packages, replay imports only the kernel.
//
// Read recording.go first, and then replay.go.
package replay
