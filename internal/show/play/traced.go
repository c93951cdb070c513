package play

import (
	"bytes"
	"encoding/json"
	"path"

	"go.uber.org/zap/zapcore"

	"eddy/actor/node"
	"eddy/internal/explain"
	"eddy/internal/stored"
	"eddy/internal/stored/model"
	"eddy/internal/workloadkit/runfiles"
	"eddy/testbench/engine/sim"
	"eddy/trace"
	"eddy/workload/checker"
)

// tracedMessagesMax is the size, in messages, of the largest run that is
// repeated with a full trace to find causes.
const tracedMessagesMax = 300_000

// traced repeats the run with a full trace and returns the trace, or nil if the
// run is too long.
func (r *recordedRun) traced() (*trace.Run, error) {
	if r.trace != nil || len(r.timeline.Messages) > tracedMessagesMax {
		return r.trace, nil
	}

	files := make(stored.Memory)
	logs := sim.LogsTo(func(id string, lines []byte) {
		files[path.Join(stored.LogDir, id+".log")].Write(lines)
	}, zapcore.ErrorLevel)
	for _, id := range r.timeline.Nodes { // Create a log even for nodes that write nothing.
		files[path.Join(stored.LogDir, id+".log")] = &bytes.Buffer{}
	}
	recording, err := stored.NewRecordingTo(files.Create, 0)
	if err != nil {
		return nil, err
	}

	s := r.simulation
	s.Actors.Trace = node.TraceOptions{Mode: node.TraceFull}
	config := s.Config(logs)
	config.Recorder = recording
	out := sim.Run(s.Options, config)
	logs.Close()
	if err := recording.Close(); err != nil {
		return nil, err
	}
	if out.Err != nil {
		return nil, out.Err
	}

	w, err := s.Options.Workloads.Named(s.Options.Workload)
	if err != nil {
		return nil, err
	}

	texts := files.Texts()
	texts[stored.RunFile], err = json.Marshal(runfiles.Manifest{Started: out.Run.Started})
	if err != nil {
		return nil, err
	}
	r.trace, err = trace.Held(texts, w.Values)
	return r.trace, err
}

// explain finds out what went wrong first in an invalid run, as `eddy sim`
// does.
func (r *recordedRun) explain() {
	out := &r.outcome
	if out.Results.Verdict() != checker.Invalid {
		return
	}
	run, err := r.traced()
	if err != nil || run == nil {
		return
	}
	explain.OfSimulated(model.Of(run), r.simulation.Observed, out)
	out.Results.Cause = out.Meta.Cause
}
