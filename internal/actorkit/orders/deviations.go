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

		outOfOrder := len(o) > 0 && d.Step <= o[len(o)-1].Step
		if d.Step < 1 || d.Choice < 1 || outOfOrder {
			return nil, fmt.Errorf(
				"%q is not an order: expected the text that a failure has printed, such as 3:1,8:2 or %s",
				text, defaultOrder)
		}
		o = append(o, d)
	}
	return o, nil
}

// At returns the choice to make at a step. It returns 0 if the order names a choice that the step does not have.
func (o Order) At(step, choices int) int {
	i, found := slices.BinarySearchFunc(o, step, func(d Deviation, step int) int { return d.Step - step })
	if found && o[i].Choice < choices {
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

	all := NewBreadthFirst(maxRuns)
	for all.More() && len(all.Order()) < len(failing) {
		choices, fails := run(all.Order())
		if fails {
			return all.Order(), true
		}
		all.Advance(choices)
	}
	return failing, all.Covered() >= len(failing)-1
}

// BreadthFirst enumerates a limited number of orders, those with the fewest deviations first.
type BreadthFirst struct {
	queue   []Order // holds one order beyond the limit, if there is one
	left    int     // the number of orders until the limit
	covered int
}

// NewBreadthFirst returns an enumeration that begins with the default order.
func NewBreadthFirst(limit int) *BreadthFirst {
	return &BreadthFirst{queue: []Order{nil}, left: limit, covered: -1}
}

// More reports whether there is a current order.
func (b *BreadthFirst) More() bool { return b.left > 0 && len(b.queue) > 0 }

// Order returns the current order.
func (b *BreadthFirst) Order() Order { return b.queue[0] }

// Covered returns the number of deviations up to which all orders have been run. It is -1 at first.
func (b *BreadthFirst) Covered() int { return b.covered }

// Advance moves to the next order. choices holds the number of choices at each step of the current one.
func (b *BreadthFirst) Advance(choices []int) {
	o := b.Order()
	b.queue = b.queue[1:]
	b.left--

	last := 0
	if len(o) > 0 {
		last = o[len(o)-1].Step
	}
	for step := last + 1; step <= len(choices); step++ {
		for choice := 1; choice < choices[step-1] && len(b.queue) <= b.left; choice++ {
			b.queue = append(b.queue, append(slices.Clip(o), Deviation{step, choice}))
		}
	}

	if len(b.queue) == 0 || len(b.Order()) > len(o) {
		b.covered = len(o)
	}
}
