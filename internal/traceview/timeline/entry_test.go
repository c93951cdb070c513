package timeline_test

import (
	"fmt"
	"strings"
	"testing"

	"eddy/internal/stored/model"
	"eddy/internal/test/tracetest"
	"eddy/internal/traceview/timeline"
)

// n1 stores the message 5 at offset 4 of key 9. It sends n2 one message immediately, and another after 400 ms.
func TestEntryIsHeldOnlyIfNoCoincidenceExplainsTheMessages(t *testing.T) {
	const entry, nothing = `"key":"9","offset":4,"value":5`, `"ping":true`
	for bodies, isHeld := range map[[2]string]bool{
		{nothing, entry}:                       true,
		{nothing, `"offsets":{"9":5}`}:         false,
		{nothing, `"key":"9","value":5`}:       false,
		{nothing, `"key":"9","from":4,"to":5`}: false,
		{`"logs":{"9":[[4,5]]}`, entry}:        false,
	} {
		var journal strings.Builder
		send := func(ms int, src, dest, body string) {
			fmt.Fprintf(&journal, `{"time":%d,"type":"send","id":%d,"src":%q,"dest":%q,"body":{%s}}`+"\n", ms*1e6, ms, src, dest, body)
			fmt.Fprintf(&journal, `{"time":%d,"type":"recv","id":%d,"src":%q,"dest":%q}`+"\n", ms*1e6+1, ms, src, dest)
		}
		send(1, "c1", "n1", `"type":"send","key":"9","msg":5,"msg_id":1`)
		send(2, "n1", "c1", `"type":"send_ok","offset":4,"in_reply_to":1`)
		send(3, "n1", "n2", `"type":"first",`+bodies[0])
		send(401, "n1", "n2", `"type":"second",`+bodies[1])
		story, err := timeline.Follow(model.Of(tracetest.Told(t, nil, journal.String())), "c1/1")
		if err != nil {
			t.Fatal(err)
		}
		if text := strings.Join(story.Conclusion, "\n"); strings.Contains(text, "held it") != isHeld {
			t.Errorf("%s: the conclusion is\n%s", bodies, text)
		}
	}
}
