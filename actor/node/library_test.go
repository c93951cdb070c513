package node_test

import (
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"go.uber.org/zap/zapcore"

	"eddy/actor"
	"eddy/actor/node"
)

// The tests in this file cover cases that the Node of Maelstrom's Go library handles incorrectly.

const (
	// testLineMax is the limit of the tests of oversized lines.
	testLineMax = 128 << 10
	// keptBytes is how much of an oversized line the node keeps.
	keptBytes = 64 << 10
)

func TestLineOver64KiBIsAccepted(t *testing.T) {
	value := `"` + strings.Repeat("x", 64<<10) + `"`
	got := runLines(t, fromNode(echo(2, value)), fromNode(echo(3, `1`)))
	wantEcho(t, got.out, "n2", 2, value)
	wantEcho(t, got.out, "n2", 3, `1`)
}

func TestTenMegabyteLineIsAccepted(t *testing.T) {
	value := `"` + strings.Repeat("é", 5<<20) + `"`
	input := initLine + "\n" + fromNode(echo(2, value)) + "\n" + fromNode(echo(3, `1`))
	got := run(t, echoService, node.Options{DrainFor: time.Minute}, input)
	if got.err != nil {
		t.Fatalf("the node exited with %v, want no error", got.err)
	}
	wantEcho(t, got.out, "n2", 2, value)
	wantEcho(t, got.out, "n2", 3, `1`)
}

// fromNode changes the sender of a request from client c1 to node n2, which waits for the reply however slow the
// machine is.
func fromNode(line string) string { return strings.Replace(line, `"c1"`, `"n2"`, 1) }

func TestOnlyTheOversizedLineIsRejected(t *testing.T) {
	long := strings.Repeat("x", 300<<10)
	for name, line := range map[string]string{
		"by one byte": echo(2, `"`+strings.Repeat("x", testLineMax-len(echo(2, `""`))+1)+`"`),
		"by much":     echo(2, `"`+long+`"`),
	} {
		got := run(t, echoService, node.Options{LineMax: testLineMax}, initLine+"\n"+line+"\n"+echo(3, `1`)+"\n"+line)
		if got.err != nil {
			t.Fatalf("%s: the node exited with %v, want no error", name, got.err)
		}
		wantEcho(t, got.out, "c1", 3, `1`)

		rejected := 0
		for _, s := range got.out {
			if s.typ() == "error" && s.text("code") == "12" && s.text("in_reply_to") == "2" && s.Dest == "c1" {
				rejected++
			}
		}
		if rejected != 2 {
			t.Errorf("%s: error 12 was sent for %d lines, want 2: %v", name, rejected, got.out)
		}

		if w := got.warnings(); len(w) != 2 || !strings.Contains(w[0], "exceeds the limit of 131072") {
			t.Errorf("%s: logged %q, expected one line for each that says what is wrong", name, w)
		}
	}
}

func TestLineAtTheLimitIsAccepted(t *testing.T) {
	value := `"` + strings.Repeat("x", testLineMax-len(echo(2, `""`))) + `"`
	got := run(t, echoService, node.Options{LineMax: testLineMax}, initLine+"\n"+echo(2, value))
	wantEcho(t, got.out, "c1", 2, value)
}

func TestOversizedLineWithoutSenderGetsNoReply(t *testing.T) {
	long := strings.Repeat("x", 300<<10)
	// The node keeps the first 64 KiB of this line, which end after three digits of the msg_id.
	cut := `{"src":"c1","dest":"n1","body":{"type":"echo","echo":"","msg_id":`
	padding := strings.Repeat("x", keptBytes-3-len(cut))
	cut = strings.Replace(cut, `"",`, `"`+padding+`",`, 1) + `1234567,"more":"` + long + `"}}`

	for name, line := range map[string]string{
		"no id": `{"src":"c1","dest":"n1","body":{"type":"echo","echo":"` + long + `"}}`,
		"a reply": `{"src":"n2","dest":"n1","body":{"type":"read_ok","msg_id":7,"in_reply_to":2,"value":"` +
			long + `"}}`,
		"sender late":   `{"body":{"type":"echo","msg_id":2,"echo":"` + long + `"},"src":"c1","dest":"n1"}`,
		"id late":       `{"src":"c1","dest":"n1","body":{"type":"echo","echo":"` + long + `","msg_id":2}}`,
		"id cut in two": cut,
		"not an object": long,
	} {
		got := run(t, echoService, node.Options{LineMax: testLineMax}, afterInit(line))
		if got.err != nil {
			t.Errorf("%s: the node exited with %v, want no error", name, got.err)
		}
		if len(got.out) != 1 {
			t.Errorf("%s: the node wrote %v, want only init_ok", name, got.out)
		}
	}
}

