package scaffold

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"

	"eddy/internal/base/modpath"
	"eddy/internal/cli/cmdline"
)

// FindSource determines where a new node finds Eddy. In order of preference, it uses the given checkout or address of a
// repository, the release that this program was built from, the checkout that it was built from, or the source in the
// release archive. An address may end with @REVISION.
func FindSource(given string) (s Source, err error) {
	s.Module = modpath.Module
	if _, err := os.Stat(given); err != nil {
		s.repository, err = parseRepository(given)
		if err != nil {
			return s, err
		}
	}

	switch {
	case s.repository != nil:
	case given != "":
		s.Checkout, err = checkout(given, s.Module)
		if err != nil {
			return s, err
		}
	default:
		info, _ := debug.ReadBuildInfo()
		s.Version = released(info, s.Module)
		s.Checkout = ownDirectory(s.Module)
	}

	s.Command, s.Setup = callsEddy(s)
	return s, nil
}

// ownDirectory returns the directory with the source of this program, or "" if there is none. For a downloaded version,
// it is in the module cache.
func ownDirectory(module string) string {
	_, file, _, _ := runtime.Caller(0)
	for _, dir := range []string{filepath.Join(filepath.Dir(file), "..", "..", ".."), archived()} {
		if holdsModule(dir, module) {
			return dir
		}
	}
	return ""
}

// checkout returns the absolute path of a directory, which must hold the module.
func checkout(given, module string) (string, error) {
	dir, err := filepath.Abs(given)
	if err != nil {
		return "", err
	}
	if _, err := os.Stat(dir); err != nil {
		return "", fmt.Errorf("--eddy: %w", err)
	}

	if holdsModule(dir, module) {
		return dir, nil
	}
	if _, err := os.Stat(filepath.Join(dir, "objects")); err == nil {
		return "", fmt.Errorf("--eddy %s is a bare repository: %s", given, remedyOfAddress)
	}
	return "", fmt.Errorf("--eddy %s: its go.mod does not declare the module %s", given, module)
}

// archived returns the directory in which a release archive keeps Eddy's source, next to the executable.
func archived() string {
	self, err := os.Executable()
	if err == nil {
		self, err = filepath.EvalSymlinks(self)
	}
	if err != nil {
		return ""
	}
	return filepath.Join(filepath.Dir(self), "source")
}

// released returns the published version of Eddy's module that a program was built from, or "" if there is none. A
// module whose path does not begin with a domain has no published versions. The build information may be nil.
func released(info *debug.BuildInfo, module string) string {
	host, _, _ := strings.Cut(module, "/")
	if info == nil || !strings.Contains(host, ".") {
		return ""
	}

	for _, m := range append(info.Deps, &info.Main) {
		if m.Path != module || m.Replace != nil {
			continue
		}

		// A build in a checkout has a version too, but only the commit of a release is sure to be published.
		isDownloaded := m.Sum != ""
		isRelease := strings.HasPrefix(m.Version, "v") && !strings.ContainsAny(m.Version, "-+")
		if isDownloaded || isRelease {
			return m.Version
		}
	}
	return ""
}

func holdsModule(dir, module string) bool {
	data, err := os.ReadFile(filepath.Join(dir, "go.mod"))
	return err == nil && directive(data, "module") == module
}

// directive returns the argument of a one-line directive in a go.mod file, or "" if there is none. Like the go command,
// it ignores comments, quotes and white space, which includes the carriage return of a CRLF line ending.
func directive(mod []byte, name string) string {
	for line := range strings.Lines(string(mod)) {
		line, _, _ = strings.Cut(line, "//")
		if words := strings.Fields(line); len(words) == 2 && words[0] == name {
			return strings.Trim(words[1], `"`)
		}
	}
	return ""
}

// callsEddy returns the command that a README uses to run eddy, and any setup command that must precede it. If this
// executable is on the PATH, the README uses its name. Otherwise it builds eddy first or, failing that, uses the
// executable's full path.
func callsEddy(s Source) (command, setup string) {
	self, err := os.Executable()
	if err != nil {
		self = os.Args[0]
	}
	name := filepath.Base(self)
	if found, err := exec.LookPath(name); err == nil && sameFile(found, self) {
		return name, ""
	}

	switch {
	case s.Version != "":
		return "./eddy", `GOBIN="$PWD" go install ` + s.Module + "/cmd/eddy@" + s.Version
	case s.Checkout != "" && s.Checkout != archived():
		return "./eddy", "go build -C " + cmdline.Shell([]string{s.Checkout}) + ` -o "$PWD/eddy" ./cmd/eddy`
	}
	return cmdline.Shell([]string{self}), ""
}

func sameFile(a, b string) bool {
	infoA, errA := os.Stat(a)
	infoB, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(infoA, infoB)
}
