package sysmem

import (
	"io/fs"
	"path"
	"slices"
	"strconv"
	"strings"
)

// A hierarchy describes how one version of cgroups limits memory.
type hierarchy struct {
	fileSystem string // the type of its mounts
	controller string // listed in /proc/self/cgroup and in the options of its mounts; version 2 lists none
	limitFile  string
}

var hierarchies = []hierarchy{
	{fileSystem: "cgroup", controller: "memory", limitFile: "memory.limit_in_bytes"},
	{fileSystem: "cgroup2", limitFile: "memory.max"},
}

// cgroupLimit returns the lowest memory limit of this process's cgroup and its ancestors, all of which the kernel
// enforces. It cannot see the ancestors that a container does not mount. root is the root of the file system.
func cgroupLimit(root fs.FS) (bytes float64, ok bool) {
	// A file that cannot be read sets no limit.
	read := func(file string) string {
		text, _ := fs.ReadFile(root, strings.TrimPrefix(file, "/"))
		return strings.TrimSpace(string(text))
	}
	groups := read("/proc/self/cgroup")
	mounts := read("/proc/self/mountinfo")

	var limits []float64
	for _, h := range hierarchies {
		for _, dir := range h.directories(h.group(groups), mounts) {
			// Without a limit, version 2 has "max", and version 1 a huge number.
			if limit, err := strconv.ParseFloat(read(path.Join(dir, h.limitFile)), 64); err == nil {
				limits = append(limits, limit)
			}
		}
	}
	if len(limits) == 0 {
		return 0, false
	}
	return slices.Min(limits), true
}

// group returns the path of this process's cgroup, given the text of /proc/self/cgroup.
func (h hierarchy) group(groups string) string {
	for line := range strings.SplitSeq(groups, "\n") {
		fields := strings.SplitN(line, ":", 3) // the hierarchy's number, its controllers and the path
		if len(fields) == 3 && slices.Contains(strings.Split(fields[1], ","), h.controller) {
			return fields[2]
		}
	}
	return "/"
}

// unescapeMount decodes a path in /proc/self/mountinfo.
func unescapeMount(field string) string {
	return strings.NewReplacer(`\040`, " ", `\011`, "\t", `\012`, "\n", `\134`, `\`).Replace(field)
}

// directories returns the directories of a cgroup and its ancestors, given the text of /proc/self/mountinfo.
func (h hierarchy) directories(group, mounts string) (dirs []string) {
	for line := range strings.SplitSeq(mounts, "\n") {
		before, after, _ := strings.Cut(line, " - ")
		mount := strings.Fields(before)         // The fourth is the mounted cgroup, and the fifth the mount point.
		fileSystem := strings.Split(after, " ") // the type, the source and the options
		if len(mount) < 5 || len(fileSystem) < 3 || fileSystem[0] != h.fileSystem {
			continue
		}
		if h.controller != "" && !slices.Contains(strings.Split(fileSystem[2], ","), h.controller) {
			continue
		}

		// A container often mounts only its own cgroup, while the group's path still begins at the host's root.
		mounted := strings.TrimSuffix(unescapeMount(mount[3]), "/")
		below, isBelow := strings.CutPrefix(group+"/", mounted+"/")
		if !isBelow || strings.HasPrefix(below, "../") {
			continue
		}

		dir := unescapeMount(mount[4])
		dirs = append(dirs, dir)
		for name := range strings.FieldsFuncSeq(below, func(r rune) bool { return r == '/' }) {
			dir = path.Join(dir, name)
			dirs = append(dirs, dir)
		}
	}
	return dirs
}
