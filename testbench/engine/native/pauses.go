package native

import (
	"cmp"
	"encoding/binary"
	"slices"
	"strings"
	"time"

	"eddy/testbench/engine/guest"
	"eddy/testbench/goroutines"
)

// pausing specifies how often and for how long goroutines pause; see hostPauses in overlay/runtime/pauses.go.
type pausing struct {
	gap         uint32 // mean total weight of the pause points between two pauses
	low         uint32 // one in this many new goroutines has low priority
	short, long time.Duration
}

var pausings = map[string]pausing{
	goroutines.PausesRarely:     {gap: 2000, short: 2 * time.Millisecond, long: 64 * time.Millisecond},
	goroutines.PausesOften:      {gap: 128, short: 2 * time.Millisecond, long: 64 * time.Millisecond},
	goroutines.PausesByPriority: {gap: 5000, low: 4, short: 2 * time.Millisecond, long: 100 * time.Millisecond},
}

// lookTime is the virtual time that reading the clock takes when pauses are enabled.
const lookTime = 50 * time.Nanosecond

// syncSuffix distinguishes the pause point before a file sync from the statement that performs the sync.
const syncSuffix = " sync"

// place returns the name of the pause point with the given number.
func (p *Program) place(number uint32) string {
	if number >= placesMax {
		return p.places[number-placesMax] + syncSuffix
	}
	return p.places[number]
}

// pauses returns the encoded pause settings, which the program's runtime reads after its seed.
func (p *Program) pauses(node *guest.Guest) []byte {
	how, listed := node.Pauses()
	own := pausings[how]
	look := lookTime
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
		if place := slices.Index(p.places, statement); place >= 0 {
			if syncs {
				place += placesMax
			}
			all = append(all, planned{place, pause.Visit, pause.For})
		}
	}
	slices.SortFunc(all, func(a, b planned) int { return cmp.Or(cmp.Compare(a.place, b.place), cmp.Compare(a.visit, b.visit)) })
	var b []byte
	for _, n := range []uint32{own.gap, own.low, uint32(own.short), uint32(own.long), uint32(look), uint32(len(all))} {
		b = binary.LittleEndian.AppendUint32(b, n)
	}
	for _, each := range all {
		b = binary.LittleEndian.AppendUint32(b, uint32(each.place))
		b = binary.LittleEndian.AppendUint32(b, uint32(each.visit))
		b = binary.LittleEndian.AppendUint64(b, uint64(each.span))
	}
	return b
}
