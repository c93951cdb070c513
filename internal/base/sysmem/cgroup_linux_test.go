package sysmem

import (
	"testing"
	"testing/fstest"
)

func TestLowestLimitOfTheCgroupAndItsAncestorsApplies(t *testing.T) {
	const (
		v2        = "30 20 0:26 / /cg rw shared:4 - cgroup2 cgroup2 rw\n"
		v1        = "31 20 0:27 / /v1 rw - cgroup cgroup rw,cpu,memory\n"
		container = "31 20 0:27 /docker/a /v\\0401 ro - cgroup cgroup rw,memory\n"
		unlimited = "9223372036854771712"
	)
	limits := map[string]string{
		"cg/free/memory.max":                "max",
		"cg/user/memory.max":                "600",
		"cg/user/job/memory.max":            "max",
		"cg/user/large/memory.max":          "900",
		"cg/user/small/memory.max":          "100",
		"v1/memory.limit_in_bytes":          unlimited,
		"v1/user/memory.limit_in_bytes":     "500",
		"v1/user/job/memory.limit_in_bytes": unlimited,
		"v 1/memory.limit_in_bytes":         "400",
		"v 1/job/memory.limit_in_bytes":     "300",
	}

	for _, c := range []struct {
		name, groups, mounts string
		want                 float64 // 0 means no limit
	}{
		{"only the parent has a limit", "0::/user/job\n", v2, 600},
		{"the parent's limit is lower", "0::/user/large\n", v2, 600},
		{"the own limit is lower", "0::/user/small\n", v2, 100},
		{"no limit", "0::/free\n", v2, 0},
		{"version 1", "5:pids:/\n4:cpu,memory:/user/job\n", v1, 500},
		{"both versions", "4:cpu,memory:/user/job\n0::/free\n", v2 + v1, 500},
		{"a container", "4:memory:/docker/a\n", container, 400},
		{"a group in a container", "4:memory:/docker/a/job\n", container, 300},
		{"another group is mounted", "4:memory:/docker/ab\n", container, 0},
		{"no cgroups", "", "", 0},
	} {
		root := fstest.MapFS{
			"proc/self/cgroup":    {Data: []byte(c.groups)},
			"proc/self/mountinfo": {Data: []byte(c.mounts)},
		}
		for file, limit := range limits {
			root[file] = &fstest.MapFile{Data: []byte(limit + "\n")}
		}

		if got, ok := cgroupLimit(root); got != c.want || ok != (c.want > 0) {
			t.Errorf("%s: got the limit %v (%v), want %v", c.name, got, ok, c.want)
		}
	}
}
