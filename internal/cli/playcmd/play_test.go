package playcmd

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/command"
	"eddy/internal/cli/cputime"
	"eddy/internal/cli/flagset"
	"eddy/internal/cluster"
	"eddy/internal/cluster/action"
	"eddy/internal/show/local"
	"eddy/internal/show/play"
	"eddy/internal/stored"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
	"eddy/testbench/engine/sim"
	"eddy/workload/checker"
)

// flooded returns a small scene that loses values when a link is cut.
func flooded() play.Scene {
	return play.Scene{Version: play.Version, Workload: "broadcast", Args: []string{"--strategy", "flood", "--ack", "none"},
		Flags: map[string]string{"node-count": "5", "rate": "10", "time-limit": "10", "latency": "50"}}
}

const floodedActions = "2s cut n0 n1,n2,n3,n4; 4s heal; 5s kill n4; 5500ms restart n4; 6s pause n1; 7s resume n1; 7s skew n2 -3s"

// timelineReply mirrors the JSON form of a [play.Film].
type timelineReply struct {
	End      int64
	Nodes    []string
	Ends     []string
	Messages []play.MessageRow
	Left     int
	Types    []string
	Lost     []string
	States   [][]any
	Cuts     [][4]int64
	Ops      [][]any
	Idle     []string
	Verdict  play.Verdict
	Command  string
}

// For the same seed and actions, the page shows the same run as the command line: the same messages with their times
// and outcomes, the same operations, and the same results.
func TestAFilmIsTheRunOfTheCommandLine(t *testing.T) {
	t.Parallel()
	b := Bench(eddy, Opened{})
	timeline := eddytest.Ask[timelineReply](t, b, play.Request{Do: play.DoFilm, Scene: flooded(), Seed: 3, Actions: floodedActions})
	store := t.TempDir()
	o, nodeArgs, err := cmdline.Parse(eddy.Workloads, []string{"broadcast", "--seed=3", "--node-count=5", "--rate=10", "--time-limit=10", "--latency=50", "--actions=" + floodedActions, "--", "--strategy", "flood", "--ack", "none"})
	if err != nil {
		t.Fatal(err)
	}
	s := sim.Simulation{}
	if s, err = eddy.NewSimulation(o, nodeArgs, s.Meta); err != nil {
		t.Fatal(err)
	}
	out := s.Record(store, nil)
	command.ExplainRun(s, &out)
	if out.Err != nil || out.Results.Valid != checker.Invalid {
		t.Fatalf("got %v, %v, want an invalid run", out.Results.Valid, out.Err)
	}
	if timeline.Verdict.Valid != "false" || timeline.Verdict.First == "" || timeline.Verdict.First != out.Results.Cause {
		t.Errorf("the page says %q, the command line %q", timeline.Verdict.First, out.Results.Cause)
	}
	if timeline.Command != s.Command() {
		t.Errorf("the command is %s, not %s", timeline.Command, s.Command())
	}
	name := func(index int64) string {
		if index < int64(len(timeline.Nodes)) {
			return timeline.Nodes[index]
		}
		return timeline.Ends[index-int64(len(timeline.Nodes))]
	}
	sent, ended := make(map[int64]string), make(map[int64][]string)
	for _, m := range timeline.Messages {
		sent[m[0]] = fmt.Sprintf("%d %s>%s %s", m[3], name(m[1]), name(m[2]), timeline.Types[m[5]])
		switch {
		case m.Lost() >= 0:
			ended[m[0]] = append(ended[m[0]], fmt.Sprintf("%d %s", m[4], timeline.Lost[m.Lost()]))
		case m[4] >= 0:
			ended[m[0]] = append(ended[m[0]], fmt.Sprintf("%d", m[4]))
		}
	}
	journal, err := os.ReadFile(filepath.Join(out.Meta.Dir, stored.MessagesFile))
	if err != nil {
		t.Fatal(err)
	}
	journalled, deliveries := 0, make(map[int64][]string)
	for line := range bytes.Lines(journal) {
		var m struct {
			Time           int64
			Type           string
			ID             int64
			Src, Dest, Why string
			Body           struct{ Type string }
		}
		if err := json.Unmarshal(line, &m); err != nil {
			t.Fatal(err)
		}
		switch m.Type {
		case "send":
			journalled++
			if want := fmt.Sprintf("%d %s>%s %s", m.Time, m.Src, m.Dest, m.Body.Type); sent[m.ID] != want {
				t.Fatalf("message %d is %s in the film, %s in the journal", m.ID, sent[m.ID], want)
			}
		default:
			deliveries[m.ID] = append(deliveries[m.ID], strings.TrimSpace(fmt.Sprintf("%d %s", m.Time, m.Why)))
		}
	}
	if journalled != len(sent) {
		t.Errorf("%d messages in the film, %d in the journal", len(sent), journalled)
	}
	for id, want := range deliveries {
		if !slices.Equal(ended[id], want) {
			t.Errorf("message %d ends %v in the film, %v in the journal", id, ended[id], want)
		}
	}
	invoked := 0
	for _, op := range out.History {
		if op.Type.String() == "invoke" {
			invoked++
		}
	}
	if invoked != len(timeline.Ops) || timeline.End != int64(out.Run.Elapsed) {
		t.Errorf("%d operations up to %d, where the run has %d up to %d",
			len(timeline.Ops), timeline.End, invoked, out.Run.Elapsed)
	}
	for _, want := range []string{"[5000000000 4 down 0]", "[5500000000 4 starting 0]", "[6000000000 1 paused 0]", "[7000000000 1 running 0]", "[7000000000 2 skewed -3000000000]"} {
		if !slices.ContainsFunc(timeline.States, func(s []any) bool {
			return fmt.Sprintf("[%.0f %.0f %v %.0f]", s[0], s[1], s[2], s[3]) == want
		}) {
			t.Errorf("the states lack %s: %v", want, timeline.States)
		}
	}
	if len(timeline.Cuts) != 16 || timeline.Cuts[0] != [4]int64{2_000_000_000, 0, 1, 1} {
		t.Errorf("the cuts are %v", timeline.Cuts)
	}
}

