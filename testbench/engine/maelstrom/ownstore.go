package maelstrom

import (
	"slices"

	"eddy/internal/storedrun"
	"eddy/testbench"
	"eddy/workload/report"
)

// Import converts a run in Maelstrom's own store into the files that Eddy's commands read, and writes them to a new
// directory. It does not modify the original. The options should match the run's, as far as they are known. A run
// that has no history, because it was interrupted or is still in progress, is imported as an interrupted run. If
// Maelstrom aborted the run before it had a history, the outcome's Err field holds the reason.
func Import(from, to string, options testbench.Options, meta report.Meta) testbench.Outcome {
	test := storedrun.OfTest(from, options, meta)
	test.Target = to

	out := test.Check(storedrun.MaelstromsVerdict)
	test.Keep(&out)
	return out
}

// Check checks the run in dir, which is in Maelstrom's own store, as [Run] checks its runs. It leaves no files. The
// verdict comes from Eddy's checker alone, so the options may ask for other checks than the run's did.
//
// run holds the history, which is nil if Maelstrom has written none. The outcome is then that of an interrupted run,
// or has the reason why Maelstrom aborted the run.
func Check(dir string, run testbench.Run, options testbench.Options, meta report.Meta) testbench.Outcome {
	meta.Warnings = slices.Concat(meta.Warnings, run.Warnings)
	test := storedrun.OfTest(dir, options, meta)
	defer test.Close()

	test.UseHistory(run.History)
	test.Interrupted = run.Interrupted
	return test.Check(storedrun.EddysVerdict)
}

// Convert writes the files that Eddy's commands read, for an outcome of [Check], to a new directory. That becomes the
// outcome's directory. An error names Maelstrom's files by their original paths.
func Convert(out *testbench.Outcome, to string) error {
	test := storedrun.OfTest(out.Meta.Dir, out.Options, out.Meta)
	test.Target = to
	test.UseHistory(out.History)

	err := test.Convert(out)
	out.Meta.Dir = to
	return err
}
