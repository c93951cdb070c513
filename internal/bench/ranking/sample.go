package ranking

import (
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strings"

	"eddy/testbench"
	"eddy/workload/checker"
	"eddy/workload/history"
)

// Metric identifies one of the metrics that a sweep compares.
type Metric int

// These are the metrics, in the order in which they appear in files. New metrics must be added at the end.
const (
	MessagesPerOp    Metric = iota // messages between nodes per client operation
	MedianMs                       // median stable latency
	MaxMs                          // maximum stable latency
	RequestMedianMs                // median request latency of the slowest kind of operation
	RequestP99Ms                   // 99th percentile of that request latency
	PerSecond                      // successful operations per second
	CPUPerThousand                 // CPU seconds of all nodes per thousand operations
	PeakMiB                        // peak memory of the largest node
	ExcessP95Ms                    // 95th percentile of stable latency in excess of what partitions made unavoidable
	ExcessMedianMs                 // median of that excess latency
	ExcessMaxMs                    // maximum of that excess latency
	DeepestMailbox                 // greatest depth that any actor's mailbox reached
	RejectedMessages               // messages that full mailboxes rejected or dropped, or that overloaded nodes rejected
	HandlerUs                      // CPU time of the nodes per message that their actors handle

	bytesPerOp         // bytes in the bodies of messages between nodes, per client operation
	failedRequests     // percentage of the requests that did not succeed, including those with a correct error reply
	overloadRejections // the part of RejectedMessages that overloaded nodes rejected
	goodput            // operations served per second at twice the capacity; set by the capacity search
	stalenessMedianMs  // median staleness of reads or polls; see [checker.Results.Staleness]
	stalenessMaxMs     // maximum of that staleness
	unserved           // percentage of the requests that were not served; see [history.Op.Served]
	rateReached        // operations that were started per second, by clients that wait for their replies
	served             // percentage of the requests that the load asked for that were started and served
	metricCount
)

// indexed is the number of metrics that index the exported arrays, such as [Sample]. The length of an array is part of
// its type, so it never changes. The values of later metrics are kept in [Extra].
const indexed = HandlerUs + 1

