// Package goroutines describes the goroutines of simulated Go programs: when the simulator pauses them, and which data
// races the race detector found.
package goroutines

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"eddy/internal/base/setting"
)

// These are the named values of the --pauses flag, which also accepts a list of pauses. If the value is empty, a
// program runs as it did in the versions that had no pauses.
//
// With often, a goroutine pauses every 128 statements on average: more often at calls and in new code, and ever less
// often in loops. With rarely, it pauses every 2,000 statements. With priorities, one goroutine in four yields to all
// others, for up to 100 ms. On a small broadcast node with --rate 100 --time-limit 20 --latency 0, these add 30, 7 and
// 95 ms to the p99 of the request latency.
const (
	PausesNever      = "never"
	PausesRarely     = "rarely"
	PausesOften      = "often"
	PausesByPriority = "priorities"
)

// Pause is a period during which one goroutine of a simulated program is suspended while the rest of the cluster keeps
// running.
type Pause struct {
	Node        string
	Incarnation int    // 1 until the first restart
	Place       string // source position, such as main.go:31
	Visit       int    // number of times that the node had reached Place
	For         time.Duration

	At time.Duration // when the pause began; not included in the text form
}

// String formats the pause in the syntax that [ParsePauses] accepts, such as "n0 main.go:31#4 1.2ms". After a restart
// the node is followed by its incarnation, as in "n0/2".
func (p Pause) String() string {
	node := p.Node
	if p.Incarnation > 1 {
		node += "/" + strconv.Itoa(p.Incarnation)
	}
	return fmt.Sprintf("%s %s#%d %v", node, p.Place, p.Visit, p.For)
}

// ListPauses formats pauses as a value of the --pauses flag.
func ListPauses(all []Pause) string {
	if len(all) == 0 {
		return PausesNever
	}
	var text []string
	for _, p := range all {
		text = append(text, p.String())
	}
	return strings.Join(text, "; ")
}

// ParsePauses parses a list of pauses. It returns nil for the keywords that --pauses accepts instead of a list.
func ParsePauses(text string) (all []Pause, err error) {
	switch text {
	case "", PausesNever, PausesRarely, PausesOften, PausesByPriority:
		return nil, nil
	}

	for part := range strings.SplitSeq(text, ";") {
		if strings.TrimSpace(part) == "" {
			continue
		}
		p, ok := parsePause(strings.TrimSpace(part))
		if !ok {
			return nil, setting.Errorf("{pauses} %q: expected %s, %s, %s, %s, "+
				"or pauses such as 'n0 main.go:31#4 1.2ms; n1 main.go:40#1 2ms'",
				strings.TrimSpace(part), PausesOften, PausesRarely, PausesByPriority, PausesNever)
		}
		all = append(all, p)
	}
	return all, nil
}

func parsePause(text string) (p Pause, ok bool) {
	node, rest, _ := strings.Cut(text, " ")
	end := strings.LastIndexByte(rest, ' ')
	hash := strings.LastIndexByte(rest, '#')
	if end < 0 || hash < 0 || hash > end {
		return p, false
	}

	p = Pause{Node: node, Incarnation: 1, Place: strings.TrimSpace(rest[:hash])}
	var wrong [3]error
	if name, incarnation, restarted := strings.Cut(node, "/"); restarted {
		p.Node = name
		p.Incarnation, wrong[0] = strconv.Atoi(incarnation)
	}
	p.Visit, wrong[1] = strconv.Atoi(strings.TrimSpace(rest[hash+1 : end]))
	p.For, wrong[2] = time.ParseDuration(rest[end+1:])
	return p, wrong == [3]error{} && p.Incarnation > 0 && p.Visit > 0 && p.For > 0
}
