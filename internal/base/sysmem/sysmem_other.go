//go:build !linux && !darwin

package sysmem

func usable() float64 { return 0 }
