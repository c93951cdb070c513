package history

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"
)

func TestOperationIsOneLineOfJSON(t *testing.T) {
	cases := []struct {
		op   Op
		line string
	}{
		{
			Op{Index: 3, Time: 1500 * time.Nanosecond, Type: Invoke, Process: 2, F: "read"},
			`{"index":3,"time":1500,"type":"invoke","process":2,"f":"read","value":null}`,
		},
		{
			Op{Index: 4, Time: time.Second, Type: OK, Process: 2, F: "read", Value: json.RawMessage(`[1,"1"]`), Final: true},
			`{"index":4,"time":1000000000,"type":"ok","process":2,"f":"read","value":[1,"1"],"final?":true}`,
		},
		{
			Op{Index: 5, Type: Info, Process: Nemesis, F: "start-partition", Value: json.RawMessage(`"majority"`)},
			`{"index":5,"time":0,"type":"info","process":"nemesis","f":"start-partition","value":"majority"}`,
		},
		{
			Op{Index: 6, Type: Fail, Process: 0, F: "a\"b", Error: json.RawMessage(`["crash","why"]`)},
			`{"index":6,"time":0,"type":"fail","process":0,"f":"a\"b","value":null,"error":["crash","why"]}`,
		},
	}
	for _, c := range cases {
		line, err := json.Marshal(c.op)
		if err != nil || string(line) != c.line {
			t.Errorf("Marshal(%+v) = %s, %v; want %s", c.op, line, err, c.line)
		}
		var back Op
		if err := json.Unmarshal([]byte(c.line), &back); err != nil || !reflect.DeepEqual(back, c.op) {
			t.Errorf("Unmarshal(%s) = %+v, %v; want %+v", c.line, back, err, c.op)
		}
	}
}

func TestWhatIsWrittenIsReadBack(t *testing.T) {
	var want History
	for i := range 100 {
		want = append(want, Op{Index: i, Time: time.Duration(i), Type: Type(i%4) + Invoke, Process: i%3 - 1, F: "read",
			Value: json.RawMessage(`[` + strings.Repeat(`123456,`, i*100) + `0]`), Final: i%2 == 0})
	}
	got, err := Read(strings.NewReader(written(want)), "history.jsonl")
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Fatalf("read back %d operations, %v; want %d alike", len(got), err, len(want))
	}
}

// written encodes a history in the format of history.jsonl.
func written(h History) string {
	var text []byte
	for _, op := range h {
		text = append(op.AppendJSON(text), '\n')
	}
	return string(text)
}

const line0 = `{"index":0,"time":5,"type":"invoke","process":0,"f":"read","value":null}`

func TestHistoryWithoutTimesKeepsItsOrder(t *testing.T) {
	path := filepath.Join(t.TempDir(), "vector.edn")
	text := "[{:index 0, :process 0, :type :invoke, :f :read, :value [0 nil]}\n {:index 1, :process 0, :type :ok, :f :read, :value [0 nil]}]\n"
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	h, assumed, err := ReadFileAssuming(path)
	if err != nil || len(h) != 2 || h[0].Time >= h[1].Time || h[1].Index != 1 {
		t.Errorf("read %+v, %v", h, err)
	}
	if len(assumed) != 1 || !strings.Contains(assumed[0], "no times") {
		t.Errorf("assumed: %q", assumed)
	}
}

