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

// earlyToolchains lists the first release of each supported version, and one that has changed the runtime since.
var earlyToolchains = []string{"go1.25.0", "go1.25.5", "go1.26.0", "go1.27.0"}

// needEarlyToolchain skips a test unless the go command already has the named toolchain. Not every machine may
// download it. The workflow gate.yml does, before it runs the tests.
func needEarlyToolchain(t *testing.T, name string) {
	t.Helper()
	if _, err := goEnv(t.TempDir(), []string{"GOTOOLCHAIN=" + name, "GOPROXY=off"}); err != nil {
		t.Skipf("%s is not installed; to download it, run GOTOOLCHAIN=%[1]s go version", name)
	}
}

func TestOverlayAppliesToEverySupportedGo(t *testing.T) {
	testscale.CheckOnly(t) // This test downloads the fallback toolchains.
	unlisted := slices.Clone(supportedVersions)
	for _, name := range slices.Concat(earlyToolchains, fallbackToolchains) {
		t.Run(name, func(t *testing.T) {
			if !slices.Contains(fallbackToolchains, name) {
				needEarlyToolchain(t, name)
			}
			if _, err := fallback(t.TempDir(), name, nil); err != nil {
				t.Error(err)
			}
		})
		unlisted = slices.DeleteFunc(unlisted, func(v string) bool { return v == version.Lang(name) })
	}
	if len(unlisted) > 0 {
		t.Errorf("no release of %v is listed", unlisted)
	}
}

// Eddy's own module needs a newer Go, so the gate cannot run this package's tests with the oldest supported version.
func TestOldestSupportedGoRunsANode(t *testing.T) {
	testscale.CheckOnly(t)
	needEarlyToolchain(t, earlyToolchains[0])
	t.Setenv("GOTOOLCHAIN", earlyToolchains[0])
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
	_, err := Build{}.Load(t.TempDir(), t.TempDir())
	if !errors.Is(err, ErrUnsupported) || !strings.Contains(err.Error(), "not go1.99.0") ||
		!strings.Contains(err.Error(), "no network") {
		t.Errorf(`got the error %v, want ErrUnsupported with the version go1.99.0 and the cause "no network"`, err)
	}
}
