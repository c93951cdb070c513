package kafka

import (
	"fmt"
	"time"

	"eddy/workload/report"
)

// Chart plots the lag of each poll before the recovery phase. The lag rises during a partition.
func (k *Results) Chart() *report.Chart {
	c := &report.Chart{
		Title: "realtime lag of each poll: the age of the oldest message that the process had not yet polled",
	}
	for _, l := range k.Lags {
		if l.Final {
			continue
		}
		m := report.Mark{At: time.Duration(l.TimeNs), Ms: float64(l.LagNs) / float64(time.Millisecond)}
		c.HighMs = max(c.HighMs, m.Ms)
		c.Marks = append(c.Marks, m)
	}
	if len(c.Marks) == 0 {
		return nil
	}

	if q := k.RealtimeLags; q != nil {
		c.RuleMs = float64(q.P99Ms)
		c.Rule = fmt.Sprintf("99 %% within %s ms", report.Grouped(int(q.P99Ms)))
	}
	return c
}
