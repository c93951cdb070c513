package orders

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Deviation is a step at which a run does not take the first choice.
type Deviation struct {
	Step   int // from 1
	Choice int // index among the choices, at least 1
}

// Order identifies a run by its deviations, sorted by step. The empty Order is the default order.
type Order []Deviation

// defaultOrder is the text of the empty Order.
const defaultOrder = "default"

// String formats the order as in 3:1,8:2.
func (o Order) String() string {
	if len(o) == 0 {
		return defaultOrder
	}
	texts := make([]string, len(o))
	for i, d := range o {
		texts[i] = fmt.Sprintf("%d:%d", d.Step, d.Choice)
	}
	return strings.Join(texts, ",")
}

// ParseOrder parses the result of [Order.String].
func ParseOrder(text string) (o Order, err error) {
	if text == defaultOrder {
		return nil, nil
	}
	for field := range strings.SplitSeq(text, ",") {
		step, choice, _ := strings.Cut(field, ":")
		var d Deviation
		d.Step, _ = strconv.Atoi(step)
		d.Choice, _ = strconv.Atoi(choice)
		if d.Step < 1 || d.Choice < 1 || len(o) > 0 && d.Step <= o[len(o)-1].Step {
			return nil, fmt.Errorf("%q is not an order: expected the text that a failure has printed, such as 3:1,8:2 or %s", text, defaultOrder)
		}
		o = append(o, d)
	}
	return o, nil
}

// At returns the choice to make at a step. It returns 0 if the order names a choice that the step does not have.
func (o Order) At(step, choices int) int {
	if i, found := slices.BinarySearchFunc(o, step, func(d Deviation, step int) int { return d.Step - step }); found && o[i].Choice < choices {
		return o[i].Choice
	}
	return 0
}

// Simplest returns a failing order with as few deviations as possible. It first removes what it can from the given one,
// and then tries all orders with fewer deviations, those with the fewest first. The function run runs an order, and
// returns the number of choices at each step. proven is false if maxRuns runs were not enough to try them all.
func Simplest(failing Order, maxRuns int, run func(Order) (choices []int, fails bool)) (simplest Order, proven bool) {
	for i := len(failing) - 1; i >= 0; i-- {
		shorter := slices.Delete(slices.Clone(failing), i, i+1)
		if _, fails := run(shorter); fails {
			failing = shorter
		}
	}
	// Each level holds the orders with one deviation more than the previous level.
	for level := []Order{nil}; len(level) > 0 && len(level[0]) < len(failing); {
		var next []Order
		for _, o := range level {
			if maxRuns--; maxRuns < 0 {
				return failing, false
			}
			choices, fails := run(o)
			if fails {
				return o, true
			}
			if len(o)+1 < len(failing) && len(next) <= maxRuns { // Any further orders would not be reached.
				next = appendDeviations(next, o, choices)
			}
		}
		level = next
	}
	return failing, true
}

// appendDeviations appends the orders that follow o and then deviate once more.
func appendDeviations(all []Order, o Order, choices []int) []Order {
	last := 0
	if len(o) > 0 {
		last = o[len(o)-1].Step
	}
	for step := last + 1; step <= len(choices); step++ {
		for choice := 1; choice < choices[step-1]; choice++ {
			all = append(all, append(slices.Clip(o), Deviation{step, choice}))
		}
	}
	return all
}
