package overview

import (
	"testing"

	"eddy/internal/stored/model"
	"eddy/internal/test/tracetest"
)

func TestValueThatArrivesWhileARunningTestIsReadIsNotExplained(t *testing.T) {
	// The first reading has not found the value on n2, but the files now have its delivery.
	pending := absentValues{absence: model.Pending, nodes: []string{"n2"}, first: []string{"77"}}
	s := &Summary{isUnfinished: true, absent: []absentValues{pending}}

	if err := s.explainAbsence(model.Of(tracetest.Gossiped(t))); err != nil {
		t.Fatal(err)
	}
	if s.Cause != nil {
		t.Errorf("got the explanation %q, want none", s.Cause.Text)
	}
}
