package nodelog

import (
	"strings"
	"testing"

	"go.uber.org/zap"
	"go.uber.org/zap/zaptest/observer"

	"eddy/actor"
)

func TestOnlyTheFirstPanicIsPrinted(t *testing.T) {
	var printed strings.Builder
	core, logged := observer.New(zap.WarnLevel)
	o := PrintFirstPanic(Observer{Log: zap.New(core), NodeID: func() string { return "n0" }}, &printed)

	o.Record(&actor.Record{Kind: actor.RecordRestart, Err: &actor.PanicError{Value: "of a restart"}})
	for _, value := range []string{"\nfirst", "second"} {
		panicked := &actor.PanicError{Path: "a", Place: "m.go:1", Value: value}
		o.Record(&actor.Record{Kind: actor.RecordPanic, Err: panicked})
	}

	if want := "\nactor a panicked at m.go:1: \\nfirst\n"; printed.String() != want {
		t.Errorf("the output is %q, want %q", printed.String(), want)
	}
	if logged.Len() != 3 {
		t.Errorf("the log has %d lines, want 3", logged.Len())
	}
}
