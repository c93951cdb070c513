package browser

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

// atTwoSeconds is a moment of a small run.
const atTwoSeconds = "broadcast?node-count=5&rate=10&time-limit=10&latency=100&args=--strategy+flood+--ack+none&at=2s"

// These are fields of the dialog for a new run.
const (
	seedField    = "#field-seed"
	nodesField   = "#field-nodes"
	furtherField = "#field-further-flags-of-eddy-sim"
	nodeField    = "#field-flags-of-the-node"
)

// fill replaces the text of a field, and leaves the focus there.
func (b *tab) fill(selector, text string) {
	b.t.Helper()
	set := fmt.Sprintf("document.querySelector(%q).value = %q", selector, text)
	b.do(chromedp.Evaluate[chromedp.Void](set), chromedp.Focus(chromedp.CSS(selector)))
}

// input returns the text of a field.
func (b *tab) input(selector string) string {
	b.t.Helper()
	return b.value(fmt.Sprintf("document.querySelector(%q).value", selector))
}

// submit presses Enter in the dialog for a new run. It returns the reason for a refusal, or "" once the run is shown.
func (b *tab) submit() (refusal string) {
	b.t.Helper()
	b.do(chromedp.KeyEvent(kb.Enter))
	b.until(`!document.getElementById("scenes").open || !document.getElementById("refusal").hidden`)
	b.settled()
	return b.value(`document.getElementById("scenes").open ? document.getElementById("refusal").textContent : ""`)
}

func TestPlayGivesAStoredRunItsOwnCause(t *testing.T) {
	store := t.TempDir()
	ran(t, append([]string{"sim", "--store", store},
		strings.Fields("--challenge 3c --seed 5 -- --strategy flood --ack none")...)...)
	var results struct{ Cause string }
	text, err := os.ReadFile(filepath.Join(store, "latest", "results.json"))
	if err == nil {
		err = json.Unmarshal(text, &results)
	}
	if err != nil || !strings.Contains(results.Cause, "sent it") {
		t.Fatalf("the cause %q dates no message: %v", results.Cause, err)
	}

	b := playing(t, "", filepath.Join(store, "latest"))
	b.says("#details", results.Cause)
	b.quiet()
}

func TestAnActionDuringALoadKeepsTheEarlierOne(t *testing.T) {
	b := playing(t, atTwoSeconds)
	b.press(kb.ArrowRight) // This selects n0.

	// No reply can arrive while the script runs.
	b.do(chromedp.Evaluate[chromedp.Void](`for (const key of "xkzp") {
		document.body.dispatchEvent(new KeyboardEvent("keydown", {key, bubbles: true}));
	}`))
	b.until(`location.hash.includes("pause")`)
	if got, want := b.place(), "2s cut n0 n1,n2,n3,n4; 2s pause n0 | 2s"; got != want {
		t.Errorf("after cut, kill, undo and pause, the actions are %q, want %q", got, want)
	}
	b.quiet()
}

func TestEnterRunsTheDialogAndARefusalKeepsItsInput(t *testing.T) {
	b := playing(t, atTwoSeconds)
	b.press("s")
	b.fill(nodesField, "7")
	b.fill(nodeField, "--strategy gossipping")
	if refusal := b.submit(); !strings.Contains(refusal, "gossipping") {
		t.Fatalf("the refusal is %q", refusal)
	}
	b.shoot("play-refusal")

	b.fill(nodeField, "--strategy flood")
	if refusal := b.submit(); refusal != "" {
		t.Fatal(refusal)
	}
	b.says("#scene", "7 nodes, --strategy flood, seed")

	b.press("s")
	b.click("#cancel")
	b.until(`!document.getElementById("scenes").open`)
	b.quiet()
}

func TestTheDialogReadsFlagsAsEddySimDoes(t *testing.T) {
	b := playing(t, atTwoSeconds)
	b.press("s")
	b.fill(seedField, "x1")
	if refusal := b.submit(); !strings.Contains(refusal, "seed") {
		t.Fatalf("the refusal of an invalid seed is %q", refusal)
	}

	b.fill(seedField, "3")
	b.fill(furtherField, `--strict --actor 'gossip/link/*:mailbox=16' --actor=gossip:mailbox=99`)
	for range 2 { // The second time, the dialog has written the flags itself.
		if refusal := b.submit(); refusal != "" {
			t.Fatal(refusal)
		}
		for _, want := range []string{"--strict", "gossip/link/*:mailbox=16", "gossip:mailbox=99", "--seed 3"} {
			b.says("#command", want)
		}
		b.press("s")
		b.do(chromedp.Focus(chromedp.CSS(furtherField)))
	}

	b.fill(furtherField, "--bin /bin/true")
	if refusal := b.submit(); !strings.Contains(refusal, "not the program that eddy play was started with") {
		t.Fatalf("the refusal of another program is %q", refusal)
	}

	b.fill(nodeField, "")
	b.fill(furtherField, "--challenge 3a")
	if refusal := b.submit(); refusal != "" {
		t.Fatal(refusal)
	}
	b.says("#command", "--node-count 1 ")
	b.quiet()
}