func TestWrongInputIsNamed(t *testing.T) {
	cases := []struct{ name, text, want string }{
		{"cut last line", line0 + "\n" + line0[:40], `h.jsonl, line 2: the line is truncated after ,"time":5,"type":"invoke","pro : expected a complete JSON object`},
		{"not JSON", line0 + "\n{\"index\":oops}\n" + line0, `line 2: the line is not JSON (invalid character 'o'`},
		{"no type", `{"index":0,"time":5,"process":0,"f":"read"}`, `line 1: the operation has no type: expected invoke, ok, fail or info; is this a history?`},
		{"wrong type", strings.Replace(line0, "invoke", "begin", 1), `line 1: type is "begin": expected invoke, ok, fail or info`},
		{"no f", strings.Replace(line0, `"f"`, `"g"`, 1), `line 1: the operation has no f`},
		{"f of another kind", strings.Replace(line0, `"read"`, `7`, 1), `line 1: json: cannot unmarshal number`},
		{"time once", line0 + "\n" + strings.Replace(line0, `"time"`, `"when"`, 1), `line 2: some operations have a time and others do not`},
		{"vector of EDN", "[{:index 0, :time 5, :type :invoke, :process 0, :f :read, :value nil}\n {:index 1, :time 6, :type :begun, :process 0,\n :f :read}\n {:index 2}]", `line 2: type is "begun"`},
		{"time with a point", strings.Replace(line0, `:5,`, `:5.5,`, 1), `line 1: time is 5.5: expected an integer`},
		{"process once", line0 + "\n" + strings.Replace(strings.Replace(line0, `"process"`, `"who"`, 1), `"index":0`, `"index":1`, 1), `line 2: some operations have a process and others do not`},
		{"no process and several open", "[{:type :invoke, :f :add, :value 1} {:type :invoke, :f :add, :value 1} {:type :ok, :f :add, :value 1}]", `h.jsonl: operation 2 completes add, but it matches 2 pending operations: add a process to each operation`},
		{"no process and none open", "{:type :invoke, :f :add, :value 1}\n{:type :ok, :f :read, :value 1}", `operation 1 completes read, but no such operation is pending`},
		{"f of no transaction", `{"type":"ok","process":0,"value":[["r",1,2],["x",1,2]]}`, `line 1: the operation has no f`},
		{"EDN form of several lines", "{:index 0, :time 5, :type :invoke, :process 0, :f :read, :value nil}\n{:index 1, :type :ok,\n :process 0,\n :f 1.x}", `h.jsonl, line 2: the operation that starts here has an error on line 4: 1.x is not a valid number`},
		{"EDN form never closed", "[{:index 0\n :f :read\n", `h.jsonl, line 1: the operation that starts here has an error on line 3: unexpected end of input: expected '}'`},
		{"array of JSON", "[{\"type\":\"invoke\",\"f\":\"read\"},\n {\"type\":\"ok\",\n  \"f\":oops}]", `h.jsonl, line 2: the operation that starts here is not valid JSON`},
		{"array of JSON never closed", "[{\"type\":\"invoke\",\"f\":\"read\"},\n", `h.jsonl, line 2: unexpected end of input: expected ']'`},
		{"array of another kind", "[{\"type\":\"invoke\",\"f\":\"read\"},\n 7]", `h.jsonl, line 2: 7 is not an operation`},
		{"printed lines", "0\t:invoke\t:read\tnil\n0\t:ok\t:read\n\n1 reads", `h.jsonl, line 4: "1 reads" is not an operation: expected process, :type, :f and value`},
		{"printed value", "0\t:invoke\t:read\t[1", `h.jsonl, line 1: the value [1: unexpected end of input`},
		{"Jepsen's binary form", "JEPSEN\x00\x01", `h.jsonl: this file is in Jepsen's binary format: expected the history.edn or history.txt`},
		{"wrong process", strings.Replace(line0, `"process":0`, `"process":"n1"`, 1), `line 1: process is "n1": expected a non-negative client number, or nemesis`},
		{"index twice", line0 + "\n" + line0, `h.jsonl: two operations have the index 0: indices must be unique`},
		{"index once", line0 + "\n" + strings.Replace(line0, `"index":0,`, ``, 1), `line 2: some operations have an index and others do not`},
		{"another file", "hello\nworld", `h.jsonl: the file starts with "hello": expected operations`},
		{"EDN cut", "{:index 0, :time 5, :type :invoke, :process 0, :f :read, :value nil}\n{:index 1, :ti", `line 2: unexpected end of input: expected a value for the key ti`},
		{"EDN string cut", `{:index 0, :f "rea`, `line 1: unterminated string`},
		{"EDN not a map", "#{1}\n7", `line 1: [1] is not an operation: expected a map`},
		{"EDN number", "\n{:index 0x, :time 0}", `line 2: 0x is not a valid number`},
		{"EDN closing", "{:index 0]", `line 1: unmatched ']'`},
		{"EDN results", "{:workload {:valid? true}}", `line 1: the operation has no type`},
		{"gzip cut", "\x1f\x8b\x08", `unzip: unexpected EOF`},
	}
	for _, c := range cases {
		_, err := Read(strings.NewReader(c.text), "h.jsonl")
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: error %v; want one that says %q", c.name, err, c.want)
		}
	}
	if _, err := ReadFile("testdata/none.jsonl"); err == nil || !strings.HasPrefix(err.Error(), "read history: open testdata/none.jsonl") {
		t.Errorf("ReadFile: %v", err)
	}
}

