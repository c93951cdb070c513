package node_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"go.uber.org/zap/zapcore"

	"eddy/actor"
	"eddy/actor/node"
)

func TestTruncatedLastLineGetsError12(t *testing.T) {
	const truncated = `{"src":"c1","dest":"n1","body":{"type":"echo","msg_id":3,"echo":"half a l`
	got := runLines(t, echo(2, `1`), truncated)
	wantEcho(t, got.out, "c1", 2, `1`)
	wantError(t, got.out, "c1", 3, codeMalformed)
	if w := got.warnings(); len(w) != 1 {
		t.Errorf("logged %q, expected one line", w)
	}
}

func TestLastLineNeedsNoLineFeed(t *testing.T) {
	got := run(t, echoService, node.Options{}, initLine+"\n"+echo(2, `1`))
	wantEcho(t, got.out, "c1", 2, `1`)
}

func TestLinesMayBeSplitAcrossReads(t *testing.T) {
	input := initLine + "\r\n" + echo(2, `"é"`) + "\n" + echo(3, `1`)
	for name, from := range map[string]io.Reader{
		"byte by byte":     iotest.OneByteReader(strings.NewReader(input)),
		"halves":           iotest.HalfReader(strings.NewReader(input)),
		"end with data":    iotest.DataErrReader(strings.NewReader(input)),
		"nothing at times": &stutteringReader{from: strings.NewReader(input)},
	} {
		var out bytes.Buffer
		if err := node.Run(echoService, node.Options{In: from, Out: &out}); err != nil {
			t.Errorf("%s: Run returned %v, want no error", name, err)
		}
		wantEcho(t, read(t, out.Bytes()), "c1", 2, `"é"`)
		wantEcho(t, read(t, out.Bytes()), "c1", 3, `1`)
	}
}

// stutteringReader returns no data from every second Read.
type stutteringReader struct {
	from  io.Reader
	reads int
}

func (h *stutteringReader) Read(p []byte) (int, error) {
	h.reads++
	if h.reads%2 == 0 {
		return 0, nil
	}
	return h.from.Read(p[:1])
}

func TestLineLimitAppliesToDataReturnedWithEOF(t *testing.T) {
	var out bytes.Buffer
	log, _ := logged(zapcore.ErrorLevel)
	long := initLine + "\n" + echo(2, `"`+strings.Repeat("x", 200)+`"`)
	o := node.Options{In: iotest.DataErrReader(strings.NewReader(long)), Out: &out, LineMax: 150, Log: log}
	if err := node.Run(echoService, o); err != nil {
		t.Fatal(err)
	}
	wantError(t, read(t, out.Bytes()), "c1", 2, codeMalformed)
}

func TestReplyOfTypeInitDoesNotInitialise(t *testing.T) {
	initAsReply := strings.Replace(initLine, `"msg_id":1`, `"in_reply_to":1`, 1)
	got := run(t, echoService, node.Options{}, joinLines(initAsReply, echo(2, `1`)))

	wantError(t, got.out, "c1", 2, codeUnavailable)
	if len(got.out) != 1 {
		t.Errorf("the node wrote %v, want only the error", got.out)
	}
}

func TestReadErrorIsReturnedAfterInputIsDrained(t *testing.T) {
	var out bytes.Buffer
	broken := errors.New("the pipe is broken")
	from := io.MultiReader(strings.NewReader(initLine+"\n"+echo(2, `1`)+"\n"), iotest.ErrReader(broken))
	log, _ := logged(zapcore.WarnLevel)
	if err := node.Run(echoService, node.Options{In: from, Out: &out, Log: log}); !errors.Is(err, broken) {
		t.Errorf("Run returned %v, want %v", err, broken)
	}
	wantEcho(t, read(t, out.Bytes()), "c1", 2, `1`)
}

func TestReadErrorBeforeInitRejectsTheQueuedRequests(t *testing.T) {
	var out bytes.Buffer
	broken := errors.New("the pipe is broken")
	from := io.MultiReader(strings.NewReader(echo(2, `1`)+"\n"), iotest.ErrReader(broken))
	log, _ := logged(zapcore.WarnLevel)
	if err := node.Run(echoService, node.Options{In: from, Out: &out, Log: log}); !errors.Is(err, broken) {
		t.Errorf("Run returned %v, want %v", err, broken)
	}
	wantError(t, read(t, out.Bytes()), "c1", 2, codeUnavailable)
}

