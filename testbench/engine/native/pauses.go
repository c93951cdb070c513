package native

import (
	"cmp"
	"encoding/binary"
	"slices"
	"strings"
	"time"

	"eddy/testbench/engine/guest"
	"eddy/testbench/engine/internal/points"
	"eddy/testbench/goroutines"
)

// syncSuffix distinguishes the pause point before a file sync from the statement that performs the sync.
const syncSuffix = " sync"

// place returns the name of the pause point with the given number.
func (p *Program) place(number uint32) string {
	if number >= points.PlacesMax {
		return p.source.Places[number-points.PlacesMax] + syncSuffix
	}
	return p.source.Places[number]
}

// pauses returns the encoded pause settings, which the program's runtime reads after its seed.
func (p *Program) pauses(node *guest.Guest) []byte {
	how, listed := node.Pauses()
	own := points.Frequencies[how]
	look := points.LookTime
	if how == "" || how == goroutines.PausesNever {
		look = 0
	}

	type planned struct {
		place, visit int
		span         time.Duration
	}
	var all []planned
	for _, pause := range listed {
		statement, syncs := strings.CutSuffix(pause.Place, syncSuffix)
		if place := slices.Index(p.source.Places, statement); place >= 0 {
			if syncs {
				place += points.PlacesMax
			}
			all = append(all, planned{place, pause.Visit, pause.For})
		}
	}
	slices.SortFunc(all, func(a, b planned) int {
		return cmp.Or(cmp.Compare(a.place, b.place), cmp.Compare(a.visit, b.visit))
	})

	var actors uint32
	if p.NoActors() == "" {
		actors = 1
	}

	var b []byte
	settings := []uint32{own.Gap, own.Low, uint32(own.Short), uint32(own.Long), uint32(look), actors, uint32(len(all))}
	for _, n := range settings {
		b = binary.LittleEndian.AppendUint32(b, n)
	}
	for _, each := range all {
		b = binary.LittleEndian.AppendUint32(b, uint32(each.place))
		b = binary.LittleEndian.AppendUint32(b, uint32(each.visit))
		b = binary.LittleEndian.AppendUint64(b, uint64(each.span))
	}
	return b
}
