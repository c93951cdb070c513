package jepsenstore

import (
	"bytes"
	"cmp"
	"encoding/json"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// Thrown is an exception in one of Maelstrom's checkers.
type Thrown struct {
	Checker string
	Message string // the start of its first line
	Result  string // the checker's whole result, as JSON
}

// WorkloadChecker is the name of the checker that is specific to the workload.
const WorkloadChecker = "workload"

// Results is what Maelstrom's checkers have found. Jepsen turns an exception in any of them, even in one that only
// draws plots, into an unknown verdict for the whole run, so these are kept apart.
type Results struct {
	// Checked has the results and the verdict of the checkers that did not throw. Its Workload is nil if the workload's
	// checker is not among them.
	Checked checker.Results
	Thrown  []Thrown
}

// Shown returns the results with the verdict that the list and the pages show. Only an exception in the workload's
// checker makes it unknown.
func (r *Results) Shown() checker.Results {
	shown := r.Checked
	if hasWorkloadChecker(r.Thrown) && shown.Valid != checker.Invalid {
		shown.Valid = checker.Unknown
		shown.Unjudged = "Maelstrom's checker failed"
	}
	return shown
}

func hasWorkloadChecker(thrown []Thrown) bool {
	return slices.ContainsFunc(thrown, func(t Thrown) bool { return t.Checker == WorkloadChecker })
}

// Results returns the results of the test. decode is the workload's decoder for their JSON form. If the test has no
// results, the error wraps [os.ErrNotExist].
func (t *Test) Results(decode func(json.RawMessage) (checker.Results, error)) (Results, error) {
	file := t.readResults()
	if file.err != nil {
		return Results{}, file.err
	}

	checked, err := decode(file.text)
	if file.thrown != nil {
		checked.Valid = file.verdict
	}
	if !file.hasWorkload {
		checked.Workload = nil
	}
	return Results{checked, file.thrown}, err
}

// CheckerThrew reports whether the test has results, in which the workload's checker has thrown an exception.
func (t *Test) CheckerThrew() bool { return hasWorkloadChecker(t.readResults().thrown) }

// resultsFile is the content of [ResultsFile], which has the result of each of Maelstrom's checkers.
type resultsFile struct {
	text        []byte // as JSON, without the checkers that threw
	hasWorkload bool   // the text has the result of the workload's checker
	thrown      []Thrown
	verdict     checker.Verdict // the verdict of the other checkers, if any has thrown
	err         error
}

func (t *Test) readResults() *resultsFile {
	if t.results != nil {
		return t.results
	}

	file := new(resultsFile)
	file.text, file.err = history.ReadResultsFile(filepath.Join(t.Dir, ResultsFile))
	file.hasWorkload = bytes.Contains(file.text, []byte(`"`+WorkloadChecker+`"`))
	mayHaveThrown := bytes.Contains(file.text, []byte(`"unknown"`))
	if file.err == nil && mayHaveThrown {
		file.err = file.separateThrown()
	}

	t.results = file
	return file
}

// separateThrown moves the checkers that threw out of the text.
func (f *resultsFile) separateThrown() (err error) {
	var parts map[string]json.RawMessage
	if err := json.Unmarshal(f.text, &parts); err != nil {
		return err
	}

	f.verdict = checker.Valid
	for _, name := range slices.Sorted(maps.Keys(parts)) {
		var part struct {
			Valid checker.Verdict `json:"valid?"`
		}
		_ = json.Unmarshal(parts[name], &part) // A value that is not a checker's result has no verdict.
		if part.Valid == checker.Unknown {
			if message, threw := exceptionIn(parts[name]); threw {
				f.thrown = append(f.thrown, Thrown{name, message, string(parts[name])})
				delete(parts, name)
				continue
			}
		}
		f.verdict = checker.Merge(f.verdict, part.Valid)
	}

	f.hasWorkload = parts[WorkloadChecker] != nil
	f.text, err = json.Marshal(parts)
	return err
}

// exceptionIn returns the message of the first exception in the result of a checker, which may consist of the results
// of other checkers. Older versions of Jepsen store an exception as a stack trace, and newer ones as a map.
func exceptionIn(result json.RawMessage) (message string, threw bool) {
	var fields map[string]json.RawMessage
	if json.Unmarshal(result, &fields) != nil {
		return "", false
	}

	if thrown := fields["error"]; thrown != nil && string(fields["valid?"]) == `"unknown"` {
		return messageOf(thrown), true
	}
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		if message, threw := exceptionIn(fields[name]); threw {
			return message, true
		}
	}
	return "", false
}

// messageOf returns the start of the first line of an exception's message.
func messageOf(exception json.RawMessage) (message string) {
	var chain struct {
		Via []struct{ Type, Message string }
	}
	if json.Unmarshal(exception, &chain) == nil && len(chain.Via) > 0 {
		message = cmp.Or(chain.Via[0].Message, chain.Via[0].Type)
	} else if json.Unmarshal(exception, &message) != nil {
		message = string(exception)
	}

	message, _, _ = strings.Cut(strings.TrimSpace(message), "\n")
	return report.ClipRunes(message, exceptionRunesMax)
}

// exceptionRunesMax limits the length of an exception's message in a warning.
const exceptionRunesMax = 200