// The state of a run at a given time is the same whether the run got there directly or by stepping back and forth.
// Inspecting a run does not change how it ends.
func TestAMomentIsTheSameHoweverOneGotThere(t *testing.T) {
	t.Parallel()
	ask := func(b *play.Bench, ms int64, node string) string {
		at := ms * int64(time.Millisecond)
		request, err := json.Marshal(play.Request{Do: play.DoLook, Scene: flooded(), Seed: 3, Actions: floodedActions, At: &at, Node: node})
		if err != nil {
			t.Fatal(err)
		}
		return string(b.Answer(request))
	}
	walked := Bench(eddy, Opened{})
	for _, ms := range []int64{100, 2001, 2000, 9000, 5100, 5600, 6500, 3, 12_000, 7001, 25_000} {
		for _, node := range []string{"n0", "n4"} {
			if got, want := ask(walked, ms, node), ask(Bench(eddy, Opened{}), ms, node); got != want || !strings.Contains(got, `"state":`) {
				t.Errorf("%s at %d ms, by steps:\n%s\nat once:\n%s", node, ms, got, want)
			}
		}
	}
	if got := ask(walked, 5100, "n4"); !strings.Contains(got, `"state":"down"`) {
		t.Errorf("want the node to be down, got:\n%s", got)
	}
	if got := ask(walked, 7001, "n2"); !strings.Contains(got, `"clockAhead":-3000000000`) || !strings.Contains(got, " values: ") {
		t.Errorf("want the node's values, and its clock 3 s behind, got:\n%s", got)
	}
}

func TestAMessageTellsWhatCausedIt(t *testing.T) {
	t.Parallel()
	b := Bench(eddy, Opened{})
	timeline := eddytest.Ask[timelineReply](t, b, play.Request{Do: play.DoFilm, Scene: flooded(), Seed: 3})
	caused := 0
	for _, m := range timeline.Messages {
		if timeline.Types[m[5]] != "gossip" {
			continue
		}
		letter := eddytest.Ask[play.MessageView](t, b, play.Request{Do: play.DoMessage, Scene: flooded(), Seed: 3, ID: m[0]})
		if letter.ID != m[0] || letter.Src != timeline.Nodes[m[1]] || !bytes.Contains(letter.Body, []byte(`"values":`)) {
			t.Fatalf("message %d is %+v", m[0], letter)
		}
		first := slices.IndexFunc(timeline.Messages, func(f play.MessageRow) bool {
			return len(letter.Causes) > 0 && f[0] == letter.Causes[len(letter.Causes)-1]
		})
		if first < 0 || timeline.Types[timeline.Messages[first][5]] != "broadcast" {
			t.Fatalf("message %d goes back to %v, which is no client's broadcast", m[0], letter.Causes)
		}
		caused++
	}
	if caused < 100 {
		t.Errorf("%d messages between nodes", caused)
	}
}

