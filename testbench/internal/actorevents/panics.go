package actorevents

import (
	"bufio"
	"bytes"
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"eddy/actor"
	"eddy/internal/faults"
	"eddy/internal/text/elide"
	"eddy/internal/text/textfile"
	"eddy/testbench/cluster/nemesis"
	"eddy/trace"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// diskErrorDelayMax is how long after the end of a disk fault an actor may still receive the error of a write.
const diskErrorDelayMax = time.Second

// Panics returns a problem for each of the first few source positions at which actors panicked, starting with the
// earliest. It omits the panics of a node whose disk the run with the history h had broken: like an exit, a panic is a
// correct response to that.
func (l *Log) Panics(h history.History) (all []checker.Problem) {
	tallies := slices.DeleteFunc(slices.Clone(l.tallies), func(t *tally) bool { return t.kind != actor.RecordPanic })
	if len(tallies) == 0 {
		return nil
	}

	diskFaults := h.Faults().Where(func(f *faults.Fault) bool { return f.Kind == nemesis.FaultDisk })
	for _, t := range tallies {
		isOwnFault := func(at time.Duration) bool {
			touches := func(f faults.Fault) bool { return f.Touches(t.node) }
			return !slices.ContainsFunc(diskFaults.During(at-diskErrorDelayMax, at), touches)
		}
		if i := slices.IndexFunc(t.times, isOwnFault); i >= 0 {
			all = append(all, t.problem(t.times[i]))
		}
	}

	slices.SortStableFunc(all, func(a, b checker.Problem) int { return cmp.Compare(a.First, b.First) })
	seen := make(map[string]bool)
	return slices.DeleteFunc(all, func(p checker.Problem) bool {
		isOmitted := seen[p.About] || len(seen) >= positionsShown
		seen[p.About] = true
		return isOmitted
	})
}

// problem describes a panic of the tally's actor.
func (t *tally) problem(at time.Duration) checker.Problem {
	where := ""
	if t.position != "" {
		where = " at " + t.position
	}

	text := fmt.Sprintf("actor %s on %s panicked%s (%s).",
		elide.Name(t.path), t.node, where, report.ClipRunes(t.text, textRunesMax))
	return checker.Problem{Node: t.node, Kind: checker.Panic, Text: report.OneLine(text), First: at, About: t.position}
}

// PanicsInRun returns the [Log.Panics] of the run in dir. A log that cannot be read contributes nothing.
func PanicsInRun(dir string, h history.History) []checker.Problem {
	run, err := trace.Open(dir)
	if err != nil || !slices.ContainsFunc(run.Logs, mentionsPanic) {
		return nil
	}

	var l Log
	_ = run.EachLogLine(func(e *trace.Record) error {
		l.addLine(e)
		return nil
	})
	return l.Panics(h)
}

// mentionsPanic reports whether a log may have a panic. That is much faster than parsing it.
func mentionsPanic(path string) bool {
	file, err := textfile.Open(path, math.MaxInt64-1)
	if err != nil {
		return false
	}
	defer file.Close()

	lines := bufio.NewReaderSize(file, 1<<16)
	for err == nil || err == bufio.ErrBufferFull {
		var line []byte
		line, err = lines.ReadSlice('\n')
		if bytes.Contains(line, []byte(" panicked: ")) {
			return true
		}
	}
	return false
}
