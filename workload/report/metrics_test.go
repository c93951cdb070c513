package report

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"eddy/workload/checker"
)

func TestFractionsNeverRoundUpToAll(t *testing.T) {
	for fraction, want := range map[float32]string{1: "100 %", 0.999999: "99.99 %", 0.9: "90 %", 0.9312: "93.12 %", 0: "0 %"} {
		if got := Percent(fraction); got != want {
			t.Errorf("Percent(%v) = %s, want %s", fraction, got, want)
		}
	}
}

func TestTargetsNeedAMeasurement(t *testing.T) {
	target := ServerMessagesPerOp(30)
	if target.Met(checker.Results{}) {
		t.Error("a target was met that nothing measured")
	}
	at := float32(30)
	r := checker.Results{Net: &checker.Net{Servers: checker.NetFigures{MsgsPerOp: &at}, All: checker.NetFigures{MsgsPerOp: &at}}}
	if target.Met(r) {
		t.Error("30 passed for less than 30")
	}
	at = 29.9
	if !target.Met(r) {
		t.Error("29.9 did not pass for less than 30")
	}
}

func TestColoursAreForTerminals(t *testing.T) {
	file, err := os.Create(filepath.Join(t.TempDir(), "out"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	if newPage(file).colours || newPage(&bytes.Buffer{}).colours {
		t.Error("a file was taken for a terminal")
	}
	if got := (&Page{colours: true}).good("valid"); got != "\x1b[1;32mvalid\x1b[0m" {
		t.Errorf("painted %q", got)
	}
}

func TestAStatusReplacesTheLastOnATerminal(t *testing.T) {
	var out strings.Builder
	s := StatusLine{To: &out, Terminal: true}
	s.Show("12 ok")
	s.Show("13 ok")
	s.Clear()
	s.Clear()
	if want := "\r\x1b[K\x1b[?7l12 ok\x1b[?7h\r\x1b[K\x1b[?7l13 ok\x1b[?7h\r\x1b[K"; out.String() != want {
		t.Errorf("got %q, want %q", out.String(), want)
	}
}