// stalledReader is a reader that returns neither data nor an error.
type stalledReader struct{}

func (stalledReader) Read([]byte) (int, error) { return 0, nil }

func TestReaderWithoutProgressIsAnError(t *testing.T) {
	log, _ := logged(zapcore.WarnLevel)
	err := node.Run(echoService, node.Options{In: stalledReader{}, Out: io.Discard, Log: log})
	if !errors.Is(err, io.ErrNoProgress) {
		t.Errorf("Run returned %v, want %v", err, io.ErrNoProgress)
	}
}

func TestInvalidUTF8GetsError12(t *testing.T) {
	got := runLines(t,
		echo(2, "\"\xff\xfe\""), echo(3, "\"\xc3\""), echo(4, `"\ud800"`), request(5, "\xff", ""), echo(6, `1`))
	wantError(t, got.out, "c1", 2, codeMalformed)
	wantError(t, got.out, "c1", 3, codeMalformed)
	wantEcho(t, got.out, "c1", 4, `"\ud800"`) // JSON's grammar allows this, so it is kept.
	wantEcho(t, got.out, "c1", 6, `1`)
	if w := got.warnings(); len(w) != 3 {
		t.Errorf("logged %q, expected one line each", w)
	}
}

func TestHandlerPanicGetsError13AndNodeContinues(t *testing.T) {
	got := runLines(t, echo(2, `1`), request(3, "panic", ""), echo(4, `2`), request(5, "panic", ""), echo(6, `3`))
	wantEcho(t, got.out, "c1", 2, `1`)
	wantError(t, got.out, "c1", 3, codeCrash)
	wantEcho(t, got.out, "c1", 4, `2`)
	wantError(t, got.out, "c1", 5, codeCrash)
	wantEcho(t, got.out, "c1", 6, `3`)

	w := got.warnings()
	if len(w) != 4 {
		t.Fatalf("logged %q, want one line for each panic, and one for each restart", w)
	}
	if !strings.Contains(w[0], "told to") || !strings.Contains(w[0], "harness_test.go") {
		t.Errorf("the first line is %q, want the panic's value and its stack", w[0])
	}
	if !strings.HasPrefix(w[1], "warn restart") {
		t.Errorf("the second line is %q, want a warning about the restart", w[1])
	}
}

// panickyField has its own UnmarshalJSON, which panics on the string "panic".
type panickyField struct{}

func (*panickyField) UnmarshalJSON(b []byte) error {
	if string(b) == `"panic"` {
		panic("not that")
	}
	return nil
}

func TestPanicInRouteGetsError13(t *testing.T) {
	type body struct {
		V panickyField `json:"v"`
	}
	type panickyRequest = node.Request[body, node.None]
	service := func(n *node.Node) error {
		to := actor.Spawn(n, "picky", func(*actor.Context[any]) actor.Actor[any] {
			return actor.Func[any](func(_ *actor.Context[any], m any) { m.(panickyRequest).Reply(node.None{}) })
		})
		node.Handle(n, "decode", to, func(r panickyRequest) any { return r })
		node.Handle(n, "wrap", to, func(r panickyRequest) any { panic("no wrapping") })
		return nil
	}

	got := run(t, service, node.Options{}, afterInit(
		request(2, "decode", `,"v":"panic"`), request(3, "wrap", ""), request(4, "decode", `,"v":1`)))
	wantError(t, got.out, "c1", 2, codeCrash)
	wantError(t, got.out, "c1", 3, codeCrash)
	wantReplyType(t, got.out, "c1", 4, "decode_ok")
	if got.err != nil {
		t.Errorf("the node exited with %v, want no error", got.err)
	}
}

func TestAnyPanicValueGetsError13(t *testing.T) {
	for _, value := range []any{
		node.Errorf(codeKeyMissing, "no such key"), actor.ErrStopped, actor.ErrFull,
		fmt.Errorf("wrapped: %w", actor.ErrTimeout), 7,
	} {
		got := run(t, func(n *node.Node) error {
			to := actor.Spawn(n, "doomed", func(*actor.Context[noneRequest]) actor.Actor[noneRequest] {
				return actor.Func[noneRequest](func(*actor.Context[noneRequest], noneRequest) { panic(value) })
			})
			node.Handle(n, "panic", to, func(r noneRequest) noneRequest { return r })
			return nil
		}, node.Options{}, initLine+"\n"+request(2, "panic", ""))
		wantError(t, got.out, "c1", 2, codeCrash)
	}
}

