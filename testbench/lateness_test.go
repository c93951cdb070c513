package testbench

import (
	"math"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"eddy/internal/cluster"
	"eddy/internal/findings/margin"
	"eddy/workload"
	"eddy/workload/checker"
	"eddy/workload/report"
)

func TestATargetThatABusyMachineMissesIsTold(t *testing.T) {
	for _, c := range []struct {
		latency float64
		late    time.Duration
		want    bool
	}{{599, 50 * time.Millisecond, false}, {620, 50 * time.Millisecond, true}, {620, 5 * time.Millisecond, false}, {620, time.Second, false}} {
		target := report.Target{Name: "max stable latency", Below: 600, Unit: "ms", Measure: func(checker.Results) (float64, bool) { return c.latency, true }}
		run := Run{Delivery: cluster.Delays{Count: 1, Max: c.late}} // A delay of a second triggers a different warning.
		if got := run.busy(checker.Results{}, report.Meta{Targets: []report.Target{target}}); (got != "") != c.want {
			t.Errorf("%v ms, %v late: %q", c.latency, c.late, got)
		}
	}
}

func TestATargetThatMaelstromMightMissIsTold(t *testing.T) {
	for metric, want := range map[float64]bool{20: false, 26: true, 31: false} {
		target := report.Target{Name: "server messages per op", Below: 30, Measure: func(checker.Results) (float64, bool) { return metric, true }}
		if got := margin.Warning(checker.Results{Valid: checker.Valid}, []report.Target{target}); (got != "") != want {
			t.Errorf("%v messages: %q", metric, got)
		}
	}
}

func TestJepsensPaceDoesNotMakeUpForLateStarts(t *testing.T) {
	const ms, mean = time.Millisecond, 10 * time.Millisecond
	for _, c := range []struct {
		jepsen         bool
		now, due, next time.Duration
	}{{false, 15 * ms, 10 * ms, 10 * ms}, {true, 15 * ms, 10 * ms, 14 * ms}, {true, 10 * ms, 10 * ms, 10*ms + jepsenLate(mean)}} {
		m := rateMeter{jepsen: c.jepsen}
		if got := m.begun(c.now, c.due, mean); got != c.next {
			t.Errorf("%+v: the next operation counts from %v", c, got)
		}
	}
}

// The expected numbers of operations before the final reads come from recordings of Maelstrom and from two
// published results.
func TestAsManyOperationsAsInMaelstrom(t *testing.T) {
	for _, c := range []struct {
		rate          float64
		seconds, want int
	}{
		{50, 15, 729}, {50, 15, 736}, {50, 15, 738}, {50, 15, 750}, {50, 20, 945},
		{100, 15, 1427}, {100, 20, 1871}, {100, 20, 1929}, {200, 15, 2857}, {1000, 20, 17_116}, {1000, 30, 27_311},
	} {
		rng, m := rand.New(rand.NewPCG(1, 1)), rateMeter{jepsen: true}
		mean, got := time.Duration(float64(time.Second)/c.rate), 0
		for due := time.Duration(0); due < time.Duration(c.seconds)*time.Second; got++ {
			due = m.begun(due, due, mean) + workload.Stagger(rng, mean)
		}
		if math.Abs(float64(got)/float64(c.want)-1) > 0.05 {
			t.Errorf("%d operations in %d s at %v a second, %d in Maelstrom", got, c.seconds, c.rate, c.want)
		}
	}
}

func TestReportBeginsWithTheMachineOnlyIfItSpoiledTheRun(t *testing.T) {
	const ms = time.Millisecond
	for _, c := range []struct {
		p99, max time.Duration
		latency  float64
		want     bool
	}{{90 * ms, time.Second, 599, false}, {90 * ms, time.Second, 700, true}, {5 * ms, 20 * ms, 700, false}, {time.Second, time.Second, 599, true}, {ms, time.Minute, 599, true}} {
		target := report.Target{Below: 600, Unit: "ms", Measure: func(checker.Results) (float64, bool) { return c.latency, true }}
		out := Check(smallOptions(), Run{Late: cluster.Delays{Count: 1000, P99: c.p99, Max: c.max}}, report.Meta{Targets: []report.Target{target}})
		var text strings.Builder
		if err := report.Terminal(&text, out.Results, out.Meta); err != nil || strings.HasPrefix(text.String(), "MACHINE TOO BUSY") != c.want {
			t.Errorf("%+v: want MACHINE TOO BUSY at the start to be %v, got the error %v and:\n%s",
				c, c.want, err, &text)
		}
	}
}
