// Package gobuild builds the Go main package in a directory for a special target, such as the simulator, and caches the
// result.
package gobuild

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"eddy/internal/base/glob"
	"eddy/internal/base/shell"
	"eddy/internal/base/sysmem"
)

// AsProcesses is the remedy that errors name for a program that the simulator cannot run. A command that can run
// processes itself replaces it with its own flag.
const AsProcesses = "eddy test --bin"

// Target describes the platform and the options with which a package is built.
type Target struct {
	Name  string   // for errors, such as "with GOOS=wasip1 GOARCH=wasm"
	Go    string   // the go command; empty for the one on the PATH
	Env   []string // environment variables for the go command
	Flags []string // flags for go build
	Tags  []string // build tags, besides the user's
	Paths bool     // keep the paths of the sources, for a debugger
	Strip bool     // omit the debug information, which takes much of the time of a build
	Quiet bool     // print no note about a long build
	Cache string   // the directory that holds the built programs
	Hints []Hint   // remedies for errors that only this target has
	// Change returns flags that depend on the packages, which it gets as go list -deps -json describes them. After a
	// compile error it is called again without packages. It may be nil.
	Change func(packages []byte) (flags []string, err error)

	notice    *notice
	ctx       context.Context // interrupts the go command; may be nil
	collector []string        // see [collectorVariables]
}

// Hint is the remedy for errors of the go command whose cause is known.
type Hint struct {
	Complaint string // a regular expression
	Remedy    string
}

// Build builds the package and returns the path of the program. The same sources, dependencies, flags and version of Go
// are built once. A build that compiles the standard library, or takes long, prints a note to standard error.
func (t Target) Build(dir string) (program string, err error) {
	t.notice = cmp.Or(t.notice, newNotice(dir+" "+t.Name))
	t.notice.quiet = t.Quiet
	defer t.notice.cancel()

	if _, err := exec.LookPath(cmp.Or(t.Go, "go")); err != nil {
		return "", NoGo(dir)
	}
	users, suffix, err := t.userFlags(dir)
	if err != nil {
		return "", err
	}

	t.Flags = t.buildFlags(users)
	t.collector = collectorVariables(slices.Concat(os.Environ(), t.Env), compilersFor(users), sysmem.Usable())
	dir, err = t.find(dir)
	if err != nil {
		return "", err
	}

	unchanged := t
	more, err := t.changeFlags(dir)
	if err != nil {
		return "", err
	}
	t.Flags = append(t.Flags, more...)

	buildIDs, err := t.compileWithEarlyCheck(dir)
	if _, isEarly := err.(earlyError); isEarly {
		return "", t.Failure(dir, err)
	}
	if err != nil {
		return "", t.Failure(dir, cmp.Or(unchanged.originalError(dir), err))
	}

	// The key includes the user's flags, because the linker's flags are in no build ID.
	key := sha256.Sum256(fmt.Append(buildIDs, users))
	program = filepath.Join(t.Cache, fmt.Sprintf("%x%s", key, suffix))
	now := time.Now()
	if os.Chtimes(program, now, now) == nil {
		return program, nil
	}

	if err := t.link(dir, program); err != nil {
		return "", err
	}
	return program, nil
}

// BuildFlags returns the flags with which [Target.Build] compiles the package in dir, apart from those of
// [Target.Change]. Another go command with these flags finds the package's libraries in the build cache.
func (t Target) BuildFlags(dir string) ([]string, error) {
	users, _, err := t.userFlags(dir)
	return t.buildFlags(users), err
}

// buildFlags returns a copy of t.Flags with the flags for the target's other options, given the user's own flags.
func (t Target) buildFlags(users []string) []string {
	flags := slices.Clone(t.Flags)
	if !t.Paths {
		flags = append(flags, "-trimpath")
	}
	if t.Strip {
		flags = append(flags, stripFlags(users)...)
	}

	tags := append(tagsIn(users), t.Tags...)
	return append(flags, "-tags="+strings.Join(tags, ","))
}

// changeFlags lists the packages of the program, and returns the flags that [Target.Change] derives from them.
func (t Target) changeFlags(dir string) ([]string, error) {
	if t.Change == nil {
		return nil, nil
	}

	packages, err := t.list(dir, "-deps", "-json=Dir,Name,ImportPath,GoFiles,Imports,Standard,Module", ".")
	if err != nil {
		return nil, t.Failure(dir, err)
	}
	return t.Change(packages)
}

