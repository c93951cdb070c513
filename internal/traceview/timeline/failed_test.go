package timeline_test

import (
	"strings"
	"testing"

	"eddy/internal/stored/model"
	"eddy/internal/test/tracetest"
	"eddy/internal/traceview/timeline"
	"eddy/trace"
)

// storyText returns the text that follows the value 77 in full.
func storyText(t *testing.T, run *trace.Run) string {
	t.Helper()
	story, err := timeline.Follow(model.Of(run), "77")
	if err != nil {
		t.Fatal(err)
	}
	story.Select(trace.Filter{}, 0)

	var text strings.Builder
	if err := story.WriteText(&text); err != nil {
		t.Fatal(err)
	}
	return strings.Join(strings.Fields(text.String()), " ")
}

func TestStoryOfAValueHasTheErrorReplyToItsRequest(t *testing.T) {
	text := storyText(t, tracetest.Untraced(t,
		`5 send 0 c4 n1 {"type":"broadcast","message":77,"msg_id":9}`, `5 recv 0 c4 n1`,
		`6 send 1 c5 n1 {"type":"broadcast","message":78,"msg_id":9}`, `6 recv 1 c5 n1`,
		`7 send 2 n1 c5 {"type":"error","code":11,"text":"unrelated","in_reply_to":9}`, `7 recv 2 n1 c5`,
		`8 send 3 n1 c4 {"type":"error","code":14,"text":"over quota","in_reply_to":9}`, `8 recv 3 n1 c4`,
	))

	if want := `n1 replied to its request c4/9 with error 14 (abort): "over quota" at 0.008 s`; !strings.Contains(text, want) {
		t.Errorf("want %q in: %s", want, text)
	}
	if strings.Contains(text, "unrelated") {
		t.Errorf("the error of another request is shown: %s", text)
	}
}

func TestStoryOfAValueHasTheLinesThatItsRequestLoggedAfterACall(t *testing.T) {
	records := strings.Join([]string{
		`"time":1100,"event":"receive","actor":"stdin","type":"broadcast","id":"c1/5","src":"c1","clock":2,"body":{"type":"broadcast","msg_id":5,"message":77}`,
		`"time":1100,"event":"receive","actor":"handlers","type":"broadcast","id":"c1/5","clock":3`,
		`"time":1110,"event":"receive","actor":"set","type":"main.add","id":"n1:2.1","cause":"c1/5","from":"handlers","clock":4,"body":{"value":77}`,
		`"time":1120,"event":"receive","actor":"handlers","type":"answer","id":"n1:1.1","cause":"n1:2.1","from":"set","clock":5,"body":false`,
		`"time":1120,"level":"error","event":"the set is full","actor":"handlers","cause":"n1:1.1"`,
		`"time":1130,"event":"tick","actor":"set","type":"main.tick","id":"n1:2.2","clock":6`,
		`"time":1130,"level":"error","event":"unrelated","actor":"set","cause":"n1:2.2"`,
	}, "\n")
	text := storyText(t, tracetest.Told(t, map[string]string{"n1": records}, ""))

	if !strings.Contains(text, "the set is full") {
		t.Errorf("the request's line is missing: %s", text)
	}
	if strings.Contains(text, "unrelated") {
		t.Errorf("the line of a timer is shown: %s", text)
	}
}
