package testbench

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"eddy/internal/base/setting"
	"eddy/internal/nodekit/crashmodel"
	"eddy/workload/report"
)

// A PowerCut records a simulated power failure: a node with files was killed, and may have lost unsynced writes.
type PowerCut struct {
	Node string
	At   time.Duration
	Lost []string // describes each file that lost data and each directory change that was rolled back
	// NamesUndone is set if the losses include the creation, renaming or removal of a file.
	NamesUndone bool
}

// These constants limit the number of losses that a report lists. A stored run has the complete list in a file.
const (
	cutsShown   = 5
	lossesShown = 3
)

// describePowerCuts returns a line that counts the power cuts and names the crash model. For a failed run, further
// lines list the last losses.
func describePowerCuts(cuts []PowerCut, model string, failed bool) []string {
	if len(cuts) == 0 {
		return nil
	}

	harmful := slices.DeleteFunc(slices.Clone(cuts), func(c PowerCut) bool { return len(c.Lost) == 0 })
	lines := []string{fmt.Sprintf("%d, of which %d lost unsynced changes (--crash-model %s)",
		len(cuts), len(harmful), cmp.Or(model, string(crashmodel.Strict)))}
	if !failed {
		return lines
	}

	undone := slices.ContainsFunc(harmful, func(c PowerCut) bool { return c.NamesUndone })
	if earlier := len(harmful) - cutsShown; earlier > 0 {
		lines[0] += fmt.Sprintf("; the last %d:", cutsShown)
		harmful = harmful[earlier:]
	}
	for _, c := range harmful {
		text := strings.Join(c.Lost[:min(len(c.Lost), lossesShown)], "; ")
		if more := len(c.Lost) - lossesShown; more > 0 {
			text += "; " + report.Plural(more, "more loss", "more losses")
		}
		lines = append(lines, fmt.Sprintf("%.3f s %s %s", c.At.Seconds(), c.Node, text))
	}

	if undone {
		lines = append(lines, namesRemedy(crashmodel.Model(model)))
	}
	return lines
}

// namesRemedy returns advice for a failed run in which a power cut undid the creation, renaming or removal of a file.
func namesRemedy(model crashmodel.Model) string {
	const remedy = "To make the creation, renaming or removal of a file durable, sync its directory afterwards."
	if model == crashmodel.Ext4 {
		return remedy
	}
	return remedy + " fsync(2) requires this, but on ext4, syncing a file also persists its name. " +
		"--crash-model ext4 shows whether the program fails there too."
}

func (o *Options) crashModelSetting() setting.Setting {
	return setting.Setting{
		Name:  "crash-model",
		Field: &o.CrashModel,
		Help:  "`model` of what survives a power cut: strict (default), or the more lenient ext4 (docs/sim.md)",
	}
}

// knowsCrashModel reports whether o.CrashModel is valid.
func (o *Options) knowsCrashModel() bool {
	return slices.Contains([]crashmodel.Model{"", crashmodel.Strict, crashmodel.Ext4}, crashmodel.Model(o.CrashModel))
}
