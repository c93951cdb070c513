package sysmem

import (
	"os"
	"syscall"
)

// CgroupLimit returns the memory limit of this process's container or cgroup, if it has one.
func CgroupLimit() (bytes float64, ok bool) { return cgroupLimit(os.DirFS("/")) }

func usable() float64 {
	var machine syscall.Sysinfo_t
	if syscall.Sysinfo(&machine) != nil {
		return 0
	}

	bytes := float64(machine.Totalram) * float64(machine.Unit)
	if limit, ok := CgroupLimit(); ok {
		bytes = min(bytes, limit)
	}

	// These limits apply to each process alone. They count for all together, because one that exceeds them crashes.
	for _, resource := range []int{syscall.RLIMIT_AS, syscall.RLIMIT_DATA} { // ulimit -v and ulimit -d
		var limit syscall.Rlimit
		if syscall.Getrlimit(resource, &limit) == nil {
			bytes = min(bytes, float64(limit.Cur))
		}
	}
	return bytes
}