func TestTheVerdictOfAMomentCountsWhatCameBefore(t *testing.T) {
	t.Parallel()
	b := Bench(eddy, Opened{})
	at := int64(1500 * time.Millisecond)
	if v := eddytest.Ask[play.Verdict](t, b, play.Request{Do: play.DoVerdict, Scene: flooded(), Seed: 3, Actions: floodedActions, At: &at}); v.Valid != "true" {
		t.Errorf("before the cut: %+v", v)
	}
	at = int64(4 * time.Second)
	if v := eddytest.Ask[play.Verdict](t, b, play.Request{Do: play.DoVerdict, Scene: flooded(), Seed: 3, Actions: floodedActions, At: &at}); v.Valid != "false" || len(v.Lost) == 0 || v.First == "" {
		t.Errorf("after it: %+v", v)
	}
}

func TestAFailureIsFoundAndItsCause(t *testing.T) {
	t.Parallel()
	b := Bench(eddy, Opened{})
	scene := flooded()
	scene.Flags["nemesis"], scene.Flags["nemesis-interval"], scene.Flags["time-limit"] = "partition", "1", "3"
	scene.Flags["node-count"] = "3"
	found := eddytest.Ask[play.SeekResult](t, b, play.Request{Do: play.DoSeek, Scene: scene, From: 1, Count: 20})
	if found.Seed == nil || found.At == 0 || len(found.Reasons) == 0 {
		t.Fatalf("got %+v, want a failing seed with a time and reasons", found)
	}
	if v := eddytest.Ask[play.Verdict](t, b, play.Request{Do: play.DoVerdict, Scene: scene, Seed: *found.Seed}); v.Valid != "false" {
		t.Errorf("seed %d: %+v", *found.Seed, v)
	}
	if testing.Short() {
		return
	}
	var cause play.Cause
	for cause.Text == "" {
		before := cause.Futures
		cause = eddytest.Ask[play.Cause](t, b, play.Request{Do: play.DoCause, Scene: scene, Seed: *found.Seed})
		if cause.Text == "" && cause.Futures <= before {
			t.Fatalf("the search does not get on: %+v", cause)
		}
	}
	if !strings.Contains(cause.Text, "nevitable") {
		t.Errorf("got %+v, want a text about when the failure became inevitable", cause)
	}
}

func TestScenesOfEveryWorkloadThatCanBeWatchedAreValid(t *testing.T) {
	t.Parallel()
	b := Bench(eddy, Opened{})
	for _, w := range b.Workloads {
		v := eddytest.Ask[play.Verdict](t, b, play.Request{Do: play.DoVerdict, Seed: 1, Scene: play.Scene{Version: play.Version, Workload: w.Name, Flags: w.Flags}})
		if v.Valid != "true" {
			t.Errorf("%s: got %+v, want a valid run", w.Name, v)
		}
	}
}