func TestOperationsBeforeACutAreKept(t *testing.T) {
	h, err := Read(strings.NewReader(line0+"\n{"), "h")
	if err == nil || len(h) != 1 {
		t.Errorf("%d operations, %v; want the one before the cut and an error", len(h), err)
	}
	var cut *TruncatedError
	if !errors.As(err, &cut) || !cut.Last {
		t.Errorf("%v: want the last line as truncated", err)
	}
	if _, err := Read(strings.NewReader(line0+"\n{\n"+line0), "h"); !errors.As(err, &cut) || cut.Last {
		t.Errorf("%v: want a truncated line that is not the last", err)
	}
}

func TestFormatIsKnownByContent(t *testing.T) {
	edn := `{:index 0, :time 5, :type :invoke, :process 0, :f :read, :value nil}`
	for name, text := range map[string]string{
		"JSON lines": line0, "JSON with space": " \n{ " + line0[1:], "EDN": edn, "EDN with space": "\n{ " + edn[1:],
		"EDN record": "#jepsen.history.Op" + edn, "EDN vector": "[" + edn + "]", "EDN after a comment": "; a run\n" + edn,
	} {
		h, err := Read(strings.NewReader(text), "history")
		if err != nil || len(h) != 1 || string(h[0].AppendJSON(nil)) != line0 {
			t.Errorf("%s: got %+v, %v, want the one operation %s", name, h, err, line0)
		}
	}
	if h, err := Read(strings.NewReader(""), "history"); err != nil || len(h) != 0 {
		t.Errorf("nothing: %v, %v; want a history without operations", h, err)
	}
}

// lines encodes the operations of a history as lines of history.jsonl.
func lines(h History) string {
	var all []byte
	for _, op := range h {
		all = append(op.AppendJSON(all), '\n')
	}
	return string(all)
}

func TestOneHistoryInManyForms(t *testing.T) {
	const ms = "000000"
	whole := `{"index":0,"time":0,"type":"invoke","process":3,"f":"write","value":[1,2]}
{"index":1,"time":1` + ms + `,"type":"info","process":"nemesis","f":"start","value":null}
{"index":2,"time":2` + ms + `,"type":"info","process":3,"f":"write","value":[1,2],"error":"timed-out"}
`
	bare := strings.NewReplacer("\"process\":3", "\"process\":0").Replace(whole)
	for name, c := range map[string]struct{ text, want string }{
		"history.txt":    {"3\t:invoke\t:write\t[1 2]\n:nemesis\t:info\t:start\tnil\n3\t:info\t:write\t[1 2]\t:timed-out\n", whole},
		"log":            {"INFO  jepsen.core - Go\nINFO  jepsen.util - 3\t:invoke\t:write\t[1 2]\nINFO  jepsen.util - :nemesis :info\t:start\tnil\nWARN  x\nINFO  jepsen.util - 3\t:info\t:write\t:timed-out", whole},
		"log with times": {"2026-11-30 10:00:00,123{GMT}\tINFO\t[worker 3] jepsen.util: 3\t:invoke\t:write\t[1 2]\n2026-11-30 10:00:00,124{GMT}\tINFO\t[nemesis] jepsen.util: :nemesis\t:info\t:start\tnil\n2026-11-30 10:00:00,125{GMT}\tINFO\t[worker 3] jepsen.util: 3\t:info\t:write\t:timed-out", whole},
		"console":        {"INFO\t[jepsen worker 3] jepsen.print: 3\t:invoke\t:write\t[1 2]\nINFO\t[jepsen nemesis] jepsen.print: :nemesis\t:info\t:start\tnil\nINFO\t[jepsen worker 3] jepsen.print: 3\t:info\t:write\t[1 2]\t:timed-out\n", whole},
		"console, times": {"INFO [2026-11-30 10:00:00,123] jepsen worker 3 - jepsen.util 3\t:invoke\t:write\t[1 2]\nINFO [2026-11-30 10:00:00,124] jepsen nemesis - jepsen.util :nemesis\t:info\t:start\tnil\nINFO [2026-11-30 10:00:00,125] jepsen worker 3 - jepsen.util 3\t:info\t:write\t[1 2]\t:timed-out", whole},
		"cat -n":         {"     1\t3 :invoke :write [1 2]\n     2\t:nemesis :info :start nil\n     3\t3 :info :write [1 2] :timed-out\n", whole},
		"grep -n, EDN":   {"1:{:process 3, :type :invoke, :f :write, :value [1 2]}\n2:{:process :nemesis, :type :info, :f :start}\n3:{:process 3, :type :info, :f :write, :value [1 2], :error :timed-out}\n", whole},
		"unsorted":       {`{"index":2,"type":"info","process":3,"f":"write","value":[1,2],"error":"timed-out"}` + "\n" + `{"index":0,"type":"invoke","process":3,"f":"write","value":[1,2]}` + "\n" + `{"index":1,"type":"info","process":"nemesis","f":"start"}`, whole},
		"doubles":        {`{"type":"invoke","process":3.0,"f":"write","value":[1,2],"time":0.0}` + "\n" + `{"type":"info","process":"nemesis","f":"start","time":1E6}` + "\n" + `{"type":"info","process":3.0,"f":"write","value":[1,2],"error":"timed-out","time":2.0E6}`, whole},
		"array":          {`[{"type":"invoke","process":3,"f":"write","value":[1,2]}, {"type":"info","process":"nemesis","f":"start"},{"type":"info","process":3,"f":"write","value":[1,2],"error":"timed-out"}]`, whole},
		"indented":       {"{\n  \"type\": \"invoke\",\n  \"process\": 3, \"f\": \"write\", \"value\": [1,2]\n}\n{\"type\":\"info\",\"process\":\"nemesis\",\"f\":\"start\"}\n{\"type\":\"info\",\"process\":3,\"f\":\"write\",\"value\":[1,2],\"error\":\"timed-out\"}", whole},
		"no processes":   {"[{:type :invoke, :f :write, :value [1 2]}\n{:type :info, :process :nemesis, :f :start}\n{:type :info, :f :write, :value [1 2], :error :timed-out}]", bare},
	} {
		h, err := Read(strings.NewReader(c.text), "history")
		if err != nil || lines(h) != c.want {
			t.Errorf("%s: got the error %v and:\n%s\nwant:\n%s", name, err, lines(h), c.want)
		}
	}
}

