package browser

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

// pageWithLogs simulates a run, appends text to the logs of its nodes, and returns its page.
func pageWithLogs(t *testing.T, logs map[string]string) string {
	t.Helper()
	store := t.TempDir()
	ran(t, "sim", "broadcast", "--quiet", "--seed", "1", "--node-count", "3", "--rate", "20", "--time-limit", "5",
		"--trace", "full", "--store", store)

	for node, text := range logs {
		path := filepath.Join(store, "latest", "node-logs", node+".log")
		log, err := os.ReadFile(path)
		if err == nil {
			err = os.WriteFile(path, append(log, text...), 0o644)
		}
		if err != nil {
			t.Fatal(err)
		}
	}

	page := filepath.Join(store, "page.html")
	ran(t, "trace", filepath.Join(store, "latest"), "--html", page)
	return page
}

// logLine returns a log line in JSON, at a number of milliseconds after the start of a simulation.
func logLine(level string, at int, message string) string {
	const start = 1735689600_000_000_000
	return fmt.Sprintf(`{"level":%q,"time":%d,"event":%q}`+"\n", level, start+int64(at)*1e6, message)
}

// shows reports whether the first matching element takes space on the page.
func (b *tab) shows(selector string) bool {
	b.t.Helper()
	return run(b, chromedp.Evaluate[bool](fmt.Sprintf("document.querySelector(%q).checkVisibility()", selector)))
}

func TestWarningsAndErrorsLeadToTheirMoments(t *testing.T) {
	var warnings strings.Builder
	for i := range 3000 {
		warnings.WriteString(logLine("warn", i, fmt.Sprint("retry ", i)))
	}
	b := open(t, pageWithLogs(t, map[string]string{"n0": warnings.String(), "n2": logLine("error", 4200, "disk full")}))
	b.shoot("logs")
	b.says("#logs summary", "The logs have 1 error and 3,000 warnings")
	b.says("#logs li", "error4.200 sn2disk full")
	b.says("#logs p", "Not shown: 2,990 lines, which eddy trace --level warn lists.")

	b.says("#logs .more", "Show 9 of 2,999 similar")
	if n := b.count("#logs li:not([hidden])"); n != 2 {
		t.Errorf("%d lines are shown at first, want one of each kind", n)
	}
	b.do(chromedp.Click(chromedp.CSS("#logs .more")))
	if n := b.count("#logs li:not([hidden])"); n != 11 {
		t.Errorf("%d lines are shown after a click on the button, want 11", n)
	}
	if got := b.text("#status"); got != "" {
		t.Errorf("the button for similar lines has set the status %q", got)
	}

	b.frames(2)
	const strip = `document.getElementById("strip").toDataURL()`
	whole := b.value(strip)
	b.do(chromedp.Click(chromedp.CSS("#logs .error .text")))
	b.frames(2)
	b.shoot("logs-clicked")
	b.says("#status", "4.200 s, error on n2. Esc returns to the charts.")
	b.says(`#tools [aria-pressed="true"]`, "Messages")

	b.do(chromedp.Focus(chromedp.CSS("#logs .similar .time")), chromedp.KeyEvent(kb.Enter))
	b.says("#status", "0.001 s, warn on n0.")
	b.keys(kb.Escape)
	b.says(`#tools [aria-pressed="true"]`, "State")
	if b.value(strip) != whole {
		t.Error("after two lines, Esc does not return to the whole run")
	}

	b.keys("v")
	b.do(chromedp.Click(chromedp.CSS("#gutter .value button")))
	b.frames(2)
	b.do(chromedp.Click(chromedp.CSS("#logs .error .time")))
	b.frames(2)
	b.says("#status", "4.200 s, error on n2. Esc returns to the values.")
	if n := b.count(`#follow[aria-pressed="true"]`); n != 0 {
		t.Error("after a click on a line, the diagram still shows only the followed value")
	}
	b.quiet()
}

func TestLogLinesStayTextAndFitANarrowWindow(t *testing.T) {
	const markup = `</script><img src=x onerror="console.log('run')">`
	log := "ERROR:root:" + markup + " \x1b[31mred\x1b[0m \x00 \xff \u202eabc\n" +
		"WARNING:root:" + strings.Repeat("x", 1<<20) + "\n"
	b := open(t, pageWithLogs(t, map[string]string{"n1": log}))
	b.says("#logs .error", "no timen1"+markup+` red \x00 `+"\uFFFD"+` \u202eabc`)
	b.says("#logs .warn", " bytes omitted] ")
	if n := b.count("img, #logs button"); n != 0 {
		t.Errorf("there are %d images, or links from lines without a time", n)
	}

	narrow := emulation.SetDeviceMetricsOverrideParams{Width: 390, Height: 800, DeviceScaleFactor: 1}
	if _, err := chromedp.Call(b, emulation.SetDeviceMetricsOverride, narrow); err != nil {
		t.Fatal(err)
	}
	b.frames(2)
	b.shoot("logs-narrow")
	b.fits(narrow.Width)
	if height := run(b, chromedp.Evaluate[int](`document.querySelector("main").clientHeight`)); height < 400 {
		t.Errorf("the charts have only %d of 800 px", height)
	}
	b.quiet()
}

func TestARunWithoutWarningsShowsNoList(t *testing.T) {
	b := open(t, pageWithLogs(t, map[string]string{"n0": logLine("info", 1, "fine")}))
	if b.shows("#logs") {
		t.Errorf("the page shows the list %q", b.text("#logs"))
	}
	b.quiet()
}

func TestALogAloneFillsThePage(t *testing.T) {
	dir := t.TempDir()
	log, page := filepath.Join(dir, "n0.log"), filepath.Join(dir, "page.html")
	if err := os.WriteFile(log, []byte("WARNING:root:slow\nERROR:root:broken\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	ran(t, "trace", log, "--html", page)

	b := open(t, page)
	b.shoot("logs-alone")
	b.says("#logs ol", "errorno timen0brokenwarnno timen0slow")
	if b.shows("#tools") || b.shows("main") {
		t.Error("the page shows an empty diagram or its tools")
	}
	b.quiet()
}
