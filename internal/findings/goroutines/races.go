package goroutines

import (
	"fmt"
	"io"
	"os"
	"path"
	"slices"
	"strings"

	"eddy/internal/base/glob"
	"eddy/internal/stored"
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
		if text := race(one); !slices.Contains(races, text) {
			races = append(races, text)
		}
	}
	return races
}

// RacesIn returns the races in the logs of a run's nodes.
func RacesIn(dir string) (races []string) {
	for _, path := range glob.In(dir, stored.LogDir+"/*.log") {
		file, err := os.Open(path)
		if err != nil {
			continue
		}
		text, _ := io.ReadAll(io.LimitReader(file, logBytesRead))
		_ = file.Close()

		for _, race := range Races(text) {
			if !slices.Contains(races, race) {
				races = append(races, race)
			}
		}
	}
	return races
}

// logBytesRead is the number of bytes that RacesIn reads from each node's log. This suffices because the detector
// reports each race only once, and most of them early.
const logBytesRead = 16 << 20

// race summarises one report of the race detector. The report lists two accesses, each with its stack trace, separated
// by blank lines.
func race(text string) string {
	var positions, verbs []string
	for access := range strings.SplitSeq(text, "\n\n") {
		head, frames, _ := strings.Cut(access, "\n")
		if !strings.Contains(head, " at 0x") || len(positions) == 2 {
			continue
		}

		verb := "reads"
		if strings.Contains(strings.ToLower(head), "write") {
			verb = "writes"
		}
		positions = append(positions, ownFrame(strings.Split(frames, "\n")))
		verbs = append(verbs, verb)
	}
	if len(positions) < 2 {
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

// shortName shortens a function's name from "main.(*server).learn()" to "server.learn".
var shortName = strings.NewReplacer("main.", "", "(*", "", ")", "", "(", "")

// ownFrame returns the position of the first stack frame outside Go's standard library, such as "main.go:28
// (server.learn)". The lines alternate between function names and file positions.
func ownFrame(lines []string) string {
	positionOf := func(i int) string {
		file, _, _ := strings.Cut(strings.TrimSpace(lines[i+1]), " ")
		return fmt.Sprintf("%s (%s)", path.Base(file), shortName.Replace(functionIn(lines[i])))
	}

	for i := 0; i+1 < len(lines); i += 2 {
		function := functionIn(lines[i])
		first, _, _ := strings.Cut(function, "/")
		inModule := strings.Contains(first, ".") && first != function
		if strings.HasPrefix(function, "main.") || inModule {
			return positionOf(i)
		}
	}

	if len(lines) > 1 {
		return positionOf(0)
	}
	return "an unnamed function"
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
