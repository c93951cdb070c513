package actorevents

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"eddy/actor"
	"eddy/internal/base/lazy"
	"eddy/internal/base/panicsite"
	"eddy/internal/base/prose"
	"eddy/internal/base/textfile"
	"eddy/internal/cluster/nemesis"
	"eddy/internal/logformat/logline"
	"eddy/internal/stored/model"
	"eddy/internal/workloadkit/faults"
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
			causesErrors := func(f faults.Fault) bool { return f.Touches(t.node) && f.State(t.node) != nemesis.DiskSlow }
			return !slices.ContainsFunc(diskFaults.During(at-diskErrorDelayMax, at), causesErrors)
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
		prose.ShortName(t.path), t.node, where, report.ClipRunes(t.text, textRunesMax))
	return checker.Problem{Node: t.node, Kind: checker.Panic, Text: report.OneLine(text), First: at, About: t.position}
}

// panicText matches the runtime's description of a panic. It has the position if the line has no stack.
var panicText = lazy.Regexp(`(?s)^actor (.*?) panicked(?: at ([^\n]+?:\d+))?: (.*)`)

// panicMark is part of every line that reports a panic. Looking for it is much faster than parsing the line.
var panicMark = []byte(" panicked")

// parsePanic returns the panic that text describes, or nil. line is the line of a log that contains the text.
func parsePanic(text string, line []byte) *actor.PanicError {
	match := panicText().FindStringSubmatch(text)
	if match == nil {
		return nil
	}
	return &actor.PanicError{Path: match[1], Place: cmp.Or(panicsite.InLogLine(line), match[2]), Value: match[3]}
}

// AddStderr adds the panics that the runtime has reported in some whole lines of a node's standard error.
func (l *Log) AddStderr(node string, at time.Duration, lines []byte) {
	if !bytes.Contains(lines, panicMark) {
		return
	}

	for line := range bytes.Lines(lines) {
		text := string(bytes.TrimSpace(line)) // A system without an observer prints plain text.
		if line[0] == '{' && json.Valid(line) && logline.FromRuntime(line) {
			if fieldText(line, "event") != string(actor.RecordPanic) {
				continue
			}
			text = cmp.Or(fieldText(line, "error"), fieldText(line, "text"))
		}
		if panicked := parsePanic(text, line); panicked != nil {
			l.Add(node, at, &actor.Record{Kind: actor.RecordPanic, Path: panicked.Path, Err: panicked})
		}
	}
}

// PanicsInRun returns the [Log.Panics] of the run in dir. A log that cannot be read contributes nothing.
func PanicsInRun(dir string, h history.History) []checker.Problem {
	m := model.Open(dir)
	if m.Err() != nil {
		return nil
	}
	run := m.Files()

	var untimed Log
	for _, path := range run.Logs {
		untimed.addFile(path)
	}
	if len(untimed.tallies) == 0 {
		return nil
	}

	var timed Log
	_ = run.EachLogLine(func(e *trace.Record) error {
		timed.addLine(e)
		return nil
	})
	if slices.ContainsFunc(timed.tallies, func(t *tally) bool { return t.kind == actor.RecordPanic }) {
		return timed.Panics(h)
	}
	return untimed.Panics(h)
}

// addFile adds the panics in a node's log, without their times.
func (l *Log) addFile(path string) {
	file, err := textfile.Open(path, math.MaxInt64-1)
	if err != nil {
		return
	}
	defer file.Close()

	node, _, _ := strings.Cut(filepath.Base(path), ".log")
	lines := bufio.NewReaderSize(file, lineBytesMax)
	for err == nil || err == bufio.ErrBufferFull {
		var line []byte
		line, err = lines.ReadSlice('\n')
		l.AddStderr(node, 0, line)
	}
}

// lineBytesMax is the length of the longest line in which a panic is recognised. The line includes the stack.
const lineBytesMax = 1 << 20
