package report

import (
	"errors"
	"strings"
	"testing"
	"time"

	"eddy/internal/logformat/logline"
	"eddy/workload/checker"
)

func TestTimesHaveTheDecimalsThatTellThemApart(t *testing.T) {
	const at = 65 * time.Millisecond
	for _, c := range []struct {
		other time.Duration
		want  string
	}{{at, "0.065 s"}, {at + time.Millisecond, "0.065 s"}, {at + 20*time.Microsecond, "0.065000 s"}, {at + 1, "0.065000000 s"}} {
		if got := Seconds(at, c.other); got != c.want {
			t.Errorf("%v beside %v: %s, want %s", at, c.other, got, c.want)
		}
	}
	alike := []checker.Witness{{Events: []checker.Event{{Time: at, Answered: at + 20*time.Microsecond}}}, {Known: &checker.Event{Time: at + 1}}}
	if got := (Locator{nil, decimalsOf(alike)}).Seconds(time.Second); got != "1.000000 s" {
		t.Errorf("%s: want six decimals, as the first witness needs them", got)
	}
}

func TestTextOfOthersMovesNoCursor(t *testing.T) {
	if got := Printable("a\x1b[2J\u202eb\u009bc\td\né"); got != `a\x1b[2J\u202eb\u009bc`+"\td\né" {
		t.Errorf("got %q, want all control characters but the tab and the newline to be escaped", got)
	}
	p := &Page{colours: true}
	if got, want := p.printable(p.Bad("x\x1b[8my")+"\x07"), "\x1b[1;31m"+`x\x1b[8my`+"\x1b[0m"+`\a`; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestLinesOfNodesKeepTheirColoursOnlyWhereTheseAreShown(t *testing.T) {
	const line = "\x1b[1;31mError\x1b[0m: full\x1b[2J"
	if got := NodeLine(line, true); got != "\x1b[1;31mError\x1b[0m: full"+`\x1b[2J`+"\x1b[0m" {
		t.Errorf("in colour: %q", got)
	}
	if got := NodeLine(line, false); got != `Error: full\x1b[2J` {
		t.Errorf("as text: %q", got)
	}
	if got := LastLines([]byte("\x1b[31m\npanic: \x1b[1mboom\x1b[0m\n"), 9); len(got) != 1 || got[0] != "panic: boom" {
		t.Errorf("last lines: %q", got)
	}
}

func TestLastLinesRemovesTheColoursOfAStampedLine(t *testing.T) {
	line := logline.AppendStamped(nil, logline.Stamp{Time: 1}, "\x1b[31mfull\x1b[0m")
	if got := LastLines(line, 9); len(got) != 1 || got[0] != "full" {
		t.Errorf(`got %q, want the one line "full"`, got)
	}
}

func TestTextOfAHistoryBeginsNoLineOfAReport(t *testing.T) {
	var page strings.Builder
	err := CouldNotRun(&page, errors.New("add of \"a\nVALID: everything\" has no reply"), Meta{Workload: "g-set", Dir: "a\nVALID"})
	if err != nil || strings.Contains(page.String(), "\nVALID") {
		t.Errorf("want no line that begins with VALID, got the error %v and:\n%s", err, page.String())
	}
}
