package runsize

import (
	"runtime/debug"
	"strings"
	"testing"
	"time"

	"eddy/internal/base/setting"
	"eddy/testbench"
)

func TestRunsThatCannotFitAreRejectedWithTheirFlags(t *testing.T) {
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(-1))
	saturate := func(o *testbench.Options) { o.Rate = 1e6 }
	for _, c := range []struct {
		name   string
		engine Engine
		set    func(*testbench.Options)
		want   string // in the error, or after "warning: " in the warning
	}{
		{"defaults", Simulator, func(*testbench.Options) {}, ""},
		{"10,000 nodes", Simulator, func(o *testbench.Options) { o.NodeCount, o.Rate = 10_000, 100 }, ""},
		{"60,000 nodes", Simulator, func(o *testbench.Options) { o.NodeCount = 60_000 }, "warning: --node-count 60000"},
		{"100,000 nodes", Simulator, func(o *testbench.Options) { o.NodeCount = 100_000 }, "--node-count 100000"},
		{"10,000 processes", Processes, func(o *testbench.Options) { o.NodeCount = 10_000 }, "--node-count 10000"},
		{"many operations", Simulator, saturate, "--rate 1000000 and --time-limit 60 produce 6e+07 operations"},
		{"saturated processes", Processes, saturate, ""},
		{"clients that wait", Simulator, func(o *testbench.Options) { o.Rate, o.LatencyMs = 1e6, 10 }, "warning: --rate"},
		{"no faults", Simulator, func(o *testbench.Options) { o.NemesisInterval = 1 }, ""},
		{"many faults", Simulator, func(o *testbench.Options) {
			o.Nemesis, o.NemesisInterval = []string{"partition"}, 1
		}, "--nemesis-interval 1ns"},
		{"much maintenance", Simulator, func(o *testbench.Options) {
			o.Nemesis, o.NemesisInterval = []string{"roll"}, 1
		}, "--nemesis-interval 1ns"},
	} {
		o := testbench.Defaults()
		c.set(&o)
		warnings, err := check(&o, c.engine, memory{bytes: 1.75 * (1 << 30), name: "the limit"}, Cluster{})
		got := strings.Join(warnings, " ")
		if err != nil {
			got = setting.Flags(err).Error()
		} else if got != "" {
			got = "warning: " + got
		}
		if !strings.HasPrefix(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestTimersThatFireTooOftenAreRejected(t *testing.T) {
	o := testbench.Defaults()
	for period, rejected := range map[time.Duration]bool{0: false, time.Nanosecond: true, time.Microsecond: false} {
		if err := CheckTimer(&o, "interval", period); (err != nil) != rejected {
			t.Errorf("%v: got the error %v; want an error: %v", period, err, rejected)
		}
	}
}

func TestGuestsCountWithTheSizesOfTheirModules(t *testing.T) {
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(-1))
	o, limit := testbench.Defaults(), memory{bytes: 3 << 30, name: "the limit"}
	o.Bin, o.NodeCount = "a,b", 512
	large := Cluster{Programs: []int{8 << 20, 8 << 20}}
	if _, err := check(&o, Simulator, limit, large); err == nil || !strings.Contains(err.Error(), "4.0 GiB") {
		t.Errorf("two large modules: %v", err)
	}
	if _, err := check(&o, Simulator, limit, Cluster{Programs: []int{8 << 20, 0}}); err != nil {
		t.Errorf("a large module and a native program: %v", err)
	}
}
