package vet

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"eddy/internal/base/prose"
)

// Result is the result of checking a program.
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

// remedy returns the end of the finding's message, which is its remedy and its rule.
func (f Finding) remedy() string { return f.Message[strings.LastIndex(f.Message, ": ")+1:] }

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

// SharedVariable returns the position of the first line that writes a variable which nodes share, or "" if none does.
func (r Result) SharedVariable() string {
	for _, f := range r.sorted() {
		if f.kind().sharesVariable {
			return f.Position()
		}
	}
	return ""
}

// Doubt returns a clause for the line of a verdict, or "" if no finding can change that. It also returns "" if the
// nodes share a variable, because there is then no verdict to doubt.
func (r Result) Doubt() string {
	all := r.sorted()
	i := slices.IndexFunc(all, func(f Finding) bool { return f.kind().isSerious() })
	if i < 0 || all[i].kind().sharesVariable {
		return ""
	}
	return "this may be wrong, because " + all[i].Position() + " breaks a rule for actors"
}

// Sentences returns one sentence for the findings of each remedy, with the most serious first. The findings that
// only concern reproducibility are unlikely to explain a failure, so they share one short sentence at the end.
func (r Result) Sentences() (sentences []string) {
	var minor []Finding
	for _, group := range byRemedy(r.sorted()) {
		if k := group[0].kind(); k.isSuspect && !k.isSerious() {
			minor = append(minor, group...)
		} else {
			sentences = append(sentences, describe(group)+".")
		}
	}
	if len(minor) == 0 {
		return sentences
	}

	lines := minor[0].Position() + " (" + minor[0].Rule + ")"
	if len(minor) > 1 {
		lines += fmt.Sprintf(" and %d more", len(minor)-1)
	}
	return append(sentences, lines+" can make runs irreproducible; see sim --strict-actors.")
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

// shownMax limits the suspects, and the remedies that are shown. It does not apply to the remedies of serious findings.
const shownMax = 5

// Text returns the lines that report the result, or "" if the program was checked and keeps the rules. Findings with
// the same remedy share a paragraph.
func (r Result) Text() string {
	if r.Skipped != "" {
		return "The source was not checked against the rules for actors: " + strings.TrimRight(r.Skipped, ".:") + ".\n"
	}
	all := r.sorted()
	if len(all) == 0 {
		return ""
	}

	lines := []string{"These lines break the rules for actors. To accept one, end it with //eddyvet:ignore RULE reason."}
	hidden := 0
	for i, group := range byRemedy(all) {
		if i < shownMax || group[0].kind().isSerious() {
			lines = append(lines, prose.Paragraph("", describe(group), "  ")...)
		} else {
			hidden += len(group)
		}
	}
	if hidden > 0 {
		lines = append(lines, fmt.Sprintf("  and %d more", hidden))
	}

	if reasons := reasonsOf(all); reasons != "" {
		text := "This can change the result, because in the simulator " + reasons + "."
		lines = append(lines, prose.Paragraph("", text, "")...)
	}
	return strings.Join(lines, "\n") + "\n"
}

// byRemedy groups the findings that have the same kind and the same remedy, and keeps their order.
func byRemedy(all []Finding) (groups [][]Finding) {
	for _, f := range all {
		i := slices.IndexFunc(groups, func(group []Finding) bool {
			return group[0].rank() == f.rank() && group[0].remedy() == f.remedy()
		})
		if i < 0 {
			groups = append(groups, []Finding{f})
		} else {
			groups[i] = append(groups[i], f)
		}
	}
	return groups
}

// describe returns the message of a group's first finding, and the positions of the others.
func describe(group []Finding) string {
	text := group[0].Position() + ": " + group[0].Message
	if len(group) == 1 {
		return text
	}

	var others []string
	for _, f := range group[1:] {
		others = append(others, f.Position())
	}
	return text + ". Likewise " + strings.Join(others, ", ")
}

// reasonsOf joins the distinct reasons of the findings. It returns "" if none is serious.
func reasonsOf(all []Finding) string {
	var reasons []string
	for _, f := range all {
		if k := f.kind(); k.isSerious() && !slices.Contains(reasons, k.reason) {
			reasons = append(reasons, k.reason)
		}
	}
	if last := len(reasons) - 1; last > 0 {
		reasons[last] = "and " + reasons[last]
	}
	return strings.Join(reasons, ", ")
}

// Relative returns a path relative to the working directory if it is in that directory, and otherwise unchanged.
func Relative(path string) string {
	here, _ := os.Getwd()
	if relative, err := filepath.Rel(here, path); err == nil && filepath.IsLocal(relative) {
		return relative
	}
	return path
}
