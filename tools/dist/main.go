// Command dist builds the archives of a release. The archive for each system holds eddy and its NATS server, the shell
// completions, the documentation, Eddy's source for eddy new, and the licences of all code that is linked into the
// programs. The command runs in the root of the repository, and writes the archives and their checksums to the
// directory dist.
//
// Arguments such as linux/amd64 choose the systems. With -paths, the programs keep the paths of this machine and its
// setting of cgo, so that the go command can reuse the packages that it has compiled for tests.
package main

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"
)

const (
	command = "./cmd/eddy"
	server  = "./cmd/eddy-nats"
	to      = "dist"
)

var systems = []string{"linux/amd64", "linux/arm64", "darwin/amd64", "darwin/arm64", "windows/amd64", "windows/arm64"}

var paths bool

func main() {
	log.SetFlags(0)
	log.SetPrefix("dist: ")
	flag.BoolVar(&paths, "paths", false, "keep this machine's paths in the binaries; do not use for a release")
	flag.Parse()

	if flag.NArg() > 0 {
		systems = flag.Args()
	}
	if err := release(); err != nil {
		log.Fatal(err)
	}
}

// release replaces the output directory with one that holds an archive for each system, and their checksums.
func release() error {
	err := errors.Join(os.RemoveAll(to), os.MkdirAll(to, 0o755))
	if err != nil {
		return err
	}
	committed, err := commitTime()
	if err != nil {
		return err
	}

	log.Printf("building for this system, to get the version and the shell completions")
	version, completions, err := fromThisSystem()
	if err != nil {
		return err
	}
	pages, err := committedFiles()
	if err != nil {
		return err
	}

	var sums bytes.Buffer
	for i, system := range systems {
		log.Printf("building %s, %d of %d", system, i+1, len(systems))
		goos, goarch, _ := strings.Cut(system, "/")
		files, err := systemFiles(goos, goarch)
		if err != nil {
			return err
		}

		base := fmt.Sprintf("eddy-%s-%s-%s", version, goos, goarch)
		archive, extension, err := pack(base, slices.Concat(files, completions, pages), committed, goos == "windows")
		if err != nil {
			return err
		}

		name := base + extension
		if err := os.WriteFile(filepath.Join(to, name), archive, 0o644); err != nil {
			return err
		}
		fmt.Fprintf(&sums, "%x  %s\n", sha256.Sum256(archive), name)
		fmt.Printf("%s/%s: %d MB\n", to, name, len(archive)>>20)
	}
	return os.WriteFile(filepath.Join(to, "SHA256SUMS"), sums.Bytes(), 0o644)
}

// commitTime returns the time of the current commit.
func commitTime() (time.Time, error) {
	printed, err := output(exec.Command("git", "log", "-1", "--format=%ct"))
	if err != nil {
		return time.Time{}, err
	}
	seconds, err := strconv.ParseInt(strings.TrimSpace(string(printed)), 10, 64)
	if err != nil {
		return time.Time{}, err
	}
	return time.Unix(seconds, 0).UTC(), nil
}

// systemFiles builds the programs for a system, and returns them with their licences.
func systemFiles(goos, goarch string) ([]file, error) {
	extension := ""
	if goos == "windows" {
		extension = ".exe"
	}

	var files []file
	for _, program := range []string{command, server} {
		built, err := build(goos, goarch, program)
		if err != nil {
			return nil, err
		}
		files = append(files, file{filepath.Base(program) + extension, built, 0o755})
	}

	notices, err := licences(goos, goarch)
	if err != nil {
		return nil, err
	}
	own, err := os.ReadFile("LICENSE")
	if err != nil {
		return nil, err
	}
	return append(files, file{"LICENSE", own, 0o644}, file{"NOTICES", notices, 0o644}), nil
}

type file struct {
	name string
	text []byte
	mode os.FileMode
}

func output(c *exec.Cmd) ([]byte, error) {
	c.Stderr = os.Stderr
	out, err := c.Output()
	if err != nil {
		return nil, fmt.Errorf("%s: %w", strings.Join(c.Args, " "), err)
	}
	return out, nil
}

