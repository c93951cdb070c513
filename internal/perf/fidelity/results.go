package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"
)

// result holds the parts of a run's results.json that the table shows.
type result struct {
	Valid any `json:"valid?"` // true, false or "unknown"
	Net   struct {
		Servers struct {
			PerOp float64 `json:"msgs-per-op"`
		}
	}
	Workload struct {
		Stable map[string]float64 `json:"stable-latencies"` // in ms, by quantile
	}
	Latencies map[string]struct {
		Median float64 `json:"median-ms"`
	}
}

func parse(text []byte) (r result, err error) {
	err = json.Unmarshal(text, &r)
	return r, err
}

// writeLatency returns the median latency of the workload's writes, in ms.
func (r result) writeLatency() float64 {
	return cmp.Or(r.Latencies["add"].Median, r.Latencies["send"].Median, r.Latencies["txn"].Median)
}

// cell summarises the runs of one node on one engine.
func cell(all []result) string {
	if len(all) == 0 {
		return ""
	}

	var messages, median, most, write float64
	verdicts := make(map[any]int)
	for _, r := range all {
		messages += r.Net.Servers.PerOp
		median += r.Workload.Stable["0.5"]
		most += r.Workload.Stable["1"]
		write += r.writeLatency()
		verdicts[r.Valid]++
	}

	n := float64(len(all))
	parts := []string{fmt.Sprintf("%.3g", messages/n)}
	if all[0].Workload.Stable != nil {
		parts = append(parts, fmt.Sprintf("%.0f/%.0f", median/n, most/n))
	} else {
		parts = append(parts, fmt.Sprintf("%.2f", write/n))
	}

	note := func(verdict string, count int) {
		if count == len(all) {
			parts = append(parts, verdict)
		} else if count > 0 {
			parts = append(parts, fmt.Sprintf("%d of %d %s", count, len(all), verdict))
		}
	}
	note("invalid", verdicts[false])
	note("unknown", len(all)-verdicts[true]-verdicts[false])
	return strings.Join(parts, ", ")
}
