package configurations

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"eddy/internal/bench/ranking"
	"eddy/internal/nodekit/overrides"
)

// DropOverridden finds the axes of actor options that a later axis overrides for all their actors. It replaces their
// values with [ranking.NotApplicable], so that none of them can be recommended, and returns a warning for each.
func DropOverridden(axes []ranking.Axis) (warnings []string) {
	for n, a := range axes {
		overriding := slices.IndexFunc(axes[n+1:], func(later ranking.Axis) bool { return covers(later.Flag, a.Flag) })
		if overriding < 0 {
			continue
		}

		axes[n].Values = []string{ranking.NotApplicable}
		warnings = append(warnings, fmt.Sprintf("--vary %s cannot have any effect, "+
			"because the later --vary %s overrides it. To compare its values, put it last.",
			a.Flag, axes[n+1+overriding].Flag))
	}
	return warnings
}

// covers reports whether two axes set the same option of actors, and the first certainly matches every actor that the
// second matches.
func covers(wide, narrow string) bool {
	widePattern, wideKey, isWideSetting := strings.CutLast(wide, ":")
	narrowPattern, narrowKey, isNarrowSetting := strings.CutLast(narrow, ":")
	if !isWideSetting || !isNarrowSetting || wideKey != narrowKey {
		return false
	}

	outer := overrides.Override{Pattern: widePattern}
	inner := overrides.Override{Pattern: narrowPattern}
	if inner.Pattern == overrides.Everything || strings.ContainsAny(outer.Pattern, `?[\`) {
		return false
	}
	return outer.Matches(inner.Pattern) && (outer.Matches("stdout") || !inner.Matches("stdout"))
}

// Repeated returns a warning for each value that is another spelling of an earlier number or duration on its axis. That
// is no error, because comparing a configuration with itself shows how noisy a benchmark is.
func Repeated(axes []ranking.Axis) (warnings []string) {
	for _, a := range axes {
		first := make(map[any]string)
		for _, value := range a.Values {
			key := parsedValue(value)
			if earlier, repeated := first[key]; repeated {
				warning := fmt.Sprintf("--vary %s: %s and %s are the same value.", a.Flag, earlier, value)
				warnings = append(warnings, warning)
			} else {
				first[key] = value
			}
		}
	}
	return warnings
}

// parsedValue returns a value as a duration or a number if it is one, and otherwise as a string.
func parsedValue(value string) any {
	if d, err := time.ParseDuration(value); err == nil {
		return d
	}
	if x, err := strconv.ParseFloat(value, 64); err == nil {
		return x
	}
	return value
}

// AsVaried rewords an error about a value of --actor that came from an axis, so that it names the flag that the user
// has typed.
func AsVaried(err error, axes []ranking.Axis) error {
	if err == nil {
		return nil
	}
	for _, a := range axes {
		for _, value := range a.Values {
			if cause, found := strings.CutPrefix(err.Error(), "--actor "+a.Flag+"="+value+": "); found {
				return errors.New("--vary " + a.Flag + ": " + cause)
			}
		}
	}
	return err
}
