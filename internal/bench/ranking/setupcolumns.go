package ranking

import (
	"slices"
	"time"

	"eddy/internal/base/setting"
)

// setupColumns names the last columns of a sweep file, which hold a [Row.Setup] and [Sweep.Doubt].
var setupColumns = []string{nodesColumn, minorColumn, testColumn, recoveryColumn, commandColumn, doubtColumn}

const (
	nodesColumn    = "node_settings"
	minorColumn    = "node_defaults"
	testColumn     = "test_settings"
	recoveryColumn = "recovery_needed"
	commandColumn  = "run_command"
	doubtColumn    = "doubt"
)

// setupCells returns the cells of a row for [setupColumns].
func (s Sweep) setupCells(r *Row) []string {
	words := func(ofTest, minor bool) string {
		isOther := func(v setting.Value) bool { return v.OfTest != ofTest || v.Minor != minor }
		return setting.FormatValues(slices.DeleteFunc(slices.Clone(r.Setup.Values), isOther))
	}

	recovery := ""
	if r.Setup.RecoveryNeeded > 0 {
		recovery = r.Setup.RecoveryNeeded.String()
	}
	return []string{words(false, false), words(false, true), words(true, false), recovery, r.Setup.Command, s.Doubt}
}

// parseSetup is the inverse of [Sweep.setupCells]. The cells are keyed by the names of their columns.
func parseSetup(cells map[string]string) (setup setting.Setup) {
	for _, name := range []string{nodesColumn, minorColumn, testColumn} {
		for _, v := range setting.ParseValues(cells[name]) {
			v.OfTest = name == testColumn
			v.Minor = name == minorColumn
			setup.Values = append(setup.Values, v)
		}
	}

	setup.RecoveryNeeded, _ = time.ParseDuration(cells[recoveryColumn]) // The cell is usually empty.
	setup.Command = cells[commandColumn]
	return setup
}
