//go:build linux

package native

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"
	"time"

	"eddy/internal/actorkit/goroutine"
	"eddy/internal/actorkit/hosted"
	"eddy/internal/engine/points"
	"eddy/workload/report"
)

// heldLock is a mutex for which goroutines wait at the end of a run.
type heldLock struct {
	since    time.Duration // when it was taken
	position string        // the program's statement that took it, or "" if that is not known
	holder   uint64        // the number of the goroutine that took it, or 0 if that has ended
	reads    bool          // whether it is a read lock
	waiters  []uint64
}

// heldLocks maps the address of a mutex to what is known about it.
type heldLocks map[uint64]*heldLock

// add adds the content of a recordLock; see overlay/runtime/locks.go.
func (all heldLocks) add(content []byte, program *Program) {
	field := func(i int) uint64 { return binary.LittleEndian.Uint64(content[8*i:]) }
	waiter := field(0)
	mutex := field(2)

	if all[mutex] == nil {
		all[mutex] = &heldLock{
			holder:   field(1),
			since:    time.Duration(field(3)) - hosted.ClockOrigin,
			position: program.positionOf(uint32(field(4))),
			reads:    field(5) != 0,
		}
	}
	all[mutex].waiters = append(all[mutex].waiters, waiter)
}

const (
	// heldMin is how long a lock must have been held to be reported. Any busy program has locks that are held briefly.
	heldMin = time.Second
	// locksShown is enough for two goroutines that wait for each other.
	locksShown = 2
)

// describe returns a line for each of the locks that have been held longest.
func (all heldLocks) describe(now time.Duration, stacks []goroutine.Stack, module string) (lines []string) {
	var locks []*heldLock
	for _, l := range all {
		if l.position != "" && now-l.since >= heldMin {
			locks = append(locks, l)
		}
	}
	slices.SortFunc(locks, func(a, b *heldLock) int {
		return cmp.Or(cmp.Compare(a.since, b.since), cmp.Compare(a.waiters[0], b.waiters[0]))
	})

	for _, l := range locks[:min(len(locks), locksShown)] {
		taken := "taken"
		if l.reads {
			taken = "taken for reading"
		}
		subject := report.Plural(len(l.waiters), "goroutine waits", "goroutines wait")
		lines = append(lines, fmt.Sprintf("%s for a lock that has been held since %s, when it was %s at %s%s",
			subject, report.Seconds(l.since), taken, l.position, l.byWhom(stacks, module)))
	}
	return lines
}

// byWhom returns a phrase about the goroutine that took the lock, or "" if it is not blocked in the program's code.
func (l *heldLock) byWhom(stacks []goroutine.Stack, module string) string {
	if l.holder == 0 {
		return " by a goroutine that has ended"
	}
	i := slices.IndexFunc(stacks, func(s goroutine.Stack) bool { return s.Number == l.holder })
	if i < 0 {
		return ""
	}

	site, found := points.WaitSiteOf(stacks[i], module)
	switch {
	case !found:
		return ""
	case slices.Contains(l.waiters, l.holder):
		return " by a goroutine that now tries to take it again at " + site.Position
	default:
		return " by a goroutine that now waits at " + site.String()
	}
}