// about describes each metric.
var about = [metricCount]struct {
	name    string // key in the JSON of sweeps; also the default label
	short   string // name in goals
	heading string // column heading in tables
	column  string // column name in CSV files
	unit    string
	step    float64 // smallest difference that matters, or the rounding step
	rises   bool    // whether higher values are better
}{
	MessagesPerOp: {
		name: "messages per op", short: "messages-per-op", heading: "msgs/op",
		column: "messages_per_op", step: 1e-4,
	},
	MedianMs: {
		name: "median latency", short: "median", heading: "median",
		column: "median_ms", step: 1, unit: "ms",
	},
	MaxMs: {
		name: "max latency", short: "max", heading: "max",
		column: "max_ms", step: 1, unit: "ms",
	},
	RequestMedianMs: {
		name: "median request", short: "request-median", heading: "req median",
		column: "request_median_ms", step: 0.01, unit: "ms",
	},
	RequestP99Ms: {
		name: "p99 request", short: "request-p99", heading: "req p99",
		column: "request_p99_ms", step: 0.01, unit: "ms",
	},
	PerSecond: {
		name: "ops a second", short: "ops-per-second", heading: "ops/s",
		column: "ops_per_second", step: 0.01, rises: true,
	},
	CPUPerThousand: {
		name: "CPU s / 1000 ops", short: "cpu", heading: "CPU s/1000",
		column: "cpu_s_per_1000_ops", step: 1e-4,
	},
	PeakMiB: {
		name: "peak memory", short: "peak-memory", heading: "peak",
		column: "peak_mib", step: 0.01, unit: "MiB",
	},
	ExcessP95Ms: {
		name: "p95 excess", short: "excess-p95", heading: "excess p95",
		column: "excess_p95_ms", step: 1, unit: "ms",
	},
	ExcessMedianMs: {
		name: "median excess", short: "excess-median", heading: "excess median",
		column: "excess_median_ms", step: 1, unit: "ms",
	},
	ExcessMaxMs: {
		name: "max excess", short: "excess-max", heading: "excess max",
		column: "excess_max_ms", step: 1, unit: "ms",
	},
	DeepestMailbox: {
		name: "deepest mailbox", short: "deepest-mailbox", heading: "mailbox",
		column: "deepest_mailbox", step: 1,
	},
	RejectedMessages: {
		name: "refused messages", short: "refused", heading: "rejected",
		column: "refused_messages", step: 1,
	},
	HandlerUs: {
		name: "handler time", short: "handler-time", heading: "handler",
		column: "handler_us", step: 0.01, unit: "µs",
	},
	bytesPerOp: {
		name: "bytes per op", short: "bytes-per-op", heading: "bytes/op",
		column: "bytes_per_op", step: 0.01,
	},
	failedRequests: {
		name: "failed requests", short: "failed-requests", heading: "failed requests",
		column: "failed_percent", step: 1, unit: "%",
	},
	overloadRejections: {
		name: "overload rejections", short: "overload-rejections", heading: "overload",
		column: "overload_rejections", step: 1,
	},
	goodput: {
		name: "goodput at twice the capacity", short: "goodput", heading: "goodput",
		column: "goodput_at_2x", step: 1, rises: true,
	},
	stalenessMedianMs: {
		name: "median staleness", short: "staleness-median", heading: "median stale",
		column: "staleness_median_ms", step: 1, unit: "ms",
	},
	stalenessMaxMs: {
		name: "max staleness", short: "staleness-max", heading: "max stale",
		column: "staleness_max_ms", step: 1, unit: "ms",
	},
	unserved: {
		name: "unserved requests", short: "unserved-requests", heading: "unserved",
		column: "unserved_percent", step: 0.1, unit: "%",
	},
	rateReached: {
		name: "rate reached", short: "rate-reached", heading: "rate reached",
		column: "rate_reached", step: 0.01, rises: true,
	},
	served: {
		name: "served requests", short: "served-requests", heading: "served",
		column: "served_percent", step: 0.1, unit: "%", rises: true,
	},
}

// SampleMetrics returns the metrics of a [Sample]. Goals, tables and files also have those of [Extra].
func SampleMetrics() []Metric { return allMetrics()[:indexed] }

func allMetrics() []Metric {
	var all []Metric
	for f := range metricCount {
		all = append(all, f)
	}
	return all
}

// String returns the name of the metric.
func (f Metric) String() string { return about[f].name }

// label returns the name of the metric in reports. It differs from String where the JSON key is hard to read.
func (f Metric) label() string {
	switch f {
	case RequestMedianMs:
		return "median request latency"
	case RequestP99Ms:
		return "p99 request latency"
	case PerSecond:
		return "ops per second"
	case RejectedMessages:
		return "rejected messages"
	}
	return about[f].name
}

// Sample holds the metrics of one run. Metrics that were not measured are NaN.
type Sample [indexed]float64

// Extra holds the metrics of one run that are not in a [Sample], by their names, such as "bytes per op". Those that the
// run did not measure are missing.
type Extra map[string]float64

// stalenessIsLowerBound is a key that an [Extra] has if the true staleness may be higher than the measured one.
const stalenessIsLowerBound = "staleness is a lower bound"

// fellShortOfRate is a key that an [Extra] has if the run's clients could not keep up the requested rate.
const fellShortOfRate = "fell short of the rate"

// atLoad lists the metrics that are only lower bounds if a run has fallen short of its rate. The time for which an
// operation waited for a free client is in none of them.
var atLoad = []Metric{RequestMedianMs, RequestP99Ms, MedianMs, MaxMs}

// rateOf returns the rate at which a run started operations, and reports whether that is clearly less than requested
// because its clients or one of its actors were busy. Operations are due at random, so a lower rate alone does not show
// that. Maelstrom does not report busy clients, and is up to 18 % slower than requested even on an idle machine.
func rateOf(o *testbench.Outcome) (rate float64, fellShort bool) {
	if seconds := o.Options.TimeLimit.Seconds(); o.Meta.Engine == "Maelstrom" && seconds > 0 {
		rate = float64(o.Results.Stats.Count) / seconds
		return rate, rate < o.Options.Rate*(0.8-2/math.Sqrt(o.Options.Rate*seconds))
	}

	isSlower := o.Run.PerSecond < o.Options.Rate/matters
	clientsWereBusy := o.Run.Held.Sum > o.Options.TimeLimit/20
	actorWasBusy := o.Run.Actors.BusyShare >= saturated
	return o.Run.PerSecond, isSlower && (clientsWereBusy || actorWasBusy)
}