func TestUnknownTypeGetsError10(t *testing.T) {
	got := runLines(t, request(2, "txn", `,"txn":[]`), echo(3, `1`))
	wantError(t, got.out, "c1", 2, codeNotSupported)
	wantEcho(t, got.out, "c1", 3, `1`)
	if text := replyTo(t, got.out, "c1", 2).text("text"); !strings.Contains(text, "txn") {
		t.Errorf("the error %s does not name the type", text)
	}
}

func TestUnknownTypeWithoutMsgIDGetsNoReply(t *testing.T) {
	got := runLines(t, `{"src":"n2","dest":"n1","body":{"type":"rumour"}}`, echo(3, `1`))
	wantEcho(t, got.out, "c1", 3, `1`)
	if len(got.out) != 2 {
		t.Errorf("the node wrote %v, want only init_ok and the echo", got.out)
	}
}

func TestEachUnknownTypeIsLoggedOnce(t *testing.T) {
	var lines []string
	for i := range 300 {
		lines = append(lines, request(2+i, fmt.Sprint("unknown", i%3), ""))
	}
	if got := runLines(t, lines...); len(got.warnings()) != 3 {
		t.Errorf("3 types in 300 messages were logged in %d lines, want 3", len(got.warnings()))
	}

	lines = nil
	for i := range 1000 {
		lines = append(lines, request(2+i, fmt.Sprint("unknown", i), ""))
	}
	const maxLoggedTypes = 64
	if got := runLines(t, lines...); len(got.warnings()) > maxLoggedTypes {
		t.Errorf("a flood of types was logged in %d lines, want at most %d", len(got.warnings()), maxLoggedTypes)
	}
}

func TestHugeUnknownTypeIsTruncatedInReplyAndLog(t *testing.T) {
	got := runLines(t, request(2, strings.Repeat("x", 1<<20), ""))
	wantError(t, got.out, "c1", 2, codeNotSupported)

	const maxBytes = 4096
	if len(got.raw) > maxBytes {
		t.Errorf("the output has %d bytes, want at most %d", len(got.raw), maxBytes)
	}
	if size := len(fmt.Sprint(got.warnings())); size > maxBytes {
		t.Errorf("the log has %d bytes, want at most %d", size, maxBytes)
	}
}

func TestRequestWithoutMsgIDGetsNoReply(t *testing.T) {
	got := runLines(t,
		`{"src":"c1","dest":"n1","body":{"type":"echo","echo":1}}`,
		`{"src":"c1","dest":"n1","body":{"type":"echo","msg_id":null,"echo":1}}`,
		`{"src":"c1","dest":"n1","body":{"type":"echo"}}`,
		`{"src":"c1","dest":"n1","body":{"type":"panic"}}`,
		`{"src":"","dest":"n1","body":{"type":"echo","msg_id":2,"echo":1}}`,
		`{"src":"","dest":"n1","body":{"type":"txn","msg_id":2}}`,
		strings.Replace(initLine, `"c0"`, `""`, 1),
		echo(3, `1`))
	wantEcho(t, got.out, "c1", 3, `1`)
	if len(got.out) != 2 {
		t.Errorf("the node wrote %v, want only init_ok and the last echo", got.out)
	}
}

func TestMsgIDZeroIsValid(t *testing.T) {
	wantEcho(t, runLines(t, echo(0, `1`)).out, "c1", 0, `1`)
}

func TestIntegersOver2To53AreNotRounded(t *testing.T) {
	for i, n := range []string{"9007199254740993", "-9007199254740993", "9223372036854775807", "-9223372036854775808"} {
		got := runLines(t, request(2+i, "number", `,"n":`+n), echo(20+i, `{"deep":[`+n+`]}`))
		if a := replyTo(t, got.out, "c1", 2+i); a == nil || a.text("n") != n {
			t.Errorf("got the reply %v, want the number %s", a, n)
		}
		wantEcho(t, got.out, "c1", 20+i, `{"deep":[`+n+`]}`)
	}
}

