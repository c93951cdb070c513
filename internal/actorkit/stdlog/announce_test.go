package stdlog

import (
	"fmt"
	"strings"
	"testing"

	"eddy/internal/logformat/logline"
)

func TestAnnouncementsAreFewAndPrintable(t *testing.T) {
	var out strings.Builder
	a := announcer{To: &out, Advice: "Look elsewhere."}
	for i := range 1000 {
		a.announce(Line{Text: "ordinary"})
		a.announce(Line{Text: fmt.Sprint("ERROR frequent ", i), Level: logline.Error, At: "/src/main.go:1"})
	}
	for i := range 1000 {
		text := "ERROR rare \x1b[2J\n" + strings.Repeat("x", 5000)
		a.announce(Line{Text: text, Level: logline.Error, At: fmt.Sprint("/src/other.go:", i)})
	}

	got := out.String()
	for part, want := range map[string]int{
		"\n": 1 + shownErrorsMax, "Look elsewhere.": 1, `"ERROR frequent 0" at main.go:1`: 1, "frequent": 1,
		"other.go:0": 1, "ordinary": 0, "\x1b": 0, strings.Repeat("x", shownRunesMax): 0,
	} {
		if n := strings.Count(got, part); n != want {
			t.Errorf("%q occurs %d times, want %d:\n%s", part, n, want, got)
		}
	}
}
