package browser

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
)

// ran runs eddy, which may find the run invalid.
func ran(t *testing.T, args ...string) {
	t.Helper()
	if out, err := exec.Command(eddy, args...).CombinedOutput(); err != nil && !strings.Contains(string(out), ": invalid") {
		t.Fatalf("eddy %s: %v\n%s", strings.Join(args, " "), err, out)
	}
}

// count is how many elements match.
func (b *tab) count(selector string) int {
	b.t.Helper()
	return run(b, chromedp.Evaluate[int](fmt.Sprintf("document.querySelectorAll(%q).length", selector)))
}

// follow clicks a link that leads to another page.
func (b *tab) follow(selector, to string) {
	b.t.Helper()
	b.do(chromedp.Click(chromedp.CSS(selector)), chromedp.Query(chromedp.CSS(to)))
	b.frames(2)
}

func TestTheListOfRunsFollowsTheStore(t *testing.T) {
	store := filepath.Join(t.TempDir(), "store")
	b := open(t, serving(t, "runs", "--web", "--port", "0", "--store", store))
	b.says("main", "does not exist yet")
	ran(t, "sim", "broadcast", "--seed", "7", "--rate", "10", "--time-limit", "10", "--latency", "50", "--nemesis", "partition", "--store", store, "--", "--strategy", "flood", "--ack", "none")
	b.comes("main", "values lost")
	b.do(chromedp.Click(chromedp.CSS("tbody input")))
	ran(t, "sim", "broadcast", "--seed", "8", "--rate", "10", "--time-limit", "10", "--store", store)
	b.comes("main", "none lost")
	if n := b.count("tbody"); n != 2 {
		t.Errorf("%d runs are listed", n)
	}
	if n := b.count("tbody:last-of-type input:checked"); n != 1 {
		t.Error("the choice of a run is lost when another one ends")
	}
	b.shoot("runs")
	b.do(chromedp.Click(chromedp.CSS("tbody input")))
	b.follow("#choice button", "#comparison")
	b.says("#comparison", "server messages per op")
	b.quiet()
}

func TestAFailedRunLeadsToItsPictures(t *testing.T) {
	store := t.TempDir()
	ran(t, "sim", "broadcast", "--seed", "7", "--rate", "10", "--time-limit", "10", "--latency", "50", "--nemesis", "partition", "--store", store, "--", "--strategy", "flood", "--ack", "none")
	address := serving(t, "runs", "--web", "--port", "0", "--store", store)
	b := open(t, address)
	for _, width := range []int64{390, 1280} {
		if _, err := chromedp.Call(b, emulation.SetDeviceMetricsOverride, emulation.SetDeviceMetricsOverrideParams{Width: width, Height: 800, DeviceScaleFactor: 1}); err != nil {
			t.Fatal(err)
		}
		b.do(chromedp.Navigate(address), chromedp.Query(chromedp.CSS("#table")))
		b.fits(width)
		b.shoot(fmt.Sprint("runs-", width))
		b.follow("tbody th a", "#report")
		b.says("#why", "never reached")
		b.fits(width)
		b.shoot(fmt.Sprint("run-", width))
	}
	if n := run(b, chromedp.Evaluate[int](`document.querySelector("#latencies img").naturalWidth`)); n == 0 {
		t.Error("the picture of the latencies is not shown")
	}
	picture := b.value(`document.querySelector("#views a[href$='/messages']").href`)
	b.quiet()
	b = open(t, picture) // it has an origin of its own
	b.says("#verdict", "values lost")
	b.quiet()
}

// fits fails the test if the page is wider than its window.
func (b *tab) fits(width int64) {
	b.t.Helper()
	if wide := run(b, chromedp.Evaluate[int64]("document.documentElement.scrollWidth")); wide > width {
		b.t.Errorf("%s is %d px wide, in a window of %d px", b.value("location.pathname"), wide, width)
	}
}

func TestAnotherSiteCanOnlyLinkToTheAddressWithItsToken(t *testing.T) {
	address := serving(t, "runs", "--web", "--port", "0", "--store", t.TempDir())
	other := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `<html data-ready="true"><a id="right" href="%s">right</a> <a id="wrong" href="%sX/">wrong</a>
			<form method="post" action="%[1]s"><button>post</button></form>`, address, strings.TrimSuffix(address, "/"))
	}))
	defer other.Close()
	site := strings.Replace(other.URL, "127.0.0.1", "localhost", 1) // For the browser, this name is another site.

	b := open(t, site)
	b.follow("#right", "main, body > pre")
	if b.count("main") == 0 {
		t.Errorf("the link with the token leads to %q", b.text("body"))
	}

	// The browser shows the text of a rejection in a pre element.
	for selector, want := range map[string]string{"#wrong": "the token", "button": "cross-origin requests"} {
		b.do(chromedp.Navigate(site))
		b.follow(selector, "body > pre")
		b.says("body", want)
	}
}
