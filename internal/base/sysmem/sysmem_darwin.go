package sysmem

import "golang.org/x/sys/unix"

func usable() float64 {
	bytes, _ := unix.SysctlUint64("hw.memsize") // After an error, the size is 0.
	return float64(bytes)
}