// build builds a program for a system, and returns the executable, which records the commit that it was built from.
func build(goos, goarch, program string) ([]byte, error) {
	path := filepath.Join(to, "program")
	defer os.Remove(path)

	trimPath := fmt.Sprintf("-trimpath=%v", !paths)
	c := exec.Command("go", "build", trimPath, "-buildvcs=true", "-ldflags=-s -w", "-o", path, program)
	c.Env = append(os.Environ(), "GOOS="+goos, "GOARCH="+goarch)
	if !paths {
		c.Env = append(c.Env, "CGO_ENABLED=0") // A release must not depend on the C library of this machine.
	}
	if _, err := output(c); err != nil {
		return nil, err
	}
	return os.ReadFile(path)
}

// completionFiles lists the shells, with the names of their completion scripts.
var completionFiles = []struct{ shell, file string }{
	{"bash", "eddy.bash"},
	{"zsh", "_eddy"},
	{"fish", "eddy.fish"},
	{"powershell", "eddy.ps1"},
}

// fromThisSystem builds eddy for this system, and runs it to get its version and its completion scripts.
func fromThisSystem() (version string, completions []file, err error) {
	program, err := build(runtime.GOOS, runtime.GOARCH, command)
	if err != nil {
		return "", nil, err
	}
	path, err := filepath.Abs(filepath.Join(to, "eddy"))
	if err != nil {
		return "", nil, err
	}
	defer os.Remove(path)
	if err := os.WriteFile(path, program, 0o755); err != nil {
		return "", nil, err
	}

	printed, err := output(exec.Command(path, "--version"))
	if err != nil {
		return "", nil, err
	}
	words := strings.Fields(string(printed))
	if len(words) < 2 {
		return "", nil, fmt.Errorf("eddy --version printed %q", printed)
	}

	for _, c := range completionFiles {
		script, err := output(exec.Command(path, "completion", c.shell))
		if err != nil {
			return "", nil, err
		}
		completions = append(completions, file{"completions/" + c.file, script, 0o644})
	}
	return words[1], completions, nil
}

// notInArchives matches the files that neither programs nor readers need. Of the tools, only go.mod and go.sum are
// needed, to run Task.
var notInArchives = regexp.MustCompile(
	`^(\.|internal/perf/|tools/[^/]+/|tools/rename$|internal/test/otlpcheck/|docs/refresh/)|_test\.go$|/testdata/`)

// pathsInArchive returns the paths under which an archive has a file of the repository. The directory source is
// Eddy's module without its tests, so that the manual's commands work there. The manual and the examples, to which it
// refers, are also at the top.
func pathsInArchive(name string) []string {
	example := strings.HasPrefix(name, "examples/")
	topPage := name == "README.md" || name == "CHANGELOG.md" || name == "CONTRIBUTING.md"
	switch {
	case !example && notInArchives.MatchString(name):
		return nil
	case example || topPage || strings.HasPrefix(name, "docs/"):
		return []string{name, "source/" + name}
	}
	return []string{"source/" + name}
}

// committedFiles returns the files that an archive takes from the repository.
func committedFiles() (files []file, err error) {
	listed, err := output(exec.Command("git", "ls-files"))
	if err != nil {
		return nil, err
	}

	for name := range strings.FieldsSeq(string(listed)) {
		for _, path := range pathsInArchive(name) {
			text, err := os.ReadFile(name)
			if err != nil {
				return nil, err
			}

			mode := os.FileMode(0o644)
			if bytes.HasPrefix(text, []byte("#!")) {
				mode = 0o755
			}
			files = append(files, file{path, text, mode})
		}
	}
	return files, nil
}

var licenceFile = regexp.MustCompile(`(?i)^(licen[cs]e|copying|notice|patents)([.-].*)?$`)

// packageFormat is the template for go list that prints, for each package of another module, the module with its
// version, the module's directory and the package's directory.
const packageFormat = "{{with .Module}}{{if not .Main}}{{.Path}}@{{.Version}}\t{{.Dir}}\t{{$.Dir}}{{end}}{{end}}"

