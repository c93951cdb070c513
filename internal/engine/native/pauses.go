package native

import (
	"cmp"
	"encoding/binary"
	"slices"
	"strings"
	"time"

	"eddy/internal/engine/guest"
	"eddy/internal/engine/points"
	"eddy/internal/findings/goroutines"
)

// syncSuffix distinguishes the pause point before a file sync from the statement that performs the sync.
const syncSuffix = " sync"

// positionOf returns the source position of the pause point with the given number.
func (p *Program) positionOf(number uint32) string {
	if number >= points.SitesMax {
		return p.source.Sites[number-points.SitesMax] + syncSuffix
	}
	return p.source.Sites[number]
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
		site, visit int
		span        time.Duration
	}
	var all []planned
	for _, pause := range listed {
		statement, syncs := strings.CutSuffix(pause.Place, syncSuffix)
		if site := slices.Index(p.source.Sites, statement); site >= 0 {
			if syncs {
				site += points.SitesMax
			}
			all = append(all, planned{site, pause.Visit, pause.For})
		}
	}
	slices.SortFunc(all, func(a, b planned) int {
		return cmp.Or(cmp.Compare(a.site, b.site), cmp.Compare(a.visit, b.visit))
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
		b = binary.LittleEndian.AppendUint32(b, uint32(each.site))
		b = binary.LittleEndian.AppendUint32(b, uint32(each.visit))
		b = binary.LittleEndian.AppendUint64(b, uint64(each.span))
	}
	return b
}