// shareServed returns the metric served. A request that a waiting client could not even send is not served either.
// reached is NaN if the clients do not wait.
func shareServed(unservedPercent, reached, requested float64) float64 {
	if reached < requested {
		return (100 - unservedPercent) * reached / requested
	}
	return 100 - unservedPercent
}

// MeasureExtra returns the metrics of a run that [Measure] does not.
func MeasureExtra(o *testbench.Outcome) Extra {
	e := make(Extra)
	if net := o.Results.Net; net != nil && net.Servers.MsgsPerOp != nil {
		hasBytes := net.ServerBytes > 0 || net.Servers.MsgCount == 0 // Maelstrom counts messages, but not their bytes.
		if hasBytes {
			e[bytesPerOp.String()] = float64(net.ServerBytesPerOp)
		}
	}

	if rate, fellShort := rateOf(o); rate > 0 && !o.Options.OpenLoop {
		e[rateReached.String()] = rate
		if fellShort {
			e[fellShortOfRate] = 1
		}
	}

	if requests, notServed := countRequests(o); requests > 0 {
		e[failedRequests.String()] = 100 * float64(requests-o.Results.Stats.OKCount) / float64(requests)
		e[unserved.String()] = 100 * float64(notServed) / float64(requests)
		e[served.String()] = shareServed(e[unserved.String()], (&Run{Extra: e}).value(rateReached), o.Options.Rate)
		e[overloadRejections.String()] = overloadRejectionsOf(o)
	}

	if q := o.Results.Staleness(); q != nil {
		e[stalenessMedianMs.String()] = float64(q.MedianMs)
		e[stalenessMaxMs.String()] = float64(q.MaxMs)
		if o.Results.StalenessIsLowerBound() {
			e[stalenessIsLowerBound] = 1
		}
	}
	return e
}

// countRequests returns the number of a run's operations that sent a request, and the number that were not served.
func countRequests(o *testbench.Outcome) (requests, notServed int) {
	requests = o.Results.Stats.Count
	completed := 0
	for i := range o.History {
		op := &o.History[i]
		if op.Type == history.Invoke || op.Process == history.Nemesis {
			continue
		}

		completed++
		switch {
		case completed > o.Results.Stats.Count: // The statistics omit the final reads that Maelstrom does not have.
		case !op.Requested():
			requests--
		case !op.Served():
			notServed++
		}
	}
	return requests, notServed
}

// Measure returns the metrics of a run. A simulated run has no throughput, CPU time or memory.
func Measure(o *testbench.Outcome) Sample {
	var s Sample
	for f := range s {
		s[f] = math.NaN()
	}

	if net := o.Results.Net; net != nil && net.Servers.MsgsPerOp != nil {
		s[MessagesPerOp] = float64(*net.Servers.MsgsPerOp)
	}

	s.measureStableLatencies(o)
	s.measureActors(o)
	s.measureRequests(o)
	return s
}

// measureStableLatencies sets the metrics for the time that values take to reach all nodes.
func (s *Sample) measureStableLatencies(o *testbench.Outcome) {
	if stable, ok := o.Results.Workload.(checker.StableLatencies); ok {
		if q := stable.StableLatency(); q != nil {
			s[MedianMs] = float64(q.MedianMs)
			s[MaxMs] = float64(q.MaxMs)
		}
		if q := stable.ExcessLatency(); q != nil {
			s[ExcessMedianMs] = float64(q.MedianMs)
			s[ExcessP95Ms] = float64(q.P95Ms)
			s[ExcessMaxMs] = float64(q.MaxMs)
		}
	}

	if q := o.Run.Convergence; q != nil {
		s[MedianMs] = float64(q.MedianMs)
		s[MaxMs] = float64(q.MaxMs)
	}
}

