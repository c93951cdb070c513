package tracecmd

import (
	"fmt"
	"slices"
	"strings"

	"eddy/internal/base/prose"
	"eddy/internal/cli/cmdline"
	"eddy/internal/stored/model"
	"eddy/internal/traceview/overview"
	"eddy/internal/traceview/timeline"
	"eddy/internal/workloadkit/caveat"
	"eddy/internal/workloadkit/runfiles"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// describeMissedTargets returns the lines about the targets that a run has missed, or nil if there are none. For a
// latency they show where the slowest value waited, and for the messages their commonest type.
func describeMissedTargets(run *model.Run, s *overview.Summary) ([]string, error) {
	missed := runfiles.FindMissedTargets(run.Manifest().Warnings)
	if len(missed.Bounds) == 0 || s.Results.Stopped { // Earlier releases stored missed targets for a stopped run.
		return nil, nil
	}

	var results []string
	for _, bound := range missed.Bounds {
		results = append(results, withResult(bound, *s.Results))
	}
	title := "TARGETS MISSED: "
	if missed.Unofficial {
		title = "TARGETS MISSED, with flags that are not official: "
	}
	text := strings.Join(results, "; ") + "."
	if len(s.Results.WithoutPauses) > 0 {
		text += " That was in a second run with --pauses never. The stored run has pauses."
	}
	lines := prose.Paragraph(title, text, "")
	_, warnings := caveat.CutBusy(run.Manifest().Warnings)
	for _, warning := range warnings {
		if strings.Contains(warning, "too busy") { // Shorter delays of the test bench may still explain a miss.
			lines = append(lines, prose.Paragraph("warning: ", warning, "  ")...)
		}
	}
	if report.ExitStatus(*s.Results) != 0 { // The cause of the verdict matters more, and may distort the metrics.
		return lines, nil
	}

	isAbout := func(words string) bool {
		return slices.ContainsFunc(missed.Bounds, func(bound string) bool { return strings.Contains(bound, words) })
	}
	if isAbout("messages") && len(s.Types) > 0 {
		lines = append(lines, "  "+commonestType(s))
	}
	if !isAbout("latency") || len(s.Slowest) == 0 {
		return lines, nil
	}

	value := s.Slowest[0].Value
	story, err := timeline.Follow(run, "value="+value)
	if err != nil {
		return nil, err
	}
	follow := cmdline.Shell([]string{"--follow", value})
	lines = append(lines, fmt.Sprintf("  The slowest value is %s (%s shows its messages).", report.Clip(value), follow))
	for _, line := range story.Conclusion {
		lines = append(lines, "  "+line)
	}
	return lines, nil
}

// withResult adds the run's result to the bound of a target. A run stores only the bounds, so the result of a target
// that a workload has defined for itself is unknown.
func withResult(bound string, r checker.Results) string {
	for _, t := range []report.Target{
		report.ServerMessagesPerOp(0), report.MedianStableLatency(0), report.MaxStableLatency(0), report.NotOK(0),
	} {
		if result, measured := t.Result(r); measured && strings.HasPrefix(bound, t.Name+" <") {
			return strings.TrimSpace(bound + ", but it was " + report.Figure(result) + " " + t.Unit)
		}
	}
	return bound
}

// commonestType returns a sentence about the first of the summary's types of message.
func commonestType(s *overview.Summary) string {
	t := s.Types[0]
	return fmt.Sprintf("The commonest type of message is %s: %s of %s, or %s per op.", report.Clip(t.Type),
		report.Grouped(int(t.Messages)), report.Grouped(int(s.Messages+s.Packets)), report.Figure(t.PerOp))
}
