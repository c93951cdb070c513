package points

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"eddy/internal/actorkit/goroutine"
	"eddy/workload/report"
)

// waitingPlacesMax limits the number of locations that are listed for one node.
const waitingPlacesMax = 6

// WaitingPlace is a line of source code at which goroutines are blocked.
type WaitingPlace struct {
	Position string // FILE:LINE
	call     string // the function that the line called; empty if state is sufficient
	state    string // such as "chan send" or "sync.Mutex.Lock"
	own      bool   // the line is in the program's own module
}

func (w WaitingPlace) String() string {
	if w.call == "" {
		return w.Position + " [" + w.state + "]"
	}
	return w.Position + " in " + w.call + " [" + w.state + "]"
}

// rank orders places by how likely they are to explain a deadlock: locks and nil channels first, and the program's own
// code before its dependencies.
func (w WaitingPlace) rank() (rank int) {
	if !strings.Contains(w.state, "Mutex") && !strings.Contains(w.state, "nil chan") {
		rank += 2
	}
	if !w.own {
		rank++
	}
	return rank
}

// Waiting groups goroutines by the location at which they are blocked, and returns a line for each group.
func Waiting(stacks []goroutine.Stack, module string) (lines []string) {
	counts := make(map[WaitingPlace]int)
	var places []WaitingPlace
	for _, stack := range stacks {
		if place, found := PlaceOf(stack, module); found {
			counts[place]++
			if counts[place] == 1 {
				places = append(places, place)
			}
		}
	}
	slices.SortStableFunc(places, func(a, b WaitingPlace) int {
		return cmp.Or(cmp.Compare(a.rank(), b.rank()), cmp.Compare(counts[b], counts[a]))
	})

	for _, place := range places[:min(len(places), waitingPlacesMax)] {
		subject := report.Plural(counts[place], "goroutine waits", "goroutines wait")
		lines = append(lines, fmt.Sprintf("%s at %s", subject, place))
	}
	if more := len(places) - waitingPlacesMax; more > 0 {
		others := report.Plural(more, "other place", "other places")
		lines = append(lines, "goroutines wait at "+others+"; the node's log has all stacks")
	}
	return lines
}

// PlaceOf returns the innermost call in the program's own module or, if there is none, in a dependency. It ignores
// goroutines that wait for input, as those of a healthy node do.
func PlaceOf(stack goroutine.Stack, module string) (place WaitingPlace, found bool) {
	frames := stack.Frames()
	i := slices.IndexFunc(frames, func(f goroutine.Frame) bool { return strings.HasPrefix(f.Position, module+"/") })
	place.own = i >= 0
	if !place.own {
		i = slices.IndexFunc(frames, func(f goroutine.Frame) bool { return strings.Contains(f.Position, "@v") })
	}
	if i < 0 || stack.State == "IO wait" {
		return place, false
	}

	place.Position = strings.TrimPrefix(frames[i].Position, module+"/")
	place.state = stack.State
	if slices.ContainsFunc(frames[:i], isPoint) {
		place.state = "paused by the simulator"
	} else if i > 0 && !strings.HasPrefix(stack.State, "sync.") { // A sync state already names the call.
		_, place.call, _ = strings.Cut(path.Base(frames[i-1].Function), ".")
	}
	return place, true
}

// isPoint reports whether a frame is a call that the simulator has added to the program in order to pause it. A
// goroutine that keeps reading the clock is paused there.
func isPoint(f goroutine.Frame) bool {
	return f.Function == "runtime.HostPoint" || f.Function == "time.now" ||
		strings.HasSuffix(f.Function, ".hostMeets") || strings.HasPrefix(f.Position, "/"+supportName+"/")
}
