package runsize

import (
	"os"
	"strconv"
	"strings"
	"syscall"

	"eddy/internal/base/lazy"
	"eddy/internal/base/sysmem"
)

// systemLimits returns the limits that apply to this process, as they are at the first call.
var systemLimits = lazy.Of(func() (limits []memory) {
	var machine syscall.Sysinfo_t
	if syscall.Sysinfo(&machine) == nil {
		bytes := (float64(machine.Totalram) + float64(machine.Totalswap)) * float64(machine.Unit)
		limits = append(limits, memory{bytes: bytes, name: "the memory of this machine", used: occupied})
	}

	// Go has reserved much of the address space by now. An unlimited one is the largest number.
	var space syscall.Rlimit
	if syscall.Getrlimit(syscall.RLIMIT_AS, &space) == nil {
		reserved := statusBytes("VmSize")
		limits = append(limits, memory{
			bytes:          float64(space.Cur) - reserved,
			name:           "the memory available under ulimit -v",
			used:           func() float64 { return statusBytes("VmSize") - reserved },
			countsReleased: true,
		})
	}

	if bytes, ok := sysmem.CgroupLimit(); ok {
		limits = append(limits, memory{bytes: bytes, name: "the limit of this container or cgroup", used: occupied})
	}
	return limits
})

// occupied returns the bytes of memory and swap space that this process occupies.
func occupied() float64 { return statusBytes("RssAnon") + statusBytes("VmSwap") }

// statusBytes returns a size from the status of this process, or 0 if it is unknown.
func statusBytes(name string) float64 {
	status, _ := os.ReadFile("/proc/self/status")
	_, rest, _ := strings.Cut(string(status), "\n"+name+":")
	number, _, _ := strings.Cut(strings.TrimSpace(rest), " ")
	kibibytes, _ := strconv.ParseFloat(number, 64)
	return kibibytes * 1024
}
