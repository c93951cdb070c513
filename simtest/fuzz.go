package simtest

import (
	"flag"
	"testing"
	"time"

	"eddy/testbench"
	"eddy/testbench/engine/sim"
)

// Fuzz lets go test -fuzz choose the runs. The fuzzer supplies a seed and a byte slice in which each byte selects one
// property of the run: a subset of the cluster's faults, the number of nodes (from 1 to twice c.Nodes), the rate (from
// a quarter to four times c.Rate), the latency, and the time between faults. Invariants are checked, but the states
// given to [Checks.Sometimes] need not be reached.
func Fuzz(f *testing.F, c Cluster) {
	f.Helper()
	if err := c.check(); err != nil {
		f.Fatal(err)
	}

	f.Add(uint64(firstSeed), []byte(nil))
	f.Fuzz(func(t *testing.T, seed uint64, shape []byte) {
		o := c.shaped(seed, shape)
		if err := o.Validate(); err != nil {
			t.Skip(err) // for example, three groups of workers for two nodes
		}

		out, _ := c.run(o, "")
		if failed := c.outcome(&out); failed != "" && (out.Err != nil || !sim.Vacuous(&out)) {
			c.logSource(t)
			t.Errorf("seed %d: %s\n%s\n%s",
				seed, failed, c.recordedReport(t, o, &out), replayCommand(t, c.options(seed), o))
		}
	})
}

// isFuzzWorker reports whether go test -fuzz has started this process. It allows one input only 10 s, which may be too
// short for checking the source. The process that has started it checks the source.
func isFuzzWorker() bool {
	f := flag.Lookup("test.fuzzworker")
	return f != nil && f.Value.String() == "true"
}

// shaped returns the options of a run that the fuzzer chose. An empty shape changes nothing.
func (c *Cluster) shaped(seed uint64, shape []byte) testbench.Options {
	o := c.options(seed)
	at := func(i int) (byte, bool) {
		if i < len(shape) {
			return shape[i], true
		}
		return 0, false
	}

	if b, some := at(0); some {
		var faults []string
		for i, fault := range o.Nemesis {
			if b>>(i%8)&1 == 1 {
				faults = append(faults, fault)
			}
		}
		o.Nemesis = faults
	}

	if b, some := at(1); some && c.Workload.GroupsOf == nil {
		o.NodeCount = 1 + int(b)%(2*o.NodeCount)
	}
	if b, some := at(2); some {
		o.Rate *= float64(int(1)<<(b%5)) / 4
	}
	if b, some := at(3); some {
		o.LatencyMs = int64(b)
	}
	if b, some := at(4); some {
		o.NemesisInterval = time.Duration(1+int(b)%50) * 100 * time.Millisecond
	}
	return o
}
