package explain

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"eddy/actor"
	"eddy/internal/lazy"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// This file describes what two requests that got the same ID have in common. Each function returns sentences, or "".

// clockSlack allows for a node's clock being slightly ahead of the network's while the node computes.
const clockSlack = time.Millisecond

var digits = lazy.Regexp(`\d+`)

// clockInID describes a duplicate ID that contains the time of both of its requests. The last ID of the run must contain
// its own time too, which rules out a prefix that is the time of the node's start.
func (d *diagnosis) clockInID(a, b checker.Event) string {
	pairs, err := d.History.Pair()
	if err != nil {
		return ""
	}
	last := len(d.History) - 1
	for last > 0 && (d.History[last].Type != history.OK || d.History[last].F != "generate") {
		last--
	}
	timeIn := func(index int, find clockFinder, unit time.Duration) string {
		op, ok := operationAt(d.History, pairs, index, d.NodeOf)
		if !ok {
			return ""
		}
		completion, _ := pairs.Of(index)
		return find(string(d.History[max(index, completion)].Value), op.began-clockSlack, op.end+clockSlack, unit)
	}
	inAll := func(find clockFinder, unit time.Duration) string {
		if value := timeIn(a.Index, find, unit); value == timeIn(b.Index, find, unit) && timeIn(last, find, unit) != "" {
			return value
		}
		return ""
	}
	for _, unit := range []struct {
		name   string
		length time.Duration
	}{{"nanoseconds", time.Nanosecond}, {"microseconds", time.Microsecond}, {"milliseconds", time.Millisecond}, {"seconds", time.Second}} {
		if value := inAll(clockValue, unit.length); value != "" {
			return fmt.Sprintf(" The ID contains %s, which matches the simulated Unix time of both requests, in %s.",
				value, unit.name)
		}
	}
	if value := inAll(fractionValue, time.Nanosecond); value != "" {
		return fmt.Sprintf(" The ID contains %s, which matches the nanoseconds within the current second for both requests."+
			" That part of the time repeats every second.", value)
	}
	return ""
}

// A clockFinder returns the digits in id that stand for a moment in the given period, in the given unit. It returns "" if
// there are none.
type clockFinder func(id string, from, until, unit time.Duration) string

// fractionPeriodMax limits the duration of a request whose ID is compared with the fraction of a second. For a longer
// request, a chance match would be too likely.
const fractionPeriodMax = 50 * time.Millisecond

// fractionValue is a [clockFinder] for the time since the last full second.
func fractionValue(id string, from, until, unit time.Duration) string {
	for _, number := range digits().FindAllString(id, -1) {
		n, err := strconv.ParseInt(number, 10, 64)
		if err != nil || until-from > fractionPeriodMax || n >= int64(time.Second/unit) {
			continue
		}
		if at := from.Truncate(time.Second) + time.Duration(n)*unit; from <= at && at <= until {
			return number
		}
	}
	return ""
}

// clockValue is a [clockFinder] for the simulated Unix time.
func clockValue(id string, from, until, unit time.Duration) string {
	epoch := actor.NewSimulator(0).Now() // Every simulated run begins at the same time of day.
	first, last := epoch.Add(from).UnixNano()/int64(unit), epoch.Add(until).UnixNano()/int64(unit)
	width := len(strconv.FormatInt(first, 10))
	for _, number := range digits().FindAllString(id, -1) {
		for ; len(number) >= width; number = number[1:] {
			if n, err := strconv.ParseInt(number[:width], 10, 64); err == nil && first <= n && n <= last {
				return number[:width]
			}
		}
	}
	return ""
}

// countIDs returns the number of IDs that a node returned, and how many of them are the given one.
func (d *diagnosis) countIDs(node, id string) (all, equal int) {
	for i := range d.History {
		if op := &d.History[i]; op.F == "generate" && op.Type == history.OK && d.NodeOf(op.Process) == node {
			if all++; string(op.Value) == id {
				equal++
			}
		}
	}
	return all, equal
}

