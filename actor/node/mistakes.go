package node

import (
	"fmt"
	"reflect"
	"runtime"
	"strings"
	"time"

	"go.uber.org/zap"

	"eddy/actor/internal/kernel"
	"eddy/internal/actorkit/opaque"
	"eddy/internal/base/panicsite"
	"eddy/internal/logformat/mistake"
)

// A node warns of the mistakes in its program that are certain, and that would otherwise only show as wrong results.
// This file checks the states of actors and the periods of tickers, mistakes_body.go the types of bodies,
// mistakes_keys.go their keys, and mistakes_reply.go the replies to peers.

// mistakes passes the [mistakeLists] from one actor to the next. The channel holds them while nobody uses them, and
// none of the program's code runs in between.
type mistakes chan *mistakeLists

type mistakeLists struct {
	logged map[any]bool // the subjects of the warnings so far
	owners map[any]int  // for each state of actor.Own, the number of incarnations that have it now
}

func newMistakes() mistakes {
	m := make(mistakes, 1)
	m <- &mistakeLists{logged: make(map[any]bool), owners: make(map[any]int)}
	return m
}

// isNew reports whether this is the first call for a subject, such as the type of a body.
func (m mistakes) isNew(subject any) bool {
	lists := <-m
	defer func() { m <- lists }()

	wasLogged := lists.logged[subject]
	lists.logged[subject] = true
	return !wasLogged
}

// addOwners changes the number of incarnations that have a state, and returns the new number.
func (m mistakes) addOwners(state any, change int) int {
	lists := <-m
	defer func() { m <- lists }()

	lists.owners[state] += change
	count := lists.owners[state]
	if count == 0 {
		delete(lists.owners, state)
	}
	return count
}

// logMistake logs a mistake. position is a FILE:LINE, or "" if it is unknown.
func (n *Node) logMistake(position, text string) {
	if position != "" {
		text = panicsite.Short(position) + ": " + text
	}
	n.log.Warn(mistake.Event, zap.String("error", text))
}

// checkState warns if another actor has the state that the function construct has just returned to a.
func (n *Node) checkState(a *kernel.Actor, state, construct any) {
	// All empty states may have one address, and a state with a lock is meant to be shared.
	t := reflect.TypeOf(state).Elem()
	if t.Size() == 0 || opaque.Shareable(t) {
		return
	}

	owners := n.mistakes.addOwners(state, 1)
	a.Cleanup(func() { n.mistakes.addOwners(state, -1) })

	entry := reflect.ValueOf(construct).Pointer()
	if owners > 1 && n.mistakes.isNew(entry) {
		const format = "several actors get the same state, a %s, so their goroutines share it: " +
			"create a new state inside the constructor"
		n.logMistake(positionOf(entry), fmt.Sprintf(format, kernel.CutTypeArguments(t.String())))
	}
}

// checkPeriod warns if the period of a ticker is so short that it must be a number without a unit.
func (n *Node) checkPeriod(period time.Duration) {
	if period <= 0 || period >= time.Microsecond {
		return
	}

	position := panicsite.Callers().InProgram()
	if n.mistakes.isNew(position) {
		const format = "the ticker's period is %[1]d nanoseconds: give it a unit, as in %[1]d*time.Millisecond"
		n.logMistake(position, fmt.Sprintf(format, period.Nanoseconds()))
	}
}

// positionOf returns the FILE:LINE of the function with the given entry, or "" if the compiler has generated it.
func positionOf(entry uintptr) string {
	file, line := runtime.FuncForPC(entry).FileLine(entry)
	if !strings.HasSuffix(file, ".go") {
		return ""
	}
	return fmt.Sprintf("%s:%d", file, line)
}
