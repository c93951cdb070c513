package crash

import (
	"os/exec"
	"slices"
	"strings"
	"testing"

	"eddy/internal/logformat/logline"
)

const calls = 30 // more than a report shows

// What runtimes print when an error ends a program. The lines of the calls are those that repeat.
var reports = map[string]struct{ text, reason string }{
	"Go": {"starting\npanic: settings.yml is missing\ngoroutine 7 [running]:\nmain.load(...)\n\t/home/me/node/main.go:21 +0x1f\n" +
		strings.Repeat("main.again(0x1)\n\t/home/me/node/main.go:30 +0x4b\n", calls) + "created by main.main in goroutine 1\n\t/home/me/node/main.go:9 +0x33\nexit status 2",
		"panic: settings.yml is missing, at main.go:21"},
	"Go's runtime": {"fatal error: concurrent map writes\ngoroutine 9 [running]:\ninternal/runtime/maps.fatal({0x1?, 0x2?})\n\t/usr/local/go/src/runtime/panic.go:1058 +0x18\nmain.add()\n\t/src/store.go:44 +0x2\n",
		"fatal error: concurrent map writes, at store.go:44"},
	"Go, with -trimpath": {"panic: sync: negative WaitGroup counter\ngoroutine 9 [running]:\nsync.(*WaitGroup).Add(0x1)\n\tsync/waitgroup.go:118 +0x1\n" +
		"github.com/jepsen-io/maelstrom/demo/go.(*Node).Run()\n\tgithub.com/jepsen-io/maelstrom/demo/go@v0.0.0/node.go:129 +0x2\nmain.add()\n\tnodes/store.go:44 +0x2\n",
		"panic: sync: negative WaitGroup counter, at store.go:44"},
	"Go, deep in a library": {"panic: bad\ngoroutine 9 [running]:\n" + strings.Repeat("encoding/json.encode()\n\tencoding/json/encode.go:7 +0x1\n", calls) +
		"main.reply()\n\texample/main.go:16 +0x2\n", "panic: bad, at main.go:16"},
	"Go, through package log": {"panic: no leader\ngoroutine 9 [running]:\nlog.Panic({0x1?, 0x2?})\n\tlog/log.go:451 +0x5a\nmain.main.func1()\n\texample/main.go:16 +0x2\n",
		"panic: no leader, at main.go:16"},
	"Go, installed anywhere": {"panic: bad [recovered]\ngoroutine 9 [running]:\npanic({0x1, 0x2})\n\t/opt/sdk/src/runtime/panic.go:783 +0x1\n" +
		"text/template.Must(...)\n\t/opt/sdk/src/text/template/helper.go:26\nmain.load()\n\t/home/me/go/src/net/main.go:7 +0x2\n",
		"panic: bad [recovered], at main.go:7"},
	"Go, in a module that is named like a library": {"panic: full\ngoroutine 9 [running]:\ngo.example.org/log.Append()\n\tgo.example.org/log/append.go:5 +0x1\n",
		"panic: full, at append.go:5"},
	"Go, with labels and generic methods": {"panic: bad\n" +
		`goroutine 9 [running] {actor: "links/n1:2", peer: "db.example:80", text: "Error a:1:in 'b': c"}:` + "\n" +
		"math/rand/v2.(*Rand).N[...](...)\n\tmath/rand/v2/rand.go:9\n" +
		"main.(*box[...]).Put[...].func1()\n\texample/box.go:7 +0x2\n", "panic: bad, at box.go:7"},
	"Go, in an inlined iterator": {"fatal error: concurrent map iteration and map write\ngoroutine 9 [running]:\n" +
		"internal/runtime/maps.fatal({0x1?, 0x2?})\n\t/opt/go/src/runtime/panic.go:1058 +0x18\n" +
		"main.main.func2.Keys[...].1(...)\n\t/opt/go/src/maps/iter.go:27\n" +
		"slices.AppendSeq[...](...)\n\t/opt/go/src/slices/iter.go:50\nslices.Collect[...](...)\n\t/opt/go/src/slices/iter.go:59\n" +
		"main.main.func2({0x1})\n\t/home/me/node/main.go:21 +0x1\n",
		"fatal error: concurrent map iteration and map write, at main.go:21"},
	"Go, in inlined closures with -trimpath": {"panic: bad\ngoroutine 9 [running]:\n" +
		"example.org/node.(*store).read.Collect[...].AppendSeq[...]-range1(...)\n\tslices/iter.go:51\n" +
		"example.org/node.(*store).read.OnceFunc.func2()\n\tsync/oncefunc.go:33 +0x1\n" +
		"example.org/node.(*store).read.All.func3()\n\texample.org/node/store.go:8 +0x1\n", "panic: bad, at store.go:8"},
	"Go, in a closure in a directory that is named like a library": {"panic: bad\ngoroutine 9 [running]:\n" +
		"main.(*Server).Run.func1()\n\t/home/me/src/database/server.go:7 +0x2\n", "panic: bad, at server.go:7"},
	"Python, in its library": {"Traceback (most recent call last):\n  File \"/srv/node.py\", line 12, in <module>\n    json.loads(line)\n" +
		"  File \"/usr/lib/python3.11/json/decoder.py\", line 355, in raw_decode\n    raise JSONDecodeError()\nJSONDecodeError: Expecting value\n",
		"JSONDecodeError: Expecting value, at node.py:12"},
	"a signal": {"SIGSEGV: segmentation violation\nPC=0x4211e9 m=0 sigcode=1 addr=0x24\ngoroutine 9 [running]:\nmain.add()\n\t/src/store.go:44 +0x2\nr15    0x0\ngs     0x0\n",
		"SIGSEGV: segmentation violation, at store.go:44"},
	"JavaScript": {"/srv/later.js:8\n    throw new Error('settings.yml is missing')\n    ^\nError: settings.yml is missing\n    at load (/srv/later.js:8:11)\n" +
		strings.Repeat("    at again (/srv/later.js:11:3)\n", calls) + "Node.js v20.20.2\n", "Error: settings.yml is missing, at later.js:8"},
	"JavaScript, a missing module": {"node:internal/modules/cjs/loader:1210\n  throw err;\n  ^\nError: Cannot find module './kv'\nRequire stack:\n- /srv/node.js\n    at Module._resolveFilename (node:internal/modules/cjs/loader:1207:15)\n    at Object.<anonymous> (/srv/node.js:2:12)\nNode.js v20.20.2\n",
		"Error: Cannot find module './kv', at node.js:2"},
	"Ruby": {"later.rb:3:in `load': settings.yml is missing (RuntimeError)\n\tfrom later.rb:6:in `again'\n" + strings.Repeat("\tfrom later.rb:7:in `again'\n", calls),
		"later.rb:3:in `load': settings.yml is missing (RuntimeError)"},
	"Java": {"Exception in thread \"main\" java.lang.IllegalStateException: no settings\n\tat Node.load(Node.java:5)\n" + strings.Repeat("\tat Node.again(Node.java:9)\n", calls) +
		"Caused by: java.io.FileNotFoundException: settings.yml\n\tat java.base/java.io.FileInputStream.open0(Native Method)\n\t... 3 more\n",
		`Exception in thread "main" java.lang.IllegalStateException: no settings, caused by java.io.FileNotFoundException: settings.yml, at Node.java:5`},
	"Python": {"Traceback (most recent call last):\n  File \"/srv/node.py\", line 12, in <module>\n    run()\n" + strings.Repeat("  File \"/srv/node.py\", line 9, in again\n    again()\n    ~~~~~^^\n", calls) +
		"ValueError: settings.yml is missing\n", "ValueError: settings.yml is missing, at node.py:9"},
	"Rust": {"thread 'main' panicked at src/main.rs:14:9:\nsettings.yml is missing\nstack backtrace:\n" + strings.Repeat("   3: node::again\n             at ./src/main.rs:20:5\n", calls) +
		"note: Some details are omitted, run with `RUST_BACKTRACE=full` for a verbose backtrace.\n", "thread 'main' panicked at src/main.rs:14:9: settings.yml is missing"},
	"Rust, an error from main": {"Error: failed to process a message\nCaused by:\n    0: no reply\n    1: 5 s have passed\nStack backtrace:\n" +
		strings.Repeat("   3: node::again\n", calls) + "   8: __libc_start_call_main\n             at ./csu/../csu/libc-start.c:360:3\n  10: _start\n",
		"Error: failed to process a message, caused by 5 s have passed"},
	"Python, a script without an extension": {"Traceback (most recent call last):\n  File \"/srv/library.py\", line 167, in run\n    handle()\n" +
		"  File \"/srv/node\", line 31, in poll\n    return logs\nNameError: no logs\n", "NameError: no logs, at node:31"},
	"JavaScript, a script without an extension": {"TypeError: no logs\n    at poll (/srv/node:31:5)\n    at run (/srv/library.js:167:3)\n",
		"TypeError: no logs, at node:31"},
	"Elixir": {"** (RuntimeError) settings.yml is missing\n    node.exs:4: Node.load/0\n" + strings.Repeat("    node.exs:9: Node.again/1\n", calls),
		"** (RuntimeError) settings.yml is missing, at node.exs:4"},
	"a message":          {"listening\n2026/12/24 04:00:01 settings.yml is missing\n", "2026/12/24 04:00:01 settings.yml is missing"},
	"an error, handled":  {"Error: settings.yml is missing\nbye\n", "Error: settings.yml is missing"},
	"an error, survived": {"Error: bad poll\nsent a reply\nno handler for list\n", "no handler for list"},
	"nothing":            {"", ""},
}