func TestErrorOfSeveralLinesIsOneError(t *testing.T) {
	h, err := Read(strings.NewReader("0\t:invoke\t:add\t1\n0\t:info\t:add\t1\tConnection lost\n  at n1\n\n  at n2\n1\t:invoke\t:read\tnil\n"), "history.txt")
	if err != nil || len(h) != 3 || string(h[1].Error) != `"Connection lost\n  at n1\n\n  at n2"` || h[2].Error != nil {
		t.Errorf("want 3 operations, with all lines of the error in the second, got the error %v and:\n%s",
			err, lines(h))
	}
}

func TestIndentedLinesOfOperationsAreRead(t *testing.T) {
	h, err := Read(strings.NewReader("    0\t:invoke\t:add\t1\n\t0\t:ok\t:add\t1\n"), "history.txt")
	if err != nil || len(h) != 2 {
		t.Errorf("want 2 operations, got the error %v and:\n%s", err, lines(h))
	}
}

func TestCommentEndsWithItsLine(t *testing.T) {
	const op = "{:type :invoke, :process 0, :f :read}"
	for name, text := range map[string]string{"CR": "; a\r" + op + "\r", "CR and LF": "; a\r" + op + "\n", "CRLF": "; a\r\n" + op} {
		if h, err := Read(strings.NewReader(text), "h"); err != nil || len(h) != 1 {
			t.Errorf("%s: %d operations, %v", name, len(h), err)
		}
	}
}

func TestCompletionFindsTheOpenOperationThatItFits(t *testing.T) {
	h, err := Read(strings.NewReader(`[{:type :invoke, :value [[:r 1 nil] [:w 2 1]]} {:type :invoke, :value [[:r 1 nil] [:w 2 2]]}
 {:type :ok, :value [[:r 1 7] [:w 2 2]]} {:type :ok, :value [[:r 1 7] [:w 2 1]]}]`), "h")
	if err != nil || h[2].Process != h[1].Process || h[3].Process != h[0].Process || h[0].Process == h[1].Process || h[0].F != "txn" {
		t.Errorf("want each completion to get the process of the invocation that it fits, got the error %v and:\n%s",
			err, lines(h))
	}
}