// isMetered reports whether the CPU time and the memory of a run's nodes are known. Maelstrom starts the nodes itself,
// so their usage is unknown there.
func isMetered(o *testbench.Outcome) bool { return o.Run.Usage != testbench.Usage{} }

// measureActors sets the metrics for mailboxes and handlers.
func (s *Sample) measureActors(o *testbench.Outcome) {
	if a := o.Run.Actors; a.Handled > 0 {
		s[DeepestMailbox] = float64(a.Deepest)
		s[RejectedMessages] = float64(a.Refused)
		if isMetered(o) {
			s[HandlerUs] = float64(o.Run.Usage.CPU.Microseconds()) / float64(a.Handled)
		}
	}

	if n := overloadRejectionsOf(o); n > 0 { // The history has these even if the nodes log no metrics.
		s[RejectedMessages] = float64(o.Run.Actors.Refused) + n
	}
}

// measureRequests sets the metrics for the latency, the throughput and the cost of requests.
func (s *Sample) measureRequests(o *testbench.Outcome) {
	requests, hasRequests := o.Results.Latencies.Combined()
	if hasRequests {
		s[RequestMedianMs] = requests.MedianMs
		s[RequestP99Ms] = requests.P99Ms
	}

	onProcesses := isMetered(o) || o.Meta.Engine == "Maelstrom"
	if hasRequests && onProcesses {
		s[PerSecond] = requests.PerSecond
		if requests.PerSecond == 0 { // The run was shorter than a second.
			s[PerSecond] = o.Run.PerSecond
		}
	}

	if hasRequests && isMetered(o) {
		s[CPUPerThousand] = o.Run.Usage.CPU.Seconds() / float64(o.Results.Stats.Count) * 1000
		if o.Run.Usage.PeakBytes > 0 {
			s[PeakMiB] = float64(o.Run.Usage.PeakBytes) / (1 << 20)
		}
	}

	if l := o.Run.Load; l != nil {
		s[PerSecond] = l.PerSecond
		s[RequestMedianMs] = l.Median.Seconds() * 1000
		s[RequestP99Ms] = l.P99.Seconds() * 1000
	}
}

// Ranges returns a line for each measured metric, with its minimum, mean and maximum. For simulated runs that have
// stable latencies, it leaves out the request latencies.
func Ranges(samples []Sample) string {
	settles := slices.ContainsFunc(samples, func(s Sample) bool {
		return !math.IsNaN(s[MedianMs]) && math.IsNaN(s[PerSecond])
	})

	var text strings.Builder
	for _, f := range SampleMetrics() {
		if settles && (f == RequestMedianMs || f == RequestP99Ms) {
			continue
		}

		var values []float64
		for _, s := range samples {
			if !math.IsNaN(s[f]) {
				values = append(values, s[f])
			}
		}
		if len(values) == 0 {
			continue
		}

		e := estimated(values)
		fmt.Fprintf(&text, "  %-22s min %s   mean %s   max %s%s\n", f.label(),
			number(slices.Min(values)), number(e.Mean), number(slices.Max(values)), f.unit())
	}
	return text.String()
}

func (f Metric) unit() string {
	if about[f].unit == "" {
		return ""
	}
	return " " + about[f].unit
}

// MarshalJSON encodes the metrics as an array, with null for any that were not measured. UnmarshalJSON restores exactly
// the same numbers.
func (s Sample) MarshalJSON() ([]byte, error) {
	var values [indexed]*float64
	for f, value := range s {
		if !math.IsNaN(value) {
			values[f] = &value
		}
	}
	return json.Marshal(values)
}

// UnmarshalJSON decodes the output of MarshalJSON.
func (s *Sample) UnmarshalJSON(text []byte) error {
	var values []*float64
	if err := json.Unmarshal(text, &values); err != nil {
		return err
	}
	if len(values) != len(s) {
		return fmt.Errorf("a run has %d metrics: expected %d", len(values), len(s))
	}

	for f, value := range values {
		s[f] = math.NaN()
		if value != nil {
			s[f] = *value
		}
	}
	return nil
}
