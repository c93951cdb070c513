package tracetest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"eddy/trace"
)

// StoryRecords holds the records of a small hand-written run. Client c1 gives n1 the value 7, which reaches n2 at the
// second attempt. It is sent to n3 only once, and never arrives there.
var StoryRecords = map[string]string{
	"n1": lines(
		`"time":1000,"event":"receive","actor":"stdin","type":"init","id":"c0/1","src":"c0","clock":1,`+
			`"body":{"type":"init","msg_id":1}`,
		`"time":1000,"event":"spawn","actor":"gossip/link/n2"`,
		`"time":1000,"event":"spawn","actor":"gossip/link/n3"`,
		`"time":1100,"event":"receive","actor":"stdin","type":"broadcast","id":"c1/5","src":"c1","clock":2,`+
			`"body":{"type":"broadcast","msg_id":5,"message":7}`,
		`"time":1100,"event":"state","actor":"gossip","cause":"c1/5","clock":3,"about":"learned","value":"7"`,
		`"time":1100,"event":"receive","actor":"gossip","type":"broadcast","id":"c1/5","depth":1,"took_ns":5,"clock":3`,
		`"time":1105,"event":"receive","actor":"gossip/link/n2","type":"gossip.offer","id":"n1:1","cause":"c1/5",`+
			`"from":"gossip","depth":2,"waited_ns":40,"took_ns":3,"clock":4`,
		`"time":1106,"event":"receive","actor":"gossip/link/n3","type":"gossip.offer","id":"n1:2","cause":"c1/5",`+
			`"from":"gossip","depth":1,"waited_ns":10,"took_ns":3,"clock":5`,
		`"time":1110,"event":"send","actor":"stdout","type":"gossip","id":"n1/1","cause":"n1:1",`+
			`"from":"gossip/link/n2","dest":"n2","clock":6,"body":{"type":"gossip","first":1,"values":[7]}`,
		`"time":1111,"event":"send","actor":"stdout","type":"gossip","id":"n1/2","cause":"n1:2",`+
			`"from":"gossip/link/n3","dest":"n3","clock":7,"body":{"type":"gossip","first":1,"values":[7]}`,
		`"time":2000,"event":"tick","actor":"gossip/link/n2","type":"gossip.timer","id":"n1:3","cause":"n1:1",`+
			`"clock":8`,
		`"time":2000,"event":"retry","actor":"gossip/link/n2","cause":"n1:3","clock":8,`+
			`"about":"sent","peer":"n2","first":1,"last":1`,
		`"time":2001,"event":"send","actor":"stdout","type":"gossip","id":"n1/3","cause":"n1:3",`+
			`"from":"gossip/link/n2","dest":"n2","clock":9,"body":{"type":"gossip","first":1,"values":[7]}`,
	),
	"n2": lines(
		`"time":1000,"event":"receive","actor":"stdin","type":"init","id":"c2/1","src":"c2","clock":1,`+
			`"body":{"type":"init","msg_id":1}`,
		`"time":2100,"event":"receive","actor":"stdin","type":"gossip","id":"n1/3","src":"n1","clock":10,`+
			`"body":{"type":"gossip","first":1,"values":[7],"eddy":"n1/3@9"}`,
		`"time":2100,"event":"state","actor":"gossip","cause":"n1/3","clock":11,"about":"learned","value":"7"`,
		`"time":2100,"event":"receive","actor":"gossip","type":"gossip","id":"n1/3","depth":1,"clock":11`,
	),
	"n3": lines(
		`"time":1000,"event":"receive","actor":"stdin","type":"init","id":"c3/1","src":"c3","clock":1,` +
			`"body":{"type":"init","msg_id":1}`,
	),
}

