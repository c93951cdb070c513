package guest

import (
	"slices"
	"strings"

	"eddy/internal/logformat/crash"
)

// rejection is a feature that a real machine has, and the error that the program got for it from the simulator.
type rejection struct{ feature, err string }

// Rejected records that the simulator has rejected a call with err, because it does not support a feature.
func (g *Guest) Rejected(feature string, err error) {
	r := rejection{feature, err.Error()}
	g.rejections = slices.DeleteFunc(g.rejections, func(earlier rejection) bool { return earlier.err == r.err })
	g.rejections = append(g.rejections, r)
}

// fatalRejection returns the reason that the program printed for its exit, and the unsupported feature whose error it
// quotes, if any. Many libraries merely probe for a feature, so a rejection alone does not excuse an exit.
func (g *Guest) fatalRejection() (feature, reason string) {
	reason = crash.Reason(crash.Condense(g.LastStderr()))
	for _, r := range g.rejections {
		if strings.Contains(reason, r.err) {
			return r.feature, reason
		}
	}
	return "", reason
}
