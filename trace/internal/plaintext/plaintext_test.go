package plaintext

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"eddy/internal/logformat/logline"
)

// classify returns the results for the lines of a log, and the messages that it repeats.
func classify(log string) (lines []logline.Line, repeats []Repeat) {
	var c Classifier
	for log != "" {
		var text string
		text, log, _ = strings.Cut(log, "\n")
		line := logline.Line{Text: []byte(text)}
		if repeated, complete := c.Classify(&line, []byte(log[:min(len(log), LookAheadBytes)])); complete {
			repeats = append(repeats, repeated)
		}
		lines = append(lines, line)
	}
	return lines, repeats
}

// checkTranscript takes lines that begin with "+ " if they are listed, and otherwise with "- ".
func checkTranscript(t *testing.T, transcript string) {
	t.Helper()
	var log strings.Builder
	want := strings.Split(transcript, "\n")
	for _, line := range want {
		log.WriteString(line[min(len(line), 2):] + "\n")
	}

	lines, _ := classify(log.String())
	for i, line := range lines {
		if line.IsListed() != (want[i][0] == '+') {
			t.Errorf("%q is listed: %v", want[i], line.IsListed())
		}
	}
}

func TestOnlyLinesThatRepeatAMessageAreOmitted(t *testing.T) {
	checkTranscript(t, `- 2026/01/01 00:00:00 Received {c1 n0 {"type":"read","msg_id":1}}
- kafka: node.go:225: Sent {"src":"n0","dest":"c1","body":{"type":"read_ok"}}
- time=2026-01-01T00:00:00Z level=INFO msg="Received {c1 n0 {\"type\":\"read\"}}"
- Received {:id=>1, :src=>"c1", :dest=>"n0", :body=>{:type=>"read"}}
- Got {"src":"c1","dest":"n0","body":{"type":"read"}}
- Sending {
-   dest: 'c1',
-   body: { type: 'read_ok' }
- }
+   an indented line
+ Sending {
+   values: 3
+ }
+ Received
+ {'values': 3}
+ ERROR:root:Received {"src":"c1","dest":"n0","body":{"type":"read"}}
+ Received 3 values
+ Received {1 2}
+ Handling (msg 3)
+ a duplicate! Received {c1 n0 {"type":"read"}}
+ Sent {"dest":"n1","body":{"type":"read"}} for the third time
+ No handler for {"dest":"n1","body":{"type":"read"}}`)
}

func TestALineThatAddsToAMessageIsListed(t *testing.T) {
	checkTranscript(t, `+ Received {c1 n0 {"type":"read"}}: postponed because my state is {Term:4 Free:0}
+ Got {c1 n0 {"type":"read"}} but expected {"type":"refill"}
+ Got {"dest":"n0","body":{"type":"read"}} {"dest":"n0","body":{"type":"read"}}
+ Handling (msg c1 n0 {"type":"read"}) in (state {1})
+ DUPLICATE Received {c1 n0 {"type":"read"}}
+ 2026/01/01 00:00:00 INFO Stale, Received {c1 n0 {"type":"read"}}
+ level=INFO msg="DUPLICATE Received {c1 n0 {\"type\":\"read\"}}"
+ level=INFO msg="Received {c1 n0 {\"type\":\"a\\\"{\"}} in {1}"
+ Received {c1 n0 {"type":"echo","echo":"{"}} in state {1}}
+ Received {c1 n0 {"type":"read"}
+ [WARN] Sending {
+   dest: 'c1',
+ }
- Received {c1 n0 {"type":"echo","echo":"}} and \" {","n":{}}}
- level=INFO msg="Received {c1 n0 {\"type\":\"}} \\\" it's\\\\\",\"n\":{}}}"
- Received {'dest': 'n0', 'body': {'a': '}} "', 'b': "it's"}, 'id': 1}
- {"level":"info","message":"Received {c1 n0 {\"type\":\"read\"}}"}
+ {"message":"Received {c1 n0 {\"type\":\"read\"}}","level":"warn"}
+ {"message":"Received {c1 n0 {\"type\":\"read\"}}","reason":"stale"}
+ 10:20:30 WARN Received {c1 n0 {"type":"read"}}
- 10:20:31 INFO Received {c1 n0 {"type":"read"}}
- 10:20:32 INFO Received {c1 n0 {"type":"read"}}
- n1 Received {c1 n0 {"type":"read"}}
- Node n1: Received {c1 n0 {"type":"read"}}
- Kafka 2026/01/01 00:00:00 Received {c1 n0 {"type":"read"}}
- Jan  3 08:56:28.211 INF Received {c1 n0 {"type":"read"}}
- 08:56:28.211 [main] DEBUG Node - Received {c1 n0 {"type":"read"}}
- I0103 08:56:28.211541   17528 node.go:92] Received {c1 n0 {"type":"read"}}`)
}

