package diagnosis

import (
	"slices"

	"eddy/internal/explain/claim"
)

// symptoms is a set of kinds of failure.
type symptoms uint8

const (
	failedRequest symptoms = 1 << iota // the workload's checker has no witness
	missingValue                       // a set has lost a value
	wrongTotal                         // a counter has returned an impossible sum
	anomaly                            // any other witness

	anyResult = missingValue | wrongTotal | anomaly
)

// A rule proposes causes for some kinds of failure. The comment of its function states what it must have observed.
type rule struct {
	name     string
	explains symptoms
	propose  func(*diagnosis) []claim.Claim
}

// rules lists all rules in the order in which they are tried. A rule belongs here only if it rests on recorded events
// or on a second run, and describes a mistake that different programs make. A formula or a pattern that merely fits
// the results is a guess; such a run gets the facts in observed.go instead.
var rules = []rule{
	{"altered reply", failedRequest, (*diagnosis).alteredReply},
	{"missing null", anomaly, remark((*diagnosis).missingNull)},
	{"wrong log", anomaly, (*diagnosis).wrongLogs},
	{"exited node", anomaly, (*diagnosis).exitedNode},
	{"store error", anomaly | failedRequest, (*diagnosis).passedOnError},
	{"isolation", anyResult, (*diagnosis).isolation},
	{"overwritten value", missingValue, (*diagnosis).overwrittenValue},
	{"stale sum", wrongTotal, (*diagnosis).staleSum},
	{"wrong steps", wrongTotal, (*diagnosis).wrongSteps},
	{"stored sum", wrongTotal, (*diagnosis).storedSum},
	{"kept writes", anomaly, (*diagnosis).keptWrites},
	{"missed write", anomaly, (*diagnosis).missedWrites},
	{"lost update", anomaly, (*diagnosis).lostUpdates},
	{"ignored rejection", anyResult, (*diagnosis).ignoredRejection},
	{"lost value", missingValue, (*diagnosis).lostValue},
	{"miscounted add", wrongTotal, (*diagnosis).miscounted},
	{"forwarded adds", wrongTotal, (*diagnosis).forwardedAdds},
	{"excess write", wrongTotal, (*diagnosis).excessWrite},
	{"unbalanced store", wrongTotal, (*diagnosis).unbalanced},
	{"circulating value", wrongTotal, (*diagnosis).circulatingValue},
	{"other echo", anomaly, remark((*diagnosis).otherEcho)},
	{"late write", anomaly, remark((*diagnosis).lateWrite)},
	{"kill in between", anomaly, (*diagnosis).killedBetween},
	{"rounded IDs", anomaly, remark((*diagnosis).roundedID)},
	{"same IDs", anomaly, remark((*diagnosis).sameIDs)},
	{"interleaving", anomaly, remark((*diagnosis).interleaved)},
	{"stale reply", anomaly, remark((*diagnosis).staleReply)},
	{"old or failed write", anomaly, remark((*diagnosis).oldWrite)},
	{"needed kill", anyResult, (*diagnosis).neededKill},
}

// cause returns the first claim that passes the check, or the zero claim. Its text is a complete explanation.
func (d *diagnosis) cause() claim.Claim {
	if c := d.flood(); c != nil {
		c.Rule = "flood"
		return *c
	}

	symptom := d.symptomKind()
	for _, r := range rules {
		if r.explains&symptom == 0 {
			continue
		}
		if c := d.First(slices.Values(r.propose(d))); c != nil {
			c.Rule = r.name
			return *c
		}
	}
	return claim.Claim{}
}

func (d *diagnosis) symptomKind() symptoms {
	switch {
	case d.witness == nil:
		return failedRequest
	case d.isLoss():
		return missingValue
	case d.Symptom.Sum != nil:
		return wrongTotal
	}
	return anomaly
}

// remark adapts a rule whose text goes between the failure and its requests. An empty text proposes nothing.
func remark(propose func(*diagnosis) claim.Claim) func(*diagnosis) []claim.Claim {
	return func(d *diagnosis) []claim.Claim {
		c := propose(d)
		if c.Text == "" {
			return nil
		}
		c.Text = d.facts(c.Text)
		return []claim.Claim{c}
	}
}
