// Package workloadtest provides helpers for testing workloads. [RunOf] builds a history from one line per operation,
// and [Recordings] returns recorded runs and verdicts of the real Maelstrom.
package workloadtest

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"eddy/internal/base/glob"
	"eddy/workload/checker"
	"eddy/workload/history"
)

// RunOf builds a history from lines of the form "ms process type f value", such as "120 0 ok read [1,2]". A "-" in
// place of the value or of one of its elements stands for null, and a trailing "!" marks a final read.
func RunOf(t *testing.T, lines ...string) history.History {
	t.Helper()
	var h history.History
	for i, line := range lines {
		var ms float64
		var process, kind, f, value string
		if n, err := fmt.Sscan(line, &ms, &process, &kind, &f, &value); n != 5 {
			t.Fatalf("line %q: %v", line, err)
		}

		op := fmt.Sprintf(`{"index":%d,"time":%d,"type":%q,"process":%s,"f":%q,"value":%s,"final?":%v}`,
			i, time.Duration(ms*float64(time.Millisecond)), kind, quotedNemesis(process), f,
			expandNulls(strings.TrimSuffix(value, "!")), strings.HasSuffix(value, "!"))
		var parsed history.Op
		if err := json.Unmarshal([]byte(op), &parsed); err != nil {
			t.Fatalf("line %q: %v", line, err)
		}
		h = append(h, parsed)
	}
	return h
}

// stringOrDash matches a JSON string, or a dash and the digit that follows it, if any.
var stringOrDash = regexp.MustCompile(`"(\\.|[^"\\])*"|-\d?`)

// expandNulls replaces each lone "-" in a JSON value by null. It leaves strings and numbers unchanged.
func expandNulls(value string) string {
	return stringOrDash.ReplaceAllStringFunc(value, func(token string) string {
		if token == "-" {
			return "null"
		}
		return token
	})
}

func quotedNemesis(process string) string {
	if process == "nemesis" {
		return `"nemesis"`
	}
	return process
}

// Texts joins values with spaces.
func Texts(values []json.RawMessage) string {
	var texts []string
	for _, v := range values {
		texts = append(texts, string(v))
	}
	return strings.Join(texts, " ")
}

// Recording is one run of the real Maelstrom, with its history and the results of its checkers.
type Recording struct {
	Name     string // workload and case, such as "broadcast/lost"
	Workload string
	History  history.History
	Results  json.RawMessage
	Options  checker.Options
}

// Recordings returns all recorded runs. It must be called from a package whose directory is next to this one.
func Recordings(t *testing.T) []Recording {
	t.Helper()
	return RecordingsOf(t, "*")
}

// recordingsDir is the directory of the recordings, as seen from the package of a workload.
const recordingsDir = "../../internal/test/workloadtest/testdata/recordings"

// RecordingsOf is like [Recordings], but returns only the runs of one workload.
func RecordingsOf(t *testing.T, workload string) []Recording {
	t.Helper()
	dirs := glob.In(recordingsDir, workload+"/*")
	if len(dirs) == 0 {
		t.Fatalf("no recordings of %s", workload)
	}

	var all []Recording
	for _, dir := range dirs {
		all = append(all, readRecording(t, dir))
	}
	return all
}

// readRecording reads the history, the results and the flags of the run in dir.
func readRecording(t *testing.T, dir string) Recording {
	t.Helper()
	workload := filepath.Base(filepath.Dir(dir))
	r := Recording{Name: workload + "/" + filepath.Base(dir), Workload: workload}

	paths := glob.In(dir, "history.edn*")
	if len(paths) != 1 {
		t.Fatalf("%s: histories %v", dir, paths)
	}
	var err error
	if r.History, err = history.ReadFile(paths[0]); err != nil {
		t.Fatal(err)
	}
	if r.Results, err = history.ReadResultsFile(filepath.Join(dir, "results.edn")); err != nil {
		t.Fatal(err)
	}

	flags, err := os.ReadFile(filepath.Join(dir, "flags.txt"))
	if err != nil {
		t.Fatal(err)
	}
	if _, models, found := strings.Cut(strings.TrimSpace(string(flags)), "--consistency-models "); found {
		r.Options.ConsistencyModels = strings.Split(models, " , ")
	}
	r.Options.Availability.Total = strings.Contains(string(flags), "--availability total")
	return r
}

// Fields decodes a JSON object into its fields.
func Fields(t *testing.T, raw json.RawMessage) map[string]json.RawMessage {
	t.Helper()
	var m map[string]json.RawMessage
	if err := json.Unmarshal(raw, &m); err != nil {
		t.Fatalf("%.100s: %v", raw, err)
	}
	return m
}