func TestTheReasonIsFoundBeforeOrAfterALongTrace(t *testing.T) {
	for name, c := range reports {
		lines := strings.FieldsFunc(c.text, func(r rune) bool { return r == '\n' })
		if got := Reason(lines); got != c.reason {
			t.Errorf("%s: %q, expected %q", name, got, c.reason)
		}
		excerpt := Excerpt(lines, 10)
		if got := Reason(excerpt); len(excerpt) > 10 || got != c.reason {
			t.Errorf("%s: the excerpt gives %q: %q", name, got, excerpt)
		}
	}
}

func TestTheFirstReportIsFoundInTheLogOfARunningProgram(t *testing.T) {
	const ordinary, later = "got a message\n    at main.rs:3\nError: no reply yet\n", "panic: something else\n"
	lines := func(text string) []string { return strings.FieldsFunc(text, func(r rune) bool { return r == '\n' }) }
	for _, name := range []string{"Go", "JavaScript", "Ruby", "Java", "Python", "Rust", "Elixir"} {
		if got := First(lines(ordinary + reports[name].text + "\nsent a reply\n" + later)); got != reports[name].reason {
			t.Errorf("%s: %q, expected %q", name, got, reports[name].reason)
		}
	}
	if got := First(lines("Exception in thread gossip:\n" + reports["Python"].text + later)); got != reports["Python"].reason {
		t.Errorf("a Python thread: %q", got)
	}
	if got := First(lines(ordinary)); got != "" {
		t.Errorf("without a report: %q", got)
	}
}