// licences returns the licences of Go and of all modules in the programs, each with the directories that it covers.
func licences(goos, goarch string) ([]byte, error) {
	c := exec.Command("go", "list", "-deps", "-f", packageFormat, command, server)
	c.Env = append(os.Environ(), "CGO_ENABLED=0", "GOOS="+goos, "GOARCH="+goarch)
	listed, err := output(c)
	if err != nil {
		return nil, err
	}

	root, err := output(exec.Command("go", "env", "GOROOT"))
	if err != nil {
		return nil, err
	}
	goLicence, err := os.ReadFile(filepath.Join(strings.TrimSpace(string(root)), "LICENSE"))
	if err != nil {
		return nil, err
	}

	notices := map[string]string{"The Go standard library and runtime": string(goLicence)}
	licensed := map[string]bool{}
	for line := range strings.Lines(string(listed)) {
		fields := strings.Split(strings.TrimSpace(line), "\t")
		if len(fields) != 3 {
			continue
		}

		module := fields[0]
		found, err := packageLicences(fields[1], fields[2])
		if err != nil {
			return nil, err
		}
		for path, text := range found {
			notices[module+path] = text
			licensed[module] = true
		}
		if !licensed[module] {
			return nil, fmt.Errorf("%s has no licence", module)
		}
	}

	var all bytes.Buffer
	for _, name := range slices.Sorted(maps.Keys(notices)) {
		fmt.Fprintf(&all, "==== %s\n\n%s\n\n", name, strings.TrimSpace(notices[name]))
	}
	return all.Bytes(), nil
}

// packageLicences returns the licence files in the directory of a package and in its parents within the module. The
// keys are their paths without the prefix moduleDir.
func packageLicences(moduleDir, packageDir string) (map[string]string, error) {
	found := map[string]string{}
	for dir := packageDir; strings.HasPrefix(dir, moduleDir); dir = filepath.Dir(dir) {
		entries, err := os.ReadDir(dir)
		if err != nil {
			return nil, err
		}

		for _, e := range entries {
			if !licenceFile.MatchString(e.Name()) || !e.Type().IsRegular() || strings.HasSuffix(e.Name(), ".go") {
				continue
			}
			path := filepath.Join(dir, e.Name())
			text, err := os.ReadFile(path)
			if err != nil {
				return nil, err
			}
			found[strings.TrimPrefix(path, moduleDir)] = string(text)
		}
	}
	return found, nil
}

// pack returns a zip or a tar.gz archive of files in a directory.
func pack(dir string, files []file, at time.Time, zipped bool) (archive []byte, extension string, err error) {
	var out bytes.Buffer
	if zipped {
		err = writeZip(&out, dir, files, at)
		return out.Bytes(), ".zip", err
	}
	err = writeTarGz(&out, dir, files, at)
	return out.Bytes(), ".tar.gz", err
}

func writeZip(out io.Writer, dir string, files []file, at time.Time) error {
	w := zip.NewWriter(out)
	for _, f := range files {
		header := &zip.FileHeader{Name: dir + "/" + f.name, Method: zip.Deflate, Modified: at}
		header.SetMode(f.mode)
		entry, err := w.CreateHeader(header)
		if err != nil {
			return err
		}
		if _, err := entry.Write(f.text); err != nil {
			return err
		}
	}
	return w.Close()
}

func writeTarGz(out io.Writer, dir string, files []file, at time.Time) error {
	compressed := gzip.NewWriter(out)
	w := tar.NewWriter(compressed)
	for _, f := range files {
		header := &tar.Header{Name: dir + "/" + f.name, Mode: int64(f.mode), Size: int64(len(f.text)), ModTime: at}
		if err := w.WriteHeader(header); err != nil {
			return err
		}
		if _, err := io.Copy(w, bytes.NewReader(f.text)); err != nil {
			return err
		}
	}
	return errors.Join(w.Close(), compressed.Close())
}
