// Package watchdog finds the reports of blocked handlers in the logs of live nodes, and adds them to a run's results.
package watchdog

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"eddy/actor"
	"eddy/internal/text/logline"
	"eddy/testbench"
	"eddy/testbench/stored"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// watchdogLine is a line that the watchdog of a live node has logged.
type watchdogLine struct {
	Event actor.RecordKind `json:"event"`
	Actor string           `json:"actor"`
	Error string           `json:"error"`
	State string           `json:"state"`
	At    string           `json:"at"`
	Stack string           `json:"stack"`
}

// NoteBlocked adds the reports of the nodes' watchdogs to the results of a live run. A handler that never returned
// makes the run invalid, unless it was in a system call, which a slow disk can explain. noteBlocked reports whether it
// found a handler that makes the run invalid.
func NoteBlocked(out *testbench.Outcome) (blocked bool) {
	if out.Err != nil || out.Meta.Dir == "" {
		return false
	}
	var problems []checker.Problem
	var findings []string
	for _, node := range out.Options.Nodes() {
		stuck, recovered := readWatchdog(filepath.Join(out.Meta.Dir, stored.LogDir, node+".log"))
		for _, line := range stuck {
			where := line.State
			if line.At != "" {
				where += " at " + line.At
			}
			text := fmt.Sprintf("actor %s has not returned from its handler (%s).", line.Actor, where)
			if line.State == "syscall" {
				findings = append(findings, checker.BlockedHandler+" on "+node+": "+strings.TrimSuffix(text, "."))
				continue
			}
			problems = append(problems, checker.Problem{Node: node, Kind: checker.BlockedHandler, Text: text, Stack: strings.Split(line.Stack, "\n")})
		}
		for _, line := range recovered {
			if line.Event == actor.RecordBlocked {
				line.Error = fmt.Sprintf("actor %s did not respond for several seconds (%s at %s)", line.Actor, line.State, cmp.Or(line.At, "an unknown line"))
			}
			if text := "blocking call: " + line.Error; !slices.Contains(findings, text) {
				findings = append(findings, text)
			}
		}
	}
	if len(problems)+len(findings) == 0 {
		return false
	}
	r := &out.Results
	r.StrictFindings = append(r.StrictFindings, findings[:min(len(findings), blockedShownMax)]...)
	if len(problems) > 0 {
		r.Problems, r.Valid = append(problems[:min(len(problems), blockedShownMax)], r.Problems...), checker.Invalid
	}
	if err := report.WriteJSON(filepath.Join(out.Meta.Dir, stored.ResultsFile), *r); err != nil {
		out.Meta.Warnings = append(out.Meta.Warnings, "The results could not be updated: "+err.Error()+".")
	}
	return len(problems) > 0
}

const blockedShownMax = 5

// readWatchdog returns the actors that were still blocked at the end of a node's log, and the watchdog's other reports.
func readWatchdog(path string) (stuck, recovered []watchdogLine) {
	file, err := os.Open(path)
	if err != nil {
		return nil, nil
	}
	defer file.Close()
	open := make(map[string]watchdogLine)
	for lines := bufio.NewReaderSize(file, 1<<16); err == nil || err == bufio.ErrBufferFull; {
		var text []byte
		var line watchdogLine
		if text, err = lines.ReadSlice('\n'); !bytes.HasPrefix(text, []byte(`{"level"`)) || !bytes.Contains(text, []byte("block")) ||
			!logline.FromRuntime(text) || json.Unmarshal(text, &line) != nil {
			continue
		}
		switch before, was := open[line.Actor]; {
		case line.Event == actor.RecordBlocked && line.State != "":
			open[line.Actor] = line
		case line.Event == actor.RecordUnblocked && was:
			delete(open, line.Actor)
			recovered = append(recovered, before)
		case line.Event == actor.RecordBlockingCall:
			recovered = append(recovered, line)
		}
	}
	for _, path := range slices.Sorted(maps.Keys(open)) {
		stuck = append(stuck, open[path])
	}
	return stuck, recovered
}
