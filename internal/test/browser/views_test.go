package browser

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"eddy/internal/show/picture"
)

// pageOf simulates a run, and opens its page.
func pageOf(t *testing.T, args string) *tab {
	t.Helper()
	store := t.TempDir()
	page := filepath.Join(store, "page.html")
	ran(t, slices.Concat([]string{"sim", "--quiet", "--store", store, "--html", page}, strings.Fields(args))...)
	return open(t, page)
}

// allToAll returns a page of 25 nodes that send each other messages at a steady rate for 30 s.
func allToAll(messages int) *picture.Page {
	p := &picture.Page{Title: "steady"}
	for i := range messages {
		id := fmt.Sprint("m/", i)
		at := time.Duration(i) * 30 * time.Second / time.Duration(messages)
		from := picture.Lane{Node: fmt.Sprint("n", i%25), Actor: "stdout"}
		to := picture.Lane{Node: fmt.Sprint("n", (i%25+1+i/25%24)%25), Actor: "stdin"}
		p.Message(picture.Message{ID: id, Type: "gossip"})
		p.Hop(picture.Hop{Message: id, From: from, To: to, Sent: at, Got: at + ms})
	}
	return p
}

func TestFindReplacesThePreviousValueInALargeRun(t *testing.T) {
	p := spread(5500)
	if p.Events() <= 250_000 {
		t.Fatalf("the page loads all of its %d events, so it searches while the user types", p.Events())
	}

	b := open(t, written(t, p))
	for _, value := range []string{"43", "4044"} {
		b.search(value)
		b.comes("#status", "25 messages carry "+value+",")
	}
	b.quiet()
}

func TestACrowdedDiagramShowsAnEvenSampleAndSaysSo(t *testing.T) {
	b := open(t, written(t, allToAll(60_000)))
	b.until(`/sample of [56],\d{3} of the 60,000 arrows/.test(document.getElementById("note").textContent)`)

	// The arrows are blue, and the lanes are grey.
	ink := run(b, chromedp.Evaluate[[]int](`(() => {
		const canvas = document.getElementById("diagram");
		const {data, width} = canvas.getContext("2d").getImageData(0, 0, canvas.width, canvas.height);
		const columns = Array(60).fill(0);
		for (let k = 0; k < data.length; k += 4) {
			if (data[k + 2] - data[k] > 60) columns[Math.floor(60 * (k / 4 % width) / width)]++;
		}
		return columns.slice(1, -1);
	})()`))
	if slices.Min(ink) <= slices.Max(ink)/2 {
		t.Errorf("steady traffic is drawn in bursts; the columns have these numbers of pixels: %v", ink)
	}
	b.shoot("sample")

	b.keys("++++++++++")
	b.until(`document.getElementById("note").hidden`)
	b.quiet()
}

func TestTheValuesExplainWhyMoreAreRedThanLost(t *testing.T) {
	b := pageOf(t, "--challenge 3c --seed 5 -- --strategy flood --ack none")
	lost := regexp.MustCompile(`(\d+) of \d+ values lost`).FindStringSubmatch(b.text("#verdict"))
	if lost == nil {
		t.Fatalf("the verdict is %q", b.text("#verdict"))
	}

	b.do(chromedp.Click(chromedp.CSS(`[data-view="values"]`)))
	b.comes("#note", "Red: 39 values that some node is missing at the end. The verdict counts "+lost[1]+" as lost")
	b.shoot("red")
	b.quiet()
}

func TestTheLinksOfAValidKafkaRunHaveSettled(t *testing.T) {
	b := pageOf(t, "kafka --seed 1 --node-count 2 --time-limit 10 --trace full")
	b.says("#verdict", "all polled in order")
	b.comes("#charts", "until the final phase")
	if text := b.text("#charts"); strings.Contains(text, "are not 0") {
		t.Errorf("the charts say %q", text)
	}
	b.quiet()
}
