package affinity

import (
	"unsafe"

	"golang.org/x/sys/unix"
)

// mask is a set of CPUs.
type mask = unix.CPUSet

func only(cpu int) (m mask) {
	m.Set(cpu)
	return m
}

func allowedCPUs() (m mask, ok bool) {
	err := unix.SchedGetaffinity(thisThread, &m)
	return m, err == nil
}

func restrict(thread int, m mask) { _ = unix.SchedSetaffinity(thread, &m) }

func currentCPU() int {
	var cpu uint32
	_, _, _ = unix.RawSyscall(unix.SYS_GETCPU, uintptr(unsafe.Pointer(&cpu)), 0, 0)
	return int(cpu)
}