func TestSpaceAfterAClickOnAButtonPlays(t *testing.T) {
	b := playing(t, atTwoSeconds)
	b.press(kb.ArrowRight) // This selects n0.
	b.click(`[data-action="cut"]`)
	b.until(`location.hash.includes("cut")`)

	// On a busy machine, the playback may be over before the test looks, so the page records that it has started.
	b.do(chromedp.Evaluate[chromedp.Void](`new MutationObserver(() => { window.hasPlayed = true; })
		.observe(document.getElementById("play"), {childList: true})`), chromedp.KeyEvent(" "))
	b.frames(2)
	if b.value(`String(window.hasPlayed)`) != "true" {
		t.Error("space does not start the playback")
	}
	if got := b.place(); strings.Count(got, "cut") != 1 {
		t.Errorf("the actions are %q, want one cut", got)
	}
	b.quiet()
}

func TestTheDialogKeepsTheActionsOfARun(t *testing.T) {
	b := playing(t, "", "broadcast", "--node-count", "3", "--actions", "1s cut n1 n0,n2; 4s heal")
	b.goTo("5s")
	b.press(kb.ArrowRight + "x") // This cuts n0 off by hand.
	b.until(`location.hash.includes("cut+n0")`)
	want, _, _ := strings.Cut(b.place(), " | ")

	b.press("s")
	if got := b.input(furtherField); !strings.Contains(got, want) {
		t.Errorf("the further flags are %q, without the actions %q", got, want)
	}
	b.fill(nodeField, "--strategy flood --ack none")
	if refusal := b.submit(); refusal != "" {
		t.Fatal(refusal)
	}
	if got, _, _ := strings.Cut(b.place(), " | "); got != want {
		t.Errorf("the new run has the actions %q, want %q", got, want)
	}
	b.says("#verdict", "INVALID")
	b.quiet()
}

func TestTheStatusLineDoesNotDescribeThePreviousRun(t *testing.T) {
	b := playing(t, atTwoSeconds+"&actions=1s+cut+n0+n1")
	b.says("#status", "cut")
	b.press("s")
	b.fill(furtherField, "")
	if refusal := b.submit(); refusal != "" {
		t.Fatal(refusal)
	}
	if got := b.text("#status"); strings.Contains(got, "cut") {
		t.Errorf("in a run without cuts, the status is %q", got)
	}

	b.press(kb.ArrowRight + "x")
	b.comes("#status", "cut")
	b.press("l")
	b.do(chromedp.Click(chromedp.CSS("#lesson li button")))
	b.comes("#lesson", "Your task")
	if got := b.text("#status"); strings.Contains(got, "cut") {
		t.Errorf("in a lesson without cuts, the status is %q", got)
	}
	b.quiet()
}

func TestTheDialogOfARecordedRunShowsTheSimulationThatItStarts(t *testing.T) {
	store := t.TempDir()
	ran(t, append(strings.Fields("test echo --node-count 2 --time-limit 1 --engine builtin --quiet --store"), store)...)
	b := playing(t, "", filepath.Join(store, "latest"))
	b.press("s")
	if !b.shows("#recorded") {
		t.Error("the dialog does not say that it starts a new simulation")
	}
	if n := b.count(`#fields input:not([placeholder^="such as"])`); n > 0 {
		t.Errorf("%d hints look like settings", n)
	}

	limit := b.input("#field-operations-last-s")
	b.do(chromedp.Focus(chromedp.CSS(nodesField)))
	if refusal := b.submit(); refusal != "" || limit == "" {
		t.Fatalf("the dialog has the time limit %q, and the refusal %q", limit, refusal)
	}
	b.says("#scene", "echo, 2 nodes, seed 1")
	b.says("#command", "--time-limit "+limit)

	b.press("s")
	if b.shows("#recorded") {
		t.Error("the dialog says that a simulation was recorded")
	}
	b.quiet()
}
