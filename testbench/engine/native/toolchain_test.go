//go:build linux && check

package native

import (
	"errors"
	"go/version"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"eddy/internal/test/testscale"
	"eddy/workload/checker"
)

func TestOverlayAppliesToEverySupportedGo(t *testing.T) {
	testscale.CheckOnly(t) // This test downloads toolchains.
	untested := slices.Clone(supportedVersions)
	for _, name := range append([]string{"go1.25.0", "go1.25.5", "go1.26.0", "go1.27.0"}, fallbackToolchains...) {
		if _, err := fallback(t.TempDir(), name, nil); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		untested = slices.DeleteFunc(untested, func(v string) bool { return v == version.Lang(name) })
	}
	if len(untested) > 0 {
		t.Errorf("no release of %v is tested", untested)
	}
}

// Eddy's own module needs a newer Go, so the gate cannot run this package's tests with the oldest supported version.
func TestOldestSupportedGoRunsANode(t *testing.T) {
	testscale.CheckOnly(t)
	t.Setenv("GOTOOLCHAIN", "go1.25.0")
	p := loadText(t, keeper)
	if out := run(options("broadcast"), p, "sync"); out.Err != nil || out.Results.Valid != checker.Valid ||
		p.ToolchainNote() != "" {
		t.Errorf("error %v, verdict %v, note %q", out.Err, out.Results.Valid, p.ToolchainNote())
	}
}

// futureGo puts a go command on the PATH that reports an unknown version. If GOTOOLCHAIN names a fallback toolchain, it
// runs the shell command others instead, in which $real is the installed go command.
func futureGo(t *testing.T, others string) {
	t.Helper()
	installed, err := exec.LookPath("go")
	if err != nil {
		t.Fatal(err)
	}
	script := "#!/bin/sh\nreal='" + installed + "'\n" +
		`case "$GOTOOLCHAIN" in ` + strings.Join(fallbackToolchains, "|") + ") " + others + ";; esac\n" +
		`echo '{"GOROOT": "/nowhere", "GOVERSION": "go1.99.0", "GOTOOLCHAIN": "auto"}'` + "\n"
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "go"), []byte(script), 0o700); err != nil {
		t.Fatal(err)
	}
	t.Setenv("REAL_TOOLCHAIN", os.Getenv("GOTOOLCHAIN"))
	t.Setenv("GOTOOLCHAIN", "auto")
	t.Setenv("PATH", dir+string(os.PathListSeparator)+os.Getenv("PATH"))
}

func TestUnknownGoFallsBackToASupportedToolchain(t *testing.T) {
	futureGo(t, `GOTOOLCHAIN=$REAL_TOOLCHAIN exec "$real" "$@"`)
	p := loadText(t, keeper)
	if note := p.ToolchainNote(); !strings.Contains(note, "not go1.99.0") ||
		!strings.Contains(note, "GOTOOLCHAIN="+fallbackToolchains[0]) {
		t.Errorf("note %q", note)
	}
	if out := run(options("broadcast"), p, "sync"); out.Err != nil || out.Results.Valid != checker.Valid {
		t.Errorf("error %v, verdict %v", out.Err, out.Results.Valid)
	}
}

func TestUnknownGoWithoutAFallbackIsUnsupported(t *testing.T) {
	futureGo(t, `echo "go: no network" >&2; exit 1`)
	_, err := Load(t.TempDir(), t.TempDir())
	if !errors.Is(err, ErrUnsupported) || !strings.Contains(err.Error(), "not go1.99.0") ||
		!strings.Contains(err.Error(), "no network") {
		t.Errorf("error %v", err)
	}
}
