// Package report keeps the names that earlier releases exported from this path, so that existing workloads continue to
// work.
//
// Deprecated: use eddy/workload/report.
package report

import (
	"io"
	"time"

	"eddy/testbench/chart/latency"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// These types let a workload add to a report.
//
// Deprecated: use eddy/workload/report.
type (
	Chart         = report.Chart
	ChartSource   = report.ChartSource
	FigureWriter  = report.FigureWriter
	Locator       = report.Locator
	Mark          = report.Mark
	MarkKind      = report.MarkKind
	Meta          = report.Meta
	Page          = report.Page
	Target        = report.Target
	Warner        = report.Warner
	WitnessWriter = report.WitnessWriter
)

// These are the kinds of marks.
//
// Deprecated: use eddy/workload/report.
const (
	Plain  = report.Plain
	Absent = report.Absent
	Bad    = report.Bad
)

// ServerMessagesPerOp returns a target for the number of messages between nodes per operation.
//
// Deprecated: use eddy/workload/report.
func ServerMessagesPerOp(below float64) Target { return report.ServerMessagesPerOp(below) }

// MedianStableLatency returns a target for the median stable latency.
//
// Deprecated: use eddy/workload/report.
func MedianStableLatency(below time.Duration) Target { return report.MedianStableLatency(below) }

// MaxStableLatency returns a target for the maximum stable latency.
//
// Deprecated: use eddy/workload/report.
func MaxStableLatency(below time.Duration) Target { return report.MaxStableLatency(below) }

// NotOK returns a target for the fraction of operations that did not succeed.
//
// Deprecated: use eddy/workload/report.
func NotOK(belowPPM float64) Target { return report.NotOK(belowPPM) }

// Plural formats a count with its noun, such as "1 key" or "2,000 keys".
//
// Deprecated: use eddy/workload/report.
func Plural(n int, one, many string) string { return report.Plural(n, one, many) }

// Grouped formats an integer with commas between thousands.
//
// Deprecated: use eddy/workload/report.
func Grouped(n int) string { return report.Grouped(n) }

// Clip shortens text so that it fits within a line of a report.
//
// Deprecated: use eddy/workload/report.
func Clip(text string) string { return report.Clip(text) }

// Terminal writes the report of a run.
//
// Deprecated: use eddy/workload/report.
func Terminal(w io.Writer, r checker.Results, meta Meta) error { return report.Terminal(w, r, meta) }

// These types have moved.
//
// Deprecated: Use eddy/workload/report.
type (
	StatusLine = report.StatusLine
	Tail       = report.Tail
)

// Aligned has moved.
//
// Deprecated: Use [report.Aligned].
func Aligned(table [][]string) []string { return report.Aligned(table) }

// ClipRunes has moved.
//
// Deprecated: Use [report.ClipRunes].
func ClipRunes(text string, runesMax int) string { return report.ClipRunes(text, runesMax) }

// CouldNotRun has moved.
//
// Deprecated: Use [report.CouldNotRun].
func CouldNotRun(w io.Writer, reason error, meta report.Meta) error {
	return report.CouldNotRun(w, reason, meta)
}

// ExitStatus has moved.
//
// Deprecated: Use [report.ExitStatus].
func ExitStatus(r checker.Results) int { return report.ExitStatus(r) }

// Figure has moved.
//
// Deprecated: Use [report.Figure].
func Figure(x float64) string { return report.Figure(x) }

// LastLines has moved.
//
// Deprecated: Use [report.LastLines].
func LastLines(text []byte, most int) []string { return report.LastLines(text, most) }

// MissedTargets has moved.
//
// Deprecated: Use [report.MissedTargets].
func MissedTargets(r checker.Results, meta report.Meta) int { return report.MissedTargets(r, meta) }

// Percent has moved.
//
// Deprecated: Use [report.Percent].
func Percent(fraction float32) string { return report.Percent(fraction) }

// Printable has moved.
//
// Deprecated: Use [report.Printable].
func Printable(text string) string { return report.Printable(text) }

// Reasons has moved.
//
// Deprecated: Use [report.Reasons].
func Reasons(r checker.Results) string { return report.Reasons(r) }

// Seconds has moved.
//
// Deprecated: Use [report.Seconds].
func Seconds(d time.Duration, others ...time.Duration) string { return report.Seconds(d, others...) }

// WriteJSON has moved.
//
// Deprecated: Use [report.WriteJSON].
func WriteJSON(path string, r checker.Results) error { return report.WriteJSON(path, r) }

// LatencySVG has moved.
//
// Deprecated: Use [latency.SVG].
func LatencySVG(w io.Writer, h history.History, r checker.Results, meta report.Meta) error {
	return latency.SVG(w, h, r, meta)
}
