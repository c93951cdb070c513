package cli

import (
	"archive/zip"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"eddy/internal/cli/runscmd"
	"eddy/internal/show/local"
	"eddy/internal/stored"
	"eddy/internal/test/eddytest"
)

// pagesRoot is the beginning of every path of the server of [browse].
const pagesRoot = "/TOKEN"

// browse serves the pages of a store and returns a function that fetches one, given its path after [pagesRoot]. If the
// path is followed by a space and more text, the function posts that text. It checks that links and redirects keep the
// token.
func browse(t *testing.T, store string) func(path string, headers ...string) (status int, text string) {
	t.Helper()
	l, err := local.Listen(0)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	c := runscmd.Server{Program: eddy, Store: store, First: "eddy test echo", Scratch: t.TempDir()}
	s := local.New(l, pagesRoot[1:], c.Pages(pagesRoot[1:]))
	return func(path string, headers ...string) (int, string) {
		method, body := http.MethodGet, ""
		if path, body, _ = strings.Cut(path, " "); body != "" {
			method = http.MethodPost
		}
		r := httptest.NewRequest(method, "http://"+l.Addr().String()+pagesRoot+path, strings.NewReader(body))
		for i := 0; i < len(headers); i += 2 {
			if r.Header.Set(headers[i], headers[i+1]); headers[i] == "Host" {
				r.Host = headers[i+1]
			}
		}
		w := httptest.NewRecorder()
		s.ServeHTTP(w, r)
		text, err := io.ReadAll(w.Result().Body)
		if err != nil {
			t.Fatal(err)
		}

		to := w.Header().Get("Location")
		if to != "" && !strings.HasPrefix(to, pagesRoot+"/") {
			t.Errorf("%s redirects to %s, which has no token", path, to)
		}
		for _, link := range regexp.MustCompile(` (?:href|src|action)="(/[^"]*)"`).FindAllSubmatch(text, -1) {
			if to == "" && !strings.HasPrefix(string(link[1]), pagesRoot+"/") {
				t.Errorf("%s links to %s, which has no token", path, link[1])
			}
		}

		// East of Greenwich, the name of a run has a plus sign, which a page escapes.
		if strings.HasPrefix(w.Header().Get("Content-Type"), "text/html") {
			return w.Code, strings.ReplaceAll(string(text), "&#43;", "+")
		}
		return w.Code, string(text)
	}
}

// want fails the test unless the status is 200 and text contains every wanted string.
func want(t *testing.T, page string, status int, text string, wanted ...string) {
	t.Helper()
	if status != http.StatusOK {
		t.Errorf("%s: status %d", page, status)
	}
	for _, w := range wanted {
		if !strings.Contains(text, w) {
			t.Errorf("%s lacks %q:\n%s", page, w, text)
		}
	}
}

