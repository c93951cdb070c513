package simtest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"testing"

	"eddy/internal/vet"
)

// skipReported holds a token once the process has said that its source was not checked.
var skipReported = make(chan struct{}, 1)

// checksSource reports whether eddyvet checks the packages under test.
func (c *Cluster) checksSource() bool {
	return c.Program == "" && !c.options(firstSeed).NoActorChecks && !isFuzzWorker()
}

// checkSharing runs eddyvet, and returns an error if the nodes share a variable. Their runs would prove nothing, and
// parallel ones could end the process.
func (c *Cluster) checkSharing() error {
	if !c.checksSource() {
		return nil
	}

	vet.Start(context.Background())
	result := vet.Wait()
	if result.Skipped != "" {
		select {
		case skipReported <- struct{}{}:
			fmt.Fprint(os.Stderr, result.Text()) // The log of a test that passes is hidden.
		default:
		}
	}

	position := result.SharedVariable()
	if position == "" {
		return nil
	}
	return errors.New("simtest: the verdict is unknown, because the nodes share a variable, which " + position +
		" writes.\n" + result.Text() + "To run each node on its own, set Cluster.Program instead of Service.")
}

// logSource logs what eddyvet has found. It is called when a run has failed, because a broken rule for actors may be
// the cause.
func (c *Cluster) logSource(t testing.TB) {
	t.Helper()
	if c.Program != "" && !c.options(firstSeed).NoActorChecks && !isFuzzWorker() {
		if text := (vet.Program{Dir: c.Program}).Result().Text(); text != "" {
			t.Log(text)
		}
	}
	if !c.checksSource() {
		return
	}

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

// suspects is a [sim.Actors.Suspects].
func suspects() string { return vet.Wait().Suspects() }
