package timeline_test

import (
	"fmt"
	"strings"
	"testing"

	"eddy/internal/stored/model"
	"eddy/internal/test/tracetest"
	"eddy/internal/traceview/timeline"
	"eddy/trace"
)

func listing(t *testing.T, run *trace.Run, f trace.Filter) string {
	t.Helper()
	var text strings.Builder
	if err := timeline.List(&text, model.Of(run), f, 0, false); err != nil {
		t.Fatal(err)
	}
	return text.String()
}

func TestListingMarksAMessageOfWhichNoCopyArrived(t *testing.T) {
	const (
		record = `"time":1000,"event":"send","actor":"stdout","type":"gossip","id":"n1/1","dest":"n2","clock":1`
		sent   = `{"time":0,"type":"send","id":1,"src":"n1","dest":"n2","body":{"type":"gossip","eddy":"n1/1@1"}}` + "\n"
		lost   = `{"time":5,"type":"lost","id":1,"src":"n1","dest":"n2","why":"partition"}` + "\n"
		recv   = `{"time":5,"type":"recv","id":1,"src":"n1","dest":"n2"}` + "\n"
	)
	for deliveries, want := range map[string]bool{"": false, lost: true, recv: false, lost + recv: false, recv + lost: false} {
		got := listing(t, tracetest.Told(t, map[string]string{"n1": record}, sent+deliveries), trace.Filter{Node: "n1"})
		if !strings.Contains(got, "n1/1 gossip to n2") || strings.Contains(got, "LOST IN A PARTITION") != want {
			t.Errorf("after\n%sthe listing is\n%s", deliveries, got)
		}
	}
}

func TestShortenedMessagesAreNotFolded(t *testing.T) {
	const record = `"time":1000,"event":"receive","actor":"a","type":"list","id":"n1:%d","clock":%[1]d,"body":%s`
	for body, want := range map[string]int{`{"L":[1,2]}`: 1, `{"L":[1,"… 7 more"]}`: 2} {
		records := fmt.Sprintf(record, 1, body) + "\n" + fmt.Sprintf(record, 2, body)
		got := listing(t, tracetest.Told(t, map[string]string{"n1": records}, ""), trace.Filter{Actor: "a"})
		if strings.Count(got, body) != want {
			t.Errorf("expected %d lines, got\n%s", want, got)
		}
	}
}
