package bootstrap

import "eddy/internal/actorkit/describe"

// Describe describes the body for a trace.
func (b *Body) Describe(d *describe.Description) {
	d.Add("agreement on the initial members: {kind}", b.Kind)
	d.AddIf(b.Ballot.Round != 0, "round {round}", b.Ballot.Round)
	d.AddIf(len(b.Members) > 0, "{members} members", len(b.Members))
}
