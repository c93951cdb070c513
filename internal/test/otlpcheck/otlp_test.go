// Package otlpcheck tests the export of traces with OpenTelemetry's own reader. It is a module of its own, so that Eddy
// does not depend on that library.
package otlpcheck

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"go.opentelemetry.io/collector/pdata/ptrace"

	"eddy/internal/test/tracetest"
	"eddy/trace"
)

// The file receiver of the collector reads each line with this reader, and cuts lines longer than a MiB.
func TestSpansOfALargeRunLoadLineByLineEachInTheTraceOfItsRequest(t *testing.T) {
	const requests = 1500
	var journal strings.Builder
	value := strings.Repeat("<", 1000) // six bytes each in JSON for HTML
	for i := range requests {
		for j, line := range []string{
			`"type":"send","id":%d,"src":"c5","dest":"n0","body":{"type":"write","msg_id":%d,"value":"` + value + `"}`, `"type":"recv","id":%d,"src":"c5","dest":"n0"`,
			`"type":"send","id":%d,"src":"n0","dest":"n1","body":{"type":"copy","value":"` + value + `"}`, `"type":"recv","id":%d,"src":"n0","dest":"n1"`, `"type":"recv","id":%d,"src":"n0","dest":"n1"`,
		} {
			id := []any{2*i + j/2}
			if j == 0 {
				id = append(id, i)
			} else if j == 4 {
				id[0] = 2*i + 1 // it arrives twice
			}
			fmt.Fprintf(&journal, "{\"time\":%d,"+line+"}\n", append([]any{i*10_000_000 + j}, id...)...)
		}
	}
	run, err := trace.Held(map[string][]byte{"messages.jsonl": []byte(journal.String())}, nil)
	if err != nil {
		t.Fatal(err)
	}
	var file bytes.Buffer
	spans, err := trace.WriteOTLP(&file, run, trace.Filter{})
	if err != nil || spans != 4*requests {
		t.Fatalf("%d spans, %v", spans, err)
	}
	traceOf, parents := map[string]string{}, map[string]string{}
	for line := range bytes.Lines(file.Bytes()) {
		traces, err := (&ptrace.JSONUnmarshaler{}).UnmarshalTraces(line)
		if err != nil || len(line) > 1<<20 {
			t.Fatalf("a line of %d bytes: %v", len(line), err)
		}
		for _, resource := range traces.ResourceSpans().All() {
			for _, span := range resource.ScopeSpans().At(0).Spans().All() {
				traceOf[span.SpanID().String()] = span.TraceID().String()
				parents[span.SpanID().String()] = span.ParentSpanID().String()
			}
		}
	}
	all := map[string]int{}
	for id, of := range traceOf {
		all[of]++
		if parent := parents[id]; parent != "" && traceOf[parent] != of {
			t.Fatalf("span %s of trace %s has a parent in trace %q", id, of, traceOf[parent])
		}
	}
	if len(traceOf) != spans || len(all) != requests {
		t.Errorf("%d spans have %d ids in %d traces, want a trace for each of %d requests", spans, len(traceOf), len(all), requests)
	}
}

// An official reader is OpenTelemetry's own, which its collector reads such files with.
func TestSpansLoadWithOpenTelemetrysReader(t *testing.T) {
	var file bytes.Buffer
	spans, err := trace.WriteOTLP(&file, tracetest.Story(t, tracetest.StoryJournal), trace.Filter{})
	if err != nil {
		t.Fatal(err)
	}
	traces, err := (&ptrace.JSONUnmarshaler{}).UnmarshalTraces(bytes.TrimSpace(file.Bytes()))
	if err != nil || traces.SpanCount() != spans || spans == 0 {
		t.Fatalf("%d spans of %d, %v", traces.SpanCount(), spans, err)
	}
	type read struct {
		span    ptrace.Span
		service string
	}
	byID := make(map[string]read)
	named := make(map[string]read)
	for _, resource := range traces.ResourceSpans().All() {
		service, _ := resource.Resource().Attributes().Get("service.name")
		for _, span := range resource.ScopeSpans().At(0).Spans().All() {
			r := read{span, service.Str()}
			byID[span.SpanID().String()] = r
			named[service.Str()+" "+span.Name()] = r
		}
	}
	if len(byID) != spans {
		t.Errorf("%d spans have %d ids", spans, len(byID))
	}
	flight := named["n2 gossip from n1"]
	if flight.service == "" || flight.span.EndTimestamp()-flight.span.StartTimestamp() != 99 {
		t.Fatalf("the flight to n2 is %v", flight)
	}
	learned := named["n2 +value 7"]
	var way []string
	for at := learned; at.service != ""; at = byID[at.span.ParentSpanID().String()] {
		way = append(way, at.service+" "+at.span.Name())
		if at.span.TraceID() != learned.span.TraceID() {
			t.Errorf("%s is of another trace", at.span.Name())
		}
	}
	want := "n2 +value 7, n2 gossip gossip, n2 gossip from n1, n1 gossip to n2, n1 gossip/link/n2 gossip.timer"
	if got := strings.Join(way, ", "); got != want {
		t.Errorf("the value came by %s\nexpected %s", got, want)
	}
}
