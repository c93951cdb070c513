// Package alike finds the nodes that a report can describe together, because their counts are similar or because they
// failed with the same error. The report of a run and the summary of its trace both use it, so they group alike.
package alike

import (
	"cmp"
	"iter"
	"slices"
	"strings"
	"time"

	"eddy/internal/base/lazy"
	"eddy/internal/workloadkit/faults"
)

// Groups divides items into groups in which every two are alike. It keeps the order of the items: a group begins with
// the first item that no earlier group has. The groups are computed on demand, so a caller that needs only the first
// few of a long list does not pay for the rest.
func Groups[T any](items []T, areAlike func(a, b T) bool) iter.Seq[[]T] {
	return func(yield func([]T) bool) {
		for rest := slices.Clone(items); len(rest) > 0; {
			var group []T
			others := rest[:0]
			for _, item := range rest {
				// Likeness is not transitive, so a comparison with one member could let a group's range grow too wide.
				differs := func(member T) bool { return !areAlike(member, item) }
				if slices.ContainsFunc(group, differs) {
					others = append(others, item)
				} else {
					group = append(group, item)
				}
			}

			if !yield(group) {
				return
			}
			rest = others
		}
	}
}

// Two measurements are alike if the larger is at most ratioMax times the smaller, plus a slack for small values, which
// vary more by chance. The ratio leaves room for clients that favour the first nodes.
const (
	ratioMax   = 1.5
	countSlack = 10
	timeSlack  = time.Millisecond
)

// Counts reports whether two counts are alike.
func Counts(a, b int64) bool { return areClose(a, b, countSlack) }

// Failures is like [Counts] for events that a healthy node does not have, so that one is not like none.
func Failures(a, b int64) bool { return (a == 0) == (b == 0) && Counts(a, b) }

// Times reports whether two durations are alike.
func Times(a, b time.Duration) bool { return areClose(a, b, timeSlack) }

func areClose[T ~int64](a, b, slack T) bool {
	return float64(max(a, b)-slack) <= ratioMax*float64(min(a, b))
}

var (
	numbers = lazy.Regexp(`0x[0-9a-f]+|[0-9]+`)
	// sourceLine matches a FILE:LINE in an error. The name of a script may have no extension.
	sourceLine = lazy.Regexp(`\w+\.[a-z]+:\d+|, at \S+:\d+$|:\d+:in `)
)

// Errors reports whether two programs failed with the same error at the same position in the source. Other numbers,
// such as indexes and timestamps, may differ.
func Errors(a, b string) bool { return a == b || errorKey(a) == errorKey(b) }

func errorKey(text string) string {
	positions := sourceLine().FindAllString(text, -1)
	text = WithoutNumbers(text)

	// Two long lines may have been shortened at different positions.
	const comparedBytes = 100
	if strings.Contains(text, " bytes omitted]") {
		text = text[:min(len(text), comparedBytes)]
	}
	return text + strings.Join(positions, " ")
}

// WithoutNumbers replaces every number in a text with 0.
func WithoutNumbers(text string) string { return numbers().ReplaceAllString(text, "0") }

// Names lists some nodes in natural order and with ranges, as in "n0, n2..n24". It ignores duplicates.
func Names(nodes []string) string {
	natural := func(a, b string) int { return cmp.Or(len(a)-len(b), strings.Compare(a, b)) }
	return faults.Names(slices.Compact(slices.SortedFunc(slices.Values(nodes), natural)))
}