// link builds the executable, moves it to the path program in the cache, and removes the oldest programs there.
func (t Target) link(dir, program string) error {
	if err := os.MkdirAll(t.Cache, 0o755); err != nil {
		return fmt.Errorf("%s: cache the built program: %w", dir, err)
	}
	temporary, err := os.MkdirTemp(t.Cache, "new-")
	if err != nil {
		return fmt.Errorf("%s: cache the built program: %w", dir, err)
	}
	defer os.RemoveAll(temporary)

	fresh := filepath.Join(temporary, "node")
	t.notice.arm()
	if _, err := t.run(dir, "build", append(slices.Clone(t.Flags), "-o", fresh, ".")); err != nil {
		return t.Failure(dir, err)
	}

	if err := os.Rename(fresh, program); err != nil {
		return fmt.Errorf("%s: cache the built program: %w", dir, err)
	}
	KeepNewest(t.Cache, keptMax)
	return nil
}

// list runs go list with the target's flags and the given arguments.
func (t Target) list(dir string, args ...string) ([]byte, error) {
	return t.run(dir, "list", slices.Concat(t.Flags, args))
}

// compile compiles the package and its dependencies without linking them, and returns their build IDs.
func (t Target) compile(dir string) ([]byte, error) {
	return t.list(dir, "-export", "-v", "-deps", "-f", "{{.ImportPath}} {{.BuildID}}", ".")
}

// originalError returns the compiler's error for the user's own files, if [Target.Change] replaces them with copies.
// The error for a copy would name another file and column.
func (t Target) originalError(dir string) error {
	if t.Change == nil {
		return nil
	}
	more, err := t.Change(nil)
	if err != nil {
		return nil
	}

	t.Flags = slices.Concat(t.Flags, more)
	_, err = t.compile(dir)
	return err
}

// SourceFile returns the error for a Go source file that was named instead of a program or a package.
func SourceFile(path string) error {
	return fmt.Errorf("%s: this is a source file: specify its directory, %s (which must contain only one program)",
		path, shell.Quote(filepath.Dir(path)))
}

// userFlags returns the flags that the user has set for all builds: GOFLAGS, in the environment or by go env -w. Its
// form is that of cmd/internal/quoted. It also returns the suffix of the target's executables, which Windows requires.
func (t Target) userFlags(dir string) (flags []string, suffix string, err error) {
	out, err := t.run(dir, "env", []string{"GOEXE", "GOFLAGS"})
	if err != nil {
		return nil, "", t.Failure(dir, err)
	}

	suffix, rest, _ := strings.Cut(string(out), "\n")
	for rest = strings.TrimSpace(rest); rest != ""; rest = strings.TrimSpace(rest) {
		end := " "
		if quote := rest[:1]; quote == "'" || quote == `"` {
			rest = rest[1:]
			end = quote
		}
		var flag string
		flag, rest, _ = strings.Cut(rest, end)
		flags = append(flags, flag)
	}
	return flags, suffix, nil
}

// tagsIn returns the build tags in flags. Tags on the command line replace those of GOFLAGS.
func tagsIn(flags []string) (tags []string) {
	for _, flag := range flags {
		if _, value, _ := strings.Cut(flag, "="); flagName(flag) == "tags" {
			tags = strings.FieldsFunc(value, func(r rune) bool { return r == ',' || r == ' ' })
		}
	}
	return tags
}

// stripFlags returns the flags that omit debug information. It leaves out the compiler's or the linker's if the user
// has set flags for that tool, because a flag on the command line would replace those.
func stripFlags(users []string) []string {
	isSetByUser := func(own string) bool {
		return slices.ContainsFunc(users, func(flag string) bool { return flagName(flag) == flagName(own) })
	}
	return slices.DeleteFunc([]string{"-gcflags=all=-dwarf=false", "-ldflags=-w"}, isSetByUser)
}

// flagName returns the name in a flag such as --tags=a,b.
func flagName(flag string) string {
	name, _, _ := strings.Cut(strings.TrimLeft(flag, "-"), "=")
	return name
}

// NoGo returns the error for a directory that cannot be built because the go command is missing.
func NoGo(dir string) error {
	return fmt.Errorf("%s: the simulator needs the Go toolchain to build a Go package, but go is not on the PATH: "+
		"install it (https://go.dev/dl), "+
		"or build the node elsewhere with GOOS=wasip1 GOARCH=wasm and specify the .wasm file", dir)
}

// keptMax is how many programs stay in the cache.
const keptMax = 64

