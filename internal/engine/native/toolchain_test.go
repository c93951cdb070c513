//go:build linux && check

package native

import (
	"errors"
	"fmt"
	"go/version"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"eddy/workload/checker"
)

// earlyToolchains lists the first release of each supported version. An older go command downloads that release for a
// module that eddy new has made.
var earlyToolchains = []string{"go1.27.0"}

// A toolchain is skipped unless the go command already has it, because not every machine may download it. The workflow
// gate.yml downloads the early ones before it runs the tests.
func TestOverlayAppliesToEverySupportedGo(t *testing.T) {
	unlisted := slices.Clone(supportedVersions)
	for _, name := range slices.Concat(earlyToolchains, []string{fallbackToolchain}) {
		t.Run(name, func(t *testing.T) {
			found, err := goEnv(t.TempDir(), []string{"GOTOOLCHAIN=" + name, "GOPROXY=off"})
			if err != nil {
				t.Skipf("%s is not installed; to download it, run GOTOOLCHAIN=%[1]s go version", name)
			}
			if _, err := patched(found.GOROOT, found.GOVERSION); err != nil {
				t.Error(err)
			}
		})
		unlisted = slices.DeleteFunc(unlisted, func(v string) bool { return v == version.Lang(name) })
	}
	if len(unlisted) > 0 {
		t.Errorf("no release of %v is listed", unlisted)
	}
}

// pretendGo puts a go command on the PATH that reports the given version. If GOTOOLCHAIN names a toolchain, it runs the
// shell command others instead, in which the function installed is the real go command.
func pretendGo(t *testing.T, goVersion, others string) {
	t.Helper()
	own, err := goEnv(".", nil)
	if err != nil {
		t.Fatal(err)
	}

	script := fmt.Sprintf(`#!/bin/sh
installed() { GOTOOLCHAIN=local '%s/bin/go' "$@"; }
case "$GOTOOLCHAIN" in go1*) %s; exit;; esac
installed "$@" | sed '/GOVERSION/s/go1[0-9.]*/%s/; /GOTOOLCHAIN/s/local/auto/'
`, own.GOROOT, others, goVersion)
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "go"), []byte(script), 0o700); err != nil {
		t.Fatal(err)
	}

	t.Setenv("GOTOOLCHAIN", "auto")
	t.Setenv("PATH", dir+string(os.PathListSeparator)+os.Getenv("PATH"))
}

func TestUnknownGoFallsBackToASupportedToolchain(t *testing.T) {
	pretendGo(t, "go1.99.0", `installed "$@"`)
	p := loadText(t, keeper)
	if note := p.ToolchainNote(); !strings.Contains(note, "not go1.99.0") ||
		!strings.Contains(note, "GOTOOLCHAIN="+fallbackToolchain) {
		t.Errorf("note %q", note)
	}
	if out := run(options("broadcast"), p, "sync"); out.Err != nil || out.Results.Valid != checker.Valid {
		t.Errorf("error %v, verdict %v", out.Err, out.Results.Valid)
	}
}

func TestFallbackIsNewEnoughForTheModule(t *testing.T) {
	late := version.Lang(fallbackToolchain) + ".99"
	lateLine := "go " + strings.TrimPrefix(late, "go")
	for _, c := range []struct{ name, installed, mod, work, want string }{
		{"old Go", "go1.24.2", "go 1.19", "", fallbackToolchain},
		{"no go line", "go1.99.0", "", "", fallbackToolchain},
		{"toolchain line", "go1.99.0", "go 1.27\ntoolchain go1.99.0", "", fallbackToolchain},
		{"late module", "go1.99.0", lateLine + " // a comment\r", "", late},
		{"late workspace", "go1.99.0", "go 1.19", lateLine, late},
	} {
		t.Run(c.name, func(t *testing.T) {
			pretendGo(t, c.installed, `installed "$@"`)
			files := map[string]string{"go.mod": "module node\n\n" + c.mod + "\n"}
			if c.work != "" {
				files["go.work"] = c.work + "\nuse .\n"
			}

			chosen, err := chooseToolchain(write(t, files))
			if err != nil || !strings.Contains(chosen.note, "(GOTOOLCHAIN="+c.want+")") {
				t.Errorf("got the note %q and the error %v, want the toolchain %s", chosen.note, err, c.want)
			}
		})
	}
}

func TestModuleForAnUnknownGoIsUnsupportedAndGetsARemedy(t *testing.T) {
	pretendGo(t, "go1.99.0", `installed "$@"`)
	_, err := chooseToolchain(write(t, map[string]string{"go.mod": "module node\n\ngo 1.99.0\n"}))

	const want = "go.mod requires go1.99.0: change its go line to 1.27.0"
	if !errors.Is(err, ErrUnsupported) || !strings.Contains(err.Error(), want) {
		t.Errorf("got the error %v, want ErrUnsupported with %q", err, want)
	}
}

func TestUnknownGoWithoutAFallbackIsUnsupported(t *testing.T) {
	pretendGo(t, "go1.99.0", `echo "go: no network" >&2; false`)
	_, err := Build{}.Load(t.TempDir(), t.TempDir())
	if !errors.Is(err, ErrUnsupported) || !strings.Contains(err.Error(), "not go1.99.0") ||
		!strings.Contains(err.Error(), "no network") {
		t.Errorf(`got the error %v, want ErrUnsupported with the version go1.99.0 and the cause "no network"`, err)
	}
}
