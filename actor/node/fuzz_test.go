package node_test

import (
	"bytes"
	"encoding/json"
	"io"
	"runtime"
	"strings"
	"testing"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/wire"
)

// everything is a service that uses all features of a node. It echoes, reads a key with Read or ReadFresh, and calls
// any destination that a request names.
func everything(n *node.Node) error {
	type callBody struct {
		Dest string   `json:"dest"`
		Type string   `json:"as"`
		Args wire.Raw `json:"args"`
	}
	type callRequest = node.Request[callBody, echoBody]
	type callResult struct {
		request callRequest
		result  actor.Answer[wire.Raw]
	}

	to := actor.Spawn(n, "everything", func(*actor.Context[any]) actor.Actor[any] {
		return actor.Func[any](func(c *actor.Context[any], m any) {
			switch m := m.(type) {
			case echoRequest:
				r := m
				r.Reply(r.Body)
			case numberRequest:
				m.Reply(m.Body)
			case callRequest:
				wrap := func(a actor.Answer[wire.Raw]) any { return callResult{m, a} }
				switch m.Body.Type {
				case "read":
					node.Read(c, n.LinKV(), m.Body.Args, node.KVOptions{}, wrap)
				case "fresh":
					node.ReadFresh(c, n.SeqKV(), m.Body.Args, node.KVOptions{Retry: node.DefaultRetry}, wrap)
				default:
					if m.Body.Dest == "" {
						m.Fail(node.Errorf(codeMalformed, "call: dest is empty"))
						return
					}
					call := node.Call{
						Dest: m.Body.Dest, Type: m.Body.Type, Fields: node.None{}, Retry: node.DefaultRetry,
					}
					node.RPC(c, n, call, func(a actor.Answer[wire.Raw]) any { return wrap(a) })
				}
			case callResult:
				if m.result.Err != nil {
					m.request.Fail(m.result.Err)
				} else {
					m.request.Reply(echoBody{m.result.Value})
				}
			}
		})
	})

	node.Handle(n, "echo", to, func(r echoRequest) any { return r })
	node.Handle(n, "number", to, func(r numberRequest) any { return r })
	node.Handle(n, "call", to, func(r callRequest) any { return r })
	return nil
}

// malformedLines holds lines that are known to break node implementations.
var malformedLines = []string{
	``, ` `, "\r", `{`, `}`, `[]`, `null`, `"`, `{}`, `{"src":"c1"}`, "\xff\xfe", "\x00", "\xef\xbb\xbf{}",
	initLine,
	strings.Replace(initLine, `"n1","n2"`, `"n2","n1"`, 1),
	strings.Replace(initLine, `"node_id"`, `"node"`, 1),
	strings.Replace(initLine, `"c0"`, `""`, 1),
	echo(2, `1`), echo(2, `1`), echo(2, `tru`), echo(-1, `1`), echo(0, `{"a":[{"b":null}]}`),
	echo(9223372036854775807, `1e400`), echo(3, `1`+strings.Repeat("0", 400)),
	echo(4, `"\ud800"`), echo(5, `"`+strings.Repeat("x", 5000)+`"`),
	echo(6, strings.Repeat("[", 500)+strings.Repeat("]", 500)),
	`{"src":"c1","dest":"n1","body":{"type":"echo","msg_id":12`,
	request(7, "number", `,"n":9007199254740993`), request(8, "number", `,"n":1.5`),
	request(9, "txn", ``), request(10, "error", `,"code":0`), request(11, "init_ok", ``),
	request(12, "call", `,"as":"read","args":{"k":[1]}`), request(13, "call", `,"as":"fresh","args":null`),
	request(14, "call", `,"dest":"n2","as":"ping"`), request(15, "call", `,"dest":"","as":""`),
	`{"src":"lin-kv","dest":"n1","body":{"type":"read_ok","in_reply_to":1,"value":5}}`,
	`{"src":"seq-kv","dest":"n1","body":{"type":"write_ok","in_reply_to":1}}`,
	`{"src":"n2","dest":"n1","body":{"type":"error","in_reply_to":1,"code":0}}`,
	`{"src":"n2","dest":"n1","body":{"type":"error","in_reply_to":1,"code":"x"}}`,
	`{"src":"n1","dest":"n1","body":{"type":"echo","msg_id":1,"in_reply_to":1,"echo":1}}`,
	`{"src":"c1","dest":"n1","body":{"type":"init","in_reply_to":1}}`,
	`{"src":"c1","src":"c2","dest":"n1","body":{"type":"echo","type":"txn","msg_id":1,"msg_id":2,"echo":1}}`,
	`{"\u0073rc":"c1","dest":"n1","body":{"\u0074ype":"echo","msg_id":1,"echo":1}}`,
	`{"src":"c1","dest":"n1","body":{"type":"echo","msg_id":1.0,"echo":1}}`,
	`{"src":"","dest":"","body":{"type":"","msg_id":1}}`,
	`{"src":"c\u0000\n","dest":"n1","body":{"type":"echo","msg_id":1,"echo":1}}`,
}

