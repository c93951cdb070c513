package simtest

import (
	"context"
	"testing"

	"eddy/internal/vet"
)

// checkSource logs what eddyvet finds in the packages under test. It is called when a run has failed, because a broken
// rule for actors may be the cause.
func (c *Cluster) checkSource(t testing.TB) {
	t.Helper()
	if c.Program != "" || c.options(firstSeed).NoActorChecks {
		return
	}

	vet.Start(context.Background())
	result := vet.Wait()
	text := result.Text()
	c.doubt = result.Doubt()

	switch {
	case c.doubt != "":
		text += "To run each node on its own, set Cluster.Program instead of Service."
	case result.Dir != "" || result.Skipped != "": // Eddy's own tests have neither.
		text += "The nodes share one process. To run each on its own, set Cluster.Program instead of Service."
	}
	if text != "" {
		t.Log(text)
	}
}

// suspects is a [sim.Actors.Suspects]. It names no lines until [Cluster.checkSource] has been called.
func suspects() string { return vet.Wait().Suspects() }
