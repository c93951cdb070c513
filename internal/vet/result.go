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

// sorted returns the most serious finding of each line, ordered by kind. The first finding of each kind is ahead of all
// others, so that many uses of one variable do not hide another problem.
func (r Result) sorted() []Finding {
	byRank := func(a, b Finding) int { return cmp.Compare(a.rank(), b.rank()) }
	var firsts, others []Finding
	seen := make(map[string]bool)
	for _, f := range slices.SortedStableFunc(slices.Values(r.Findings), byRank) {
		switch {
		case seen[f.Position()]:
		case len(firsts) == 0 || firsts[len(firsts)-1].rank() != f.rank():
			firsts = append(firsts, f)
		default:
			others = append(others, f)
		}
		seen[f.Position()] = true
	}
	return append(firsts, others...)
}

// Doubt returns a clause for the line of a verdict, or "" if no finding can change that.
func (r Result) Doubt() string {
	if all := r.sorted(); len(all) > 0 && all[0].kind().isSerious {
		return "this may be wrong, because " + all[0].Position() + " breaks a rule for actors"
	}
	return ""
}

// Suspects names the lines that can make a run irreproducible. It returns "" if there are none.
func (r Result) Suspects() string {
	var all []string
	for _, f := range r.sorted() {
		if len(all) < shownMax && f.kind().isSuspect {
			all = append(all, f.Position()+" ("+f.Rule+")")
		}
	}
	return strings.Join(all, ", ")
}

// shownMax is the number of findings that are shown.
const shownMax = 5

// Text returns the lines that report the result, or "" if the program was checked and keeps the rules.
func (r Result) Text() string {
	all := r.sorted()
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
		} else if f.kind().isSerious {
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