func TestOutOfRangeIntegerIsRejected(t *testing.T) {
	got := runLines(t, request(2, "number", `,"n":9223372036854775808`), request(3, "number", `,"n":1e3`))
	wantError(t, got.out, "c1", 2, codeMalformed)
	wantError(t, got.out, "c1", 3, codeMalformed)
}

func Test400DigitNumberIsPreserved(t *testing.T) {
	long := "1" + strings.Repeat("234567890", 44) + "123"
	fraction := "-0." + strings.Repeat("9", 400) + "e-400"
	got := runLines(t, echo(2, long), echo(3, fraction), request(4, "number", `,"n":`+long))
	wantEcho(t, got.out, "c1", 2, long)
	wantEcho(t, got.out, "c1", 3, fraction)
	wantError(t, got.out, "c1", 4, codeMalformed)
}

func TestLargeMsgIDIsPreserved(t *testing.T) {
	got := runLines(t, `{"src":"c1","dest":"n1","body":{"type":"echo","msg_id":9007199254740993,"echo":1}}`)
	if len(got.out) != 2 || got.out[1].text("in_reply_to") != "9007199254740993" {
		t.Errorf("the node wrote %v, want init_ok and a reply to 9007199254740993", got.out)
	}
}

func TestMessagesArriveInSenderOrder(t *testing.T) {
	const senders, each = 7, 3000
	var input strings.Builder
	input.WriteString(initLine + "\n")
	for i := range senders * each {
		fmt.Fprintf(&input, `{"src":"c%d","dest":"n1","body":{"type":"number","msg_id":%d,"n":%d}}`+"\n",
			i%senders, i+2, i/senders)
	}

	got := run(t, echoService, node.Options{}, input.String())
	next := map[string]int{}
	for _, s := range got.out[1:] {
		if s.text("n") != fmt.Sprint(next[s.Dest]) {
			t.Fatalf("%s got the number %s, want %d", s.Dest, s.text("n"), next[s.Dest])
		}
		next[s.Dest]++
	}
	if len(got.out) != senders*each+1 {
		t.Errorf("got %d replies, want %d", len(got.out)-1, senders*each)
	}
}

func TestMessagesBeforeInitAreQueued(t *testing.T) {
	input := joinLines(echo(7, `1`), echo(8, `2`), request(9, "txn", ""), initLine, echo(10, `3`))
	got := run(t, echoService, node.Options{}, input)

	if len(got.out) != 5 || got.out[0].typ() != "init_ok" {
		t.Fatalf("the node wrote %v, want init_ok and then 4 replies", got.out)
	}
	wantEcho(t, got.out, "c1", 7, `1`)
	wantEcho(t, got.out, "c1", 8, `2`)
	wantError(t, got.out, "c1", 9, codeNotSupported)
	wantEcho(t, got.out, "c1", 10, `3`)

	for _, s := range got.out {
		if s.Src != "n1" {
			t.Errorf("got %v, want the source n1", s)
		}
	}
	if position(got.out, 7) > position(got.out, 10) {
		t.Errorf("the node wrote %v, want the reply to 7 before the reply to 10", got.out)
	}
}

func position(all []outputLine, id int) int {
	for i, s := range all {
		if s.text("in_reply_to") == fmt.Sprint(id) {
			return i
		}
	}
	return -1
}

func TestPreInitQueueIsBounded(t *testing.T) {
	const requests, queueCapacity = 5000, 4096
	var input strings.Builder
	for i := range requests {
		input.WriteString(echo(i, `1`) + "\n")
	}
	input.WriteString(strings.Replace(initLine, `"msg_id":1`, `"msg_id":9999`, 1) + "\n")
	got := run(t, echoService, node.Options{}, input.String())

	var echoed, rejected int

	for _, s := range got.out {
		switch {
		case s.typ() == "echo_ok":
			echoed++
		case s.typ() == "error" && s.text("code") == "11" && s.Src == "n1":
			rejected++
		}
	}

	if echoed != queueCapacity {
		t.Errorf("%d requests were served, want %d", echoed, queueCapacity)
	}
	if want := requests - queueCapacity; rejected != want {
		t.Errorf("%d requests were rejected with error 11, want %d", rejected, want)
	}
	if w := got.warnings(); len(w) != 1 {
		t.Errorf("logged %q, want one line", w)
	}
}