// StoryJournal is the network's journal of the run that [StoryRecords] describes.
const StoryJournal = `{"time":0,"type":"send","id":0,"src":"c0","dest":"n1","body":{"type":"init","msg_id":1}}
{"time":0,"type":"recv","id":0,"src":"c0","dest":"n1"}
{"time":90,"type":"send","id":1,"src":"c1","dest":"n1","body":{"type":"broadcast","msg_id":5,"message":7}}
{"time":100,"type":"recv","id":1,"src":"c1","dest":"n1"}
{"time":110,"type":"send","id":2,"src":"n1","dest":"n2","body":{"type":"gossip","first":1,"values":[7],"eddy":"n1/1@6"}}
{"time":111,"type":"send","id":3,"src":"n1","dest":"n3","body":{"type":"gossip","first":1,"values":[7],"eddy":"n1/2@7"}}
{"time":150,"type":"lost","id":2,"src":"n1","dest":"n2","why":"loss"}
{"time":160,"type":"lost","id":3,"src":"n1","dest":"n3","why":"partition"}
{"time":1001,"type":"send","id":4,"src":"n1","dest":"n2","body":{"type":"gossip","first":1,"values":[7],"eddy":"n1/3@9"}}
{"time":1100,"type":"recv","id":4,"src":"n1","dest":"n2"}
`

// lines joins records, one on each line. They have no braces and no node; [Told] adds those.
func lines(records ...string) string { return strings.Join(records, "\n") }

// Story returns the run of [StoryRecords] with the given journal.
func Story(t *testing.T, journal string) *trace.Run {
	t.Helper()
	return Told(t, StoryRecords, journal)
}

// Told returns a run with the given records, which have the form of [StoryRecords]. It adds the node to each record.
func Told(t *testing.T, records map[string]string, journal string) *trace.Run {
	t.Helper()
	logs := make(map[string]string)
	for node, text := range records {
		var log strings.Builder
		for record := range strings.SplitSeq(text, "\n") {
			at, rest, _ := strings.Cut(record, ",")
			fmt.Fprintf(&log, "{%s,\"node\":%q,%s}\n", at, node, rest)
		}
		logs[node] = log.String()
	}
	return RunOf(t, logs, journal)
}

// Untraced returns a run that has only the network's journal. Each line has the form "ms kind id src dest body-or-why".
func Untraced(t *testing.T, lines ...string) *trace.Run {
	t.Helper()
	var text strings.Builder
	for _, line := range lines {
		f := strings.SplitN(line, " ", 6)
		fmt.Fprintf(&text, `{"time":%s000000,"type":%q,"id":%s,"src":%q,"dest":%q`, f[0], f[1], f[2], f[3], f[4])
		switch {
		case f[1] == "send":
			fmt.Fprintf(&text, `,"body":%s`, f[5])
		case f[1] == "lost":
			fmt.Fprintf(&text, `,"why":%q`, f[5])
		}
		text.WriteString("}\n")
	}

	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "messages.jsonl"), []byte(text.String()), 0o644); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "run.json"), []byte(`{"values":["message"]}`), 0o644); err != nil {
		t.Fatal(err)
	}

	r, err := trace.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// Gossiped returns a run in which n1 receives a value and sends it on as the key of an object. The message to n2
// arrives, and the message to n3 is lost.
func Gossiped(t *testing.T) *trace.Run {
	return Untraced(t,
		`1 send 0 c1 n1 {"type":"init","msg_id":1,"node_id":"n1"}`, `1 recv 0 c1 n1`,
		`1 send 1 c2 n2 {"type":"init","msg_id":1,"node_id":"n2"}`, `1 recv 1 c2 n2`,
		`1 send 2 c3 n3 {"type":"init","msg_id":1,"node_id":"n3"}`, `1 recv 2 c3 n3`,
		`2 send 3 n3 c3 {"type":"init_ok","in_reply_to":1}`, `2 recv 3 n3 c3`,
		`5 send 4 c4 n1 {"type":"broadcast","message":77,"msg_id":9}`, `5 recv 4 c4 n1`,
		`5 send 5 n1 c4 {"type":"broadcast_ok","in_reply_to":9}`, `5 recv 5 n1 c4`,
		`6 send 6 n1 n2 {"type":"sync","state":{"77":{"at":3}}}`,
		`6 send 7 n1 n3 {"type":"sync","state":{"77":{"at":3}}}`,
		`30 lost 7 n1 n3 partition`, `31 recv 6 n1 n2`, `32 send 8 n2 n1 {"type":"ack"}`, `33 recv 8 n2 n1`,
		`90 send 9 n1 n2 {"type":"heartbeat"}`, `91 recv 9 n1 n2`,
	)
}