func TestCompletionsAloneBeginAsEarlyAsTheyCan(t *testing.T) {
	h, err := Read(strings.NewReader(`[{:process 0, :type :ok, :f :add, :value 1} {:process 1, :type :ok, :f :add, :value 2} {:process 0, :type :ok, :f :add, :value 3}]`), "h")
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, op := range h {
		got = append(got, op.Type.String()+" "+string(op.Value))
	}
	if want := "invoke 1, invoke 2, ok 1, invoke 3, ok 2, ok 3"; strings.Join(got, ", ") != want {
		t.Errorf("%v, want %s", got, want)
	}
	if _, err := h.Pair(); err != nil {
		t.Error(err)
	}
}

func TestIndicesAreGivenWhereAHistoryHasNone(t *testing.T) {
	text := strings.Replace(line0, `"index":0,`, ``, 1)
	h, err := Read(strings.NewReader(text+"\n"+text), "h")
	if err != nil || h[0].Index != 0 || h[1].Index != 1 {
		t.Errorf("got %+v, %v, want the indexes 0 and 1", h, err)
	}
}

func TestPairingJoinsEachProcessWithItself(t *testing.T) {
	h := History{
		{Index: 0, Type: Invoke, Process: 0, F: "read"},
		{Index: 1, Type: Info, Process: Nemesis, F: "start-partition"},
		{Index: 2, Type: Invoke, Process: 1, F: "read"},
		{Index: 3, Type: OK, Process: 0, F: "read"},
		{Index: 4, Type: Invoke, Process: 0, F: "read"},
		{Index: 5, Type: Info, Process: 1, F: "read"},
	}
	p, err := h.Pair()
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range []int{3, -1, 5, 0, -1, 2} {
		got, ok := p.Of(i)
		if got != want || ok != (want >= 0) {
			t.Errorf("partner of %d is %d, %v; want %d", i, got, ok, want)
		}
	}
}

func TestImpossiblePairsAreRefused(t *testing.T) {
	twice := History{{Index: 0, Type: Invoke, F: "add"}, {Index: 1, Type: Invoke, F: "read"}}
	if _, err := twice.Pair(); err == nil || !strings.Contains(err.Error(), "operation 1: process 0 invokes read while its add (operation 0) is still pending") {
		t.Errorf("two invocations: %v", err)
	}
	orphan := History{{Index: 7, Type: OK, Process: 3, F: "read"}}
	if _, err := orphan.Pair(); err == nil || !strings.Contains(err.Error(), "operation 7: process 3 completes read without having invoked it") {
		t.Errorf("a completion alone: %v", err)
	}
}

func TestTimesOfDayCountFromTheFirstOperation(t *testing.T) {
	const day = `{"index":0,"time":1766500000000000000,"type":"invoke","process":0,"f":"read"}
{"index":1,"time":1766500000000002000,"type":"ok","process":0,"f":"read"}
`
	for _, text := range []string{day, "[" + strings.ReplaceAll(strings.TrimSpace(day), "\n", ",") + "]"} {
		h, assumed, err := read(strings.NewReader(text), "h", false)
		if err != nil || len(h) != 2 || h[0].Time != 0 || h[1].Time != 2*time.Microsecond || len(assumed) != 1 {
			t.Errorf("got %v, %q, %v, want the times 0 and 2µs, and one assumption", h, assumed, err)
		}
	}
}

func TestPastedHistoriesAreTheSame(t *testing.T) {
	const plain = `{"index":0,"time":5,"type":"invoke","process":0,"f":"read","value":null}
{"index":1,"time":7,"type":"ok","process":0,"f":"read","value":[1]}
`
	want, err := Read(strings.NewReader(plain), "h")
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{
		"fence":              "```json\n" + plain + "```\n",
		"comment":            "# exported\n// by me\n" + plain,
		"commas":             strings.ReplaceAll(plain, "}\n", "},\n"),
		"keywords":           strings.NewReplacer(`"invoke"`, `":invoke"`, `"ok"`, `"OK"`).Replace(plain),
		"numbers quoted":     strings.NewReplacer(`:0,`, `:"0",`, `:1,`, `:"1",`, `:5`, `:"5"`).Replace(plain),
		"fence, history.txt": "```\n0\t:invoke\t:read\tnil\n0\t:ok\t:read\t[1]\n```",
		"web page":           "0 :invoke\u00a0:read nil\n0\u00a0:ok :read [1]\n",
	} {
		h, err := Read(strings.NewReader(text), "h")
		for i := range h {
			if strings.Contains(text, "\t") || strings.Contains(text, "\u00a0") {
				h[i].Time = want[i].Time // this format has no timestamps
			}
		}
		if err != nil || !reflect.DeepEqual(h, want) {
			t.Errorf("%s: got %v, %v, want %v", name, h, err, want)
		}
	}
	if _, err := Read(strings.NewReader("n/a\t:invoke\t:read\tnil\n0\t:ok\t:read\t[1]\n"), "h"); err == nil || !strings.Contains(err.Error(), `line 1: "n/a\t:invoke`) {
		t.Errorf("a process that is none: %v", err)
	}
}

