//go:build !gc || !(amd64 || arm64 || wasm)

package goroutine

// Current returns the Key of the calling goroutine. On this architecture it takes several microseconds.
func Current() Key { return Key(Number()) }
