//go:build !linux

package runsize

// systemLimits returns nothing, because other systems extend their swap space as needed.
func systemLimits() []memory { return nil }
