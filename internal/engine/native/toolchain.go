package native

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"go/version"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"
)

// supportedVersions are the Go versions for which the overlay is known to be deterministic.
var supportedVersions = []string{"go1.25", "go1.26", "go1.27"}

// fallbackToolchains are tried in order if the user's Go is not supported.
var fallbackToolchains = []string{"go1.27.3", "go1.26.8"}

// toolchain is a Go installation, with its patched standard library.
type toolchain struct {
	root    string
	library library
	note    string // explains why this is not the user's own toolchain; empty if it is
}

// chooseToolchain returns the toolchain that builds the package in dir for the simulator: the user's own if the overlay
// supports it, and otherwise a supported one that the go command provides through GOTOOLCHAIN.
func chooseToolchain(dir string) (toolchain, error) {
	own, err := goEnv(dir, nil)
	if err != nil {
		return toolchain{}, fmt.Errorf("%w: go env failed: %w", ErrUnsupported, err)
	}
	t, reason := patched(own.GOROOT, own.GOVERSION)
	if reason == nil {
		return t, nil
	}

	var env []string
	if own.GOTOOLCHAIN == "local" || strings.HasSuffix(own.GOTOOLCHAIN, "path") {
		env = append(env, "GOPROXY=off") // The user does not allow the go command to download toolchains.
	}

	var failure error
	for _, name := range fallbackToolchains {
		t, err = fallback(dir, name, env)
		if err == nil {
			t.note = fmt.Sprintf("%v, so the program is built with %s (GOTOOLCHAIN=%s).", reason, name, name)
			return t, nil
		}
		if failure == nil {
			failure = fmt.Errorf("GOTOOLCHAIN=%s failed: %w", name, err)
		}
	}
	return toolchain{}, fmt.Errorf("%w: %w, and %w", ErrUnsupported, reason, failure)
}

// fallback returns the named toolchain, if it is available and new enough for the module in dir.
func fallback(dir, name string, env []string) (toolchain, error) {
	env = append(slices.Clone(env), "GOTOOLCHAIN="+name)
	found, err := goEnv(dir, env)
	if err != nil {
		return toolchain{}, err
	}

	// Leave other errors in the module to the build, which explains them.
	if _, err := goOutput(dir, env, "list", "-m"); err != nil && strings.Contains(err.Error(), "requires go") {
		return toolchain{}, err
	}
	return patched(found.GOROOT, found.GOVERSION)
}

// patched applies the overlay to the standard library of a Go installation.
func patched(root, goVersion string) (toolchain, error) {
	release, _, _ := strings.Cut(goVersion, " ") // A list of experiments may follow the version.
	if !slices.Contains(supportedVersions, version.Lang(release)) {
		return toolchain{}, fmt.Errorf("the simulator supports %s to %s, not %s",
			supportedVersions[0], supportedVersions[len(supportedVersions)-1], goVersion)
	}

	changed, err := changedLibrary(root, runtime.GOARCH)
	if err != nil {
		return toolchain{}, fmt.Errorf("the simulator cannot patch %s: %w", goVersion, err)
	}
	return toolchain{root: root, library: changed}, nil
}

// goEnv returns the settings of the go command in dir.
func goEnv(dir string, env []string) (settings struct{ GOROOT, GOVERSION, GOTOOLCHAIN string }, err error) {
	out, err := goOutput(dir, env, "env", "-json", "GOROOT", "GOVERSION", "GOTOOLCHAIN")
	if err == nil {
		err = json.Unmarshal(out, &settings)
	}
	return settings, err
}

// goOutput runs the go command in dir and returns its output. On failure, the error text is the last line of the
// command's standard error.
func goOutput(dir string, env []string, args ...string) ([]byte, error) {
	command := exec.Command("go", args...)
	command.Dir = dir
	command.Env = append(os.Environ(), env...)

	out, err := command.Output()
	if exit := new(exec.ExitError); errors.As(err, &exit) && len(exit.Stderr) > 0 {
		text := bytes.TrimSpace(exit.Stderr)
		err = errors.New(string(text[bytes.LastIndexByte(text, '\n')+1:]))
	}
	return out, err
}
