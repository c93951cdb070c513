package browser

import (
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"sort"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

// charted is a simulated run with its page.
type charted struct {
	t       *testing.T
	page    string
	nodes   int
	history []operation
	End     float64
	Charts  []struct {
		Title string
		Rows  []row
	}
}

// operation is a line of history.jsonl.
type operation struct {
	Time                  time.Duration
	Type, F               string
	Process, Value, Error json.RawMessage
	began                 time.Duration // time of its invocation
}

type row struct {
	Name   string
	At     []int64
	Values []float64
	Spans  []struct {
		From, To int64
		Text     string
	}
}

func (r row) at(us int64) float64 {
	return r.Values[max(0, sort.Search(len(r.At), func(i int) bool { return r.At[i] > us })-1)]
}

// simulate runs eddy sim with the actions, and reads the history and the data of the page. There are two clients for
// each node, and those have no latency.
func simulate(t *testing.T, nodes int, actions, args string) *charted {
	t.Helper()
	store := t.TempDir()
	c := &charted{t: t, page: filepath.Join(store, "page.html"), nodes: nodes}
	ran(t, slices.Concat([]string{"sim", "--quiet", "--seed", "1", "--store", store, "--html", c.page, "--node-count", fmt.Sprint(nodes),
		"--concurrency", "2n", "--time-limit", "12", "--actions", actions}, strings.Fields(args))...)
	lines, err := os.ReadFile(filepath.Join(store, "latest", "history.jsonl"))
	if err == nil {
		err = json.Unmarshal([]byte("["+strings.ReplaceAll(strings.TrimSpace(string(lines)), "\n", ",")+"]"), &c.history)
	}
	if err != nil {
		t.Fatal(err)
	}
	html, err := os.ReadFile(c.page)
	if err != nil {
		t.Fatal(err)
	}
	_, data, _ := strings.Cut(string(html), `<script id="data" type="text/plain">`)
	data, _, _ = strings.Cut(data, "<")
	unzipped, err := gzip.NewReader(base64.NewDecoder(base64.StdEncoding, strings.NewReader(data)))
	if err == nil {
		err = json.NewDecoder(unzipped).Decode(c)
	}
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// row returns a row of the first chart whose title begins with a text.
func (c *charted) row(title, name string) row {
	c.t.Helper()
	for _, chart := range c.Charts {
		if i := slices.IndexFunc(chart.Rows, func(r row) bool { return r.Name == name }); i >= 0 && strings.HasPrefix(chart.Title, title) {
			return chart.Rows[i]
		}
	}
	c.t.Fatalf("no chart %q has a row %s", title, name)
	return row{}
}

// each calls f for the successful operations of a kind, of which there must be some.
func (c *charted) each(kind string, f func(op operation, node string, us int64)) {
	c.t.Helper()
	found, invoked := false, make(map[string]time.Duration)
	for _, op := range c.history {
		op.began, invoked[string(op.Process)] = invoked[string(op.Process)], op.Time
		if op.Type == "ok" && op.F == kind {
			found = true
			f(op, fmt.Sprint("n", int(number(c.t, op.Process))%c.nodes), op.Time.Microseconds())
		}
	}
	if !found {
		c.t.Fatalf("the history has no successful %s", kind)
	}
}

// count returns the number of successful operations of a kind up to a time.
func (c *charted) count(kind string, until int64) (n float64) {
	c.each(kind, func(_ operation, _ string, us int64) {
		if us <= until {
			n++
		}
	})
	return n
}

// place returns the position of a time in a row of the first chart. Its name must be a button in the gutter.
func (c *charted) place(b *tab, name string, us float64) (x, y float64) {
	type box struct{ Left, Width, Y float64 }
	at := run(b, chromedp.Evaluate[box](fmt.Sprintf(`(() => {
		const canvas = document.querySelector("#charts canvas").getBoundingClientRect();
		const row = [...document.querySelectorAll("#charts div button")].find(each => each.firstChild.textContent === %q).getBoundingClientRect();
		return {Left: canvas.left, Width: canvas.width, Y: row.bottom - 4};
	})()`, name)))
	return math.Round(at.Left + at.Width*us/c.End), at.Y
}

// colour returns the pixel of the first chart at a position in the window, as r,g,b,a.
func (b *tab) colour(x, y float64) string {
	return b.value(fmt.Sprintf(`(() => {
		const canvas = document.querySelector("#charts canvas"), box = canvas.getBoundingClientRect();
		const pixel = new OffscreenCanvas(1, 1).getContext("2d");
		pixel.drawImage(canvas, Math.round(box.left - %f), Math.round(box.top - %f));
		return pixel.getImageData(0, 0, 1, 1).data.join();
	})()`, x, y))
}

const cutOffN1 = "3s cut n1 n0; 3s cut n1 n2; 7s heal"

func TestMissingValuesMatchWhatClientsRead(t *testing.T) {
	c := simulate(t, 3, cutOffN1, "broadcast --rate 40 --latency 20")
	c.each("read", func(op operation, node string, us int64) {
		var values []int
		if err := json.Unmarshal(op.Value, &values); err != nil {
			t.Fatal(err)
		}
		if got, want := c.row("items", node).at(us), c.count("broadcast", us)-float64(len(values)); got != want {
			t.Errorf("at %d µs, %s is missing %v values, but the chart has %v", us, node, want, got)
		}
		overdue := 0.0
		c.each("broadcast", func(sent operation, _ string, acked int64) {
			if acked < op.began.Microseconds() && !slices.Contains(values, int(number(t, sent.Value))) {
				overdue++
			}
		})
		if got := c.row("reads", node).at(us); got != overdue {
			t.Errorf("at %d µs, a read of %s left out %v acknowledged values, but the chart has %v", us, node, overdue, got)
		}
	})
	b := open(t, c.page)
	b.shoot("state-broadcast")
	b.says("#charts h2", "items that each node is missing: value Peak: ")
	if got := b.value(`document.querySelector("#charts canvas").ariaLabel`); !regexp.MustCompile(`; 7.000 s: caught up after [0-3]\.\d+ s$`).MatchString(got) {
		t.Errorf("the recovery is %q", got)
	}
	const filled, blank = "31,111,180,255", "0,0,0,0"
	if during, after := b.colour(c.place(b, "n1", 6.5e6)), b.colour(c.place(b, "n1", 18e6)); during != filled || after != blank {
		t.Errorf("the row of n1 has the colour %s in the partition, and %s after the last value", during, after)
	}
	x, y := c.place(b, "n1", 3.02e6)
	if shaded := b.colour(x+2, y-20); shaded == blank || shaded == filled {
		t.Errorf("the partition has the colour %s", shaded)
	}

	x, y = c.place(b, "n1", 6.5e6)
	b.do(chromedp.MouseClickXY(x, y))
	b.frames(2)
	b.shoot("state-clicked")
	var seconds, missing float64
	if _, err := fmt.Sscanf(b.text("#status"), "%f s, items that each node is missing: value, n1: %f", &seconds, &missing); err != nil ||
		math.Abs(seconds-6.5) > 0.05 || math.Abs(missing-c.row("items", "n1").at(int64(seconds*1e6))) > 1 {
		t.Errorf("after a click at 6.5 s, the status is %q: %v", b.text("#status"), err)
	}
	// The diagram now shows that moment, so a click on a client's request in the lane of n1 selects one near it.
	lane := run(b, chromedp.Evaluate[float64](`(r => r.top + r.height / 2 - 3)(document.querySelector('[aria-label="Hide n1"]').parentElement.getBoundingClientRect())`))
	for x := 700.0; x < 1400 && b.count("#panel[hidden]") == 1; x += 6 {
		b.do(chromedp.MouseClickXY(x, lane))
	}
	if got := b.text("#status"); !regexp.MustCompile(` at 6\.[4-8]\d\d s, `).MatchString(got) {
		t.Errorf("after a click on a message, the status is %q", got)
	}
	b.keys(kb.Escape)
	b.frames(2)
	if b.count("#charts[hidden]") != 0 || b.colour(c.place(b, "n1", 6.5e6)) != filled || b.colour(c.place(b, "n1", 18e6)) != blank {
		t.Error("Esc does not return to the charts of the whole run")
	}

	from, y := c.place(b, "n1", 6e6)
	to, _ := c.place(b, "n1", 6.9e6)
	b.mouseDrag(0, from, y, to, y)
	b.frames(2)
	if got := b.colour(c.place(b, "n1", 18e6)); got != filled {
		t.Errorf("after a drag over the end of the partition, the right of the chart has the colour %s", got)
	}
	b.quiet()
}

func TestSumsMatchWhatClientsReadWithAndWithoutATrace(t *testing.T) {
	for level, title := range map[string]string{"full": "sum", "off": "reads: the sum"} {
		c := simulate(t, 3, cutOffN1, "g-counter --rate 50 --trace "+level)
		total := 0.0
		c.each("add", func(op operation, _ string, us int64) {
			if total += number(t, op.Value); c.row(title, "acknowledged").at(us) != total {
				t.Errorf("--trace %s: at %d µs, the acknowledged sum is not %v", level, us, total)
			}
		})
		c.each("read", func(op operation, node string, us int64) {
			if r := c.row(title, node); us >= r.At[0] && r.at(us) != number(t, op.Value) {
				t.Errorf("--trace %s: at %d µs, %s returned %s, but the chart has %v", level, us, node, op.Value, r.at(us))
			}
		})
		b := open(t, c.page)
		b.shoot("state-counter-" + level)
		b.says("#charts h2", fmt.Sprint(" ", total))
		b.quiet()
	}
}

func number(t *testing.T, text []byte) (n float64) {
	if err := json.Unmarshal(text, &n); err != nil {
		t.Fatal(err)
	}
	return n
}

// Without latency, a node that is cut off is missing exactly the updates that the others have acknowledged since, apart
// from those of the last batch before the cut.
func TestMissingEntriesAndTransactionsMatchTheHistory(t *testing.T) {
	for _, service := range []struct{ name, args, update string }{
		{"kafka", "kafka --rate 100", "send"},
		{"txn", "txn-rw-register --rate 50 --consistency-models read-committed", "txn"},
	} {
		c := simulate(t, 3, cutOffN1, service.args)
		updates := func(from int64) (n float64) {
			c.each(service.update, func(op operation, node string, us int64) {
				if node != "n1" && from < us && us <= 7e6 && (op.F == "send" || strings.Contains(string(op.Value), `"w"`)) {
					n++
				}
			})
			return n
		}
		r := c.row("items that each node is missing", "n1")
		if got := r.at(7e6 - 1); got < updates(3e6) || got > updates(2e6) || got == 0 || r.at(math.MaxInt64) != 0 {
			t.Errorf("%s: n1 is missing %v at the heal, want %v to %v; and %v at the end", service.name, got, updates(3e6), updates(2e6), r.at(math.MaxInt64))
		}
		b := open(t, c.page)
		b.shoot("state-" + service.name)
		b.says("#charts h2", "All are 0 from ")
		b.says("#charts", "n1 → n0")
		b.quiet()
	}
}

func TestUntracedKafkaShowsThePollsThatFellBehind(t *testing.T) {
	c := simulate(t, 3, cutOffN1, "kafka --rate 1000 --trace off") // At a low rate, few polls are for keys that have new entries.
	r := c.row("polls", "n1")
	most := slices.Max(r.Values)
	if at := r.At[slices.Index(r.Values, most)]; at < 5e6 || at > 9e6 || most < 10 || most > c.count("send", at) || r.at(math.MaxInt64) != 0 {
		t.Errorf("the polls of n1 are furthest behind at %d µs, by %v entries, and by %v in the end", at, most, r.at(math.MaxInt64))
	}
	b := open(t, c.page)
	b.shoot("state-kafka-off")
	b.says("#charts h2", "polls: ")
	b.quiet()
}

func TestNoWriteSucceedsWhileTheChartShowsNoLeader(t *testing.T) {
	for _, level := range []string{"full", "messages"} { // Decisions are records in one, and log lines in the other.
		c := simulate(t, 3, "3s cut n0 n1; 3s cut n0 n2; 3s cut n1 n2; 7s heal", "lin-kv --rate 50 --trace "+level)
		var without int64
		for _, s := range c.row("leader", "majority").Spans {
			c.each("write", func(_ operation, node string, us int64) {
				if s.Text == "none" && s.From < us && us < s.To {
					t.Errorf("%s completed a write at %d µs, without a leader", node, us)
				}
			})
			if s.Text == "none" && s.From >= 3e6 {
				without += s.To - s.From
			}
		}
		if without < 3e6 || without > 6e6 {
			t.Errorf("--trace %s: a partition of 4 s left the cluster without a leader for %d µs", level, without)
		}
		failed := 0
		for _, op := range c.history {
			if op.Error != nil && !regexp.MustCompile("key-does-not-exist|precondition-failed").Match(op.Error) {
				failed++
			}
		}
		b := open(t, c.page)
		b.shoot("state-lin-kv-" + level)
		b.says("#charts h2", "No leader could reach a majority of the 3 nodes for ")
		b.says("#charts", fmt.Sprintf("requests that failed or have an unknown outcome %d in all", failed))
		b.quiet()
	}
}

func TestEveryRowOf25NodesIsInSight(t *testing.T) {
	c := simulate(t, 25, "2s cut n7 n0; 3s kill n3; 6s restart n3; 8s heal", "broadcast --rate 30 --latency 100 -- --strategy paced")
	b := open(t, c.page)
	b.shoot("state-25")
	if n := run(b, chromedp.Evaluate[int](`[...document.querySelectorAll("#charts section:first-child div button")].
		map(each => each.getBoundingClientRect()).filter(box => box.bottom <= innerHeight && box.height >= 12).length`)); n != 25 {
		t.Errorf("%d of 25 rows are in sight", n)
	}
	b.do(chromedp.Focus(chromedp.CSS("#charts div button:nth-child(4)")), chromedp.KeyEvent(kb.Enter))
	b.frames(2)
	if got := b.text("#status"); !regexp.MustCompile(`^[67]\.\d+ s, .* n3: [1-9]`).MatchString(got) {
		t.Errorf("Enter on the row of the restarted node does not lead to its peak: the status is %q", got)
	}
	b.quiet()
}

func TestFactsOfAUserAreDrawnAndStayText(t *testing.T) {
	const markup = `</script><img src=x onerror=console.error(1)>`
	dir := t.TempDir()
	var log strings.Builder
	for i, fact := range []string{`"about":"+M","value":"M"`, `"about":"M","value":"M"`, `"about":"queue M","peer":"M","value":"7"`} {
		for _, node := range []string{"n1", markup} {
			fmt.Fprintf(&log, `{"time":%d,"event":"state","node":%q,"actor":"mine",%s}`+"\n", (i+1)*1e9, node, strings.ReplaceAll(fact, "M", markup))
		}
	}
	path, page := filepath.Join(dir, "own.log"), filepath.Join(dir, "page.html")
	if err := os.WriteFile(path, []byte(log.String()), 0o644); err != nil {
		t.Fatal(err)
	}
	ran(t, "trace", path, "--html", page)
	b := open(t, page)
	titles := b.value(`[...document.querySelectorAll("#charts h2 b")].map(each => each.textContent).join("|")`)
	if want := "items that each node is missing: " + markup + "|" + markup + "|queue " + markup; titles != want {
		t.Errorf("the charts are %q, want %q", titles, want)
	}
	b.do(chromedp.Click(chromedp.CSS("#charts section:nth-child(2) canvas")))
	b.frames(2)
	b.says("#status", markup)
	if n := b.count("img"); n != 0 {
		t.Errorf("the page has %d images", n)
	}
	b.quiet()
}

func TestRunsOfEarlierReleasesOpenWithTheirCharts(t *testing.T) {
	runs, err := filepath.Glob("../released/testdata/*/run")
	if err != nil || len(runs) == 0 {
		t.Fatalf("found %d stored runs: %v", len(runs), err)
	}
	var b *tab
	for _, dir := range runs {
		page := filepath.Join(t.TempDir(), "page.html")
		ran(t, "trace", dir, "--html", page)
		if b == nil {
			b = open(t, page)
		} else {
			b.do(chromedp.Navigate("file://"+page), chromedp.Query(chromedp.CSS(`html[data-ready="true"]`)))
		}
		b.says("#charts h2", "items that each node is missing: value")
	}
	b.quiet()
}

func TestHeaderHasMissedTargetsAndTheCaptionInventsNothing(t *testing.T) {
	page := filepath.Join(t.TempDir(), "page.html")
	missing := exec.Command(eddy, "sim", "broadcast", "--challenge", "3d", "--trace", "off", "--seed", "1", "--store", t.TempDir(), "--html", page, "--", "--strategy", "batch", "--interval", "900ms")
	if report, _ := missing.CombinedOutput(); missing.ProcessState.ExitCode() != 1 {
		t.Fatalf("the run has missed no target:\n%s", report)
	}
	if got := open(t, page).text("#warnings"); !strings.Contains(got, "Missed targets: median stable latency < 400 ms") {
		t.Errorf("the header has %q", got)
	}

	ran(t, "sim", "echo", "--node-count", "1", "--time-limit", "2", "--trace", "off", "--seed", "1", "--quiet", "--store", t.TempDir(), "--html", page)
	text, err := os.ReadFile(page)
	const spy = `<script>CanvasRenderingContext2D.prototype.fillText = (text) => { if (/messages/.test(text)) document.title = text }</script>`
	if err == nil {
		err = os.WriteFile(page, []byte(strings.Replace(string(text), "<head>", "<head>"+spy, 1)), 0o644)
	}
	if err != nil {
		t.Fatal(err)
	}
	b := open(t, page)
	if b.frames(2); b.value("document.title") != "no messages from node to node" {
		t.Errorf("the caption is %q", b.value("document.title"))
	}
}
