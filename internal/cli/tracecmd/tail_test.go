package tracecmd

import (
	"io"
	"testing"
	"testing/synctest"
	"time"

	"eddy/actor/node"
	"eddy/internal/cli/command"
	"eddy/internal/test/eddytest"
)

func TestTailNoticesARunWithoutResults(t *testing.T) {
	t.Parallel()
	s := eddytest.Simulation(t, eddytest.ShortOptions("echo", 1), "")
	s.Actors.Service = func(*node.Node) error { panic("no") }
	out := s.Record(t.TempDir(), nil)
	now := time.Now()
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(now))
		eddytest.ExpectMatches(t, awaitFailure(t.Context(), out.Meta.Dir).Error(), "seems to have stopped")
	})
	_ = command.Outputs{Reports: io.Discard}.Finish(&out)
	eddytest.ExpectMatches(t, eddytest.Stderr(t, "trace", "--tail", out.Meta.Dir), "it could not run")
}