func TestHeaderThatMayPrecedeALevelMayPrecedeARepeatedMessage(t *testing.T) {
	for _, header := range []string{
		"2027-01-04 05:45:17,590 - root - %s - ",
		"2027-01-04 05:45:17,590 | kafka | %s | ",
		"2027-01-04T05:45:17.590Z\t%s\tkafka\t",
		"node n1: 2027/01/04 05:45:17 %s ",
		"node n1: %s ",
		"05:45:17.590 [main] %s node - ",
	} {
		if level, _ := LevelOf(fmt.Appendf(nil, header+"no key", "ERROR")); level != logline.Error {
			t.Errorf("%q: the level is %v", header, level)
		}

		const message = `Received {c1 n0 {"type":"read"}}`
		lines, repeats := classify(fmt.Sprintf(header+message, "INFO"))
		if len(repeats) != 1 || lines[0].IsListed() {
			t.Errorf("%q: %d messages are repeated, and the line is listed: %t", header, len(repeats), lines[0].IsListed())
		}
		if _, repeats := classify(fmt.Sprintf(header+"never "+message, "INFO")); repeats != nil {
			t.Errorf("%q: a sentence repeats a message", header)
		}
	}
}

func TestOnlyTheFieldsOfALoggerAddNothingToAMessage(t *testing.T) {
	const received, sent = `Received {c1 n0 {"type":"read"}}`, `Sent {"dest":"c1","body":{"type":"read_ok"}}`
	for name, format := range map[string]struct{ line, logger, own string }{
		"quoted":   {"level=INFO msg=%q%s", ` service=ids node="n 1"`, " attempt=2"},
		"unquoted": {"8:56AM INF %s%s", " service=ids", " attempt=2"},
		"zap":      {"2026-01-01T00:00:00.000Z\tINFO\t%s\t{\"service\": \"ids\"%s}", "", `, "attempt": 2`},
	} {
		line := func(text, own string) string { return fmt.Sprintf(format.line, text, format.logger+own) }
		transcript := []string{
			"- " + line(received, ""), "+ a line of its own", "- " + line(sent, ""),
			"+ " + line(received, format.own), "+ " + line(received, format.own), "+ " + line("retrying", format.own),
			"- " + line(received, ""), "- " + line(sent, ""),
		}
		t.Run(name, func(t *testing.T) { checkTranscript(t, strings.Join(transcript, "\n")) })
	}
}

func TestALineThatAddsToAMessageStillShowsThatItWasReceived(t *testing.T) {
	const message = `{"src":"c1","dest":"n0","body":{"msg_id":1}}`
	want := []Repeat{{Received, FingerprintOf("c1", "n0", []byte(`{"msg_id":1}`))}}
	for _, remark := range []string{" attempt=2", ` instead of {"msg_id":7}`} {
		if _, got := classify("Received " + message + remark); !slices.Equal(got, want) {
			t.Errorf("%q: got %v, want %v", remark, got, want)
		}
	}
	if _, got := classify("Sending " + message + " has failed"); got != nil {
		t.Errorf("a message that was not sent is repeated: %v", got)
	}
}

func TestEveryNotationGivesTheFingerprintOfTheJournal(t *testing.T) {
	want := FingerprintOf("lin-kv", "n10", []byte(`{"type":"read_ok","msg_id":7,"in_reply_to":12}`))
	for text, direction := range map[string]Direction{
		`2026/01/01 00:00:00 Received {lin-kv n10 {"in_reply_to":12,"msg_id":7,"type":"read_ok"}}`:                       Received,
		`Sent {"src":"lin-kv","dest":"n10","body":{"in_reply_to":12,"msg_id":7,"type":"read_ok"}}`:                       Sent,
		`level=INFO msg="Sent {\"src\":\"lin-kv\",\"dest\":\"n10\",\"body\":{\"in_reply_to\":12,\"msg_id\":7}}"`:         Sent,
		`Received {:id=>3, :src=>"lin-kv", :dest=>"n10", :body=>{:msg_id=>7, :in_reply_to=>12}}`:                         Received,
		`Sent {dest: "n10", src: "lin-kv", body: {msg_id: 7, in_reply_to: 12}}`:                                          Sent,
		`2025-01-01T00:00:00 Handling (msg lin-kv n10 {"type":"read_ok","msg_id":7,"in_reply_to":12})`:                   Received,
		`2025-01-01T00:00:00 Sending  {"src":"lin-kv","dest":"n10","body":{"msg_id":7,"in_reply_to":12}}`:                Sent,
		"Sending {\n  src: 'lin-kv',\n  dest: 'n10',\n  body: {\n    msg_id: 7,\n    in_reply_to: 12\n  }\n}":            Sent,
		"00:00:00.1 Received\n{'body': {'in_reply_to': 12,\n          'msg_id': 7},\n 'dest': 'n10',\n 'src': 'lin-kv'}": Received,
		"Sent\n{u'body': {u'in_reply_to': 12, u'msg_id': 7}, u'dest': u'n10', u'src': u'lin-kv'}":                        Sent,
	} {
		lines, repeats := classify(text + "\nnext\n")
		if len(repeats) != 1 || repeats[0] != (Repeat{direction, want}) {
			t.Errorf("%s: got %v, want %v", text, repeats, Repeat{direction, want})
		}
		for i, line := range lines {
			if isNext := i == len(lines)-1; line.IsListed() != isNext {
				t.Errorf("%q is listed: %v", line.Text, line.IsListed())
			}
		}
	}

	if other := FingerprintOf("lin-kv", "n10", []byte(`{"msg_id":12,"in_reply_to":7}`)); other == want {
		t.Error("the fingerprint does not tell msg_id from in_reply_to")
	}
	if null := FingerprintOf("n0", "n1", []byte(`{"msg_id":null,"in_reply_to":0}`)); null != FingerprintOf("n0", "n1", nil) {
		t.Error("a missing ID changes the fingerprint")
	}
}

