package latency

import (
	"math"
	"slices"
	"time"

	"eddy/internal/chart"
)

func ms(d time.Duration) float64 { return float64(d) / float64(time.Millisecond) }

// latencyFloorMs is the lowest latency on the logarithmic scale. In virtual time, latencies can be 0.
const latencyFloorMs = 0.01

// latencyScale is a logarithmic scale with a band at the bottom for latencies
// below the floor. The band has a row for each kind of operation.
type latencyScale struct {
	above chart.Scale
	foot  panel // the band; its height is 0 if no latency is below the floor
	kinds int
	none  bool // whether all latencies in the band are 0
	alone bool // whether all latencies are in the band
}

// footLinePx is the height of a row in the band. footMinPx is the band's
// minimum height, which leaves room for its label.
const (
	footLinePx = 12.0
	footMinPx  = 30.0
)

func (d *drawing) latencyScale() latencyScale {
	s := latencyScale{kinds: len(d.kinds), none: true}
	low := math.Inf(1)
	high := 0.0
	below := false
	for _, p := range d.points {
		took := ms(p.took)
		if took < latencyFloorMs {
			below = true
			s.none = s.none && took == 0
			continue
		}
		low = min(low, took)
		high = max(high, took)
	}
	if high == 0 {
		low = 1
		high = 10
	}

	if below && d.allAtFoot() {
		s.foot = d.main
		s.alone = true
		s.above = chart.LogScale(low, high, d.main.bottom(), d.main.top)
		return s
	}

	above := d.main
	if below {
		s.foot.height = max(footMinPx, footLinePx*float64(s.kinds))
		above.height -= s.foot.height
		s.foot.top = above.bottom()
	}
	s.above = chart.LogScale(low, high, above.bottom(), above.top)
	return s
}

// allAtFoot reports whether all latencies are below the floor.
func (d *drawing) allAtFoot() bool {
	reachesFloor := func(p point) bool { return ms(p.took) >= latencyFloorMs }
	return len(d.points) > 0 && !slices.ContainsFunc(d.points, reachesFloor)
}

func (s latencyScale) yOf(p point) float64 {
	if took := ms(p.took); s.foot.height == 0 || took >= latencyFloorMs {
		return s.above.At(took)
	}
	return s.foot.top + s.foot.height*(float64(p.kind)+0.5)/float64(s.kinds)
}

func (s latencyScale) footLabel() string {
	if s.none {
		return latencyLabel(0)
	}
	return "< " + latencyLabel(latencyFloorMs)
}

// latencyLabel formats a latency given in milliseconds. It uses seconds for
// latencies of one second or more.
func latencyLabel(latencyMs float64) string {
	if latencyMs >= 1000 {
		return chart.Number(latencyMs/1000) + " s"
	}
	return chart.Number(latencyMs) + " ms"
}
