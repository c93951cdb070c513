package protocol

import (
	"strconv"

	"eddy/actor"
	"eddy/internal/servicekit/stateful"
)

// TraceEntry records that the node has a new entry. Every strategy calls it.
func TraceEntry(t stateful.Tracer, key string, offset int64) { traceOffset(t, "+entry", key, offset) }

// TraceCommitted records that the node has a new committed offset. Every strategy calls it.
func TraceCommitted(t stateful.Tracer, key string, offset int64) {
	traceOffset(t, "committed", key, offset)
}

func traceOffset(t stateful.Tracer, about, key string, offset int64) {
	if t != nil && t.Traced() {
		t.Trace(actor.RecordState, actor.Fact{About: about, Value: key + " " + strconv.FormatInt(offset, 10)})
	}
}