func TestStackTracesAreNotLines(t *testing.T) {
	for name, transcript := range map[string]string{
		"Go": `+ panic: no slot
+ [signal SIGSEGV: segmentation violation code=0x1 addr=0x0 pc=0x1]
-
- goroutine 6 [running]:
- main.(*store).add({0x1, 0x2}, ...)
- 	/my project/main.go:21 +0x265
- panic({0x4a2f60?, 0x5b1c10?})
- 	/usr/lib/go/src/runtime/panic.go:783 +0x132
+ 2026/01/01 00:00:00 another goroutine logs
- 	/my project/main.go:30
- ...12 frames elided...
- created by main.main in goroutine 1
- 	/my project/main.go:12 +0x4bb
+ exit status 2`,
		"Go, with labels and a generic method": `+ panic: no slot
- goroutine 23 [running] {actor: echo, node: n0}:
- main.(*box[...]).put[...](0x1, {0x2, 0x3})
- 	/my project/main.go:21 +0x265
- goroutine 24 [select, 2 minutes] {"an actor": "links/[n1]: \"ERROR\" }:\n", empty: }:
- created by main.(*box[...]).put[...] in goroutine 23
- 	/my project/main.go:12 +0x4bb
- goroutine 25 [select] {line: "{\"src\":\"c1\",\"dest\":\"n0\",\"body\":{\"type\":\"read\",\"msg_id\":1}}"}:
- goroutine 26 [select] {body: read, dest: n0, msg_id: 1, src: c1, type: read}:
+ goroutine 27 [worker] has these values:`,
		"SIGQUIT": `+ SIGQUIT: quit
- goroutine 0 gp=0x5 m=0 mp=0x5 [idle]:
- runtime.futex(0x5, 0x80)
- 	/usr/lib/go/src/runtime/sys_linux_amd64.s:557 +0x21 fp=0x7 sp=0x7 pc=0x4
-
- rax    0xca
- rflags 0x286`,
		"a data race": `- ==================
+ WARNING: DATA RACE
- Read at 0x00c000012168 by goroutine 9:
-   main.main.func1()
-       /src/node/main.go:24 +0x1c4
+ 2026/01/01 00:00:00 another goroutine logs
-   main.(*Node).Run.gowrap1()
-       /src/node/main.go:30 +0x4
-
- Previous write at 0x00c000012168 by main goroutine:
-   [failed to restore the stack]
-
- Goroutine 9 (running) created at:
-   main.main()
-       /src/node/main.go:48 +0x1a9
- ==================
+   an indented line
+ ==================
+       see main.go:48
+ Found 1 data race(s)`,
		"the simulator": `- ` + logline.StacksHeading + `
- goroutine 1 [select]:`,
		"zap": `+ 2026-01-01T00:00:00.000Z	WARN	node/main.go:9	slow
- main.main
- 	/src/main.go:9
+ config.json`,
		"Python": `+ ERROR:root:the handler failed
- Traceback (most recent call last):
-   File "node.py", line 3, in <module>
-     table[key]
-     ~~~~~^^^^^
+ KeyError: 3
-
- During handling of the above exception, another exception occurred:
+   an indented line`,
		"Java and JavaScript": `+ java.lang.IllegalStateException: full
- 	at maelstrom.Node.handle(Node.java:12)
- 	... 3 more
+ Error: full
-     at /src/node.js:3:9
-     at Interface.emit (node:events:524:28)
+   at least 3 values are missing`,
		"Rust": `+ thread 'main' panicked at src/main.rs:3:5:
+ full
- stack backtrace:
-    0: node::main
-              at ./src/main.rs:3:5
- note: Some details are omitted, run with ` + "`RUST_BACKTRACE=full`" + ` for a verbose backtrace.`,
		"Ruby": "+ node.rb:3:in `add': full (RuntimeError)\n- \tfrom node.rb:9:in `<main>'",
	} {
		t.Run(name, func(t *testing.T) { checkTranscript(t, transcript) })
	}
}