// run runs the go command in a directory and returns its output. If it fails, the error is the text of its standard
// error.
func (t Target) run(dir, verb string, args []string) ([]byte, error) {
	ctx := cmp.Or(t.ctx, context.Background())
	command := exec.CommandContext(ctx, cmp.Or(t.Go, "go"), append([]string{verb}, args...)...)
	if t.ctx != nil { // After an interrupt, the go command removes its temporary files.
		command.Cancel = func() error { return command.Process.Signal(os.Interrupt) }
		command.WaitDelay = 10 * time.Second
	}
	command.Dir = dir
	command.Env = append(os.Environ(), t.Env...)

	if compiles := verb == "build" || slices.Contains(args, "-export"); compiles && t.collector != nil {
		select {
		case collectsLess <- struct{}{}:
			defer func() { <-collectsLess }()
			command.Env = append(command.Env, t.collector...)
		default:
		}
	}

	var complaint bytes.Buffer
	command.Stderr = &complaint
	if slices.Contains(args, "-export") {
		command.Stderr = io.MultiWriter(&complaint, t.notice)
	}

	out, err := command.Output()
	text := strings.TrimSpace(compiledPackage().ReplaceAllString(complaint.String(), ""))
	if err != nil && text != "" {
		err = errors.New(text)
	}
	return out, err
}

// find returns the directory of the package main that dir means: dir itself, or the only one below it.
func (t Target) find(dir string) (string, error) {
	var name []byte
	if len(glob.In(dir, "*.go")) > 0 {
		var err error
		name, err = t.list(dir, "-e", "-f", "{{.Name}}", ".")
		if err != nil {
			return "", t.Failure(dir, err)
		}

		// If the package has no name, the build reports the cause.
		if found := strings.TrimSpace(string(name)); found == "main" || found == "" {
			return dir, nil
		}
	}

	const namedMax = 8
	switch mains := t.mainsBelow(dir); {
	case len(mains) == 1:
		return mains[0], nil
	case len(mains) > 1:
		var examples []string
		for _, main := range mains[:min(len(mains), namedMax)] {
			examples = append(examples, shell.Quote(main))
		}
		return "", fmt.Errorf("%s: this directory has several programs: "+
			"specify the directory of one of them, such as %s", dir, strings.Join(examples, ", "))
	case name != nil:
		return "", fmt.Errorf("%s: this is the Go package %s, a library: expected the directory of a main package",
			dir, bytes.TrimSpace(name))
	}

	return "", fmt.Errorf("%s: this directory contains no Go package: "+
		"expected the directory of a main package, or a program built for WASI; "+
		"for a node in another language, such as Python, use %s", dir, AsProcesses)
}

// mainsBelow returns the directories of the packages main below a directory.
func (t Target) mainsBelow(dir string) (mains []string) {
	out, err := t.list(dir, "-e", "-f", `{{if eq .Name "main"}}{{.Dir}}{{end}}`, "./...")
	if err != nil {
		return nil
	}
	root, err := filepath.Abs(dir)
	if err != nil {
		return nil
	}

	for main := range strings.Lines(string(out)) {
		if rel, err := filepath.Rel(root, strings.TrimSpace(main)); err == nil && strings.TrimSpace(main) != "" {
			mains = append(mains, filepath.Join(dir, rel))
		}
	}
	return mains
}

// hints holds the remedies for errors that every target has.
var hints = []Hint{
	{
		Complaint: `missing go\.sum entry|updates to go\.(mod|sum) needed|no required module provides`,
		Remedy:    "run go mod tidy in the module",
	},
	{
		Complaint: `go\.mod file not found|cannot find main module`,
		Remedy:    "make the directory a module: go mod init node, then go mod tidy",
	},
	{
		Complaint: `but go\.work lists go`,
		Remedy:    "run go work use in the module, and then go mod tidy",
	},
	{
		Complaint: `requires go >= `,
		Remedy:    "the module requires a newer version of Go: install it",
	},
	{
		Complaint: `dial tcp|proxyconnect|i/o timeout|no such host`,
		Remedy:    "a dependency could not be fetched: run go mod download with network access, or vendor it",
	},
}

// ErrExcluded is the error for a package that has no file for the target.
var ErrExcluded = errors.New("build constraints exclude all Go files")

type excluded struct{ error }

func (excluded) Is(target error) bool { return target == ErrExcluded }

// Failure returns an error with the output of the go command, and the remedy if there is a hint. It is [ErrExcluded] if
// that is the complaint.
func (t Target) Failure(dir string, complaint error) error {
	err := t.failure(dir, complaint)
	if strings.Contains(complaint.Error(), ErrExcluded.Error()) {
		return excluded{err}
	}
	return err
}

func (t Target) failure(dir string, complaint error) error {
	text := complaint.Error()
	const shownBytes = 4000
	if len(text) > shownBytes {
		text = text[:shownBytes] + "\n..."
	}
	text = strings.ReplaceAll("\n"+text, "\n", "\n  ")

	for _, hint := range slices.Concat(hints, t.Hints) {
		if regexp.MustCompile(hint.Complaint).MatchString(text) {
			return fmt.Errorf("%s: this Go package does not build %s: %s. Output of go build:%s",
				dir, t.Name, hint.Remedy, text)
		}
	}
	return fmt.Errorf("%s: this Go package does not build %s. Output of go build:%s", dir, t.Name, text)
}