func TestWhatCannotBeAnsweredIsASentenceWithTheRemedy(t *testing.T) {
	t.Parallel()
	b := Bench(eddy, Opened{})
	for _, c := range []struct{ request, want string }{
		{`{"do":"film"`, "reload the page"},
		{`{"do":"film","nodes":3}`, "reload the page"},
		{`{"do":"dance"}`, `unknown request "dance"`},
		{`{"do":"film","scene":{"version":"0","workload":"broadcast"}}`, `this address comes from version "0", but the page is version`},
		{`{"do":"film","scene":{"version":"1","workload":"brodcast"}}`, "did you mean broadcast?"},
		{`{"do":"film","scene":{"version":"1","workload":"broadcast","flags":{"node-cuont":"3"}}}`, "did you mean --node-count?"},
		{`{"do":"film","scene":{"version":"1","workload":"broadcast","flags":{"node-count":"100000"}}}`, "choose a --node-count of at most"},
		{`{"do":"film","scene":{"version":"1","workload":"broadcast","flags":{"seed":"3"}}}`, "a separate field"},
		{`{"do":"film","scene":{"version":"1","workload":"broadcast","flags":{"bin":"/bin/true"}}}`, "is not the program that eddy play was started with"},
		{`{"do":"film","scene":{"version":"1","workload":"broadcast"},"actions":"2s cut n0"}`, "expected TIME cut NODES NODES"},
		{`{"do":"film","scene":{"version":"1","workload":"broadcast","args":["--strategy","shout"]}}`, "shout"},
		{`{"do":"look","scene":{"version":"1","workload":"echo"},"node":"n1"}`, "set the field at"},
		{`{"do":"look","scene":{"version":"1","workload":"echo"},"at":5,"node":"n17"}`, `unknown node "n17"`},
		{`{"do":"message","scene":{"version":"1","workload":"echo"},"id":-5}`, "no message -5"},
		{`{"do":"cause","scene":{"version":"1","workload":"echo"}}`, "this run does not fail"},
		{`{"do":"seek","scene":{"version":"1","workload":"echo"}}`, "specify a count"},
		{`{"do":"verdict","scene":{"version":"1","workload":"echo"},"lesson":"algebra"}`, `unknown lesson "algebra"`},
	} {
		var failed play.Failed
		if reply := b.Answer([]byte(c.request)); json.Unmarshal(reply, &failed) != nil || !strings.Contains(failed.Error, c.want) {
			t.Errorf("%s: %s; want %s", c.request, reply, c.want)
		}
	}
}

// served returns a server, and a function that fetches from it with the headers that a browser page would send.
func served(t *testing.T) (*local.Server, func(method, path, body string, headers ...string) *http.Response) {
	t.Helper()
	l, err := local.Listen(0)
	if err != nil {
		t.Fatal(err)
	}
	s := local.New(l, rand.Text(), local.NewPage(Bench(eddy, Opened{})))
	t.Cleanup(func() { l.Close() })
	return s, func(method, path, body string, headers ...string) *http.Response {
		r := httptest.NewRequest(method, "http://"+l.Addr().String()+path, strings.NewReader(body))
		for i := 0; i < len(headers); i += 2 {
			if r.Header.Set(headers[i], headers[i+1]); headers[i] == "Host" {
				r.Host = headers[i+1]
			}
		}
		w := httptest.NewRecorder()
		s.ServeHTTP(w, r)
		return w.Result()
	}
}

