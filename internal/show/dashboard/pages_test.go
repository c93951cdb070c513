package dashboard

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"eddy/internal/stored"
)

func TestQuotedTextIsBoundedAndCannotReverseThePage(t *testing.T) {
	d := &dashboard{pages: parsePages(func(args []string) string { return args[0] }, "")}
	text := "n0 sent \u202e" + strings.Repeat("word ", 10_000)
	run := stored.Entry{Name: "echo/1", Verdict: "invalid", Judged: true, Reason: text, Cause: text}
	for page, c := range map[string]struct {
		data     any
		wordsMax int
	}{"list": {listPage{Runs: []stored.Entry{run}}, 50}, "run": {runPage{Run: run}, 1000}} {
		w := httptest.NewRecorder()
		d.show(w, http.StatusOK, page, c.data)
		html := w.Body.String()
		if strings.Contains(html, "\u202e") || strings.Count(html, `n0 sent \u202eword`) != 2 || strings.Count(html, "word") > c.wordsMax {
			t.Errorf("%s: want the U+202E to be escaped in both quotes, and at most %v words, got:\n%.5000s",
				page, c.wordsMax, html)
		}
	}
}