func TestIdenticalSecondInitIsAcknowledged(t *testing.T) {
	got := runLines(t, strings.Replace(initLine, `"msg_id":1`, `"msg_id":2`, 1), echo(3, `1`))
	wantReplyType(t, got.out, "c0", 2, "init_ok")
	wantEcho(t, got.out, "c1", 3, `1`)
	if w := got.warnings(); len(w) != 1 {
		t.Errorf("logged %q, expected one line", w)
	}
}

func TestDifferentSecondInitIsRejected(t *testing.T) {
	got := runLines(t,
		`{"src":"c0","dest":"n1","body":{"type":"init","msg_id":2,"node_id":"n2","node_ids":["n1","n2","n3"]}}`,
		`{"src":"c0","dest":"n1","body":{"type":"init","msg_id":3,"node_id":"n1","node_ids":["n1"]}}`,
		echo(4, `1`))
	wantError(t, got.out, "c0", 2, codeMalformed)
	wantError(t, got.out, "c0", 3, codeMalformed)
	wantEcho(t, got.out, "c1", 4, `1`)
	if a := replyTo(t, got.out, "c1", 4); a.Src != "n1" {
		t.Errorf("the node became %s, want n1", a.Src)
	}
}

func TestValidInitSucceedsAfterInvalidInit(t *testing.T) {
	for _, fields := range []string{
		``, `,"node_id":"n1"`, `,"node_ids":["n1"]`, `,"node_id":"","node_ids":[""]`, `,"node_id":7,"node_ids":[7]`,
		`,"node_id":"n1","node_ids":[]`, `,"node_id":"n1","node_ids":["n2"]`, `,"node_id":"n1","node_ids":"n1"`,
		`,"node_id":"n1","node_ids":["n1","n1"]`, `,"node_id":"n1","node_ids":["n1",""]`,
		`,"node_id":null,"node_ids":null`,
		`,"node_id":"n1","node_ids":["n1",null]`, `,"node_id":"n1","node_ids":{"n1":1}`,
	} {
		bad := `{"src":"c0","dest":"n1","body":{"type":"init","msg_id":5` + fields + `}}`
		badAgain := strings.Replace(bad, `"msg_id":5`, `"msg_id":6`, 1)
		got := run(t, echoService, node.Options{}, joinLines(bad, initLine, echo(2, `1`), badAgain))
		if got.err != nil {
			t.Fatalf("init with %q: the node exited with %v, want no error", fields, got.err)
		}

		wantError(t, got.out, "c0", 5, codeMalformed)
		wantError(t, got.out, "c0", 6, codeMalformed)
		wantEcho(t, got.out, "c1", 2, `1`)
		if w := got.warnings(); len(w) != 2 {
			t.Errorf("init with %q: logged %q, expected one line each", fields, w)
		}
	}
}

// The library's Run waits forever for a reply that arrives late. See also rpc_test.go.
func TestRunReturnsWithOutstandingCall(t *testing.T) {
	got := run(t, proxy, node.Options{}, initLine+"\n"+
		request(2, "get", `,"key":1`)+"\n"+
		`{"src":"lin-kv","dest":"n1","body":{"type":"read_ok","in_reply_to":77,"value":1}}`+"\n")
	if got.err != nil {
		t.Fatal(got.err)
	}
	wantError(t, got.out, "c1", 2, codeTimeout)
}

// proxy reads a key from lin-kv for its client.
func proxy(n *node.Node) error {
	type getBody struct {
		Key any `json:"key" wire:"required"`
	}
	type getOK struct {
		Value any `json:"value"`
	}
	type getRequest = node.Request[getBody, getOK]
	type got struct {
		request getRequest
		result  actor.Answer[any]
	}

	to := actor.Spawn(n, "proxy", func(*actor.Context[any]) actor.Actor[any] {
		return actor.Func[any](func(c *actor.Context[any], m any) {
			switch m := m.(type) {
			case getRequest:
				node.Read(c, n.LinKV(), m.Body.Key, node.KVOptions{Within: time.Hour}, func(a actor.Answer[any]) any {
					return got{m, a}
				})
			case got:
				if m.result.Err != nil {
					m.request.Fail(m.result.Err)
					return
				}
				m.request.Reply(getOK{m.result.Value})
			}
		})
	})

	node.Handle(n, "get", to, func(r getRequest) any { return r })
	return nil
}

