package configurations

import (
	"strings"
	"testing"
	"time"

	"eddy/testbench"
)

func TestLimitNamesThePartThatWasSaturated(t *testing.T) {
	type (
		actors = testbench.Actors
		load   = testbench.Load
	)
	for _, c := range []struct {
		actors    actors
		load      load
		want      string
		generator bool
	}{
		{actors{Hottest: "kafka", BusyShare: 0.7}, load{GeneratorBusy: 0.5}, "the node's actor kafka,", false},
		{actors{Hottest: "slow", BusyShare: 0.98, ReaderBusy: 0.1}, load{OtherCPU: 0.6}, "the node's actor slow,", false},
		{actors{Hottest: "kafka", BusyShare: 0.4, ReaderBusy: 0.8}, load{GeneratorBusy: 0.5}, "the node's stdin reader,", false},
		{actors{Hottest: "stdout", BusyShare: 0.9}, load{GeneratorCPU: 0.2, NodesCPU: 0.4}, "the node's stdout writer,", false},
		{actors{Hottest: "stdout", BusyShare: 0.9}, load{GeneratorCPU: 0.4, NodesCPU: 0.2}, "the load generator, which read the replies too slowly", true},
		{actors{Hottest: "kafka", BusyShare: 0.8}, load{GeneratorBusy: 0.99}, "the load generator, which was busy", true},
		{actors{Hottest: "kafka", BusyShare: 0.8}, load{OtherCPU: 0.5}, "other processes", true},
		{actors{Hottest: "kafka", BusyShare: 0.6}, load{GeneratorBusy: 0.8, GeneratorCPU: 0.4, NodesCPU: 0.55}, "the nodes' CPU time (busiest: actor kafka)", false},
		{actors{Hottest: "kafka", BusyShare: 0.6}, load{GeneratorBusy: 0.95, GeneratorCPU: 0.45, NodesCPU: 0.5}, "the load generator, which was busy", true},
		{actors{Hottest: "kafka", BusyShare: 0.3}, load{GeneratorBusy: 0.7, GeneratorCPU: 0.5, NodesCPU: 0.4}, "the load generator, which used", true},
		{actors{Hottest: "kafka", BusyShare: 0.3}, load{GeneratorBusy: 0.6, GeneratorCPU: 0.3, NodesCPU: 0.2}, "the load generator, which was busy", true},
		{actors{Hottest: "kafka", BusyShare: 0.4}, load{GeneratorBusy: 0.8, GeneratorCPU: 0.1, NodesCPU: 0.15}, "the load generator, which was busy", true},
		{actors{Hottest: "kafka", BusyShare: 0.1}, load{GeneratorBusy: 0.2}, "no single part", false},
		{actors{Refused: 9}, load{Unserved: 9, NotStarted: 5}, "full mailboxes", false},
		{actors{Refused: 9}, load{Unserved: 9, NotStarted: 9, GeneratorBusy: 0.95}, "the load generator", true},
		{actors{}, load{GeneratorBusy: 0.2}, "unknown", false},
	} {
		got, generator := limitOf(&testbench.Run{Actors: c.actors, Load: &c.load}, 20*time.Millisecond)
		if !strings.HasPrefix(got, c.want) || generator != c.generator {
			t.Errorf("%+v and %+v: got %q and %v, want %q and %v", c.actors, c.load, got, generator, c.want, c.generator)
		}
	}
}

func TestANodeIsNotBlamedIfTheLoadGeneratorAloneBrokeTheBound(t *testing.T) {
	run := testbench.Run{Actors: testbench.Actors{Hottest: "kafka", BusyShare: 0.7}, Load: &testbench.Load{GeneratorBusy: 0.5}}
	run.Delivery.P99 = 30 * time.Millisecond
	if got, generator := limitOf(&run, 20*time.Millisecond); !generator || !strings.Contains(got, "30ms late") {
		t.Errorf("got %q and %v", got, generator)
	}
}
