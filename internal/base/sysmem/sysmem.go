// Package sysmem finds out how much memory the machine gives this process and its children.
package sysmem

// Usable returns the bytes of physical memory that this process and its children may occupy together, or 0 if that is
// unknown. It does not count swap space, and it does not subtract what is in use.
func Usable() float64 { return usable() }