// constantID describes a node that never returned another ID than the duplicate.
func (d *diagnosis) constantID(e checker.Event, id string) string {
	if d.NodeOf == nil {
		return ""
	}
	node := d.NodeOf(e.Process)
	if all, equal := d.countIDs(node, id); all >= sameIDsMin && equal == all {
		return fmt.Sprintf(" All %s IDs of %s are that one.", report.Grouped(all), node)
	}
	return ""
}

// concurrentIDs describes two requests that were open on one node at the same time, provided that the node answered
// them on its own and returned the ID for no other request.
func (d *diagnosis) concurrentIDs(id string) string {
	if len(d.requests) != 2 {
		return ""
	}
	a, b := &d.requests[0], &d.requests[1]
	if a.node != b.node || a.name == b.name || a.sent > b.replied || b.sent > a.replied || !a.alone || !b.alone {
		return ""
	}
	if _, equal := d.countIDs(a.node, id); equal != 2 {
		return ""
	}
	text := fmt.Sprintf(" Both requests were open on %s at the same time", a.node)
	if a.replied == b.replied {
		text += ", and both replies left it at the same instant"
	}
	return text + "."
}

// narrowIDs describes the IDs that differ from a duplicate only in their final number, if these numbers are in no order
// and repeat about as often as random numbers from their range would.
func (d *diagnosis) narrowIDs(duplicate string) string {
	const idsMin = 100
	h, byNode := d.History, make(map[string][]int64)
	prefix := strings.TrimRight(strings.Trim(duplicate, `"`), "0123456789")
	var ids []int64
	descents := 0
	last := make(map[int]int64) // keyed by process
	for i := range h {
		if op := &h[i]; op.F == "generate" && op.Type == history.OK {
			number, similar := strings.CutPrefix(strings.Trim(string(op.Value), `"`), prefix)
			if !similar {
				continue
			}
			id, err := strconv.ParseInt(number, 10, 64)
			if err != nil {
				return ""
			}
			if id < last[op.Process] {
				descents++
			}
			ids, last[op.Process] = append(ids, id), id
			if d.NodeOf != nil {
				byNode[d.NodeOf(op.Process)] = append(byNode[d.NodeOf(op.Process)], id)
			}
		}
	}
	if len(ids) < idsMin || 3*descents < len(ids) {
		return ""
	}
	slices.Sort(ids)
	low, high, count := ids[0], ids[len(ids)-1], len(ids)
	size, repeats := float64(high)-float64(low)+1, count-len(slices.Compact(ids))
	fits := func(expected float64) bool {
		return expected >= 0.05 && math.Abs(float64(repeats)-expected) <= 1+4*math.Sqrt(expected)
	}
	expected, condition := float64(count)+size*math.Expm1(float64(count)*math.Log1p(-1/size)), ""
	if !fits(expected) {
		expected, condition = repeatsBetweenNodes(byNode, size), " if each node avoided its own earlier ones"
	}
	if !fits(expected) {
		return ""
	}
	form := "are integers"
	if prefix != "" {
		form = fmt.Sprintf("that begin with %q end in an integer", report.Clip(prefix))
	}
	return fmt.Sprintf(" All %s IDs %s from %d to %d. As many random numbers from that range would repeat an earlier one"+
		" %.1f times on average%s, and these do so %s.", report.Grouped(count), form, low, high, expected, condition,
		report.Plural(repeats, "time", "times"))
}

// repeatsBetweenNodes returns the expected number of repeats if each node draws as many different numbers as it has IDs,
// at random from a range of the given size. It returns 0 if a node has repeated one of its own IDs.
func repeatsBetweenNodes(byNode map[string][]int64, size float64) float64 {
	var count, logUnused float64 // logUnused is the logarithm of the probability that no node draws a given number.
	for _, node := range slices.Sorted(maps.Keys(byNode)) {
		ids := byNode[node]
		if slices.Sort(ids); len(slices.Compact(ids)) < len(ids) {
			return 0
		}
		count, logUnused = count+float64(len(ids)), logUnused+math.Log1p(-float64(len(ids))/size)
	}
	return count + size*math.Expm1(logUnused)
}
