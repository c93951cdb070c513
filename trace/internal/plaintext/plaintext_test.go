package plaintext

import (
	"strings"
	"testing"

	"eddy/internal/text/logline"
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
		"SIGQUIT": `+ SIGQUIT: quit
- goroutine 0 gp=0x5 m=0 mp=0x5 [idle]:
- runtime.futex(0x5, 0x80)
- 	/usr/lib/go/src/runtime/sys_linux_amd64.s:557 +0x21 fp=0x7 sp=0x7 pc=0x4
-
- rax    0xca
- rflags 0x286`,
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

func TestLevelIsTakenOnlyFromWhereALoggerPutsIt(t *testing.T) {
	for text, want := range map[string]string{
		"2026/01/01 00:00:00 WARN slow n=1":                              "warn: slow n=1",
		"n1: 2026/01/01 00:00:00.000001 main.go:9: ERROR+2 full":         "error: full",
		"00:00:00 DEBUG tick":                                            "debug: tick",
		`time=2026-01-01T00:00:00.000Z level=ERROR msg="it is full"`:     `error: msg="it is full"`,
		`time="2026-01-01T00:00:00Z" level=warning msg=slow`:             "warn: msg=slow",
		"\x1b[31mERRO\x1b[0m[0003] full":                                 "error: full",
		"2026-01-01T00:00:00.000+0100\tWARN\tmain.go:9\tslow":            "warn: main.go:9\tslow",
		"1.7672256e+09\tfatal\tfull":                                     "fatal: full",
		"2026-01-01T00:00:00.000Z\t\x1b[33mWARN\x1b[0m\tslow":            "warn: slow",
		"WARNING:root:slow":                                              "warn: slow",
		"CRITICAL:node.store:full":                                       "fatal: node.store:full",
		"[2026-01-01T00:00:00Z INFO  node::store] ready":                 "info: ready",
		"\x1b[90m[\x1b[0m2026-01-01T00:00:00Z \x1b[31mERROR\x1b[0m n] x": "error: x",
		`{"level":"warn","message":"slow"}`:                              `warn: {"level":"warn","message":"slow"}`,

		"ERROR full":                            "",
		"ERROR: it is full: really":             "",
		"error: full":                           "",
		"[ERROR] full":                          "",
		"panic: full":                           "",
		"2026/01/01 00:00:00 no ERROR so far":   "",
		"2026/01/01 00:00:00 error count is 0":  "",
		"2026/01/01 00:00:00 ERROR-free run":    "",
		"2026/01/01 00:00:00 set level=error":   "",
		"retry at 10:20:30 ERROR or not":        "",
		"level=error is the setting":            "",
		"3\terror\tin a table":                  "",
		`{"body":{"level":"error"},"type":"x"}`: "",
	} {
		level, message := LevelOf([]byte(text))
		got := level.String() + ": " + string(message)
		if want == "" {
			want = ": " + text
		}
		if got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}
