package glomers

import (
	"testing"

	"eddy/internal/test/eddytest"
)

func TestBinWithAShellOperatorIsRejectedBeforeAnyRun(t *testing.T) {
	t.Parallel()
	refusal := eddytest.Stderr(t, "glomers", "--engine", "builtin", "--only", "1", "--bin", "echo=true && ./node")
	eddytest.ExpectMatches(t, refusal, `"&&" is an operator of the shell`, "into a script")
}
