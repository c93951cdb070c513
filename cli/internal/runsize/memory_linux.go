package runsize

import (
	"os"
	"path"
	"strconv"
	"strings"
	"syscall"

	"eddy/internal/lazy"
)

// systemLimits returns the limits that apply to this process, as they are at the first call.
var systemLimits = lazy.Of(func() (limits []memory) {
	var machine syscall.Sysinfo_t
	if syscall.Sysinfo(&machine) == nil {
		bytes := (float64(machine.Totalram) + float64(machine.Totalswap)) * float64(machine.Unit)
		limits = append(limits, memory{bytes, "the memory of this machine"})
	}

	// Go has reserved much of the address space by now. An unlimited one is the largest number.
	var space syscall.Rlimit
	if syscall.Getrlimit(syscall.RLIMIT_AS, &space) == nil {
		pages, _ := firstNumber("/proc/self/statm")
		free := float64(space.Cur) - pages*float64(os.Getpagesize())
		limits = append(limits, memory{free, "the memory available under ulimit -v"})
	}

	groups, _ := os.ReadFile("/proc/self/cgroup")
	_, group, _ := strings.Cut(strings.TrimSpace(string(groups)), "0::")
	for _, file := range []string{path.Join(group, "memory.max"), "memory.max", "memory/memory.limit_in_bytes"} {
		if bytes, ok := firstNumber(path.Join("/sys/fs/cgroup", file)); ok {
			limits = append(limits, memory{bytes, "the limit of this container"})
		}
	}
	return limits
})

func firstNumber(file string) (n float64, ok bool) {
	text, _ := os.ReadFile(file)
	word, _, _ := strings.Cut(strings.TrimSpace(string(text)), " ")
	n, err := strconv.ParseFloat(word, 64)
	return n, err == nil
}
