package actorevents

import (
	"fmt"
	"strings"
	"testing"

	"eddy/internal/logformat/logline"
	"eddy/internal/logformat/mistake"
	"eddy/workload/checker"
	"eddy/workload/report"
)

func TestLoggedMistakesBeginTheReportOnceEach(t *testing.T) {
	var w Warnings
	add := func(node string, line int) {
		const format = `{"level":"warn","event":"mistake","error":"main.go:%d: no field: export one",%q:true}`
		w.Add(node, fmt.Appendf(nil, format, line, logline.Key))
	}
	add("n1", 31)
	add("n0", 31)
	add("n0", 31)
	add("n2", 40)

	results := checker.Results{
		Valid:    checker.Invalid,
		Workload: &checker.Unparsed{Valid: checker.Invalid},
		Mistakes: append(w.Lines(), "main.go:7: found in the source."),
	}
	var text strings.Builder
	if err := report.Terminal(&text, results, report.Meta{Actors: w.Lines()}); err != nil {
		t.Fatal(err)
	}

	const want = `mistake: main.go:31: no field: export one. The runtime noticed this on n0 and 1 other node.
mistake: main.go:40: no field: export one. The runtime noticed this on n2.
mistake: main.go:7: found in the source.

INVALID`
	if !strings.HasPrefix(text.String(), want) || strings.Count(text.String(), "main.go") != 3 {
		t.Errorf("got\n%s\nwant each mistake once, and the beginning\n%s", &text, want)
	}
}

func TestOnlyAPeersMessageWithoutARouteIsAMistake(t *testing.T) {
	for fields, want := range map[string]string{
		`"src":"c1"`: "",
		`"src":"n1","routes":"gosip, read"`: `a node has no route for the messages of type "gossip" that its peers ` +
			"send, only for gosip, read: add the route, or correct the type.",
	} {
		var w Warnings
		const format = `{"level":"warn","event":%q,"type":"gossip",%s,%q:true}`
		w.Add("n0", fmt.Appendf(nil, format, mistake.UnknownType, fields, logline.Key))
		if got := strings.Join(mistake.Unrouted(w.Lines()), "\n"); got != want {
			t.Errorf("%s: got the mistake %q, want %q", fields, got, want)
		}
	}
}
