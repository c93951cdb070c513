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

// waitSitesMax limits the number of wait sites that are listed for one node.
const waitSitesMax = 6

// WaitSite is a line of source code at which goroutines are blocked.
type WaitSite struct {
	Position string // FILE:LINE
	call     string // the function that the line called; empty if state is sufficient
	state    string // such as "chan send" or "sync.Mutex.Lock"
	own      bool   // the line is in the program's own module
}

func (w WaitSite) String() string {
	if w.call == "" {
		return w.Position + " [" + w.state + "]"
	}
	return w.Position + " in " + w.call + " [" + w.state + "]"
}

// rank orders sites by how likely they are to explain a deadlock: locks and nil channels first, and the program's own
// code before its dependencies.
func (w WaitSite) rank() (rank int) {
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
	counts := make(map[WaitSite]int)
	var sites []WaitSite
	for _, stack := range stacks {
		if site, found := WaitSiteOf(stack, module); found {
			counts[site]++
			if counts[site] == 1 {
				sites = append(sites, site)
			}
		}
	}
	slices.SortStableFunc(sites, func(a, b WaitSite) int {
		return cmp.Or(cmp.Compare(a.rank(), b.rank()), cmp.Compare(counts[b], counts[a]))
	})

	for _, site := range sites[:min(len(sites), waitSitesMax)] {
		subject := report.Plural(counts[site], "goroutine waits", "goroutines wait")
		lines = append(lines, fmt.Sprintf("%s at %s", subject, site))
	}
	if more := len(sites) - waitSitesMax; more > 0 {
		others := report.Plural(more, "other place", "other places")
		lines = append(lines, "goroutines wait at "+others+"; the node's log has all stacks")
	}
	return lines
}

// WaitSiteOf returns the innermost call in the program's own module or, if there is none, in a dependency. It ignores
// goroutines that wait for input, as those of a healthy node do.
func WaitSiteOf(stack goroutine.Stack, module string) (site WaitSite, found bool) {
	frames := stack.Frames()
	i := slices.IndexFunc(frames, func(f goroutine.Frame) bool { return strings.HasPrefix(f.Position, module+"/") })
	site.own = i >= 0
	if !site.own {
		i = slices.IndexFunc(frames, func(f goroutine.Frame) bool { return strings.Contains(f.Position, "@v") })
	}
	if i < 0 || stack.State == "IO wait" {
		return site, false
	}

	site.Position = strings.TrimPrefix(frames[i].Position, module+"/")
	site.state = stack.State
	if slices.ContainsFunc(frames[:i], isPoint) {
		site.state = "paused by the simulator"
	} else if i > 0 && !strings.HasPrefix(stack.State, "sync.") { // A sync state already names the call.
		_, site.call, _ = strings.Cut(path.Base(frames[i-1].Function), ".")
	}
	return site, true
}

// isPoint reports whether a frame is a call that the simulator has added to the program in order to pause it. A
// goroutine that keeps reading the clock is paused there.
func isPoint(f goroutine.Frame) bool {
	return f.Function == "runtime.HostPoint" || f.Function == "time.now" ||
		strings.HasSuffix(f.Function, ".hostMeets") || strings.HasPrefix(f.Position, "/"+supportName+"/")
}