func TestThePageIsServedToNobodyElse(t *testing.T) {
	t.Parallel()
	s, fetch := served(t)
	address, err := url.Parse(s.Address())
	if err != nil {
		t.Fatal(err)
	}
	page, byName := address.Path, "localhost:"+address.Port()
	crossSite := func(mode, dest string, more ...string) []string {
		return append([]string{"Sec-Fetch-Site", "cross-site", "Sec-Fetch-Mode", mode, "Sec-Fetch-Dest", dest}, more...)
	}
	for _, c := range []struct {
		what         string
		method, path string
		headers      []string
		want         int
	}{
		{"the page", "GET", page, nil, 200},
		{"its script", "GET", page + "page.js", []string{"Sec-Fetch-Site", "same-origin"}, 200},
		{"a request", "POST", page + "ask", []string{"Origin", "http://" + address.Host}, 200},
		{"a request by the name localhost", "POST", page + "ask", []string{"Host", byName, "Origin", "http://" + byName}, 200},
		{"no token", "GET", "/", nil, 403},
		{"another token", "GET", "/ABCDEFGHIJKLMNOPQRSTUVWXYZ/", nil, 403},
		{"a request without the token", "POST", "/ask", nil, 403},
		{"a name that leads here", "GET", page, []string{"Host", "evil.example"}, 403},
		{"another port", "GET", page, []string{"Host", "127.0.0.1:1"}, 403},
		{"another page", "POST", page + "ask", []string{"Origin", "https://evil.example"}, 403},
		{"a page without an origin", "POST", page + "ask", []string{"Origin", "null"}, 403},
		{"a page of another site", "GET", page + "page.js", []string{"Sec-Fetch-Site", "cross-site"}, 403},
		{"a link on another site", "GET", page, crossSite("navigate", "document"), 200},
		{"a link without the token", "GET", "/", crossSite("navigate", "document"), 403},
		{"a link with another token", "GET", "/ABCDEFGHIJKLMNOPQRSTUVWXYZ/", crossSite("navigate", "document"), 403},
		{"a link by another name", "GET", page, crossSite("navigate", "document", "Host", "evil.example"), 403},
		{"a link with an origin", "GET", page, crossSite("navigate", "document", "Origin", "null"), 403},
		{"a prefetch", "GET", page, crossSite("navigate", "document", "Sec-Purpose", "prefetch"), 403},
		{"a form on another site", "POST", page + "ask", crossSite("navigate", "document"), 403},
		{"a frame on another site", "GET", page, crossSite("navigate", "iframe"), 403},
		{"an object on another site", "GET", page, crossSite("navigate", "object"), 403},
		{"a script on another site", "GET", page + "page.js", crossSite("no-cors", "script"), 403},
		{"a fetch by another site", "GET", page, crossSite("no-cors", "empty"), 403},
		{"a file of the machine", "GET", page + "../../../etc/passwd", nil, 404},
		{"a file by its absolute name", "GET", page + "/etc/passwd", nil, 404},
		{"a source of the program", "GET", page + "answer.go", nil, 404},
		{"a request by GET", "GET", page + "ask", nil, 405},
	} {
		response := fetch(c.method, c.path, `{"do":"hello"}`, c.headers...)
		if response.StatusCode != c.want {
			t.Errorf("%s: got %s, want %v", c.what, response.Status, c.want)
		}
		if response.Header.Get("Access-Control-Allow-Origin") != "" || !strings.Contains(response.Header.Get("Content-Security-Policy"), "default-src 'none'") {
			t.Errorf("%s: got the headers %v, want default-src 'none' and no Access-Control-Allow-Origin",
				c.what, response.Header)
		}
	}
	if response := fetch("POST", page+"ask", strings.Repeat(" ", local.RequestBytesMax+1)); response.StatusCode != 400 {
		t.Errorf("a request that does not end: %s", response.Status)
	}
}

func TestThePageIsServedOnLoopbackOnly(t *testing.T) {
	t.Parallel()
	l, err := local.Listen(0)
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	address := l.Addr().(*net.TCPAddr)
	if !address.IP.IsLoopback() {
		t.Errorf("it listens on %v", address)
	}
	if _, err := local.Listen(address.Port); err == nil || !strings.Contains(err.Error(), "is in use by another program: choose another --port") {
		t.Errorf("a busy port: %v", err)
	}
}

func TestAStoredRunIsOpenedWithItsFlags(t *testing.T) {
	t.Parallel()
	store := t.TempDir()
	s := eddytest.ByHand(t, "broadcast", "--strategy flood --ack none", "2s cut n0 n1")
	out := s.Record(store, nil)
	if out.Err != nil {
		t.Fatal(out.Err)
	}
	open, err := (&playCommand{program: eddy}).openStored(flagset.New("play"), out.Meta.Dir)
	if err != nil || open.bin != "" || open.stored != nil {
		t.Fatalf("got %v, %v, want a scene to simulate, without a program or a stored run", open, err)
	}
	start := open.start
	if start.Scene.Workload != "broadcast" || start.Scene.Flags["node-count"] != "5" || start.Seed != 1 || start.Actions != "2s cut n0 n1" || !slices.Equal(start.Scene.Args, []string{"--strategy", "flood", "--ack", "none"}) {
		t.Errorf("got %+v, want broadcast on 5 nodes with seed 1, the cut, and the flags of flood without acks", start)
	}
	gone := filepath.Join(store, "gone")
	if _, err := (&playCommand{program: eddy}).open(flagset.New("play"), []string{gone}, nil); err == nil || err.Error() != "there is no run "+gone+": eddy runs lists the stored runs" {
		t.Errorf("a run that is gone: %v", err)
	}
	if _, err := (&playCommand{program: eddy}).openStored(flagset.New("play"), filepath.Join(store, "gone")); err == nil || !strings.Contains(err.Error(), "is not a run directory") {
		t.Errorf("a store that is gone: %v", err)
	}
}

