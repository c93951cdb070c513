package generic

import (
	"encoding/json/v2"
	"strings"

	"eddy/actor"
	"example.org/testdata/helper"
)

var (
	total, limit          int
	seen                  = map[int]bool{}
	decoded, read, copied []int
)

type base struct{ seen map[int]bool }

type set struct {
	base
	meter *helper.Meter
}

func (s *set) count[T any](T) { total++ } // want `generic.total is modified, in set.count:`

func (s *set) tick() {
	_ = json.Unmarshal(nil, &decoded)                    // want `generic.decoded is modified`
	_ = json.UnmarshalRead(strings.NewReader(""), &read) // want `generic.read is modified`
	s.meter.Visit(1)                                     // want `helper.visits is modified`
	(&set{seen: seen}).seen[1] = true                    // want `generic.seen is modified`
	(*new(copied))[0] = 1                                // want `generic.copied is modified`
	*new(limit) = 1
}

var _, _ = actor.To((*set).count[int]), actor.Tick((*set).tick)
