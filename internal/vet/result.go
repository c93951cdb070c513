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

// Position returns the finding's file and line.
func (f Finding) Position() string { return Relative(f.File) + ":" + strconv.Itoa(f.Line) }

// ranked returns the findings of [Result.mixed], with the serious ones first.
func (r Result) ranked() []Finding {
	var serious, others []Finding
	for _, f := range r.mixed() {
		if f.kind().isSerious {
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
		return cmp.Compare(a.rank(), b.rank())
	})
	var all []Finding
	turns, counts, seen := make(map[Finding]int), make(map[string]int), make(map[string]bool)
	for _, f := range byKind {
		if seen[f.Position()] {
			continue
		}
		seen[f.Position()] = true
		counts[f.kind().name]++
		turns[f] = counts[f.kind().name]
		all = append(all, f)
	}
	slices.SortStableFunc(all, func(a, b Finding) int { return cmp.Compare(turns[a], turns[b]) })
	return all
}

// Doubt returns a clause for the line of a verdict, or "" if no finding can change that.
func (r Result) Doubt() string {
	if all := r.ranked(); len(all) > 0 && all[0].kind().isSerious {
		return "this may be wrong, because " + all[0].Position() + " breaks a rule for actors"
	}
	return ""
}

// Suspects names the lines that can make a run irreproducible. It returns "" if there are none.
func (r Result) Suspects() string {
	var all []string
	for _, f := range r.mixed() {
		if len(all) < shownMax && f.kind().isSuspect {
			all = append(all, f.Position()+" ("+f.Rule+")")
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
			lines = append(lines, wrap.Paragraph("", f.Position()+": "+f.Message, "  ")...)
		} else if i < namedMax && f.kind().isSerious {
			others = append(others, f.Position())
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
