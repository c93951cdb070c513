package gobuild

import (
	"os"
	"path/filepath"
	"testing"
	"time"
)

func TestUseRemovesDirectoriesThatAreLongUnused(t *testing.T) {
	cache := t.TempDir()
	for name, age := range map[string]time.Duration{"old": 2 * unusedMax, "recent": unusedMax / 2, "used": 2 * unusedMax} {
		dir, then := filepath.Join(cache, name), time.Now().Add(-age)
		if err := os.Mkdir(dir, 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.Chtimes(dir, then, then); err != nil {
			t.Fatal(err)
		}
	}
	for _, name := range []string{"used", "new"} {
		if err := Use(filepath.Join(cache, name)); err != nil {
			t.Fatal(err)
		}
	}
	for name, stays := range map[string]bool{"old": false, "recent": true, "used": true, "new": true} {
		if _, err := os.Stat(filepath.Join(cache, name)); (err == nil) != stays {
			t.Errorf("%s: Stat returned %v; want the directory to stay: %v", name, err, stays)
		}
	}
}
