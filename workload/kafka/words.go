package kafka

import (
	"fmt"
	"strings"

	"eddy/workload/checker"
	"eddy/workload/report"
)

// WriteFigures writes the numbers of acknowledged and polled messages, and the lag of polls.
func (k *Results) WriteFigures(p *report.Page) {
	if m := k.Messages; m != nil {
		rest := "never polled"
		if k.unfinished {
			rest = "not yet polled"
		}
		p.Row("messages", fmt.Sprintf("%s acknowledged in %s: %s polled, %s %s",
			report.Grouped(m.Acknowledged), report.Plural(m.Keys, "key", "keys"),
			report.Grouped(m.Polled), report.Grouped(m.Acknowledged-m.Polled), rest))
	}

	p.Quantiles("realtime lag", k.RealtimeLags)
	if lag := k.WorstRealtimeLag; lag.Process != nil && lag.LagS > 0 {
		text := fmt.Sprintf("%.3f s, process %d at %.3f s on key %s",
			lag.LagS, *lag.Process, lag.TimeS, report.Clip(string(lag.Key)))
		if lag.Final {
			text += ", in a final poll, which the row above leaves out"
		}
		p.Row("worst lag", text)
	}
}

// Summary reports the numbers of messages and keys.
func (k *Results) Summary() string {
	if k.Messages == nil {
		return "no anomaly found"
	}
	return fmt.Sprintf("%s acknowledged in %s, all polled in order",
		report.Plural(k.Messages.Acknowledged, "message", "messages"), report.Plural(k.Messages.Keys, "key", "keys"))
}

// Reason lists the anomalies that make the run invalid, with their counts.
func (k *Results) Reason() string {
	var all []string
	for _, kind := range k.BadErrorTypes {
		all = append(all, fmt.Sprintf("%s %s", report.Grouped(casesOf(k, kind)), kind))
	}

	switch {
	case len(k.Error) > 0:
		return "the workload's checker failed"
	case len(all) == 0:
		return checker.DefaultReason(k.Valid)
	}
	return "anomalies: " + strings.Join(all, ", ")
}

// casesOf counts the cases of an anomaly. Each unseen message is a case.
func casesOf(k *Results, kind string) int {
	if kind != "unseen" || k.Unseen == nil {
		return k.Anomalies[kind].Count
	}
	n := 0
	for _, count := range k.Unseen.Unseen {
		n += count
	}
	return n
}

// FailureKind returns the names of the anomalies that make the run invalid.
func (k *Results) FailureKind() string { return strings.Join(k.BadErrorTypes, ", ") }

// WitnessTitle returns a heading and the number of cases that make the run invalid.
func (k *Results) WitnessTitle() (string, int) {
	n := 0
	for _, kind := range k.BadErrorTypes {
		n += casesOf(k, kind)
	}
	return "Anomalies", n
}

// WriteWitnesses writes each case with the operations that prove it.
func (k *Results) WriteWitnesses(p *report.Page, loc report.Locator, witnesses []checker.Witness) {
	for _, w := range witnesses {
		p.Paragraph(p.Bad(w.Kind)+": ", w.Kind+": ", clipped(w.Note), "    ")

		var rows [][]string
		for _, e := range w.Events {
			node := ""
			if loc.NodeOf != nil {
				node = "on " + loc.NodeOf(e.Process)
			}
			rows = append(rows, []string{
				fmt.Sprintf("process %d", e.Process),
				node,
				loc.Seconds(e.Time),
				fmt.Sprintf("[%d]", e.Index),
				clipped(e.Did),
			})
		}
		p.Table("      ", nil, rows)
	}
}

// clipped truncates each overlong word in text, because messages can be arbitrarily long.
func clipped(text string) string {
	words := strings.Fields(text)
	for i, word := range words {
		words[i] = report.Clip(word)
	}
	return strings.Join(words, " ")
}