func TestErrorsKeepTheirCodes(t *testing.T) {
	for code, cause := range map[int]error{
		codeTimeout:     fmt.Errorf("asked in vain: %w", actor.ErrTimeout),
		codeUnavailable: actor.ErrFull,
		codeCrash:       errors.New("whatever"),
		codeKeyMissing:  fmt.Errorf("read: %w", node.Errorf(codeKeyMissing, "no such key")),
		1234:            node.Errorf(1234, "my own"),
	} {
		got := run(t, func(n *node.Node) error {
			to := actor.Spawn(n, "failing", func(*actor.Context[noneRequest]) actor.Actor[noneRequest] {
				return actor.Func[noneRequest](func(_ *actor.Context[noneRequest], r noneRequest) { r.Fail(cause) })
			})
			node.Handle(n, "fail", to, func(r noneRequest) noneRequest { return r })
			return nil
		}, node.Options{}, initLine+"\n"+request(2, "fail", ""))
		wantError(t, got.out, "c1", 2, code)
	}
}

func TestDefiniteClassifiesErrorCodes(t *testing.T) {
	definite := []int{1, 10, 11, 12, 14, 20, 21, 22, 30, 40}
	for code := range 1100 {
		want := slices.Contains(definite, code)
		if got := node.Definite(code); got != want {
			t.Errorf("Definite(%d) is %v, want %v", code, got, want)
		}
	}
}

func TestExhaustedRestartBudgetFailsRun(t *testing.T) {
	in, feed := io.Pipe() // The node must exit although its input stays open.
	var out bytes.Buffer
	log, seen := logged(zapcore.WarnLevel)
	go func() {
		_, _ = fmt.Fprintln(feed, initLine)
		for i := range 4 {
			_, _ = fmt.Fprintln(feed, request(2+i, "panic", ""))
		}
	}()

	err := node.Run(echoService, node.Options{In: in, Out: &out, Log: log})
	_ = feed.Close()

	var budget *actor.BudgetError
	if !errors.As(err, &budget) || budget.Path != "parrot" {
		t.Errorf("Run returned %v, want a *BudgetError of the actor parrot", err)
	}
	wantErrorText(t, err, "told to")
	for id := 2; id < 6; id++ {
		wantError(t, read(t, out.Bytes()), "c1", id, codeCrash)
	}
	if last := seen.All()[seen.Len()-1]; last.Message != "the node failed" || last.Level != zapcore.ErrorLevel {
		t.Errorf("the last line of the log is %v, want the error that the node failed", last)
	}
}

func TestServiceErrorFailsInitAndRun(t *testing.T) {
	unable := errors.New("no such topology: ring")
	got := run(t, func(*node.Node) error { return unable }, node.Options{}, afterInit(echo(2, `1`)))
	if !errors.Is(got.err, unable) {
		t.Errorf("Run returned %v, want %v", got.err, unable)
	}
	wantErrorText(t, got.err, "n1")
	wantError(t, got.out, "c0", 1, codeCrash)
}

func TestServicePanicFailsInitAndRun(t *testing.T) {
	got := run(t, func(*node.Node) error { panic("a mistake") }, node.Options{}, afterInit())
	wantErrorText(t, got.err, "a mistake")
	wantError(t, got.out, "c0", 1, codeCrash)
	if w := fmt.Sprint(got.warnings()); !strings.Contains(w, "robust_test.go") {
		t.Errorf("logged %s, want the position of the panic", w)
	}
}

