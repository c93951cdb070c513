package ranking

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"time"
)

// quantity parses an axis value as a number, or as a duration in nanoseconds.
func quantity(value string) (x float64, ok bool) {
	if d, err := time.ParseDuration(value); err == nil {
		return float64(d), true
	}
	x, err := strconv.ParseFloat(value, 64)
	return x, err == nil && !math.IsNaN(x) && !math.IsInf(x, 0)
}

// flagWord matches each name and each value in a list of flags.
var flagWord = regexp.MustCompile(`[^\s=,;:]+`)

// canonical rewrites the durations and numbers in some flags, so that equal values have the same spelling.
func canonical(flags string) string {
	return flagWord.ReplaceAllStringFunc(flags, func(word string) string {
		if d, err := time.ParseDuration(word); err == nil && d != 0 {
			return d.String()
		}
		if x, ok := quantity(word); ok && math.Abs(x) < 1<<53 { // A larger integer, such as a seed, would be rounded.
			return strconv.FormatFloat(x, 'f', -1, 64)
		}
		return word
	})
}

// stepMin is the smallest ratio between two values for which a search tries an intermediate value.
const stepMin = 1.2

// part interpolates between a and b on a logarithmic scale, and returns the value at the given fraction of the way,
// rounded to two significant digits. ok is false if a and b are not positive numbers or durations, or if they are too
// close together.
func part(a, b string, fraction float64) (value string, ok bool) {
	x, xOK := quantity(a)
	y, yOK := quantity(b)
	if !xOK || !yOK || x <= 0 || y <= 0 || max(x/y, y/x) < stepMin {
		return "", false
	}

	middle := rounded(x * math.Pow(y/x, fraction))
	if _, err := time.ParseDuration(a); err == nil && a != "0" {
		value = time.Duration(math.Round(middle)).String()
	} else {
		if x == math.Trunc(x) && y == math.Trunc(y) {
			middle = math.Round(middle)
		}
		value = strconv.FormatFloat(middle, 'f', -1, 64)
	}
	return value, middle != x && middle != y
}

// rangeValues is the number of values that initially represent a range.
const rangeValues = 5

// Between returns values from a to b that are evenly spaced on a logarithmic scale.
func Between(a, b string) (values []string, ok bool) {
	if x, _ := quantity(a); x <= 0 {
		return nil, false
	}
	if y, _ := quantity(b); y <= 0 || a == b {
		return nil, false
	}

	values = []string{a}
	for i := 1; i < rangeValues-1; i++ {
		if value, ok := part(a, b, float64(i)/(rangeValues-1)); ok && !slices.Contains(values, value) {
			values = append(values, value)
		}
	}
	return append(values, b), true
}

// farthest limits how far a search goes beyond the ends of an axis, as a ratio to the nearest value on the axis.
const farthest = 10

// near reports whether value is within a factor of farthest of any of the given values.
func near(value string, values []string) bool {
	x, _ := quantity(value)
	return slices.ContainsFunc(values, func(other string) bool {
		y, _ := quantity(other)
		return max(x/y, y/x) < farthest
	})
}
