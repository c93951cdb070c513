package textfile

import (
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

func TestReadFileConvertsTextUpToTheLimit(t *testing.T) {
	path := filepath.Join(t.TempDir(), "saved.json")
	if err := os.WriteFile(path, []byte("\xff\xfe{\x00}\x00"), 0o644); err != nil {
		t.Fatal(err)
	}
	if text, err := ReadFile(path, 6); err != nil || string(text) != "{}" {
		t.Errorf("at the limit: %q, %v", text, err)
	}
	if _, err := ReadFile(path, 5); err == nil || !strings.Contains(err.Error(), "saved.json: the content is larger") {
		t.Errorf("past the limit: %v", err)
	}
}

func TestLimitFailsWhereAStreamExceedsIt(t *testing.T) {
	if _, err := io.ReadAll(NewReader(Limit(strings.NewReader("four"), 3))); err == nil {
		t.Error("4 bytes were read with a limit of 3")
	}
}

func TestEndlessDevicesAreRejected(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("there is no /dev/zero")
	}
	if _, err := ReadBinary("/dev/zero", ProgramBytesMax); err == nil || !strings.Contains(err.Error(), "is a device") {
		t.Errorf("/dev/zero: %v", err)
	}
	if text, err := ReadFile(os.DevNull, 1); err != nil || len(text) > 0 {
		t.Errorf("the null device: %q, %v", text, err)
	}
}