const fuzzLineMax = 4096

// requestKey identifies a request by its sender and msg_id.
type requestKey struct {
	src string
	id  int64
}

// FuzzStdin feeds arbitrary bytes to a whole node. For any input, the node must exit cleanly, write only valid
// messages, reply exactly once to each request and to nothing else, and leak no goroutines.
//
//	go test ./actor/node -run '^$' -fuzz FuzzStdin -fuzztime 1m -fuzzminimizetime 20x
//
// Goroutines make coverage vary from run to run, so without the last flag the fuzzer spends its time minimizing inputs.
func FuzzStdin(f *testing.F) {
	f.Add([]byte(strings.Join(malformedLines, "\n")), false)
	f.Add([]byte(strings.Join(malformedLines, "\n")), true)
	for _, line := range malformedLines {
		f.Add([]byte(line), true)
	}

	encoder := zapcore.NewJSONEncoder(zap.NewProductionEncoderConfig())
	log := zap.New(zapcore.NewCore(encoder, zapcore.AddSync(io.Discard), zapcore.DebugLevel))
	f.Fuzz(func(t *testing.T, data []byte, initFirst bool) {
		before := runtime.NumGoroutine()
		if initFirst {
			data = append([]byte(initLine+"\n"), data...)
		}

		var out bytes.Buffer
		o := node.Options{In: bytes.NewReader(data), Out: &out, LineMax: fuzzLineMax, Log: log}
		if err := node.Run(everything, o); err != nil {
			t.Fatalf("the node exited with %v, want no error", err)
		}

		checkReplies(t, data, out.Bytes(), initFirst)
		noneLeft(t, before)
	})
}

// checkReplies compares a node's output with its input. Each request must have exactly one reply, and so must a
// malformed line that names its sender and msg_id. Replies may be missing if there was no init, or if a line exceeds
// 64 KiB, of which the node keeps only the beginning.
func checkReplies(t *testing.T, in, out []byte, mustReply bool) {
	requests := map[requestKey]int{}
	replies := map[requestKey]int{}
	var d wire.Decoder
	for line := range bytes.SplitSeq(in, []byte{'\n'}) {
		if m, _ := d.Decode(line); m.HasMsgID && !m.HasInReplyTo && m.Src != "" {
			requests[requestKey{m.Src, m.MsgID}]++
		}
		mustReply = mustReply && len(line) < 64<<10
	}

	for _, s := range read(t, out) {
		if s.typ() == "" && s.text("type") != `""` {
			t.Fatalf("%v has no type", s)
		}
		reply, isReply := s.Body["in_reply_to"]
		if !isReply {
			continue
		}

		key := requestKey{src: s.Dest}
		if err := json.Unmarshal(reply, &key.id); err != nil {
			t.Fatalf("got %v, want an integer in in_reply_to: %v", s, err)
		}
		replies[key]++
		if replies[key] > requests[key] {
			t.Fatalf("%v is reply number %d to its request, want at most %d", s, replies[key], requests[key])
		}
	}

	for key, times := range requests {
		if mustReply && replies[key] < times {
			t.Fatalf("msg_id %d of %q got %d replies, want %d", key.id, key.src, replies[key], times)
		}
	}
}