// asksOnce is a Node.js script that runs the page's simulator as a browser would. It reads one request per line from
// standard input.
const asksOnce = `
const fs = require("fs"), vm = require("vm"), dir = process.argv[2];
vm.runInThisContext(fs.readFileSync(dir + "/wasm_exec.js", "utf8"));
globalThis.eddyReady = () => {
  for (const line of fs.readFileSync(0, "utf8").trim().split("\n")) fs.writeSync(1, globalThis.eddyAnswer(line) + "\n");
  process.exit(0);
};
const go = new Go();
WebAssembly.instantiate(fs.readFileSync(dir + "/eddy.wasm"), go.importObject).then(({instance}) => go.run(instance));
`

// The simulator in the browser gives the same replies as the native one, byte for byte.
func TestThePageAloneAnswersAsTheServerDoes(t *testing.T) {
	t.Parallel()
	testscale.WideOnly(t)
	if _, err := exec.LookPath("node"); err != nil {
		t.Skip("there is no Node.js")
	}
	dir := t.TempDir()
	if err := (&playCommand{program: eddy, export: dir}).exportPage(Opened{start: play.Start{Scene: flooded(), Seed: 3}}); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "ask.cjs"), []byte(asksOnce), 0o644); err != nil {
		t.Fatal(err)
	}
	at := int64(4 * time.Second)
	var requests []play.Request
	for _, w := range Bench(eddy, Opened{}).Workloads {
		requests = append(requests, play.Request{Do: play.DoFilm, Seed: 7, Scene: play.Scene{Version: play.Version, Workload: w.Name, Flags: w.Flags}})
	}
	for _, do := range []string{play.DoFilm, play.DoLook, play.DoMessage, play.DoVerdict} {
		requests = append(requests, play.Request{Do: do, Scene: flooded(), Seed: 3, Actions: floodedActions, Node: "n2", ID: 100})
		requests[len(requests)-1].At = &at
	}
	requests = append(requests, play.Request{Do: play.DoVerdict, Scene: play.Scene{Version: "0"}})
	var lines, want bytes.Buffer
	b := Bench(eddy, Opened{})
	for _, r := range requests {
		text, err := json.Marshal(r)
		if err != nil {
			t.Fatal(err)
		}
		lines.Write(append(text, '\n'))
		want.Write(append(b.Answer(text), '\n'))
	}
	node := exec.Command("node", filepath.Join(dir, "ask.cjs"), dir)
	node.Stdin, node.Stderr = &lines, os.Stderr
	got, err := node.Output()
	if err != nil {
		t.Fatal(err)
	}
	gotLines, wantLines := bytes.Split(got, []byte("\n")), bytes.Split(want.Bytes(), []byte("\n"))
	for i := range requests {
		if i >= len(gotLines) || !bytes.Equal(gotLines[i], wantLines[i]) {
			t.Errorf("%+v: in the page\n%.300s\non the machine\n%.300s", requests[i], gotLines[min(i, len(gotLines)-1)], wantLines[i])
		}
	}
}

