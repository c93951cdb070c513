package gossip

import (
	"fmt"
	"slices"
	"strconv"

	"eddy/gossip/internal/set"
	"eddy/internal/actorkit/describe"
)

// This file describes the messages and the set for traces; see package describe.

func (tick) View() string               { return "the batch interval has ended" }
func (timerGreet) View() string         { return "start the handshake, unless it has begun" }
func (timerAnnounce) View() string      { return "announce this node, if it is idle" }
func (timerRetryLinks) View() string    { return "retry the links whose mailboxes were full" }
func (timerRetryHandOver) View() string { return "retry the links whose mailboxes were full" }
func (timerRetrySave) View() string     { return "retry the failed journal writes" }

func (t timerAudit) Describe(d *describe.Description) {
	d.Add("an audit of the first {count} values may be due", t.upTo)
}

// shownRanges is the number of ranges in a view.
const shownRanges = 30

// viewOf describes a set by its latest values. If all are integers, it adds them as ranges, which shows the gaps.
func viewOf(s *set.Set) string {
	numbers := make([]int64, s.Len())
	for i := range numbers {
		number, err := strconv.ParseInt(string(s.At(i)), 10, 64)
		if err != nil {
			return s.String()
		}
		numbers[i] = number
	}
	slices.Sort(numbers)

	view := s.String()
	separator := "\nsorted: "
	for ranges := 0; len(numbers) > 0; ranges++ {
		if ranges == shownRanges {
			return view + fmt.Sprintf(", and %d more", len(numbers))
		}

		n := 1
		for n < len(numbers) && numbers[n] == numbers[n-1]+1 {
			n++
		}
		view += fmt.Sprint(separator, numbers[0])
		if n > 1 {
			view += fmt.Sprint("..", numbers[n-1])
		}

		numbers = numbers[n:]
		separator = ", "
	}
	return view
}
