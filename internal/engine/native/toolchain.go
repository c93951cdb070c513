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

	"eddy/internal/base/lazy"
)

// supportedVersions are the Go versions for which the overlay is known to be deterministic.
var supportedVersions = []string{"go1.27"}

// fallbackToolchain is used if the user's Go is not supported, unless the module requires a later patch release. It is
// a release of the newest supported version.
const fallbackToolchain = "go1.27.5"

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

	name, err := fallbackFor(own)
	if err != nil {
		return toolchain{}, fmt.Errorf("%w: %w, and %w", ErrUnsupported, reason, err)
	}

	var env []string
	if own.GOTOOLCHAIN == "local" || strings.HasSuffix(own.GOTOOLCHAIN, "path") {
		env = append(env, "GOPROXY=off") // The user does not allow the go command to download toolchains.
	}
	t, err = namedToolchain(dir, name, env)
	if err != nil {
		return toolchain{}, fmt.Errorf("%w: %w, and GOTOOLCHAIN=%s failed: %w", ErrUnsupported, reason, name, err)
	}

	t.note = fmt.Sprintf("%v, so the program is built with %s (GOTOOLCHAIN=%s).", reason, name, name)
	return t, nil
}

// goLine matches the line of a go.mod or go.work file that names the oldest Go that may build it.
var goLine = lazy.Regexp(`(?m)^\s*go\s+(\d[\w.]*)`)

// fallbackFor returns the name of a supported toolchain that is new enough for the user's workspace or module.
func fallbackFor(own goSettings) (string, error) {
	file := own.GOWORK // A workspace requires at least the version that its modules do.
	if file == "" || file == "off" {
		file = own.GOMOD
	}

	text, _ := os.ReadFile(file) // Errors in the module are left to the build, which explains them.
	line := goLine().FindSubmatch(text)
	if line == nil {
		return fallbackToolchain, nil
	}

	required := "go" + string(line[1])
	switch newest := version.Lang(fallbackToolchain); {
	case version.Compare(required, fallbackToolchain) <= 0:
		return fallbackToolchain, nil
	case version.Lang(required) == newest:
		return required, nil
	default:
		return "", fmt.Errorf("%s requires %s: change its go line to %s.0 if the code allows that, or update eddy",
			file, required, strings.TrimPrefix(newest, "go"))
	}
}

// namedToolchain returns the toolchain that the go command provides for GOTOOLCHAIN=name.
func namedToolchain(dir, name string, env []string) (toolchain, error) {
	found, err := goEnv(dir, append(slices.Clone(env), "GOTOOLCHAIN="+name))
	if err != nil {
		return toolchain{}, err
	}
	return patched(found.GOROOT, found.GOVERSION)
}

// patched applies the overlay to the standard library of a Go installation.
func patched(root, goVersion string) (toolchain, error) {
	release, _, _ := strings.Cut(goVersion, " ") // A list of experiments may follow the version.
	if !slices.Contains(supportedVersions, version.Lang(release)) {
		return toolchain{}, fmt.Errorf("the simulator supports %s, not %s",
			strings.Join(supportedVersions, " and "), goVersion)
	}

	changed, err := changedLibrary(root, runtime.GOARCH)
	if err != nil {
		return toolchain{}, fmt.Errorf("the simulator cannot patch %s: %w", goVersion, err)
	}
	return toolchain{root: root, library: changed}, nil
}

// goSettings holds variables of go env.
type goSettings struct{ GOROOT, GOVERSION, GOTOOLCHAIN, GOMOD, GOWORK string }

// goEnv returns the settings of the go command in dir. If the command fails, the error text is the last line of its
// standard error.
func goEnv(dir string, env []string) (settings goSettings, err error) {
	command := exec.Command("go", "env", "-json", "GOROOT", "GOVERSION", "GOTOOLCHAIN", "GOMOD", "GOWORK")
	command.Dir = dir
	command.Env = append(os.Environ(), env...)

	out, err := command.Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && len(exit.Stderr) > 0 {
		text := bytes.TrimSpace(exit.Stderr)
		err = errors.New(string(text[bytes.LastIndexByte(text, '\n')+1:]))
	}
	if err != nil {
		return settings, err
	}

	err = json.Unmarshal(out, &settings)
	return settings, err
}