// A run with real processes cannot be reproduced, so the page shows it from its stored files.
func TestARunOfProcessesIsShownAsItsFilesHaveIt(t *testing.T) {
	t.Parallel()
	s := eddytest.ByHand(t, "broadcast", "--strategy flood --ack none", "2s cut n0 n1,n2,n3,n4; 4s heal; 5s kill n3; 5500ms restart n3; 6s pause n1; 7s resume n1")
	out := s.Record(t.TempDir(), nil)
	if out.Err != nil {
		t.Fatal(out.Err)
	}
	request := play.Request{Do: play.DoFilm, Scene: cmdline.Scene(s.Options, s.NodeArgs), Seed: 1, Actions: action.Format(s.Options.Actions)}
	want := eddytest.Ask[timelineReply](t, Bench(eddy, Opened{}), request)
	made := filepath.Join(out.Meta.Dir, stored.RunFile)
	text, err := os.ReadFile(made)
	if err != nil {
		t.Fatal(err)
	}
	text = bytes.Replace(text, []byte(`"again"`), []byte(`"was"`), 1) // Make it look like a run with real processes.
	if err := os.WriteFile(made, text, 0o644); err != nil {
		t.Fatal(err)
	}
	open, err := (&playCommand{program: eddy}).openStored(flagset.New("play"), out.Meta.Dir)
	if err != nil || open.stored == nil {
		t.Fatalf("got the error %v, want the stored run to be opened", err)
	}
	b := Bench(eddy, open)
	request = play.Request{Do: play.DoFilm, Scene: open.start.Scene}
	got := eddytest.Ask[timelineReply](t, b, request)
	if !slices.Equal(got.Messages, want.Messages) || !slices.Equal(got.Types, want.Types) || !slices.Equal(got.Nodes, want.Nodes) || len(got.Ops) != len(want.Ops) || got.End != want.End {
		t.Errorf("%d messages, %d operations up to %d, where the run has %d, %d, %d", len(got.Messages), len(got.Ops), got.End, len(want.Messages), len(want.Ops), want.End)
	}
	if len(got.Cuts) != len(want.Cuts) || len(got.States) < 4 || got.Verdict.Valid != want.Verdict.Valid || !slices.Equal(got.Verdict.Lost, want.Verdict.Lost) {
		t.Errorf("cuts %v, states %v, verdict %+v, where the run has %v, %v, %+v", got.Cuts, got.States, got.Verdict, want.Cuts, want.States, want.Verdict)
	}
	at := int64(5100 * time.Millisecond)
	if look := eddytest.Ask[play.NodeView](t, b, play.Request{Do: play.DoLook, Scene: open.start.Scene, At: &at, Node: "n3"}); look.State != cluster.NodeDown || !look.Program {
		t.Errorf("got %+v, want a node of a program that is down", look)
	}
	if letter := eddytest.Ask[play.MessageView](t, b, play.Request{Do: play.DoMessage, Scene: open.start.Scene, ID: 100}); letter.ID != 100 || len(letter.Body) == 0 {
		t.Errorf("got %+v, want message 100 with its body", letter)
	}
	for _, r := range []play.Request{
		{Do: play.DoFilm, Scene: open.start.Scene, Actions: "2s kill n0"}, {Do: play.DoVerdict, Scene: open.start.Scene, At: &at},
		{Do: play.DoSeek, Scene: open.start.Scene, Count: 3}, {Do: play.DoFilm, Scene: play.Scene{Version: play.Version, Run: "/etc"}},
	} {
		text, err := json.Marshal(r)
		if err != nil {
			t.Fatal(err)
		}
		var failed play.Failed
		if reply := b.Answer(text); json.Unmarshal(reply, &failed) != nil || failed.Error == "" {
			t.Errorf("%s: got %.200s, want a reply with an error", text, reply)
		}
	}
}

// BenchmarkJumpBack measures the CPU time of jumping back in time while a node is selected. That node's state has to be
// obtained from a replay.
func BenchmarkJumpBack(b *testing.B) {
	for _, c := range []struct {
		nodes string
		limit time.Duration
	}{{"25", 20 * time.Second}, {"1000", 5 * time.Second}} {
		b.Run(c.nodes, func(b *testing.B) {
			scene := play.Scene{Version: play.Version, Workload: "broadcast", Flags: map[string]string{
				"node-count": c.nodes, "rate": "100", "latency": "100", "time-limit": fmt.Sprint(c.limit.Seconds()),
			}}
			took := make(map[int]time.Duration)
			for b.Loop() {
				bench := Bench(eddy, Opened{})
				for _, percent := range []int{90, 50, 10} {
					at := int64(c.limit) * int64(percent) / 100
					request, err := json.Marshal(play.Request{Do: play.DoLook, Scene: scene, Seed: 1, At: &at, Node: "n3"})
					if err != nil {
						b.Fatal(err)
					}
					before := cputime.OfProcess()
					bench.Answer(request)
					took[percent] += cputime.OfProcess() - before
				}
			}
			for percent, all := range took {
				b.ReportMetric(all.Seconds()*1000/float64(b.N), fmt.Sprintf("ms-to-%d%%", percent))
			}
		})
	}
}
