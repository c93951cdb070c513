package sim

import (
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"slices"

	"eddy/testbench"
)

// orderOf returns the function that chooses the steps of an ordered run. The function follows o.Order or, if that
// is empty, chooses at random based on the seed.
func orderOf(o *testbench.Options) func([]testbench.Choice) int {
	if len(o.Order) == 0 {
		return drawnOrder(o.Seed)
	}

	order := o.Order
	return func(choices []testbench.Choice) int {
		if len(order) == 0 || len(choices) == 1 {
			return 0
		}
		i := order[0]
		order = order[1:]
		return min(i, len(choices)-1)
	}
}

// orderStream identifies the random stream from which orders are drawn.
const orderStream = 0x07de7

// drawnOrder returns a function that chooses steps at random. The seed also determines how often faults are chosen,
// how closely operations follow each other, and whether some links are temporarily slower than others (after
// Burckhardt, Kothari, Musuvathi, Nagarakatte: A randomized scheduler with probabilistic guarantees, 2010).
func drawnOrder(seed uint64) func([]testbench.Choice) int {
	rng := rand.New(rand.NewPCG(seed, orderStream))
	d := drawn{
		rng:    rng,
		faults: 1 / float64(int(4)<<rng.IntN(5)),
		begins: 1 / float64(int(2)<<rng.IntN(4)),
	}
	if rng.IntN(3) > 0 {
		d.redraws = 1 / float64(int(8)<<rng.IntN(4))
		d.cuts = rng.IntN(2) == 0
	}
	return d.choose
}

// drawn holds the parameters of a random order.
type drawn struct {
	rng     *rand.Rand
	faults  float64 // probability of choosing a fault, if one is available
	begins  float64 // probability of starting an operation, if one is available
	redraws float64 // probability per step that link priorities change; 0 disables priorities
	epoch   uint64  // seeds the current priorities
	cuts    bool    // whether low-priority links lose their messages, as in a partition
}

func (d *drawn) choose(choices []testbench.Choice) int {
	var faults, deliveries []int
	begin := -1
	rest := -1
	for i := range choices {
		switch c := &choices[i]; {
		case c.Fault():
			faults = append(faults, i)
		case c.Step == testbench.StepBegin:
			begin = i
		case c.Step == testbench.StepRest:
			rest = i
		default:
			deliveries = append(deliveries, i)
		}
	}

	switch {
	case len(faults) > 0 && d.rng.Float64() < d.faults:
		return d.fault(choices, faults)
	case rest >= 0: // No message is in flight.
		return []int{begin, rest}[d.rng.IntN(2)]
	case d.redraws > 0:
		return d.first(choices)
	case begin >= 0 && d.rng.Float64() < d.begins:
		return begin
	}
	return deliveries[d.rng.IntN(len(deliveries))]
}

// starved is the priority below which a message is held back even if the only alternative is to let time pass.
const starved = 0.3

// first returns the step with the highest priority.
func (d *drawn) first(choices []testbench.Choice) int {
	if d.rng.Float64() < d.redraws {
		d.epoch = d.rng.Uint64()
	}

	first := 0
	highest := -1.0
	wait := -1
	for i := range choices {
		if choices[i].Step == testbench.StepWait {
			wait = i
		}
		if d.cuts && choices[i].Step == testbench.StepLose && d.priority(&choices[i]) < starved {
			return i
		}
		if choices[i].Fault() {
			continue
		}
		if p := d.priority(&choices[i]); p > highest {
			first = i
			highest = p
		}
	}

	if highest < starved && wait >= 0 {
		return wait
	}
	return first
}

// fault chooses a random kind of fault, and then a random fault of that kind.
func (d *drawn) fault(choices []testbench.Choice, faults []int) int {
	var kinds []testbench.Step
	for _, i := range faults {
		if step := choices[i].Step; !slices.Contains(kinds, step) {
			kinds = append(kinds, step)
		}
	}

	kind := kinds[d.rng.IntN(len(kinds))]
	faults = slices.DeleteFunc(faults, func(i int) bool { return choices[i].Step != kind })
	return faults[d.rng.IntN(len(faults))]
}

// priority returns the priority of a message's link in the current epoch, from 0 to 1. All operations share a
// single priority.
func (d *drawn) priority(c *testbench.Choice) float64 {
	link := c.Src + ">" + c.Dest
	if c.Step == testbench.StepBegin {
		link = ""
	}

	h := fnv.New64a()
	fmt.Fprint(h, d.epoch, link)
	return rand.New(rand.NewPCG(h.Sum64(), 0)).Float64()
}

// Ordered returns o with an explicit Order that lists the choices of the run, so that they do not depend on the seed.
func Ordered(o testbench.Options, config Config) testbench.Options {
	o.Order, _ = stepsOf(o, config)
	if len(o.Order) == 0 {
		o.Order = testbench.Order{0}
	}
	return o
}

// UnusualSteps describes the steps of an ordered run that differ from the default choice.
func UnusualSteps(o testbench.Options, config Config) []string {
	_, unusual := stepsOf(o, config)
	return unusual
}

func stepsOf(o testbench.Options, config Config) (order testbench.Order, unusual []string) {
	choose := orderOf(&o)

	config.Choose = func(choices []testbench.Choice) int {
		i := choose(choices)
		if len(choices) > 1 {
			order = append(order, i)
		}
		switch {
		case i > 0 && choices[i].Fault():
			unusual = append(unusual, choices[i].String())
		case i > 0:
			unusual = append(unusual, choices[i].String()+" before "+choices[0].String())
		}
		return i
	}
	Run(o, config)
	return order.Trimmed(), unusual
}

// ShrinkOrder looks for a failing order with fewer steps that differ from the default choice, and then for fewer
// operations. It calls fails at most triesMax times.
func ShrinkOrder(
	o testbench.Options, config Config, triesMax int, fails func(testbench.Options) bool,
) testbench.Options {
	tries := 0
	try := limited(triesMax, &tries, fails)
	with := func(o testbench.Options, kept []int) testbench.Options {
		order := make(testbench.Order, len(o.Order))
		for _, i := range kept {
			order[i] = o.Order[i]
		}
		o.Order = order.Trimmed()
		if len(o.Order) == 0 {
			o.Order = testbench.Order{0}
		}
		return o
	}

	written := Ordered(o, config)
	if !try(written) {
		return o
	}

	for smaller := true; smaller; {
		var unusual []int
		for i, index := range written.Order {
			if index > 0 {
				unusual = append(unusual, i)
			}
		}
		kept := minimal(unusual, func(some []int) bool { return try(with(written, some)) })
		written = with(written, kept)

		smaller = false
		for _, n := range []int{written.OperationCount / 2, written.OperationCount - 1} {
			if n <= 0 || n >= written.OperationCount {
				continue
			}
			next := written
			next.OperationCount = n
			if try(next) {
				written = next
				smaller = true
				break
			}
		}
	}
	return written
}
