package node_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/node"
)

const pipesInit = `{"src":"c0","dest":"n0","body":{"type":"init","msg_id":1,"node_id":"n0","node_ids":["n0"]}}` + "\n"

// numberList is a [wire.Lister].
type numberList []byte

func (l numberList) List() (string, []byte) { return "all", l }
func (l numberList) AppendFields(dst []byte) []byte {
	return fmt.Appendf(dst, `"all":[%s]`, []byte(l))
}

type growRequest = node.Request[node.None, node.None]

// growingList appends a number for each request, and replies with all numbers.
type growingList struct{ elements numberList }

func (g *growingList) Receive(_ *actor.Context[growRequest], r growRequest) {
	if len(g.elements) > 0 {
		g.elements = append(g.elements, ',')
	}
	g.elements = append(g.elements, "1234"...)
	r.ReplyWith(g.elements)
}

// growService calls onRoute on the reader's goroutine, for each request.
func growService(onRoute func()) node.Service {
	return func(n *node.Node) error {
		to := actor.Spawn(n, "list", func(*actor.Context[growRequest]) actor.Actor[growRequest] {
			return &growingList{}
		})
		node.Handle(n, "grow", to, func(r growRequest) growRequest {
			onRoute()
			return r
		})
		return nil
	}
}

func growLine(id int) string {
	return fmt.Sprintf(`{"src":"c1","dest":"n0","body":{"type":"grow","msg_id":%d}}`+"\n", id)
}

func TestWriterOutputsListsAsTheyWereAtTheReply(t *testing.T) {
	const requests = 500
	in := pipesInit
	for id := 1; id <= requests; id++ {
		in += growLine(id)
	}

	var out bytes.Buffer
	if err := node.Run(growService(func() {}), node.Options{In: strings.NewReader(in), Out: &out}); err != nil {
		t.Fatal(err)
	}

	lines := strings.Split(out.String(), "\n")
	if len(lines) != requests+2 {
		t.Fatalf("got %d lines, want %d", len(lines), requests+2)
	}
	for id := 1; id <= requests; id++ {
		want := fmt.Sprintf(`{"src":"n0","dest":"c1","body":{"type":"grow_ok","in_reply_to":%d,"all":[1234%s]}}`,
			id, strings.Repeat(",1234", id-1))
		if lines[id] != want {
			t.Fatalf("got %s, want %s", lines[id], want)
		}
	}
}

// In virtual time, the reader spends 3 ms on each of 100 requests, and then waits 7 ms for the next.
func TestMetricsHaveTheBusyTimeOfTheReader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		from, to := io.Pipe()
		go func() {
			defer to.Close()
			io.WriteString(to, pipesInit)
			for id := range 100 {
				io.WriteString(to, growLine(id))
				time.Sleep(10 * time.Millisecond)
			}
		}()

		var busy time.Duration
		logged := func(line []byte) {
			var m struct {
				Busy time.Duration `json:"reader_busy_ns"`
			}
			if err := json.Unmarshal(line, &m); err != nil {
				t.Errorf("got the record %s, want JSON: %v", line, err)
			}
			busy += m.Busy
		}

		o := node.Options{
			In: from, Out: io.Discard, Log: zap.NewNop(),
			Metrics: 100 * time.Millisecond, Trace: node.TraceOptions{To: logged},
		}
		if err := node.Run(growService(func() { time.Sleep(3 * time.Millisecond) }), o); err != nil {
			t.Fatal(err)
		}
		if busy != 300*time.Millisecond {
			t.Errorf("the reader was busy for %v, want 300ms", busy)
		}
	})
}
