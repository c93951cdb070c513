package trust

import (
	"os"
	"testing"
)

func TestRelativePathIsTrustedOnlyAfterTheUserHasNamedIt(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	t.Setenv("HOME", t.TempDir())
	t.Chdir(t.TempDir())
	const run = "store/echo/20260101T000000.000Z"
	if err := os.MkdirAll(run, 0o755); err != nil {
		t.Fatal(err)
	}
	for _, program := range []string{".", "/proc/self/cwd"} {
		if Check(program, run) == nil {
			t.Errorf("%s is trusted although the user has never named it", program)
		}
	}
	Remember(".")
	if err := Check(".", run); err != nil {
		t.Error(err)
	}
	Remember("store/echo")
	if Check("store/echo", run) == nil {
		t.Error("a program in the store is trusted")
	}
}
