package diagnosis

import (
	"fmt"
	"math"
	"strconv"
	"time"

	"eddy/workload/history"
	"eddy/workload/report"
)

// roundedIDsMin is the number of distinct IDs that must look rounded before
// rounding is blamed. At most half of the integers above 2^53 look rounded by
// chance.
const roundedIDsMin = 16

// roundedApartMax is the longest time between two equal IDs for which rounding is blamed. Rounding merges only
// neighbouring numbers, which clocks and counters produce in quick succession. Random numbers are hardly ever that
// close.
const roundedApartMax = time.Second

// roundedIDs explains a duplicated ID above 2^53 as a rounding error, provided
// that every ID of that size in the run is exactly the printed form of a
// float64. Otherwise it returns "". apart is the time between the two replies.
func roundedIDs(h history.History, duplicate string, apart time.Duration) string {
	id, large := largeNumber(duplicate)
	if !large || apart.Abs() > roundedApartMax {
		return ""
	}

	ids := make(map[float64]bool)
	for i := range h {
		text := string(h[i].Value)
		if f, large := largeNumber(text); large && h[i].Type == history.OK {
			if text != strconv.FormatFloat(f, 'f', -1, 64) && text != strconv.FormatFloat(f, 'e', -1, 64) {
				return ""
			}
			ids[f] = true
		}
	}
	if len(ids) < roundedIDsMin {
		return ""
	}

	gap := math.Nextafter(math.Abs(id), math.Inf(1)) - math.Abs(id)
	return fmt.Sprintf(" All %s different IDs above 2^53 have the digits of a float64,"+
		" whose values are %.0f apart at this size."+
		" Eddy infers that the IDs were rounded, as happens when a JSON number is decoded into a float64."+
		" A string keeps all digits.",
		report.Grouped(len(ids)), gap)
}

// largeNumber parses a number, and reports whether it is beyond the range in which a float64 holds every integer.
func largeNumber(text string) (f float64, large bool) {
	f, err := strconv.ParseFloat(text, 64)
	return f, err == nil && math.Abs(f) > 1<<53
}
