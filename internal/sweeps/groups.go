package sweeps

import (
	"cmp"
	"encoding/json"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"

	"eddy/internal/base/redact"
	"eddy/internal/base/setting"
	"eddy/internal/base/textfile"
	"eddy/internal/bench/ranking"
	"eddy/workload/checker"
)

// Group holds the runs of a sweep that failed for the same reason. Runs whose reason is unknown are grouped by the kind
// of failure.
type Group struct {
	Kind  string   // the first run's kind of failure, as [sim.Failure] describes it
	Kinds []string // the kinds of all its runs
	Why   string   // what went wrong first, with names and numbers removed; empty if unknown
	Seeds []uint64 // in ascending order
}

// is reports whether two groups of one sweep describe the same failure. Groups with the same reason match even if their
// kinds differ, because one cause can violate several checks.
func (g Group) is(other Group) bool {
	return g.Why == other.Why && (g.Why != "" || g.Kind == other.Kind)
}

// String describes the failure.
func (g Group) String() string {
	if g.Why == "" {
		return g.Kind
	}
	return g.Kind + ": " + g.Why
}

// Reason replaces the names and numbers in the cause of a failure with placeholders, so that failures with the same
// reason yield the same text.
func Reason(cause string) string {
	var (
		// These patterns match the details that differ between failures with the same reason.
		namesAndNumbers = regexp.MustCompile(`\b[nc]?[0-9]+(\.[0-9]+)?(/[0-9]+)?\b`)
		bodies          = regexp.MustCompile(`\{.*?"type":"([^"]+)".*?( at [0-9.]+ s)`) // requests and replies
		lists           = regexp.MustCompile(`_(, _)+`)                                 // lists of values
	)

	cause, _, _ = strings.Cut(cause, " Faults: ") // Runs with the same cause may differ in the faults that were tested.
	cause = bodies.ReplaceAllString(cause, "$1$2")
	text := namesAndNumbers.ReplaceAllStringFunc(cause, func(found string) string {
		switch found[0] {
		case 'n':
			return "n_"
		case 'c':
			return "c_"
		}
		return "_"
	})
	return lists.ReplaceAllString(strings.Join(strings.Fields(text), " "), "_")
}

// Grouped sorts failures into groups and returns the largest group first. why maps each seed to the reason for its
// failure.
func Grouped(failures []Verdict, why map[uint64]string) []Group {
	var groups []Group
	for _, f := range failures {
		g := Group{Kind: f.Failure, Why: why[f.Seed]}
		i := slices.IndexFunc(groups, g.is)
		if i < 0 {
			i = len(groups)
			groups = append(groups, g)
		}
		groups[i].Seeds = append(groups[i].Seeds, f.Seed)
		if !slices.Contains(groups[i].Kinds, f.Failure) {
			groups[i].Kinds = append(groups[i].Kinds, f.Failure)
		}
	}

	slices.SortStableFunc(groups, func(a, b Group) int { return cmp.Compare(len(b.Seeds), len(a.Seeds)) })
	return groups
}

// File is the JSON form of a sweep, as written by --json.
type File struct {
	Workload string    `json:"workload"`
	Seeds    int       `json:"seeds"` // the number of seeds requested
	Made     int       `json:"made"`
	Valid    int       `json:"valid"`
	Vacuous  int       `json:"vacuous"`
	Failed   int       `json:"failed"`
	Runs     []FileRun `json:"runs"`
	// Doubt is a clause that says why the verdicts may be wrong. It is usually empty.
	Doubt string `json:"doubt,omitempty"`
}

// FileRun describes one run in a [File].
type FileRun struct {
	Seed    uint64             `json:"seed"`
	Verdict string             `json:"verdict"` // "valid", "vacuous" or "failed"
	Cause   string             `json:"cause,omitempty"`
	Reason  string             `json:"reason,omitempty"`  // what went wrong first, without names and numbers
	Caveats []string           `json:"caveats,omitempty"` // the clauses that qualify the verdict
	Missed  []string           `json:"missed,omitempty"`  // the challenge's targets that the run missed
	Metrics map[string]float64 `json:"figures,omitempty"` // the metrics, by name
	Command string             `json:"command"`           // the command that reproduces this run

	WithoutPauses []checker.Metric `json:"without-pauses,omitempty"` // see [checker.Results]
}

const (
	failedRun  = "failed"
	vacuousRun = "vacuous"
)

// File returns the JSON form of a sweep, which lists every seed with its verdict, its metrics and the command that
// replays it.
func (s Sweep) File(r *Result, why map[uint64]string) File {
	file := File{
		Workload: s.Base.Options.Workload,
		Seeds:    s.Count,
		Runs:     []FileRun{},
		Made:     len(r.All),
		Valid:    len(r.Valid),
		Vacuous:  len(r.Vacuous),
		Failed:   len(r.Failures),
	}
	s.Base.NodeArgs = redact.Args(s.Base.NodeArgs)

	for _, v := range r.All {
		run := FileRun{
			Seed:    v.Seed,
			Verdict: "valid",
			Cause:   v.Failure,
			Reason:  why[v.Seed],
			Caveats: v.Caveats,
			Missed:  v.Missed,
			Metrics: map[string]float64{},
			Command: s.Planned(v.Seed).Command(),

			WithoutPauses: v.WithoutPauses,
		}

		switch {
		case v.Vacuous:
			run.Verdict = vacuousRun
		case v.Failure != "":
			run.Verdict = failedRun
		}

		for _, f := range ranking.SampleMetrics() {
			if value := v.Metrics[f]; !math.IsNaN(value) {
				run.Metrics[f.String()] = value
			}
		}
		maps.Copy(run.Metrics, v.Extra)
		file.Runs = append(file.Runs, run)
	}
	return file
}

// ReadGroups reads a [File] for the given workload and returns a group for each kind of failure. It ignores the reasons,
// whose wording changes with the program and with Eddy. The slice is nil only if no run was valid or failed, so that
// there is nothing to compare with.
func ReadGroups(path, workload string) ([]Group, error) {
	text, err := textfile.ReadFile(path, textfile.ReportBytesMax)
	if err != nil {
		return nil, err
	}

	var file File
	if err := json.Unmarshal(text, &file); err != nil || file.Workload == "" {
		return nil, setting.Errorf("%s: this file was not written by eddy sim {seeds} {json}", path)
	}
	if file.Workload != workload {
		return nil, setting.Errorf("%s: its workload is %s, but this sweep runs %s", path, file.Workload, workload)
	}

	hasVerdict := func(r FileRun) bool { return r.Verdict != vacuousRun }
	if !slices.ContainsFunc(file.Runs, hasVerdict) {
		return nil, nil
	}

	var failures []Verdict
	for _, r := range file.Runs {
		if r.Cause == "a node broke the protocol: exit" { // Files of early releases have this name for the kind.
			r.Cause = "a node exited"
		}
		if r.Verdict == failedRun {
			failures = append(failures, Verdict{Seed: r.Seed, Failure: r.Cause})
		}
	}
	return append([]Group{}, Grouped(failures, nil)...), nil
}
