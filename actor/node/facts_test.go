package node_test

import (
	"bytes"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"go.uber.org/zap/zapcore"

	"eddy/actor"
	"eddy/actor/node"
)

// The tests in this file check the constraints that Maelstrom places on a node.

// slow is a service that replies to each wait request after the requested delay.
func slow(n *node.Node) error {
	type waitBody struct {
		Ms int64 `json:"ms" wire:"required"`
	}
	type waitRequest = node.Request[waitBody, node.None]
	to := actor.Spawn(n, "slow", func(*actor.Context[any]) actor.Actor[any] {
		return actor.Func[any](func(c *actor.Context[any], m any) {
			switch m := m.(type) {
			case waitRequest:
				c.After(time.Duration(m.Body.Ms)*time.Millisecond, func() { m.Reply(node.None{}) })
			case func():
				m()
			}
		})
	})
	node.Handle(n, "wait", to, func(r waitRequest) any { return r })
	return nil
}

func waitLine(src string, id, ms int) string {
	return fmt.Sprintf(`{"src":%q,"dest":"n1","body":{"type":"wait","msg_id":%d,"ms":%d}}`, src, id, ms)
}

func TestNoReplyAfterClientTimeout(t *testing.T) {
	log, seen := logged(zapcore.WarnLevel)
	w, n := alone(1, slow, node.Options{Log: log})
	for id, ms := range []int{1: 4800, 2: 5000, 3: 5001, 4: 60_000} {
		n.Feed([]byte(waitLine("c1", id, ms)))
	}
	w.Run(time.Hour)

	wantAnyReply(t, n.output, "c1", 1)
	for id := 2; id <= 4; id++ {
		wantNoReply(t, n.output, "c1", id)
	}
	if seen.Len() != 3 {
		t.Errorf("logged %v, want one line for each of the 3 dropped replies", seen.All())
	}
}

func TestReplyTimeoutAppliesOnlyToClients(t *testing.T) {
	w, n := alone(1, slow, node.Options{})
	for i, src := range []string{"n2", "lin-kv", "xc1", "C1"} {
		n.Feed([]byte(waitLine(src, i, 60_000)))
	}
	w.Run(time.Hour)

	if len(n.output) != 5 {
		t.Errorf("the node wrote %v, want init_ok and 4 replies", n.output)
	}
}

func TestAnswerWithinSetsClientTimeout(t *testing.T) {
	w, n := alone(1, func(n *node.Node) error {
		n.AnswerWithin(time.Second) // as for lin-kv
		return slow(n)
	}, node.Options{})

	n.Feed([]byte(waitLine("c1", 2, 850)))
	n.Feed([]byte(waitLine("c1", 3, 1000)))
	w.Run(time.Hour)

	wantAnyReply(t, n.output, "c1", 2)
	wantNoReply(t, n.output, "c1", 3)
}

func TestClientTimeoutIncludesWaitForInit(t *testing.T) {
	w := actor.NewSimulator(1)
	n := begin(w, "n1", slow, node.Options{})
	n.Feed([]byte(waitLine("c1", 2, 1000)))
	n.Feed([]byte(waitLine("c1", 3, 10)))
	w.Run(4500 * time.Millisecond)
	n.Feed([]byte(initLine))
	w.Run(time.Hour)

	wantNoReply(t, n.output, "c1", 2)
	wantAnyReply(t, n.output, "c1", 3)
}

func TestNoErrorReplyAfterClientTimeout(t *testing.T) {
	w, n := alone(1, func(n *node.Node) error {
		to := actor.Spawn(n, "late", func(*actor.Context[any]) actor.Actor[any] {
			return actor.Func[any](func(c *actor.Context[any], m any) {
				switch m := m.(type) {
				case noneRequest:
					c.After(6*time.Second, func() { m.Fail(node.Errorf(codeKeyMissing, "too late")) })
				case func():
					m()
				}
			})
		})
		node.Handle(n, "fail", to, func(r noneRequest) any { return r })
		return nil
	}, node.Options{})

	n.Feed([]byte(request(2, "fail", "")))
	w.Run(time.Hour)

	if len(n.output) != 1 {
		t.Errorf("the node wrote %v, want only init_ok", n.output)
	}
}

// pieces records the argument of each Write.
type pieces struct{ writes [][]byte }

func (p *pieces) Write(b []byte) (int, error) {
	p.writes = append(p.writes, bytes.Clone(b))
	return len(b), nil
}

func TestLinesAreNeverSplitAcrossWrites(t *testing.T) {
	const varied = 2000 // number of requests of varying length
	var input strings.Builder
	input.WriteString(initLine + "\n")
	for i := range varied {
		input.WriteString(echo(i+2, `"`+strings.Repeat("x", i*i%5000)+`"`) + "\n")
	}
	input.WriteString(echo(5000, `"`+strings.Repeat("x", 3<<20)+`"`) + "\n") // larger than the output buffer
	input.WriteString(echo(5001, `1`) + "\n")

	out := &pieces{}
	if err := node.Run(echoService, node.Options{In: strings.NewReader(input.String()), Out: out}); err != nil {
		t.Fatal(err)
	}

	lines := 0
	for _, w := range out.writes {
		if len(w) == 0 || w[len(w)-1] != '\n' {
			t.Fatalf("a write ends inside a line: %q", tail(w))
		}
		lines += len(read(t, w))
	}
	if want := 1 + varied + 2; lines != want {
		t.Errorf("the node wrote %d lines, want %d", lines, want)
	}
}

