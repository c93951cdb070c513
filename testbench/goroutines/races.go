package goroutines

import (
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"eddy/testbench/stored"
	"eddy/workload/checker"
)

// Races returns the data races that Go's race detector has reported in a log, a clause each, without repetitions:
// "main.go:30 (add) writes what main.go:28 (sum) reads".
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
	files, _ := filepath.Glob(filepath.Join(dir, stored.LogDir, "*.log"))
	for _, path := range files {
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

// logBytesRead is how much of a node's log RacesIn looks at. The detector reports each race once, most of them early.
const logBytesRead = 16 << 20

// race describes a report: two accesses, each with the frames of its stack, separated by empty lines.
func race(text string) string {
	var places, verbs []string
	for access := range strings.SplitSeq(text, "\n\n") {
		head, frames, _ := strings.Cut(access, "\n")
		if !strings.Contains(head, " at 0x") || len(places) == 2 {
			continue
		}
		verb := "reads"
		if strings.Contains(strings.ToLower(head), "write") {
			verb = "writes"
		}
		places, verbs = append(places, ownFrame(strings.Split(frames, "\n"))), append(verbs, verb)
	}
	if len(places) < 2 {
		return "a data race, which is described in the log"
	}
	first, second := 0, 1 // the detector reports a pair in each order
	if verbs[1] > verbs[0] || verbs[1] == verbs[0] && places[1] < places[0] {
		first, second = 1, 0
	}
	return fmt.Sprintf("%s %s what %s %s", places[first], verbs[first], places[second], verbs[second])
}

// shortName shortens a function's name from "main.(*server).learn()" to "server.learn".
var shortName = strings.NewReplacer("main.", "", "(*", "", ")", "", "(", "")

// ownFrame returns the place of the first function that is not of Go's standard library: "main.go:28 (server.learn)".
// Functions and files alternate.
func ownFrame(lines []string) string {
	place := func(i int) string {
		file, _, _ := strings.Cut(strings.TrimSpace(lines[i+1]), " ")
		return fmt.Sprintf("%s (%s)", path.Base(file), shortName.Replace(strings.TrimSpace(lines[i])))
	}
	for i := 0; i+1 < len(lines); i += 2 {
		function := strings.TrimSpace(lines[i])
		first, _, _ := strings.Cut(function, "/")
		if strings.HasPrefix(function, "main.") || strings.Contains(first, ".") && first != function {
			return place(i)
		}
	}
	if len(lines) > 1 {
		return place(0)
	}
	return "an unnamed function"
}

// DataRace is the kind of a problem.
const DataRace = "data race"

// racesShown is how many data races a report describes.
const racesShown = 5

// Problem describes data races as a problem; there is none without races.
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
