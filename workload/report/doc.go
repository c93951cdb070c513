// Package report formats the results of a run. [Terminal] writes them as text, [WriteJSON] writes results.json with
// Maelstrom's keys, and [ExitStatus] converts the verdict to an exit status. [Meta] describes the run itself. A
// workload adds its own metrics and witnesses by implementing [FigureWriter] and [WitnessWriter], and defines
// performance goals with [Target].
//
// A text report consists of the verdict with its reasons, a table of metrics, and the verdict again as the last line.
// [CouldNotRun] writes the report for a run that has no verdict.
//
// The output is deterministic: the same results give the same bytes. Colours are used only on a terminal, and only if
// NO_COLOR is not set. The package never changes a verdict: a missed target is shown, but the run stays valid.
// The verdict is [eddy/workload/checker.Results.Verdict], and [Reasons] is the headline that explains it.
package report
