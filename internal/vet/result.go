package vet

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"eddy/internal/text/wrap"
)

// Result is the result of checking the running program.
type Result struct {
	Dir      string // the directory of its main package
	Findings []Finding
	Skipped  string // why it was not checked, if so
}

// Finding is one report of eddyvet.
type Finding struct {
	Rule, Category string
	File           string
	Line           int
	Message        string // the problem, its remedy and the rule
}

// These are the kinds of findings, with the most serious first. A kind is a category, or else a rule. Randomness and the
// order of a map only make a run irreproducible: processes could have had the same run.
var (
	seriousKinds = []string{"globals", "service", "goroutine", "stdout", "clock", "blocking", "locals", "capture", "alias"}
	kinds        = slices.Concat(seriousKinds, []string{"decoded", "maporder", "random", "ids", "ignore"})
)

func (f Finding) kind() string { return cmp.Or(f.Category, f.Rule) }

// isSerious reports whether the finding can change the verdict of nodes that share a process.
func (f Finding) isSerious() bool { return slices.Contains(seriousKinds, f.kind()) }

func (f Finding) isOfSharedVariable() bool { return f.Rule == "globals" }

func (f Finding) position() string { return Relative(f.File) + ":" + strconv.Itoa(f.Line) }

// ranked returns the findings of [Result.mixed], with the serious ones first.
func (r Result) ranked() []Finding {
	var serious, others []Finding
	for _, f := range r.mixed() {
		if f.isSerious() {
			serious = append(serious, f)
		} else {
			others = append(others, f)
		}
	}
	return append(serious, others...)
}

// mixed returns one finding for each line. The kinds take turns, so that many uses of one variable do not hide another
// problem.
func (r Result) mixed() []Finding {
	byKind := slices.SortedStableFunc(slices.Values(r.Findings), func(a, b Finding) int {
		return cmp.Compare(slices.Index(kinds, a.kind()), slices.Index(kinds, b.kind()))
	})
	var all []Finding
	turns, counts, seen := make(map[Finding]int), make(map[string]int), make(map[string]bool)
	for _, f := range byKind {
		if seen[f.position()] {
			continue
		}
		seen[f.position()] = true
		counts[f.kind()]++
		turns[f] = counts[f.kind()]
		all = append(all, f)
	}
	slices.SortStableFunc(all, func(a, b Finding) int { return cmp.Compare(turns[a], turns[b]) })
	return all
}

// Doubt returns a clause for the line of a verdict, or "" if no finding can change that.
func (r Result) Doubt() string {
	if all := r.ranked(); len(all) > 0 && all[0].isSerious() {
		return "this may be wrong, because " + all[0].position() + " breaks a rule for actors"
	}
	return ""
}

// Suspects names the lines that can make a run irreproducible. It returns "" if there are none.
func (r Result) Suspects() string {
	var all []string
	for _, f := range r.mixed() {
		if len(all) < shownMax && !slices.Contains([]string{"stdout", "decoded", "ignore"}, f.kind()) {
			all = append(all, f.position()+" ("+f.Rule+")")
		}
	}
	return strings.Join(all, ", ")
}

const (
	shownMax = 5  // the number of findings that are shown
	namedMax = 15 // the number of serious findings whose positions are given
)

// Text returns the lines that report the result, or "" if the program was checked and keeps the rules.
func (r Result) Text() string {
	all := r.ranked()
	if r.Skipped != "" {
		return "The source was not checked against the rules for actors: " + strings.TrimRight(r.Skipped, ".:") + ".\n"
	} else if len(all) == 0 {
		return ""
	}
	lines := []string{"These lines break the rules for actors. To accept one, add //eddyvet:ignore RULE reason."}
	var others []string
	for i, f := range all {
		if i < shownMax {
			lines = append(lines, wrap.Paragraph("", f.position()+": "+f.Message, "  ")...)
		} else if i < namedMax && f.isSerious() {
			others = append(others, f.position())
		}
	}
	if len(all) > shownMax {
		more := fmt.Sprintf("and %d more", len(all)-shownMax)
		if len(others) > 0 {
			more += ", including " + strings.Join(others, ", ")
		}
		lines = append(lines, wrap.Paragraph("", more, "  ")...)
	}
	return strings.Join(lines, "\n") + "\n"
}

// Relative returns a path relative to the working directory if it is in that directory, and otherwise unchanged.
func Relative(path string) string {
	here, _ := os.Getwd()
	if relative, err := filepath.Rel(here, path); err == nil && filepath.IsLocal(relative) {
		return relative
	}
	return path
}