func TestEveryPackageOfGoIsRecognisedAsLibrary(t *testing.T) {
	list, err := exec.Command("go", "list", "std").Output()
	if err != nil {
		t.Fatal(err)
	}
	for name := range strings.FieldsSeq(string(list)) {
		if !goLibrary().MatchString(name + ".(*T).Method(0x1)") {
			t.Errorf("package %s is not recognised", name)
		}
	}
}

func TestHandledErrorIsNoReportOfACrash(t *testing.T) {
	if got := Report([]string{"Error: retrying", "bye"}); got != "" {
		t.Errorf("got %q, want no report", got)
	}
}

func TestTraceRecordsAreNotAReason(t *testing.T) {
	const record = `{"time":1,"event":"receive","node":"n0","actor":"stdin","body":{"echo":"Error"}}`
	const metrics = `{"level":"info","time":2,"event":"metrics","node":"n0","interval_ns":1}`
	const panicked = `{"time":3,"event":"panic","node":"n0","actor":"store","text":"full"}`
	for _, want := range []string{"the disk is full", panicked} {
		if got := Reason(Condense([]string{record, want, record, metrics})); got != want {
			t.Errorf("the reason is %q, want %q", got, want)
		}
	}
}

func TestLongLineIsShortened(t *testing.T) {
	if got := Reason(Condense([]string{"panic: " + strings.Repeat("x", 9000) + " end"})); len(got) > 500 || !strings.HasSuffix(got, " end") {
		t.Errorf("got %q, want at most 500 bytes that keep the end of the line", got)
	}
}

func stamped(text string) string {
	return string(logline.AppendStamped(nil, logline.Stamp{Time: 1, Node: "n0", Actor: "handlers"}, text))
}

func TestStampedLinesAreQuotedAsTheyWereLogged(t *testing.T) {
	got := Condense([]string{stamped("one\n\n\ttwo"), stamped(`{"msg":"full"}`), stamped(`the "shelf" is full`)})
	want := []string{"one", "\ttwo", `{"msg":"full"}`, `the "shelf" is full`}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestLoggedWordPanicIsNotTheReportOfARuntime(t *testing.T) {
	stderr := []string{stamped("panic: recovered"), stamped("serving"), stamped("serving"), stamped("the disk is full")}
	if got := Reason(Condense(stderr)); got != "the disk is full" {
		t.Errorf("the reason is %q", got)
	}
}

func TestFirstFindsAReportInAStampedLine(t *testing.T) {
	log := []string{stamped("a worker has died:\npanic: boom\nmain.work()\n\t/src/main.go:7 +0x1f")}
	if got := First(log); got != "panic: boom, at main.go:7" {
		t.Errorf(`got %q, want "panic: boom, at main.go:7"`, got)
	}
}
