//go:build check

package released

import "regexp"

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

// change is a fact about the runs of other programs that may be lost since a release; see [behaviour].
type change struct {
	release     string // as in a difference
	trial, fact string // regular expressions
	reason      string
}

// intended lists the deliberate changes to what a script can see of other programs' runs.
var intended []change

// intention returns the reason for which a trial may have lost a fact since the release, or an empty string.
func intention(list []change, release, trial, fact string) string {
	for _, c := range list {
		if c.release == release && regexp.MustCompile(c.trial).MatchString(trial) && regexp.MustCompile(c.fact).MatchString(fact) {
			return c.reason
		}
	}
	return ""
}
