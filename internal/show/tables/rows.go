package tables

import (
	"bytes"
	"cmp"
	"encoding/json"
	"math"
	"strconv"
	"strings"
	"time"

	"eddy/internal/base/jsontext"
	"eddy/internal/logformat/tracemark"
	"eddy/internal/stored/model"
	"eddy/internal/workloadkit/faults"
	"eddy/trace"
)

// column computes one column of a table from the source of a row. See [appendLiteral] for the types of its values.
type column[T any] struct {
	name  string
	value func(T) any
}

// request is the source of a row of requests.
type request struct {
	*model.Exchange
	valueFields []string // the fields of the body that may hold the request's value
}

var requestColumns = []column[request]{
	{"id", func(r request) any { return r.ID }},
	{"t", func(r request) any { return seconds(r.Began) }},
	{"ended", func(r request) any { return seconds(r.Ended) }},
	{"ms", func(r request) any { return when(r.Ended != model.Forever, milliseconds(r.Ended-r.Began)) }},
	{"client", func(r request) any { return r.Client }},
	{"node", func(r request) any { return r.Node }},
	{"type", func(r request) any { return r.Type }},
	{"outcome", func(r request) any { return string(r.Outcome) }},
	{"error", func(r request) any { return r.Error }},
	{"code", func(r request) any { return when(r.HasReply(), r.Code) }},
	{"late", func(r request) any { return r.Late() }},
	{"final", func(r request) any { return r.Op != nil && r.Op.Final }},
	{"op", func(r request) any {
		if r.Op == nil {
			return nil
		}
		return int64(r.Op.Invocation.Index)
	}},
	{"key", func(r request) any { return field(r.Body, "key", "lock") }},
	{"value", func(r request) any {
		return cmp.Or(field(r.Body, r.valueFields...), field(r.Reply, "value", "id", "token"))
	}},
	{"offset", func(r request) any { return field(r.Reply, "offset") }},
	{"body", func(r request) any { return r.Body }},
	{"reply", func(r request) any { return r.Reply }},
	{"shortened", func(r request) any { return r.Shortened }},
}

func eachRequest(m *model.Run, each func(request) error) error {
	fields := append([]string{"value", "to", "delta", "msg", "echo", "token"}, m.Files().Values...)
	duringTest := func(q *model.Request, _ []byte) bool { return !q.AfterTest }
	return m.Exchanges(duringTest, func(x *model.Exchange) error {
		if !x.HasReply() {
			x.Reply = nil
			x.Shortened = false
		}

		// The final reads show which values are lost, so they get their whole lists from the history.
		isFinalRead := x.Op != nil && x.Op.Final && x.Op.Outcome == model.OK
		if x.Shortened && isFinalRead {
			restoreList(x)
		}
		return each(request{x, fields})
	})
}

// restoreList replaces the shortened list in a reply with the whole value of its operation.
func restoreList(x *model.Exchange) {
	whole := jsontext.Object{'{'}
	for part := jsontext.In(x.Reply); part.Next(); {
		if part.Value[0] == '[' {
			part.Value = x.Op.Completion.Whole()
			x.Shortened = false
		}
		whole = append(whole.Name(string(part.Name)), part.Value...)
	}
	x.Reply = append(whole, '}')
}

var messageColumns = []column[*model.Message]{
	{"id", func(m *model.Message) any { return m.Label() }},
	{"t", func(m *model.Message) any { return seconds(m.At) }},
	{"received", func(m *model.Message) any { return when(m.Delivered, seconds(m.Ended)) }},
	{"lost", func(m *model.Message) any { return m.Lost }},
	{"fault", func(m *model.Message) any { return when(m.Fault >= 0, int64(m.Fault+1)) }},
	{"late", func(m *model.Message) any { return m.Late }},
	{"src", func(m *model.Message) any { return m.Src }},
	{"dest", func(m *model.Message) any { return m.Dest }},
	{"between_nodes", func(m *model.Message) any { return m.BetweenNodes() }},
	{"after_test", func(m *model.Message) any { return m.AfterTest }},
	{"type", func(m *model.Message) any { return m.Type() }},
	{"bytes", func(m *model.Message) any { return int64(cmp.Or(m.Bytes, tracemark.Size(m.Body))) }},
	{"body", func(m *model.Message) any { return trace.WithoutMark(m.Body) }},
	{"shortened", func(m *model.Message) any { return m.Bytes > 0 }},
}

