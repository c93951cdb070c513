// Package mistake defines how a node logs a mistake in its own code that the runtime has noticed, such as a body
// without an exported field, and how reports show these mistakes together with the findings of eddyvet.
package mistake

import (
	"slices"
	"strconv"
	"strings"
)

// Event is the event of the warning. Its field "error" has the position, the problem and the remedy, and is the same
// on every node.
const Event = "mistake"

// Label precedes each mistake in a report.
const Label = "mistake"

// mark distinguishes a [Sentence] from the other sentences about the events of actors.
const mark = ". The runtime noticed this on "

// Sentence returns the sentence of a report for a mistake that the given nodes have logged.
func Sentence(nodes, text string) string { return strings.TrimSuffix(text, ".") + mark + nodes + "." }

// IsSentence reports whether text is a result of [Sentence].
func IsSentence(text string) bool { return strings.Contains(text, mark) }

// Without returns the sentences about the events of actors that are not about mistakes.
func Without(events []string) []string { return slices.DeleteFunc(slices.Clone(events), IsSentence) }

// Merge returns the mistakes among the sentences about the events of actors that are not yet known, followed by the
// known ones.
func Merge(events, known []string) (all []string) {
	for _, text := range events {
		if IsSentence(text) && !slices.Contains(known, text) {
			all = append(all, text)
		}
	}
	return append(all, known...)
}

// shownMax limits the mistakes in a report, so that they do not hide its verdict.
const shownMax = 4

// Shown returns the first few mistakes, and a sentence that counts the others.
func Shown(all []string) []string {
	if len(all) <= shownMax+1 {
		return all
	}
	return append(slices.Clone(all[:shownMax]), "and "+strconv.Itoa(len(all)-shownMax)+" more.")
}
