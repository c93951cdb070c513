package liveactors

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
	"eddy/internal/logformat/logline"
	"eddy/internal/stored"
	"eddy/internal/workloadkit/alike"
	"eddy/testbench"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// This file finds the reports of blocked handlers in the logs of live nodes, and adds them to a run's results.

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
// makes the run invalid, unless it was in a system call, which a slow disk can explain. NoteBlocked reports whether it
// found a handler that makes the run invalid.
func NoteBlocked(out *testbench.Outcome) (blocked bool) {
	if out.Err != nil || out.Meta.Dir == "" {
		return false
	}

	problems, findings := collect(out.Meta.Dir, out.Options.Nodes())
	if len(problems)+len(findings) == 0 {
		return false
	}

	r := &out.Results
	r.StrictFindings = append(r.StrictFindings, findings[:min(len(findings), blockedShownMax)]...)
	if len(problems) > 0 {
		r.Problems = append(problems[:min(len(problems), blockedShownMax)], r.Problems...)
		r.Valid = checker.Invalid
	}

	if err := report.WriteJSON(filepath.Join(out.Meta.Dir, stored.ResultsFile), *r); err != nil {
		out.Meta.Warnings = append(out.Meta.Warnings, "The results could not be updated: "+err.Error()+".")
	}
	return len(problems) > 0
}

// blockedShownMax limits both the problems and the findings that are added to the results.
const blockedShownMax = 5

// collect reads the logs of the run in dir. It returns a problem for each handler that makes the run invalid, and a
// finding for each other report.
func collect(dir string, nodes []string) (problems []checker.Problem, findings []string) {
	for _, node := range nodes {
		stuck, recovered := readWatchdog(filepath.Join(dir, stored.LogDir, node+".log"))
		for _, line := range stuck {
			text := line.describeStuck()
			if line.State == "syscall" {
				findings = append(findings, checker.BlockedHandler+" on "+node+": "+strings.TrimSuffix(text, "."))
				continue
			}

			stack := strings.Split(line.Stack, "\n")
			problem := checker.Problem{Node: node, Kind: checker.BlockedHandler, Text: text, Stack: stack}
			problems = append(problems, problem)
		}

		for _, line := range recovered {
			text := "blocking call: " + line.describeRecovered()
			isAlike := func(other string) bool { return alike.WithoutNumbers(other) == alike.WithoutNumbers(text) }
			if !slices.ContainsFunc(findings, isAlike) { // The actors of a node's links usually share their code.
				findings = append(findings, text)
			}
		}
	}
	return problems, findings
}

// describeStuck describes a handler that has never returned.
func (l watchdogLine) describeStuck() string {
	where := l.State
	if l.At != "" {
		where += " at " + l.At
	}
	return fmt.Sprintf("actor %s has not returned from its handler (%s).", l.Actor, where)
}

// describeRecovered describes a handler that has blocked, but then returned.
func (l watchdogLine) describeRecovered() string {
	if l.Event != actor.RecordBlocked {
		return l.Error
	}
	return fmt.Sprintf("actor %s did not respond for several seconds (%s at %s)",
		l.Actor, l.State, cmp.Or(l.At, "an unknown line"))
}

// readWatchdog returns the actors that were still blocked at the end of a node's log, and the watchdog's other reports.
func readWatchdog(path string) (stuck, recovered []watchdogLine) {
	file, err := os.Open(path)
	if err != nil {
		return nil, nil
	}
	defer file.Close()

	open := make(map[string]watchdogLine) // the actors that are blocked, by path
	lines := bufio.NewReaderSize(file, 1<<16)
	for err == nil || err == bufio.ErrBufferFull {
		var text []byte
		text, err = lines.ReadSlice('\n')
		line, ok := parseLine(text)
		if !ok {
			continue
		}

		before, wasBlocked := open[line.Actor]
		switch {
		case line.Event == actor.RecordBlocked && line.State != "":
			open[line.Actor] = line
		case line.Event == actor.RecordUnblocked && wasBlocked:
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

// parseLine decodes a line of a log, unless it cannot be a report of the watchdog.
func parseLine(text []byte) (watchdogLine, bool) {
	mayBeReport := bytes.HasPrefix(text, []byte(`{"level"`)) && bytes.Contains(text, []byte("block"))
	if !mayBeReport || !logline.FromRuntime(text) {
		return watchdogLine{}, false
	}

	var line watchdogLine
	err := json.Unmarshal(text, &line)
	return line, err == nil
}
