// Package mistake defines how a node logs a mistake in its own code that the runtime has noticed, such as a body
// without an exported field, and how reports show these mistakes together with the findings of eddyvet.
package mistake

import (
	"fmt"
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

// UnknownType is the event of the warning about a message without a route. If a peer has sent the message, the warning
// ends with the field RoutesField, which lists the routed types.
const (
	UnknownType = "unknown type of message"
	RoutesField = "routes"
)

// Unrouted returns a mistake for each of the sentences about the events of actors that reports a peer's message
// without a route. That is a mistake only if all nodes run the same program, and only a failed run suggests that the
// message was not optional.
func Unrouted(events []string) (mistakes []string) {
	for _, text := range events {
		_, details, _ := strings.Cut(text, ": "+UnknownType+" (type: ")
		typ, details, _ := strings.Cut(details, ", src: ")
		_, routes, isFromPeer := strings.Cut(details, ", "+RoutesField+": ")
		if isFromPeer {
			const format = "a node has no route for the messages of type %q that its peers send, only for %s: " +
				"add the route, or correct the type."
			mistakes = append(mistakes, fmt.Sprintf(format, typ, strings.TrimSuffix(routes, ").")))
		}
	}
	return mistakes
}

// Silence is part of the cause of a failure if the nodes did not communicate. That suggests a forgotten ticker or
// call, so a report repeats the sentence below its verdict.
const Silence = "never sent each other a message, and used no store."

// shownMax limits the mistakes in a report, so that they do not hide its verdict.
const shownMax = 4

// Shown returns the first few mistakes, and a sentence that counts the others.
func Shown(all []string) []string {
	if len(all) <= shownMax+1 {
		return all
	}
	return append(slices.Clone(all[:shownMax]), "and "+strconv.Itoa(len(all)-shownMax)+" more.")
}
