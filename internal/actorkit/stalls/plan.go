// Package stalls varies the speed of simulated actors. In the simulator a handler takes no time, so a message is rarely
// queued behind another, and a timer never overtakes a reply. On a real machine any actor can be descheduled at any
// point. A stall models that: one actor does nothing for a while, before a step or between two sends of a step. A burst
// starts several requests at once, so that a stalled actor finds them together in its mailbox.
package stalls

import (
	"fmt"
	"math/bits"
	"net/url"
	"strconv"
	"strings"
	"time"
)

// These are the plain values of the option.
const (
	On  = "on" // the seed decides; see [HasStalls]
	Off = "off"
)

// Plan is the value of the option for one run.
type Plan struct {
	Random bool // the seed draws stalls
	Burst  int  // the largest number of requests that start at once; 0 for no bursts
	Listed []Stall
}

// Stall is a period in which an actor does nothing.
type Stall struct {
	Node, Path string
	// The stall begins at the actor's first opportunity from the time From on, after Skip of them have passed. From is
	// the last moment at which no actor of the node was stalled, so removing another stall rarely moves this one.
	From time.Duration
	Skip int
	For  time.Duration
	// Began is the time at which the stall has begun. It is known only after a run.
	Began time.Duration
}

// Sentence describes a stall that has happened.
func (s Stall) Sentence() string {
	return fmt.Sprintf("%s %s was stalled for %v at %.3f s", s.Node, s.Path, s.For, s.Began.Seconds())
}

// String formats the stall as an element of the option, such as n0:store@410ms+2ms or n0:store@410ms#1+2ms.
func (s Stall) String() string {
	skip := ""
	if s.Skip > 0 {
		skip = "#" + strconv.Itoa(s.Skip)
	}
	times := strings.ReplaceAll(fmt.Sprintf("%v%s+%v", s.From, skip, s.For), "µs", "us")
	return s.Node + ":" + strings.NewReplacer("%", "%25", ",", "%2C").Replace(s.Path) + "@" + times
}

// IsZero reports whether a run with this plan has neither stalls nor bursts.
func (p Plan) IsZero() bool { return !p.Random && p.Burst == 0 && len(p.Listed) == 0 }

// String formats the plan as a value of the option that means the same with every seed.
func (p Plan) String() string {
	var items []string
	if p.Random {
		items = append(items, random)
	}
	if p.Burst > 0 {
		items = append(items, bursts+strconv.Itoa(p.Burst))
	}
	for _, s := range p.Listed {
		items = append(items, s.String())
	}
	if len(items) == 0 {
		return Off
	}
	return strings.Join(items, ",")
}

// These are the other elements of the option.
const (
	random = "random"
	bursts = "bursts="
)

const (
	maxBurst = 1000
	maxStall = time.Hour
)

// HasStalls reports whether [On] gives a seed stalls and bursts. That is so for the seeds with an even number of one
// bits, which are half of any range. Unlike the even seeds, they do not coincide with every second run of a search.
func HasStalls(seed uint64) bool { return bits.OnesCount64(seed)%2 == 0 }

// Parse returns the plan that a value of the option describes for a seed. The empty string means [Off].
func Parse(text string, seed uint64) (p Plan, err error) {
	seedHasNone := text == On && !HasStalls(seed)
	switch {
	case text == "" || text == Off || seedHasNone:
		return p, nil
	case text == On:
		return Plan{Random: true, Burst: [...]int{2, 4, 4, 16}[mix(seed, 0)%4]}, nil
	}

	for item := range strings.SplitSeq(text, ",") {
		item = strings.TrimSpace(item)
		size, isBurst := strings.CutPrefix(item, bursts)
		switch {
		case item == random:
			p.Random = true
		case isBurst:
			p.Burst, err = strconv.Atoi(size)
			if err != nil || p.Burst < 2 || p.Burst > maxBurst {
				return Plan{}, fmt.Errorf("%s followed by a number from 2 to %d", bursts, maxBurst)
			}
		default:
			s, ok := parseStall(item)
			if !ok {
				return Plan{}, fmt.Errorf("%s, %s, or a comma-separated list of %s, %s4 and stalls of up to an hour "+
					"such as n0:store@410ms+2ms", On, Off, random, bursts)
			}
			p.Listed = append(p.Listed, s)
		}
	}
	return p, nil
}

func parseStall(text string) (s Stall, ok bool) {
	target, times, found := strings.CutLast(text, "@")
	if !found {
		return s, false
	}

	node, path, _ := strings.Cut(target, ":")
	begins, lasts, _ := strings.Cut(times, "+")
	from, skip, skips := strings.Cut(begins, "#")

	var errs [4]error
	s.Node = node
	s.Path, errs[0] = url.PathUnescape(path)
	s.From, errs[1] = time.ParseDuration(from)
	s.For, errs[2] = time.ParseDuration(lasts)
	if skips {
		s.Skip, errs[3] = strconv.Atoi(skip)
	}

	inRange := s.From >= 0 && s.Skip >= 0 && s.For > 0 && s.For <= maxStall
	return s, errs == [4]error{} && s.Path != "" && inRange
}

// ForEveryOrder returns the value of the option for an exhaustive search, in which no seed decides. There, random
// stalls mean that the steps of actors are among the choices, and bursts that consecutive operations go to the same
// node.
func ForEveryOrder(text string) string {
	if text == On {
		return Plan{Random: true, Burst: 2}.String()
	}
	return text
}