// writeRun creates a run in the store that consists of the given files.
func writeRun(t *testing.T, store, run string, files map[string]string) {
	t.Helper()
	for name, text := range files {
		path := filepath.Join(store, run, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

func TestThePagesLeadFromTheListToAllOfARun(t *testing.T) {
	t.Parallel()
	store := eddytest.StoreOf(t, "broadcast", "echo", "broadcast")
	names, err := stored.New(store, eddy.Workloads).Names()
	if err != nil {
		t.Fatal(err)
	}
	fetch := browse(t, store)
	status, text := fetch("/")
	want(t, "the list", status, text, names[0], names[1], `class="verdict valid"`, `"/TOKEN/?workload=echo"`)
	if strings.Index(text, names[2]) > strings.Index(text, names[0]) {
		t.Error("the earliest run comes first")
	}
	if _, text := fetch("/?workload=echo"); strings.Contains(text, names[0]) || !strings.Contains(text, names[1]) {
		t.Errorf("the runs of echo:\n%s", text)
	}
	if _, text := fetch("/?failed=yes"); !strings.Contains(text, "No such run") {
		t.Errorf("the failed runs:\n%s", text)
	}
	run := "/runs/" + names[2] + "/"
	status, text = fetch(run)
	want(t, "the run", status, text, "VALID: ", "broadcast: valid", "/files/"+names[2]+"/latency.svg", "/files/"+names[2]+"/results.json", "Compare with the previous run")
	status, text = fetch(run + "messages")
	want(t, "the picture", status, text, "<title>broadcast ")
	status, text = fetch(run + "play/")
	want(t, "the page of eddy play", status, text, "<title>Eddy play</title>")
	status, text = fetch(run + `play/ask {"do":"hello"}`)
	want(t, "an answer of eddy play", status, text, `"workloads":[{"name":"echo"`)
	status, text = fetch(run + "files.zip")
	want(t, "the archive", status, text)
	archive, err := zip.NewReader(strings.NewReader(text), int64(len(text)))
	if err != nil {
		t.Fatal(err)
	}
	if results, err := fs.ReadFile(archive, names[2]+"/results.json"); err != nil || !strings.Contains(string(results), "valid?") {
		t.Errorf("results.json in the archive: %s, %v", results, err)
	}
	for _, f := range archive.File {
		if f.Modified.Year() < 2025 {
			t.Errorf("%s in the archive has the date %v", f.Name, f.Modified)
		}
	}
	status, text = fetch("/compare?" + url.Values{"run": {names[2], names[0]}}.Encode())
	want(t, "the comparison", status, text, "server messages per op")
	if strings.Index(text, names[0]) > strings.Index(text, names[2]) {
		t.Error("a comparison begins with the later run")
	}
	if status, text := fetch("/compare?run=" + url.QueryEscape(names[2])); status != http.StatusBadRequest || !strings.Contains(text, "needs two runs, but 1 is selected") {
		t.Errorf("a comparison of one run: %d, %s", status, text)
	}
}

func TestRunsOfMaelstromAreShownWithTheirCause(t *testing.T) {
	t.Parallel()
	recording, store := "../internal/test/workloadtest/testdata/recordings/broadcast/lost", t.TempDir()
	const name = "broadcast/20260101T000000.000-0500"
	for _, file := range []struct{ from, to string }{{recording, name}, {"../internal/engine/maelstrom/testdata/net-journal", name + "/net-journal"}} {
		if err := os.CopyFS(filepath.Join(store, file.to), os.DirFS(file.from)); err != nil {
			t.Fatal(err)
		}
	}
	writeRun(t, store, name, map[string]string{
		"node-logs/n0.log": "n0 began\n",
		"jepsen.log":       "2026 INFO jepsen.core: Command line:\nlein run test -w broadcast --bin ./node --node-count 5\n2026 INFO",
	})
	fetch := browse(t, store)
	status, text := fetch("/")
	want(t, "the list", status, text, "invalid", "72 of 104 values lost", "<span>--node-count</span>")
	status, text = fetch("/runs/" + name + "/")
	want(t, "the run", status, text, "is missing on n2: n2 received it at 0.131 s", "broadcast latency", "n0.log")
	status, text = fetch("/runs/" + name + "/log/n0.log")
	want(t, "the log", status, text, "n0 began")
	status, _ = fetch("/runs/" + name + "/messages")
	want(t, "the picture", status, "")
	status, _ = fetch("/runs/" + name + "/play/")
	want(t, "the page of eddy play", status, "")
}

func TestRunsWithoutResultsAreShownWithWhatIsKnown(t *testing.T) {
	t.Parallel()
	store := eddytest.StoreOf(t, "echo")
	writeRun(t, store, "echo/20260101T000000.000Z", map[string]string{"history.jsonl": "{\"index\":0,\"time\":1500000000}\n{\"ind"})
	writeRun(t, store, "echo/20260102T000000.000Z", map[string]string{stored.RunFile: `{"concurrency":"1n"}`, "node-logs/n1.log": ""})
	writeRun(t, store, "echo/20260103T000000.000Z", map[string]string{stored.ResultsFile: `{"valid?": tr`})
	writeRun(t, store, "<script>alert(1)/a?b#c%20d", map[string]string{"node-logs/n1.log": "<script>alert(2)</script>"})
	fetch := browse(t, store)
	status, text := fetch("/")
	want(t, "the list", status, text, `running</span> <span class="faint">at 1.5 s`, "not judged", "unreadable", "read the results of", "eddy check", "&lt;script&gt;alert(1)")
	address := regexp.MustCompile(`href="/TOKEN(/runs/%3[^"]*)"`).FindStringSubmatch(text)
	if address == nil {
		t.Fatalf("no link to the run with an odd name:\n%s", text)
	}
	for _, path := range []string{"", "log/n1.log"} {
		status, page := fetch(address[1] + path)
		want(t, "the run with an odd name", status, page, "n1")
		text += page
	}
	if strings.Contains(text, "<script>alert") {
		t.Error("a name or a log is taken for HTML")
	}
}

func TestAnEmptyStoreSaysHowToFillIt(t *testing.T) {
	t.Parallel()
	store := filepath.Join(t.TempDir(), "store")
	fetch := browse(t, store)
	status, text := fetch("/")
	want(t, "the list without a store", status, text, "does not exist yet", "eddy test echo")
	if err := os.Mkdir(store, 0o755); err != nil {
		t.Fatal(err)
	}
	status, text = fetch("/")
	want(t, "the empty list", status, text, "no runs here yet")
}

func TestThePagesOfRunsShowNothingElseAndNobodyElse(t *testing.T) {
	t.Parallel()
	store := eddytest.StoreOf(t, "echo")
	outside := filepath.Join(t.TempDir(), "secret")
	writeRun(t, filepath.Dir(outside), "", map[string]string{"secret": "secret"})
	if err := os.Symlink(outside, filepath.Join(store, "echo", "out.txt")); err != nil {
		t.Fatal(err)
	}
	fetch := browse(t, store)
	for _, c := range []struct {
		path    string
		headers []string
		want    int
	}{
		{"/", nil, 200},
		{"X/", nil, 403}, // another token
		{"/files/echo", nil, 302},
		{"/runs/echo/never", nil, 307},
		{"/", []string{"Host", "evil.example"}, 403},
		{"/", []string{"Origin", "https://evil.example"}, 403},
		{"/", []string{"Sec-Fetch-Site", "cross-site"}, 403},
		{"/files/echo/out.txt", nil, 404},
		{"/files/..%2f..%2f..%2fetc/passwd", nil, 404},
		{"/files//etc/passwd", nil, 307}, // redirects to a path inside the store
		{"/runs/..%2f..%2f/x/", nil, 404},
		{"/runs/echo/never/", nil, 404},
	} {
		if status, text := fetch(c.path, c.headers...); status != c.want || strings.Contains(text, "secret") {
			t.Errorf("%s %v: %d, expected %d:\n%s", c.path, c.headers, status, c.want, text)
		}
	}
}

func TestTheAddressOfThePagesHasAToken(t *testing.T) {
	t.Parallel()
	server := eddytest.Command(t, "runs", "--web", "--port", "0", "--store", t.TempDir())
	out, err := server.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	defer server.Wait()
	defer server.Process.Signal(os.Interrupt)

	var address string
	if _, err := fmt.Fscan(out, &address); err != nil {
		t.Fatal(err)
	}
	withoutToken := regexp.MustCompile(`^http://[^/]*/`).FindString(address)
	for _, c := range []struct {
		address string
		want    int
	}{{address, http.StatusOK}, {withoutToken, http.StatusForbidden}} {
		reply, err := http.Get(c.address)
		if err != nil {
			t.Fatal(err)
		}
		reply.Body.Close()
		if reply.StatusCode != c.want {
			t.Errorf("%s has the status %d, want %d", c.address, reply.StatusCode, c.want)
		}
	}
}
