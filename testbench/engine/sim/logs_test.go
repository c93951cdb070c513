package sim

import (
	"os"
	"path/filepath"
	"testing"

	"go.uber.org/zap/zapcore"

	"eddy/workload/checker"
)

func TestALineThatAProgramPrintsInPiecesIsShownAsOne(t *testing.T) {
	shown, err := os.Create(filepath.Join(t.TempDir(), "stderr"))
	if err != nil {
		t.Fatal(err)
	}
	defer shown.Close()
	defer func(before *os.File) { os.Stderr = before }(os.Stderr)
	os.Stderr = shown
	logs := LogsIn("", true, zapcore.InfoLevel)
	for _, piece := range []string{"panic: ", "bo", "om\n\ngoroutine 1", " [running]:\nmain.main()"} {
		logs.Records("n0")([]byte(piece))
	}
	logs.Close()
	text, err := os.ReadFile(shown.Name())
	if want := "n0: panic: boom\nn0: \nn0: goroutine 1 [running]:\nn0: main.main()\n"; err != nil || string(text) != want {
		t.Errorf("got %q, %v, want %q", text, err, want)
	}
}

func TestBlockedHandlerInTheResultsIsNoWarning(t *testing.T) {
	logs := LogsIn("", false, zapcore.InfoLevel)
	defer logs.Close()
	logs.warned.Unobserved = true
	logs.warned.Add("n0", []byte(`{"level":"error","event":"blocked","actor":"a","runtime":true}`))

	if lines := logs.around(nil, nil); len(lines) != 1 {
		t.Errorf("without a problem, the lines are %q, want one", lines)
	}
	if lines := logs.around(nil, []checker.Problem{{Kind: checker.BlockedHandler}}); len(lines) != 0 {
		t.Errorf("with a problem, the lines are %q, want none", lines)
	}
}