func TestMalformedJSONGetsError12IfSenderIsKnown(t *testing.T) {
	for _, c := range []struct {
		line      string
		getsError bool
	}{
		{`{"src":"c1","dest":"n1","body":{"type":"echo","msg_id":2,"echo":[1,2}}`, true},
		{`{"src":"c1","dest":"n1","body":{"type":"echo","msg_id":2,"echo":tru}}`, true},
		{`{"src":"c1","dest":"n1","body":{"type":"echo","msg_id":2,"echo":1}} trailing`, true},
		{`{"src":"c1","dest":"n1","body":{"type":7,"msg_id":2}}`, true},
		{`{"src":"c1","dest":"n1","body":{"msg_id":2}}`, true},
		{`{"src":"c1","dest":"n1","body":{"type":"echo","msg_id":2}}`, true},
		{`{"src":"c1","body":{"type":"echo","msg_id":2,"echo":1}}`, true},
		{`{"src":"c1","dest":"n1","body":{"type":"echo","msg_id":2.5,"echo":1}}`, false},
		{`{"src":"c1","dest":"n1","body":{"type":"echo","msg_id":"2","echo":1}}`, false},
		{`{"src":"c1","dest":"n1","body":[]}`, false},
		{`{"src":"n2","dest":"n1","body":{"type":"echo_ok","in_reply_to":1,"msg_id":2,"echo":tru}}`, false},
		{`{"dest":"n1","body":{"type":"echo","msg_id":2,"echo":1}}`, false},
		{`{"src":null,"dest":"n1","body":{"type":"echo","msg_id":2,"echo":1}}`, false},
		{`{]`, false}, {`{`, false}, {`null`, false}, {`[]`, false}, {`"`, false},
		{`nonsense`, false}, {"", false}, {"\x00", false},
	} {
		got := runLines(t, c.line, echo(3, `1`))
		wantEcho(t, got.out, "c1", 3, `1`)
		if c.getsError {
			wantError(t, got.out, "c1", 2, codeMalformed)
		} else if len(got.out) != 2 {
			t.Errorf("%s: the node wrote %v, want only init_ok and the echo", c.line, got.out)
		}
		if w := got.warnings(); len(w) != 1 {
			t.Errorf("%s: logged %q, expected one line", c.line, w)
		}
	}
}

func TestErrorBeforeInitUsesDestAsSource(t *testing.T) {
	const malformed = `{"src":"c1","dest":"n7","body":{"type":"echo","msg_id":2,"echo":[1,2}}`
	got := run(t, echoService, node.Options{}, joinLines(malformed))
	wantError(t, got.out, "c1", 2, codeMalformed)
	if got.out[0].Src != "n7" {
		t.Errorf("the reply came from %s, want n7", got.out[0].Src)
	}
}

func TestNothingIsLoggedOnTheMessagePath(t *testing.T) {
	count := func(requests int) int {
		log, seen := logged(zapcore.DebugLevel)
		var input strings.Builder
		input.WriteString(initLine + "\n")
		for i := range requests {
			input.WriteString(echo(i+2, `1`) + "\n")
		}

		o := node.Options{In: strings.NewReader(input.String()), Out: io.Discard, Log: log}
		if err := node.Run(echoService, o); err != nil {
			t.Fatal(err)
		}

		shown := seen.FilterLevelExact(zapcore.WarnLevel).Len() + seen.FilterLevelExact(zapcore.ErrorLevel).Len()
		if shown > 0 {
			t.Errorf("logged %v, want no warning and no error", seen.All())
		}
		return seen.Len()
	}

	few := count(1)
	many := count(1000)
	if few != many {
		t.Errorf("logged %d lines for 1000 requests, want %d as for 1 request", many, few)
	}
}
