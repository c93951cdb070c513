package guest

import (
	"slices"
	"strings"

	"eddy/internal/text/crash"
)

// refusal is a feature that a real machine has, and the error that the program got for it from the simulator.
type refusal struct{ feature, err string }

// Refused records that the simulator has failed a call with err, because it does not support a feature.
func (g *Guest) Refused(feature string, err error) {
	r := refusal{feature, err.Error()}
	g.refusals = slices.DeleteFunc(g.refusals, func(earlier refusal) bool { return earlier.err == r.err })
	g.refusals = append(g.refusals, r)
}

// fatalRefusal returns the reason that the program printed for its exit, and the refused feature whose error it quotes,
// if any. Many libraries merely probe for a feature, so a refusal alone does not excuse an exit.
func (g *Guest) fatalRefusal() (feature, reason string) {
	reason = crash.Reason(crash.Condense(g.LastStderr()))
	for _, r := range g.refusals {
		if strings.Contains(reason, r.err) {
			return r.feature, reason
		}
	}
	return "", reason
}
