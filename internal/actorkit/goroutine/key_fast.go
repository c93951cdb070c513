//go:build gc && (amd64 || arm64 || wasm)

package goroutine

// Current returns the Key of the calling goroutine. It is the address of the runtime's descriptor of the goroutine,
// which Go's calling convention keeps in a register. The address is only ever compared, never dereferenced.
func Current() Key
