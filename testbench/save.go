package testbench

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"eddy/internal/base/redact"
	"eddy/internal/chart/latency"
	"eddy/internal/stored"
	"eddy/internal/workloadkit/caveat"
	"eddy/internal/workloadkit/runfiles"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// BeginAt writes the manifest before the run starts, so that the run can be read even if it is killed or fills the
// disk. The run counts as interrupted until [Outcome.Save] replaces the file. The times in the history are relative to
// started. If that time is not yet known, pass the zero time, and call BeginAt again later.
func BeginAt(options Options, meta report.Meta, started time.Time) error {
	o := Outcome{Options: options, Meta: meta, Interrupted: true, Run: Run{Started: started}}
	return o.saveManifest(nil)
}

func (o *Outcome) saveManifest(sizes map[string]int64) error {
	m := runfiles.Manifest{
		Workload:          o.Options.Workload,
		Engine:            o.Meta.Engine,
		Seed:              o.Options.Seed,
		Flags:             redact.Args(o.Meta.Flags),
		Again:             redact.Args(o.Meta.Replay),
		Nodes:             o.Options.NodeCount,
		NodeNames:         o.Options.NodeNames,
		Concurrency:       o.Options.Concurrency,
		Availability:      o.Options.Availability,
		ConsistencyModels: o.Options.ConsistencyModels,
		Strict:            o.Options.Strict,
		Lenient:           o.Options.Lenient,
		KillsForget:       o.Options.KillsForget,
		LatencyMs:         o.Options.LatencyMs,
		Interrupted:       o.Interrupted,
		Started:           o.Run.Started,
		Sizes:             sizes,
	}
	m.Stopped, m.Unfinished = o.Run.stopped(o.Options.Strict)

	if o.Meta.Busy != "" {
		m.Warnings = append(m.Warnings, caveat.BusyWarning(o.Meta.Busy))
	}
	m.Warnings = append(m.Warnings, o.Meta.Warnings...)
	all := report.Meta{Targets: o.Meta.Targets}
	hasResults := sizes != nil // There are none when a run begins.
	if hasResults && report.MissedTargets(o.Results, all) > 0 {
		missed := runfiles.MissedTargets{Bounds: report.Missed(o.Results, all), Unofficial: len(o.Meta.ChangedFlags) > 0}
		m.Warnings = append(m.Warnings, missed.Warning())
	}

	if o.History.HasLists() {
		m.Version = history.FormatVersion
	}
	if w, err := o.Options.Workloads.Named(o.Options.Workload); err == nil {
		m.Values = w.Values
	}
	return m.Write(o.Meta.Dir)
}

// Keep closes recording and saves the results of the run with [Outcome.Save]. A write error, such as a full disk,
// becomes a warning and does not change the verdict.
func (o *Outcome) Keep(recording *stored.Recording) {
	if warning := recording.Warning(); warning != "" {
		o.Meta.Warnings = append(o.Meta.Warnings, warning)
	}
	if err := errors.Join(recording.Close(), o.Save()); err != nil {
		reasons := strings.ReplaceAll(err.Error(), "\n", "; ")
		o.Meta.Warnings = append(o.Meta.Warnings, "Some of the run's files could not be written: "+reasons+".")
	}
}

// Save writes run.json, results.json, latency.svg and the checker's diagrams to the run's directory. If the run has no
// results, it writes nothing.
func (o *Outcome) Save() error {
	if o.Err != nil {
		return nil
	}

	sizes := make(map[string]int64)
	for _, name := range []string{stored.HistoryFile, stored.MessagesFile} {
		if info, err := os.Stat(filepath.Join(o.Meta.Dir, name)); err == nil {
			sizes[name] = info.Size()
		}
	}
	resultsPath := filepath.Join(o.Meta.Dir, stored.ResultsFile)
	if err := errors.Join(o.saveManifest(sizes), report.WriteJSON(resultsPath, o.Results)); err != nil {
		return err
	}

	plot, err := os.Create(filepath.Join(o.Meta.Dir, stored.PlotFile))
	if err != nil {
		return fmt.Errorf("draw latencies: %w", err)
	}
	meta := o.Meta
	meta.Check = func(h history.History) (checker.Results, error) {
		return o.Options.Workloads.Check(o.Options.Workload, h, checker.Options{})
	}
	err = latency.SVG(plot, o.History, o.Results, meta)
	if failed := plot.Close(); err == nil {
		err = failed
	}
	return errors.Join(err, o.saveDiagrams())
}

// saveDiagrams writes the diagrams that the workload's checker produced, such as one of a non-linearizable history.
func (o *Outcome) saveDiagrams() error {
	results, has := o.Results.Workload.(checker.PictureSource)
	if !has {
		return nil
	}

	var failed []error
	for _, diagram := range results.Pictures() {
		file, err := os.Create(filepath.Join(o.Meta.Dir, diagram.Name))
		if err == nil {
			err = errors.Join(diagram.Draw(file), file.Close())
		}
		if err != nil {
			failed = append(failed, fmt.Errorf("draw %s: %w", diagram.Name, err))
		}
	}
	return errors.Join(failed...)
}