func TestInitSucceedsWithoutPeers(t *testing.T) {
	w := actor.NewSimulator(1)
	n := begin(w, "n1", func(n *node.Node) error {
		actor.Spawn(n, "eager", func(c *actor.Context[any]) actor.Actor[any] {
			for _, peer := range n.IDs() {
				hello := node.Call{Dest: peer, Type: "hello", Retry: node.DefaultRetry, Within: time.Hour}
				node.RPC(c, n, hello, func(a actor.Answer[node.None]) any { return a })
			}
			return actor.Func[any](func(*actor.Context[any], any) {})
		})
		return nil
	}, node.Options{})

	n.Feed([]byte(initLine))
	w.Run(0)
	wantReplyType(t, n.output, "c0", 1, "init_ok")
}

func TestLogIsWrittenBeforeClose(t *testing.T) {
	from, to := io.Pipe()
	log, flush := node.NewLog(to, zapcore.WarnLevel)
	log.Warn("here I am")

	// The read returns only if the log is written before it is closed.
	line := make([]byte, 4096)
	n, err := from.Read(line)
	if err != nil || !strings.Contains(string(line[:n]), `"event":"here I am"`) {
		t.Errorf("the log wrote %q (%v), want the event that was logged", line[:n], err)
	}
	flush()
}

type writerFunc func([]byte) (int, error)

func (f writerFunc) Write(p []byte) (int, error) { return f(p) }

func TestKillStopsOutputAndClearsState(t *testing.T) {
	counting := func(n *node.Node) error {
		to := actor.Spawn(n, "count", func(*actor.Context[numberRequest]) actor.Actor[numberRequest] {
			sum := int64(0)
			return actor.Func[numberRequest](func(_ *actor.Context[numberRequest], r numberRequest) {
				sum += r.Body.N
				r.Reply(numberBody{sum})
			})
		})
		node.Handle(n, "number", to, func(r numberRequest) numberRequest { return r })
		return nil
	}

	w, first := alone(1, counting, node.Options{})
	first.Feed([]byte(request(2, "number", `,"n":5`)))
	w.Run(time.Second)

	first.Feed([]byte(request(3, "number", `,"n":5`)))
	first.Kill()
	first.Feed([]byte(request(4, "number", `,"n":5`)))

	second := begin(w, "n1", counting, node.Options{})
	second.Feed([]byte(initLine))
	second.Feed([]byte(request(5, "number", `,"n":1`)))
	w.Run(time.Hour)

	if a := replyTo(t, first.output, "c1", 2); a == nil || a.text("n") != "5" {
		t.Errorf("the first incarnation replied %v, want the sum 5", a)
	}
	if len(first.output) != 2 {
		t.Errorf("the first incarnation wrote %v, want only init_ok and one reply", first.output)
	}
	if a := replyTo(t, second.output, "c1", 5); a == nil || a.text("n") != "1" {
		t.Errorf("the second incarnation replied %v, want the sum 1", a)
	}
	if first.Err() != nil || second.Err() != nil {
		t.Errorf("the incarnations have the errors %v and %v, want none after a kill", first.Err(), second.Err())
	}
}

func TestNoReplyToClientAfterLongPause(t *testing.T) {
	w, n := alone(1, slow, node.Options{})
	n.Feed([]byte(waitLine("c1", 2, 1000)))
	n.Feed([]byte(waitLine("n2", 3, 1000)))
	w.Run(500 * time.Millisecond)
	n.Pause()
	w.Run(10 * time.Second)

	if len(n.output) != 1 {
		t.Errorf("a paused node wrote %v, want only init_ok", n.output)
	}

	n.Resume()
	w.Run(time.Second)
	wantNoReply(t, n.output, "c1", 2)
	wantAnyReply(t, n.output, "n2", 3)
}

func TestValuesAreAnyJSON(t *testing.T) {
	var lines []string
	values := anyJSON
	for i, v := range values {
		lines = append(lines, echo(2+i, v))
	}
	got := runLines(t, lines...)
	for i, v := range values {
		wantEcho(t, got.out, "c1", 2+i, v)
	}
}

// anyJSON holds compact JSON values of every kind.
var anyJSON = []string{
	`null`, `true`, `false`, `0`, `-0`, `1.5`, `1e3`, `12345678901234567890`, `""`,
	`"\u0000"`, `"😀 \ud83d\ude00 \n \" \\"`, `"a\/b"`,
	`[]`, `{}`, `[1,"1",[null,[]],{"a":{"":[]}}]`, `{"b":1,"a":2,"type":"x","msg_id":9}`,
	`"` + strings.Repeat("x", 1000) + `"`,
}

func TestReplyHasOnlyDocumentedFields(t *testing.T) {
	got := runLines(t, echo(2, `1`), request(3, "nonsense", ""), request(4, "panic", ""))
	for id, want := range map[int][]string{
		1: {"in_reply_to", "type"},
		2: {"echo", "in_reply_to", "type"},
		3: {"code", "in_reply_to", "text", "type"},
		4: {"code", "in_reply_to", "text", "type"},
	} {
		src := "c1"
		if id == 1 {
			src = "c0"
		}
		if a := replyTo(t, got.out, src, id); a == nil || !slices.Equal(a.fields(), want) {
			t.Errorf("request %d got the reply %v, want the fields %v", id, a, want)
		}
	}

	for line := range bytes.Lines(got.raw) {
		if !bytes.HasPrefix(line, []byte(`{"src":"n1","dest":"c`)) {
			t.Errorf("%s has more than src, dest and body", line)
		}
	}
}