func TestFieldsAndKeysStandOnceInAMap(t *testing.T) {
	for _, text := range []string{
		`{:process 0, :type :ok, :f :read, :value 1, :value 2}`,
		`{:process 0, :type :ok, :f :poll, :value [[:poll {"7" [[0 1]], "7" [[1 2]]}]]}`,
		`#:op{:a 1, :op/a 2}`,
		`{1 2, 1N 3}`,
	} {
		if _, _, err := ednToJSON([]byte(text)); err == nil || !strings.Contains(err.Error(), "appears twice in one map") {
			t.Errorf("%s: got the error %v, want one that says that a key appears twice", text, err)
		}
	}
	if got, _, err := ednToJSON([]byte(`{:a 1, "a" 2, 1 3, "1" 4}`)); err != nil || string(got) != `{"a":1,"\"a\"":2,"1":3,"\"1\"":4}` {
		t.Errorf("got %s, %v, want 4 distinct keys, with the strings quoted", got, err)
	}
	_, err := Read(strings.NewReader(`{"index":0,"time":0,"type":"ok","process":0,"f":"read","value":1,"value":2}`), "h")
	if err == nil || !strings.Contains(err.Error(), "line 1: the operation has a duplicate field value") {
		t.Errorf("got the error %v, want one about the duplicate field value in line 1", err)
	}
}

func TestFinalReadsAreFoundWhereTheFormatDoesNotMarkThem(t *testing.T) {
	const clock = "INFO [2026-03-01 10:00:00,100] jepsen worker 0 - jepsen.util "
	cases := map[string]struct {
		text string
		want []int // positions of the entries that must be marked as final
	}{
		"every client reads last": {"0 :invoke :add 1\n0 :ok :add 1\n1 :invoke :read nil\n1 :ok :read 0\n1 :invoke :read nil\n0 :invoke :read nil\n0 :ok :read 1\n1 :ok :read 1\n", []int{4, 5, 6, 7}},
		"a crashed client reads under its next number": {"0 :invoke :add 1\n1 :invoke :read nil\n1 :info :read :timeout\n0 :ok :add 1\n0 :invoke :read nil\n0 :ok :read 0\n" +
			"3 :invoke :read nil\n0 :invoke :read nil\n0 :ok :read 1\n3 :ok :read 1\n", []int{6, 7, 8, 9}},
		"typed by hand":      {"0 :invoke :add 1\n0 :ok :add 1\n1 :invoke :read nil\n1 :ok :read 1\n", []int{2, 3}},
		"another workload":   {"0 :invoke :write 1\n0 :ok :write 1\n1 :invoke :read nil\n1 :ok :read 1\n", nil},
		"a log of recovery":  {clock + "0 :invoke :read nil\n" + clock + "0 :ok :read 0\nWaiting for recovery...\n" + clock + "0 :invoke :read nil\n" + clock + "0 :ok :read 0\n", []int{2, 3}},
		"a log that was cut": {clock + "0 :invoke :add 1\n" + clock + "0 :ok :add 1\n" + clock + "1 :invoke :read nil\n" + clock + "1 :ok :read 0\n", nil},
	}
	for name, c := range cases {
		h, err := Read(strings.NewReader(c.text), "h")
		if err != nil {
			t.Errorf("%s: %v", name, err)
		}
		var got []int
		for i, op := range h {
			if op.Final {
				got = append(got, i)
			}
		}
		if !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: %v are final, want %v", name, got, c.want)
		}
	}
}

func TestKeywordsMayBePrintedAsStrings(t *testing.T) {
	path := filepath.Join(t.TempDir(), "h.jsonl")
	if err := os.WriteFile(path, []byte(`{"type":":invoke","f":":add","process":":nemesis","value":1}`), 0o644); err != nil {
		t.Fatal(err)
	}
	if h, err := ReadFile(path); err != nil || len(h) != 1 || h[0].F != "add" || h[0].Process != Nemesis {
		t.Errorf("got %+v, %v, want one add by the nemesis", h, err)
	}
}