func TestInvalidRoutesAreRejected(t *testing.T) {
	spawn := func(n *node.Node) actor.Ref[noneRequest] {
		return actor.Spawn(n, "a", func(*actor.Context[noneRequest]) actor.Actor[noneRequest] {
			return actor.Func[noneRequest](func(*actor.Context[noneRequest], noneRequest) {})
		})
	}
	same := func(r noneRequest) noneRequest { return r }

	for want, service := range map[string]func(n *node.Node){
		"this type already has a route": func(n *node.Node) {
			to := spawn(n)
			node.Handle(n, "x", to, same)
			node.Handle(n, "x", to, same)
		},
		"task.Spawn, and n.HoldInit": func(n *node.Node) { node.Handle(n, "init", spawn(n), same) },
		"the Ref is zero":            func(n *node.Node) { node.Handle(n, "x", actor.Ref[noneRequest]{}, same) },
		"has no Refuse method": func(n *node.Node) {
			type message struct{ request noneRequest } // does not embed it
			to := actor.Spawn(n, "a", func(*actor.Context[message]) actor.Actor[message] {
				return actor.Func[message](func(*actor.Context[message], message) {})
			})
			node.Handle(n, "x", to, func(r noneRequest) message { return message{r} })
		},
		"node_test.body has the tag wire": func(n *node.Node) {
			type body struct {
				Field int `json:"field" wire:"requird"`
			}
			type r = node.Request[body, node.None]
			to := actor.Spawn(n, "a", func(*actor.Context[r]) actor.Actor[r] {
				return actor.Func[r](func(*actor.Context[r], r) {})
			})
			node.Handle(n, "x", to, func(m r) r { return m })
		},
	} {
		got := run(t, func(n *node.Node) error { service(n); return nil }, node.Options{}, afterInit())
		wantErrorText(t, got.err, want)
	}
}

// closing is an output that fails after a number of writes.
type closing struct{ left int }

func (c *closing) Write(p []byte) (int, error) {
	c.left--
	if c.left < 0 {
		return 0, io.ErrClosedPipe
	}
	return len(p), nil
}

func TestClosedOutputFailsRun(t *testing.T) {
	in, feed := io.Pipe()
	fed := make(chan struct{})
	go func() { // Write until the pipe is closed.
		defer close(fed)
		_, err := fmt.Fprintln(feed, initLine)
		for i := 2; err == nil; i++ {
			_, err = fmt.Fprintln(feed, echo(i, `1`))
		}
	}()

	log, _ := logged(zapcore.WarnLevel)
	err := node.Run(echoService, node.Options{In: in, Out: &closing{left: 3}, Log: log})
	if !errors.Is(err, io.ErrClosedPipe) {
		t.Errorf("Run returned %v, want %v", err, io.ErrClosedPipe)
	}

	_ = in.Close()
	<-fed
}

func TestReaderExitsAfterRunReturns(t *testing.T) {
	goroutines := runtime.NumGoroutine()
	in, feed := io.Pipe()
	log, seen := logged(zapcore.DebugLevel)

	// The node fails on a message after init. During init, the reader would have a reply of its own to write.
	go func() { _, _ = fmt.Fprintln(feed, initLine+"\n"+request(2, "die", "")) }()
	err := node.Run(func(n *node.Node) error {
		to := actor.Spawn(n, "doomed", func(*actor.Context[noneRequest]) actor.Actor[noneRequest] {
			return actor.Func[noneRequest](func(*actor.Context[noneRequest], noneRequest) { panic("unable") })
		}, actor.Restarts(0, 0))
		node.Handle(n, "die", to, func(r noneRequest) noneRequest { return r })
		return nil
	}, node.Options{In: in, Out: io.Discard, Log: log})
	if err == nil {
		t.Error("Run returned no error, want the failure of the actor")
	}

	before := seen.Len()
	_, _ = fmt.Fprintln(feed, "no JSON") // This unblocks the reader.
	noneLeft(t, goroutines)
	if seen.Len() != before {
		t.Errorf("after its exit the node logged %v, want nothing", seen.All()[before:])
	}
}

func TestRunNamesActorThatHangsAtExit(t *testing.T) {
	t.Parallel()
	hang := make(chan struct{})
	defer close(hang)
	got := run(t, func(n *node.Node) error {
		to := actor.Spawn(n, "stuck", func(*actor.Context[noneRequest]) actor.Actor[noneRequest] {
			return actor.Func[noneRequest](func(*actor.Context[noneRequest], noneRequest) { <-hang })
		})
		node.Handle(n, "hang", to, func(r noneRequest) noneRequest { return r })
		return nil
	}, node.Options{DrainFor: 50 * time.Millisecond}, initLine+"\n"+request(2, "hang", ""))
	wantErrorText(t, got.err, "stuck")
}
