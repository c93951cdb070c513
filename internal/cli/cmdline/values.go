package cmdline

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"eddy/internal/base/shell"
	"eddy/internal/cluster/action"
	"eddy/internal/cluster/network"
	"eddy/testbench"
)

// value is a [pflag.Value] with custom functions for parsing and formatting.
type value[T any] struct {
	to    *T
	kind  string
	parse func(text string) (T, error)
	write func(T) string
}

func (v value[T]) Type() string   { return v.kind }
func (v value[T]) String() string { return v.write(*v.to) }

func (v value[T]) Set(text string) error {
	parsed, err := v.parse(text)
	if err == nil {
		*v.to = parsed
	}
	return err
}

// secondsEnd is the exclusive upper limit of a flag value that is given in seconds.
const secondsEnd = 1e9

// Seconds returns a flag value for a duration. It accepts a number of seconds, as Maelstrom does, or a duration with a
// unit.
func Seconds(to *time.Duration) pflag.Value {
	format := func(d time.Duration) string { return strconv.FormatFloat(d.Seconds(), 'g', -1, 64) }
	return value[time.Duration]{to, "seconds", parseSeconds, format}
}

func parseSeconds(text string) (time.Duration, error) {
	n, err := strconv.ParseFloat(text, 64)
	switch {
	case err == nil && n >= secondsEnd:
		return 0, fmt.Errorf("%s seconds is too long: expected less than %d", text, int(secondsEnd))
	case err == nil && n >= 0:
		return time.Duration(math.Round(n * float64(time.Second))), nil
	}

	d, err := time.ParseDuration(text)
	if err != nil || d < 0 {
		return 0, fmt.Errorf("%q is not a valid duration: expected a number of seconds, such as 20", text)
	}
	return d, nil
}

// Milliseconds returns a flag value for a latency. It accepts a number of milliseconds, as Maelstrom does, or a
// duration with a unit.
func Milliseconds(to *int64) pflag.Value {
	format := func(ms int64) string { return strconv.FormatInt(ms, 10) }
	return value[int64]{to, "ms", parseMilliseconds, format}
}

func parseMilliseconds(text string) (int64, error) {
	if n, err := strconv.ParseInt(text, 10, 64); err == nil {
		return n, nil
	}

	d, err := time.ParseDuration(text)
	if err != nil || d%time.Millisecond != 0 {
		return 0, fmt.Errorf("%q is not a valid latency: expected a whole number of milliseconds, such as 100", text)
	}
	return d.Milliseconds(), nil
}

// mebibytes returns the flag value for a size that is given in MiB and stored in bytes.
func mebibytes(to *int64) pflag.Value {
	format := func(bytes int64) string { return strconv.FormatInt(bytes>>20, 10) }
	return value[int64]{to, "MiB", parseMebibytes, format}
}

func parseMebibytes(text string) (bytes int64, err error) {
	n, err := strconv.ParseInt(text, 10, 64)
	if err != nil || n < 0 || n > 1<<40 {
		return 0, fmt.Errorf("%q is not a valid size: expected a whole number of MiB, such as 512, or 0 for no limit",
			text)
	}
	return n << 20, nil
}

// byteUnits lists the units of a bandwidth. Each precedes those that are a suffix of it.
var byteUnits = []struct {
	name  string
	bytes int64
}{{"GB", 1e9}, {"MB", 1e6}, {"kB", 1e3}, {"KB", 1e3}, {"GiB", 1 << 30}, {"MiB", 1 << 20}, {"KiB", 1 << 10}, {"B", 1}}

// bandwidth returns the flag value for a number of bytes per second, such as 4MB, 4MB/s or 4000000.
func bandwidth(to *int64) pflag.Value {
	return value[int64]{to, "bytes", parseBandwidth, formatBandwidth}
}

func parseBandwidth(text string) (int64, error) {
	number := strings.TrimSuffix(text, "/s")
	scale := int64(1)
	for _, unit := range byteUnits {
		if rest, found := strings.CutSuffix(number, unit.name); found {
			number = rest
			scale = unit.bytes
			break
		}
	}

	n, err := strconv.ParseFloat(strings.TrimSpace(number), 64)
	n *= float64(scale)
	inRange := 1 <= n && n <= 1e15
	if err != nil || (n != 0 && !inRange) {
		return 0, fmt.Errorf("%q is not a valid bandwidth: "+
			"expected bytes per second, such as 500kB or 4MB, or 0 for no limit", text)
	}
	return int64(math.Round(n)), nil
}

func formatBandwidth(bytes int64) string {
	for _, unit := range byteUnits {
		if bytes != 0 && bytes%unit.bytes == 0 {
			return strconv.FormatInt(bytes/unit.bytes, 10) + unit.name
		}
	}
	return "0"
}

func distribution(to *network.Distribution) pflag.Value {
	parse := func(text string) (network.Distribution, error) { return network.Distribution(text), nil }
	return value[network.Distribution]{to, "shape", parse, func(d network.Distribution) string { return string(d) }}
}

func actions(to *[]action.Action) pflag.Value {
	return value[[]action.Action]{to, "actions", action.Parse, action.Format}
}

func order(to *testbench.Order) pflag.Value {
	return value[testbench.Order]{to, "0.2.1", testbench.ParseOrder, testbench.Order.String}
}

func branches(to *[]testbench.Branch) pflag.Value {
	parse := func(text string) ([]testbench.Branch, error) {
		all := slices.Clone(*to)
		for one := range strings.SplitSeq(text, ",") {
			branch, err := testbench.ParseBranch(one)
			if err != nil {
				return nil, err
			}
			all = append(all, branch)
		}
		return all, nil
	}
	return value[[]testbench.Branch]{to, "time=seed", parse, formatBranches}
}

func formatBranches(all []testbench.Branch) string {
	var texts []string
	for _, branch := range all {
		texts = append(texts, branch.String())
	}
	return strings.Join(texts, ",")
}

// Shell quotes arguments for a shell.
func Shell(args []string) string { return shell.Join(args) }
