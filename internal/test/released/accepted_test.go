//go:build check

package released

// difference is a metric that may be worse than in a release.
type difference struct {
	release string // the entry has no effect once a later release exists, and should then be deleted
	metric  string
	applies func(setting) bool
	reason  string
}

// accepted lists the differences that are the price of a deliberate change. Restrict each to the settings that its
// reason explains.
var accepted []difference

// acceptance returns the reason for which a metric may be worse than in the release, or an empty string.
func acceptance(list []difference, release, metric string, s setting) string {
	for _, d := range list {
		if d.release == release && d.metric == metric && d.applies(s) {
			return d.reason
		}
	}
	return ""
}
