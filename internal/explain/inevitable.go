package explain

import (
	"fmt"
	"time"
)

// Moment counts how many forks of a failing run fail in the same way as the
// run itself. A fork, which the output calls a future, is a rerun that is identical up to time At and then
// continues with different random choices.
type Moment struct {
	At      time.Duration `json:"at_ns"`
	Failing int           `json:"failing"`
	Futures int           `json:"futures"` // number of forks that were run
}

// all reports whether every fork fails.
func (m Moment) all() bool { return m.Failing == m.Futures }

// Inevitable describes when a failure became inevitable.
type Inevitable struct {
	Curve []Moment `json:"curve"` // samples across the whole run, ordered by time
	// From is the earliest known moment from which every fork fails. Before
	// is the moment one millisecond earlier, from which at least one fork did
	// not fail. Both are at time 0 if every fork fails from the start.
	From   Moment `json:"from"`
	Before Moment `json:"before"`
}

// The search samples a grid of moments and then bisects the interval between
// two of them. It runs more forks while bisecting, because forks that pass
// may be rare there.
const (
	gridMoments = 12
	forksGrid   = 8
	forksClose  = 16
	moment      = time.Millisecond
)

// Futures runs up to n forks that diverge from a run at the given time. For
// each, it calls yield with whether the fork fails in the same way as the run.
// It may stop once yield returns false.
type Futures func(at time.Duration, n int, yield func(fails bool) (goOn bool))

// try runs up to n forks from the given time. It stops at the first fork that does not fail, unless whole is true.
func (forks Futures) try(at time.Duration, n int, whole bool) Moment {
	m := Moment{At: at}
	forks(at, n, func(fails bool) bool {
		m.Futures++
		if fails {
			m.Failing++
		}
		return fails || whole
	})
	return m
}

// FindInevitable finds the time at which a run's failure became inevitable. end
// is the time at which the run ends. The result is an estimate, because more
// forks might include one that passes. A quick search runs about a quarter as
// many forks, and its curve covers only the start and the end.
func FindInevitable(end time.Duration, quick bool, forks Futures) Inevitable {
	moments := gridMoments
	forksMax := forksClose
	if quick {
		moments = 1
		forksMax = forksGrid
	}

	var found Inevitable
	for i := range moments + 1 {
		at := (end * time.Duration(i) / time.Duration(moments)).Truncate(moment)
		found.Curve = append(found.Curve, forks.try(at, forksGrid, !quick))
	}

	first := len(found.Curve) // start of the curve's final stretch, in which all forks fail
	for first > 0 && found.Curve[first-1].all() {
		first--
	}

	switch first {
	case 0:
		found.From = found.Curve[0]
		found.Before = found.Curve[0]
		return found
	case len(found.Curve): // Even at the end of the run, some fork does not fail.
		found.Before = found.Curve[first-1]
		found.From = Moment{At: found.Before.At + moment, Failing: 1, Futures: 1}
	default:
		found.Before = found.Curve[first-1]
		found.From = found.Curve[first]
	}

	found.bisect(forks, forksMax, !quick)
	return found
}

// bisect moves Before and From towards each other until they are adjacent, and runs up to n forks for each moment
// that it tries. isCounted reports whether Before already counts all its forks, not only those up to the first that
// passed.
func (f *Inevitable) bisect(forks Futures, n int, isCounted bool) {
	for f.From.At-f.Before.At > moment {
		middle := f.Before.At + (f.From.At-f.Before.At)/2
		between := forks.try(middle.Truncate(moment), n, false)
		if between.all() {
			f.From = between
		} else {
			f.Before = between
			isCounted = false
		}
	}

	if !isCounted {
		f.Before = forks.try(f.Before.At, n, true)
	}
}

// String describes the moment in a sentence or two.
func (f Inevitable) String() string {
	switch {
	case f.From.At == 0:
		return fmt.Sprintf("Inevitable from the start: all %d runs with other random choices fail in the same way.",
			f.From.Futures)
	case f.From.Failing < f.From.Futures || f.From.Futures == 1:
		return fmt.Sprintf("Not inevitable until the last moment: of the futures from %.3f s on, %d of %d do not fail.",
			f.Before.At.Seconds(), f.Before.Futures-f.Before.Failing, f.Before.Futures)
	}
	return fmt.Sprintf("Inevitable from %.3f s on: all %d futures from there fail in the same way."+
		" One millisecond earlier, %d of %d do.",
		f.From.At.Seconds(), f.From.Futures, f.Before.Failing, f.Before.Futures)
}
