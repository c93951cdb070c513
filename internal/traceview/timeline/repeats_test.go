package timeline_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"eddy/internal/stored/model"
	"eddy/internal/test/tracetest"
	"eddy/internal/traceview/timeline"
)

// The actor log gives the offset 6 to the sends c1/1 and c2/1, and has the given records between them.
func conclusionOfRepeatedOffset(t *testing.T, follow, between string) string {
	var journal string
	send := func(client, ms int) string {
		fill := strings.NewReplacer("N", fmt.Sprint(client), "AT", fmt.Sprint(ms*1e6+1)).Replace
		journal += fill(`{"time":AT,"type":"send","id":N0,"src":"cN","dest":"n0","body":{"type":"send","key":"k","msg":N,"msg_id":1}}
{"time":AT,"type":"recv","id":N0,"src":"cN","dest":"n0"}
{"time":AT,"type":"send","id":N1,"src":"n0","dest":"cN","body":{"type":"send_ok","offset":6,"in_reply_to":1}}
{"time":AT,"type":"recv","id":N1,"src":"n0","dest":"cN"}
`)
		return fill(`"time":AT,"event":"receive","actor":"log","type":"send","id":"cN/1"
"time":AT,"event":"state","actor":"log","about":"+entry","value":"k 6","cause":"cN/1"`)
	}
	records := send(1, 0) + "\n" + between + send(2, 30)
	story, err := timeline.Follow(model.Of(tracetest.Told(t, map[string]string{"n0": records}, journal)), follow)
	if err != nil {
		t.Fatal(err)
	}
	return strings.Join(story.Conclusion, "\n")
}

func TestMessagesBetweenTwoRecordsOfAnItemAreShown(t *testing.T) {
	const commit = `"time":10000000,"event":"receive","actor":"log","type":"commit","id":"n0:4.2"` + "\n"
	const other = `"time":10000000,"event":"receive","actor":"other","type":"poll","id":"n0:5.1"` + "\n"
	const restart = `"time":20000000,"event":"spawn","actor":"log"` + "\n"
	for _, c := range []struct{ between, want, unwanted string }{
		{commit + other, `n0 log recorded \+entry k 6 at 0.000 s and again at 0.030 s.*\n.* n0:4.2 commit\n.* c2/1 send`, `first node|n0:5.1`},
		{strings.Repeat(commit, 50), `the last 10 of 51.*\n(.* commit\n){9}.* c2/1 send`, `first node`},
		{commit + restart, `succeeded`, `first node|again|commit`},
	} {
		for _, follow := range []string{"c1/1", "c2/1"} {
			got := conclusionOfRepeatedOffset(t, follow, c.between)
			if !regexp.MustCompile(c.want).MatchString(got) || regexp.MustCompile(c.unwanted).MatchString(got) {
				t.Errorf("%s: want %s without %s:\n%s", follow, c.want, c.unwanted, got)
			}
		}
	}
}
