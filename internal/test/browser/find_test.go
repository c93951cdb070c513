package browser

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"eddy/internal/show/picture"
)

// diagram returns the pixels of the diagram, once it has stopped moving.
func (b *tab) diagram() string {
	b.t.Helper()
	// Timers fire in order, so the page's shorter timer for a full redraw has fired before this one.
	b.value(`new Promise(done => setTimeout(() => done(""), 200))`)
	b.frames(2)
	return b.value(`document.getElementById("diagram").toDataURL()`)
}

// following75 opens a page whose cause names the values 42 and 75, and clicks on the latter.
func following75(t *testing.T) *tab {
	t.Helper()
	p := spread(100)
	p.Verdict.Values = append(p.Verdict.Values, "75")
	p.Verdict.Cause += " So was value 75."
	b := open(t, written(t, p))
	b.do(chromedp.Click(chromedp.CSS(`#cause [title="Follow 75"]`)))
	b.comes("#status", "carry 75")
	return b
}

func TestAMessageInTheCauseReplacesTheValueInFind(t *testing.T) {
	b := following75(t)
	b.do(chromedp.Click(chromedp.CSS(`#cause [title="Show n0/42-7"]`)))
	b.comes("#status", "gossip n0/42-7")
	if got := b.input("#query"); got != "n0/42-7" {
		t.Errorf("Find has %q, want the message that the diagram shows", got)
	}
	b.quiet()
}

func TestTypingAnotherValueFollowsThatValue(t *testing.T) {
	b := following75(t)
	want := b.diagram()

	b.do(chromedp.Click(chromedp.CSS(`#cause [title="Follow 42"]`)))
	b.comes("#status", "carry 42")

	// The key / selects the old search. KeyEvent would also type it, although the page prevents that.
	b.do(chromedp.Evaluate[chromedp.Void](`document.dispatchEvent(new KeyboardEvent("keydown", {key: "/"}))`),
		chromedp.KeyEvent("75"))
	if got := b.input("#query"); got != "75" {
		t.Fatalf("Find has %q, want 75", got)
	}
	if b.diagram() != want {
		t.Error("typing 75 gives another diagram than a click on 75")
	}
	b.quiet()
}

func TestAValueThatDoesNotExistIsNotFound(t *testing.T) {
	p := spread(100)
	for id, body := range map[string]string{"n1/969": `{"type":"ack"}`, "n1/970": `{"type":"ack","last":969}`} {
		p.Message(picture.Message{ID: id, Type: "ack", Body: body})
		p.Hop(picture.Hop{Message: id, From: picture.Lane{Node: "n1"}, To: picture.Lane{Node: "n0"}, Got: ms})
	}
	b := open(t, written(t, p))
	for text, want := range map[string]string{"969": "0 found", "970": "0 found", "n1/969": "1 of 1"} {
		b.search(text)
		b.says("#status", want)
	}
	b.quiet()
}

func TestAHiddenTypeStaysHiddenInALargeRun(t *testing.T) {
	const messages = 300_000
	p := &picture.Page{Title: "large"}
	for i := range messages { // No message is added, as if each were in another part than its hop.
		at := time.Duration(i) * 100 * time.Microsecond
		from := picture.Lane{Node: "n0"}
		to := picture.Lane{Node: "n1"}
		p.Hop(picture.Hop{Message: fmt.Sprint("m/", i), Type: "gossip", From: from, To: to, Sent: at, Got: at + ms})
	}
	b := open(t, written(t, p))
	if got := b.text("#legend"); got != "gossip" {
		t.Errorf("the legend lists %q, want only gossip", got)
	}

	b.do(chromedp.Click(chromedp.CSS("#legend input")), chromedp.Evaluate[chromedp.Void](
		`document.querySelector("#legend label").id = "old"`))
	b.keys("+++" + strings.Repeat(kb.ArrowRight, 12))
	b.until(`!document.getElementById("old")`) // Other parts have been loaded.
	if b.count("#legend input:checked") > 0 {
		t.Fatal("after a pan, the legend shows the type as visible")
	}

	hidden := b.diagram()
	b.do(chromedp.Click(chromedp.CSS("#legend input")))
	if b.diagram() == hidden {
		t.Error("showing the type again does not change the diagram")
	}
	b.quiet()
}