var recordColumns = []column[*trace.Record]{
	{"t", func(e *trace.Record) any { return seconds(e.At) }},
	{"node", func(e *trace.Record) any { return name(e.Node) }},
	{"actor", func(e *trace.Record) any { return name(e.Actor) }},
	{"event", func(e *trace.Record) any { return name(e.Kind) }},
	{"type", func(e *trace.Record) any { return name(e.Type) }},
	{"id", func(e *trace.Record) any { return jsontext.Unescape(e.ID) }},
	{"cause", func(e *trace.Record) any { return jsontext.Unescape(e.Cause) }},
	{"sender", func(e *trace.Record) any { return name(cmp.Or(e.From, e.Src)) }},
	{"dest", func(e *trace.Record) any { return name(e.Dest) }},
	{"message", func(e *trace.Record) any { return e.Name() }},
	{"waited_ms", func(e *trace.Record) any { return when(isTimed(e), milliseconds(e.Waited)) }},
	{"took_ms", func(e *trace.Record) any { return when(isTimed(e), milliseconds(e.Took)) }},
	{"paused_ms", func(e *trace.Record) any { return when(isTimed(e), milliseconds(e.PausedWaiting+e.Paused)) }},
	{"depth", func(e *trace.Record) any { return when(e.Depth > 0, int64(e.Depth)) }},
	{"about", func(e *trace.Record) any { return name(e.About) }},
	{"peer", func(e *trace.Record) any { return name(e.Peer) }},
	{"value", func(e *trace.Record) any { return jsontext.Unescape(e.Value) }},
	{"number", func(e *trace.Record) any {
		n, err := strconv.ParseFloat(cmp.Or(factField(e, "new"), string(e.Value)), 64)
		return when(err == nil && !math.IsInf(n, 0) && !math.IsNaN(n), n)
	}},
	{"key", func(e *trace.Record) any { return factField(e, "key") }},
	{"offset", func(e *trace.Record) any { return factField(e, "offset") }},
	{"first", func(e *trace.Record) any { return when(e.First != 0, e.First) }},
	{"last", func(e *trace.Record) any { return when(e.Last != 0, e.Last) }},
	{"old", func(e *trace.Record) any { return factField(e, "old") }},
	{"new", func(e *trace.Record) any { return factField(e, "new") }},
	{"level", func(e *trace.Record) any { return strings.ToLower(name(e.Level)) }},
	{"text", func(e *trace.Record) any { return e.Words() }},
	{"body", func(e *trace.Record) any {
		if e.Level != "" {
			return when(json.Valid(e.Raw), e.Raw) // One invalid line would make every query of a field fail.
		}
		return trace.WithoutMark(e.Body)
	}},
	{"shortened", func(e *trace.Record) any { return isShortened(e) }},
	{"reply_to", func(e *trace.Record) any { return repliedRequest(e) }},
}

// isTimed reports whether a record has the times of a message that an actor handled, or that entered or left the node.
func isTimed(e *trace.Record) bool {
	if e.Level != "" {
		return false
	}
	isTransfer := e.Kind == trace.Receive || e.Kind == trace.Send
	return e.Handled() || (e.Crossing() && isTransfer)
}

// isShortened reports whether a node has cut the body of a record. Earlier releases turned such a body into a string.
func isShortened(e *trace.Record) bool {
	if e.Level != "" || e.Raw == nil {
		return false
	}
	return bytes.Contains(e.Body, []byte("…")) || bytes.HasPrefix(e.Body, []byte(`"`))
}

var logColumns = []column[model.LogLine]{
	{"t", func(l model.LogLine) any { return seconds(l.At) }},
	{"node", func(l model.LogLine) any { return l.Node }},
	{"line", func(l model.LogLine) any { return int64(l.Number) }},
	{"level", func(l model.LogLine) any { return strings.ToLower(name(l.Level)) }},
	{"text", func(l model.LogLine) any { return bytes.ToValidUTF8(l.Text, []byte("\uFFFD")) }},
}

// faultRow is the source of a row of faults.
type faultRow struct {
	*faults.Fault
	id   int
	node string
}

var faultColumns = []column[faultRow]{
	{"id", func(f faultRow) any { return int64(f.id) }},
	{"kind", func(f faultRow) any { return f.Kind }},
	{"node", func(f faultRow) any { return f.node }},
	{"began", func(f faultRow) any { return seconds(f.From) }},
	{"ended", func(f faultRow) any { return seconds(f.Ended()) }},
	{"ready", func(f faultRow) any { return seconds(f.Until) }},
	{"nodes", func(f faultRow) any { return strings.Join(f.Nodes, ",") }},
	{"text", func(f faultRow) any { return f.Text }},
}

func eachFault(m *model.Run, each func(faultRow) error) error {
	for i := range m.Faults() {
		nodes := m.Faults()[i].Nodes
		if len(nodes) == 0 && !m.Faults()[i].Idle {
			nodes = []string{""}
		}
		for _, node := range nodes {
			if err := each(faultRow{&m.Faults()[i], i + 1, node}); err != nil {
				return err
			}
		}
	}
	return nil
}

// when returns a value if a condition holds, and otherwise null.
func when[T any](condition bool, value T) any {
	if !condition {
		return nil
	}
	return value
}

func seconds(d time.Duration) any { return when(d != model.Forever, float64(d)/1e9) }

func milliseconds(d time.Duration) float64 { return float64(d) / 1e6 }

// name resolves the JSON escapes in a name of a record.
func name(text string) string {
	if !strings.Contains(text, `\`) {
		return text
	}
	return jsontext.Unescape([]byte(text))
}

// field returns the first of some fields that a body has: the text of a string, or the JSON of any other value.
func field(body []byte, names ...string) string {
	for _, name := range names {
		value := jsontext.NonNull(body, name)
		if text, isText := jsontext.Text(value); isText {
			return text
		}
		if value != nil {
			return string(value)
		}
	}
	return ""
}

func factField(e *trace.Record, name string) string {
	if e.About == "" {
		return ""
	}
	return field(e.Raw, name)
}
