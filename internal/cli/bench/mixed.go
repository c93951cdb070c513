package bench

import (
	"slices"
	"strings"

	"eddy/internal/bench/ranking"
	"eddy/internal/engine/programs"
)

// ranMixed reports whether a stored benchmark ran several programs in one cluster. Releases before 3424da21 did that
// without --mixed, so the evidence is that the command names several programs and the table has no column for them.
func ranMixed(s ranking.Sweep) bool {
	several := func(arg string) bool {
		bin, ok := strings.CutPrefix(arg, "--bin=")
		return ok && len(programs.Paths(bin)) > 1
	}

	own := s.Command
	if dash := slices.Index(own, "--"); dash >= 0 {
		own = own[:dash]
	}
	hasColumn := slices.ContainsFunc(s.Axes, func(a ranking.Axis) bool { return a.Flag == "bin" })
	return slices.ContainsFunc(own, several) && !hasColumn
}

func hasOwnService(a ranking.Axis) bool {
	return a.OfPrograms() && slices.Contains(a.Values, ranking.OwnService)
}

// programsNote returns a line that says how the programs of --bin are used, if there are several.
func (c *Command) programsNote() string {
	switch {
	case c.mixed:
		return "The programs run together in one cluster (--mixed).\n"
	case slices.ContainsFunc(c.vary, hasOwnService):
		return "The program " + ranking.OwnService + " is Eddy's own service. " +
			"Each program runs in a separate cluster.\n"
	case slices.ContainsFunc(c.vary, ranking.Axis.OfPrograms):
		return "Each program runs in a separate cluster; --mixed runs them together.\n"
	}
	return ""
}
