package goroutines

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"eddy/internal/base/modpath"
	"eddy/internal/base/panicsite"
	"eddy/workload/checker"
)

// Races returns the distinct data races that Go's race detector has reported in a log. Each is described by a clause
// such as "main.go:30 (add) writes what main.go:28 (sum) reads".
func Races(log []byte) (races []string) {
	_, rest, found := strings.Cut(string(log), "WARNING: DATA RACE\n")
	for found {
		var one string
		one, rest, found = strings.Cut(rest, "WARNING: DATA RACE\n")
		one, _, _ = strings.Cut(one, "\n==================")
		if text := race(one); text != "" && !slices.Contains(races, text) {
			races = append(races, text)
		}
	}
	return races
}

// race summarises one report of the race detector. The report lists two accesses, each with its indented stack trace,
// separated by blank lines. The result is "" for a text without any access, because a program has only quoted the
// heading then.
func race(text string) string {
	var positions, verbs []string
	for access := range strings.SplitSeq(text, "\n\n") {
		lines := strings.Split(access, "\n")
		head := slices.IndexFunc(lines, isAccess)
		if head < 0 || len(positions) == 2 {
			continue
		}

		verb := "reads"
		if strings.Contains(strings.ToLower(lines[head]), "write at 0x") {
			verb = "writes"
		}
		isInterleaved := func(line string) bool { return !strings.HasPrefix(line, "  ") } // The program keeps logging.
		positions = append(positions, ownFrame(slices.DeleteFunc(lines[head+1:], isInterleaved)))
		verbs = append(verbs, verb)
	}
	switch len(positions) {
	case 0:
		return ""
	case 1:
		return "a data race, which is described in the log"
	}

	// Normalise the order, because the detector may report a pair either way round.
	positionsReversed := verbs[1] == verbs[0] && positions[1] < positions[0]
	if verbs[1] > verbs[0] || positionsReversed {
		slices.Reverse(positions)
		slices.Reverse(verbs)
	}
	return fmt.Sprintf("%s %s what %s %s", positions[0], verbs[0], positions[1], verbs[1])
}

// isAccess reports whether a line introduces an access, as "Previous write at 0x00c000118210 by goroutine 8:" does.
func isAccess(line string) bool {
	_, rest, found := strings.Cut(line, " at 0x")
	return found && strings.Contains(rest, " by ") && strings.Contains(rest, "goroutine")
}

// withoutParentheses shortens a function's name from "(*server).learn()" to "server.learn".
var withoutParentheses = strings.NewReplacer("(*", "", ")", "", "(", "")

// ownFrame returns the position of the innermost stack frame of the user's code, such as "main.go:28 (server.learn)".
// If there is none, it prefers a dependency to the standard library. The lines alternate between function names and
// file positions.
func ownFrame(lines []string) string {
	position := "an unnamed function"
	highest := owner(0)
	for i := 0; i+1 < len(lines); i += 2 {
		function := functionIn(lines[i])
		file, _, _ := strings.Cut(strings.TrimSpace(lines[i+1]), " +0x")
		if o := ownerOf(function, file); o > highest {
			name := withoutParentheses.Replace(strings.TrimPrefix(function, "main."))
			position = fmt.Sprintf("%s (%s)", path.Base(file), name)
			highest = o
		}
	}
	return position
}

// owner is the party to which a stack frame belongs. A race is located in the code of the highest owner on its stack.
type owner int

const (
	standardLibrary owner = iota + 1
	dependency            // Eddy, or a module that has a version or is vendored
	user
)

// ownerOf returns the owner of a function that is defined in the given file.
func ownerOf(function, file string) owner {
	importPath := modpath.PackageOf(function)
	isFetched := strings.Contains(file, "@v") || strings.Contains(file, "/vendor/")
	switch {
	case importPath == "main":
		return user
	case panicsite.IsStandard(importPath):
		return standardLibrary
	case isFetched, strings.HasPrefix(importPath, modpath.Module+"/"):
		return dependency
	}
	return user
}

// functionIn returns the name of the function in a line of a report, without type arguments. Unlike a stack trace, the
// race detector prints these in full, with the import paths of their packages.
func functionIn(line string) string {
	var name strings.Builder
	depth := 0
	for _, r := range strings.TrimSpace(line) {
		switch {
		case r == '[':
			depth++
		case r == ']':
			depth--
		case depth == 0:
			name.WriteRune(r)
		}
	}
	return name.String()
}

// DataRace is the [checker.Problem] kind for data races.
const DataRace = checker.DataRace

// racesShown is the maximum number of data races that a report describes.
const racesShown = 5

// Problem returns a single problem that describes the races, or nil if there are none.
func Problem(races []string) []checker.Problem {
	n := len(races)
	if n == 0 {
		return nil
	}

	text := strings.Join(races[:min(n, racesShown)], "; ")
	if n > racesShown {
		text += fmt.Sprintf("; and %d more", n-racesShown)
	}
	return []checker.Problem{{Kind: DataRace, Text: text + "."}}
}
