package timeline_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"eddy/internal/stored/model"
	"eddy/internal/test/tracetest"
	"eddy/internal/traceview/timeline"
)

// A ticker of n1 sends its state in a form that Eddy cannot read. n2 gets it, and the messages to n3 are lost.
func TestMessagesThatWereLostOnTheWayToAMissingItemAreListed(t *testing.T) {
	for _, c := range []struct{ follow, request, reply, about, value string }{
		{"c1/5", `"type":"send","key":"k","msg":70`, `"type":"send_ok","offset":3`, "+entry", "k 3"},
		{"70", `"type":"broadcast","message":70`, `"type":"broadcast_ok"`, "learned", "70"},
		{"mail", `"type":"submit"`, `"type":"submit_ok"`, "+job", "mail"},
	} {
		const init = `"time":1000,"event":"receive","actor":"stdin","type":"init","id":"c0/1","src":"c0","clock":1,"body":{"type":"init"}`
		fact := fmt.Sprintf(`"event":"state","actor":"log/0","about":%q,"value":%q`, c.about, c.value)
		records := map[string]string{
			"n1": init + "\n" + `"time":1100,"event":"receive","actor":"stdin","type":"x","id":"c1/5","src":"c1","clock":2,"body":{` + c.request + "}\n" +
				`"time":1100,` + fact + `,"cause":"c1/5","clock":3`,
			"n2": init + "\n" + `"time":1300,` + fact + `,"cause":"n1/3","clock":9`,
			"n3": init,
		}
		var journal strings.Builder
		send := func(at, id int, src, dest, body, delivery string) {
			fmt.Fprintf(&journal, `{"time":%d,"type":"send","id":%d,"src":%q,"dest":%q,"body":{%s}}`+"\n", at, id, src, dest, body)
			fmt.Fprintf(&journal, `{"time":%d,%s,"id":%d,"src":%q,"dest":%q}`+"\n", at+1, delivery, id, src, dest)
		}
		const arrives, lost = `"type":"recv"`, `"type":"lost","why":"partition"`
		batch := func(name string) string { return `"type":"batch","data":"AAEC","eddy":"` + name + `@5"` }
		send(-1, 0, "c0", "n1", `"type":"init","msg_id":1`, arrives)
		send(50, 1, "n1", "n3", batch("n1/1"), lost) // n1 does not have the item yet.
		send(99, 2, "c1", "n1", c.request+`,"msg_id":5`, arrives)
		send(101, 3, "n1", "c1", c.reply+`,"in_reply_to":5`, arrives)
		send(200, 4, "n1", "n2", batch("n1/2"), lost) // n2 gets the item later.
		send(299, 5, "n1", "n2", batch("n1/3"), arrives)
		send(400, 6, "n1", "n3", batch("n1/4"), lost)
		send(500, 7, "n2", "n3", batch("n2/1"), lost)
		send(600, 8, "n3", "n1", batch("n3/1"), lost)
		send(700, 9, "n1", "n3", batch("n1/5"), arrives)
		story, err := timeline.Follow(model.Of(tracetest.Told(t, records, journal.String())), c.follow)
		if err != nil {
			t.Fatal(err)
		}
		var listed []string
		for _, step := range story.Steps {
			if step.Fate != "" {
				listed = append(listed, step.ID)
			}
		}
		conclusion := strings.Join(story.Conclusion, "\n")
		if !slices.Equal(listed, []string{"n1/4", "n2/1"}) || !strings.Contains(conclusion, "n3 never recorded it. 2 messages to n3 were lost") {
			t.Errorf("%s: the lost messages are %v, and the conclusion is\n%s", c.about, listed, conclusion)
		}
	}
}

// A drop is recorded immediately, but a handler only when it returns, so the records are not in the order of time.
func TestTrailOfALostValueGoesForwardInTime(t *testing.T) {
	run := tracetest.Told(t, map[string]string{"n1": `"time":1,"event":"spawn","actor":"peer"`, "n0": `"time":1,"event":"spawn","actor":"peer"
"time":20000000,"event":"receive","actor":"stdin","type":"broadcast","id":"c1/1","src":"c1","body":{"type":"broadcast","msg_id":1,"message":9}
"time":20000000,"event":"drop","actor":"peer","type":"enqueue","cause":"c1/1","body":{"v":9}
"time":40000000,"event":"drop","actor":"peer","type":"flush"
"time":10000000,"event":"receive","actor":"peer","type":"acked","id":"n0:2.1","took_ns":20000000
"time":30000000,"event":"receive","actor":"peer","type":"enqueue","id":"n0:2.2","took_ns":20000000`},
		`{"time":20000000,"type":"send","id":1,"src":"c1","dest":"n0","body":{"type":"broadcast","msg_id":1,"message":9}}
{"time":20000000,"type":"recv","id":1,"src":"c1","dest":"n0"}
`)
	run.Values = []string{"message"}
	story, err := timeline.Follow(model.Of(run), "9")
	if err != nil {
		t.Fatal(err)
	}
	var times []string
	for _, line := range story.Conclusion {
		if strings.Contains(line, " n0   peer ") {
			times = append(times, strings.Fields(line)[0])
		}
	}
	if !slices.Equal(times, []string{"0.020", "0.030", "0.040"}) {
		t.Errorf("the conclusion is\n%s", strings.Join(story.Conclusion, "\n"))
	}
}
