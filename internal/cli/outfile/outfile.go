// Package outfile declares, guards and writes the files that flags such as --json and --html name.
//
// A command declares each such flag with [Var], calls [Prepare] before it does any work, and then calls [Write].
// Prepare rejects an output that would overwrite an input of the command, another output, a file of a stored run, or an
// existing file that its [Format] may not replace. Files are compared by identity, so links and relative paths make no
// difference.
package outfile

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"eddy/internal/base/glob"
	"eddy/internal/stored/model"
	"eddy/internal/workloadkit/runfiles"
	"eddy/testbench/engine/sim"
	"eddy/trace"
)

// value is the value of an output flag.
type value struct {
	path   *string
	format Format
}

func (v *value) String() string { return *v.path }

func (v *value) Type() string { return "string" }

func (v *value) Set(path string) error {
	*v.path = path
	return nil
}

// Var declares a flag that names an output file.
func Var(flags *pflag.FlagSet, path *string, name string, format Format, usage string) {
	flags.Var(&value{path, format}, name, usage)
}

// IsOutput reports whether [Var] has declared the flag.
func IsOutput(flag *pflag.Flag) bool {
	_, isOutput := flag.Value.(*value)
	return isOutput
}

// output is a file that a flag makes the command write.
type output struct {
	flag, path string
	format     Format
	info       fs.FileInfo // nil if the file cannot be examined, which is usual for standard output
}

// Prepare checks the files of all output flags, and leaves them as they are. inputs are the files and the directories
// of runs that the command reads; they need not exist.
//
// Prepare returns the writer for reports. This is normally standard output. If an output file goes there, reports go to
// standard error, so that another program can parse that output.
func Prepare(flags *pflag.FlagSet, inputs ...string) (reports io.Writer, err error) {
	reports = os.Stdout
	var earlier []output
	for _, o := range outputsOf(flags) {
		stream := streamAt(o.path)
		if stream == os.Stdout {
			reports = os.Stderr
		}

		o.info, err = os.Stat(o.path)
		existed := !errors.Is(err, fs.ErrNotExist)
		if o.path == Stdout {
			o.info, _ = os.Stdout.Stat()
		}
		if err := o.checkExisting(inputs, stream != nil); err != nil {
			return nil, fmt.Errorf("--%s %s: %w", o.flag, o.path, err)
		}

		if stream == nil {
			if err := o.try(); err != nil {
				return nil, fmt.Errorf("--%s: cannot write the output: %w", o.flag, err)
			}
			if !existed {
				defer removeTarget(o.path) // Until then, the file reveals a later output that is another name for it.
			}
		}

		if i := slices.IndexFunc(earlier, o.collidesWith); i >= 0 {
			const collision = "--%s %s: --%s writes to the same file; choose another one"
			return nil, fmt.Errorf(collision, o.flag, o.path, earlier[i].flag)
		}
		earlier = append(earlier, o)
	}
	return reports, nil
}

// outputsOf returns the files that the output flags name.
func outputsOf(flags *pflag.FlagSet) (all []output) {
	flags.VisitAll(func(flag *pflag.Flag) {
		v, isOutput := flag.Value.(*value)
		if !isOutput || *v.path == "" {
			return
		}

		paths := []string{*v.path}
		if v.format.files != nil {
			paths = v.format.files(*v.path)
		}
		for _, path := range paths {
			all = append(all, output{flag: flag.Name, path: path, format: v.format})
		}
	})
	return all
}

func (o *output) isRegular() bool { return o.info != nil && o.info.Mode().IsRegular() }

// isAt reports whether the output is the existing file at path.
func (o *output) isAt(path string) bool {
	info, err := os.Stat(path)
	return err == nil && os.SameFile(o.info, info)
}

// checkExisting returns an error if the output is a file that must be kept. isStream says that the shell has opened
// the file, and so has decided what happens to its content.
func (o *output) checkExisting(inputs []string, isStream bool) error {
	if !o.isRegular() {
		return nil
	}
	for _, input := range inputs {
		if o.isAt(input) || slices.ContainsFunc(filesOfRun(input), o.isAt) {
			return fmt.Errorf("the command reads this file (from %s): choose another name for the output", input)
		}
	}
	isNewRedirection := strings.HasPrefix(o.path, "/dev/fd/") && o.info.Size() == 0
	if isStream || isNewRedirection {
		return nil
	}

	target, err := filepath.EvalSymlinks(o.path)
	if err != nil {
		target = o.path // /dev/fd/3 may stand for a file that has no name.
	}
	if slices.ContainsFunc(filesOfRun(filepath.Dir(target)), o.isAt) {
		return errors.New("the file belongs to a stored run: choose another name")
	}

	mayReplace, err := o.format.mayReplace(target)
	if err == nil && !mayReplace {
		err = fmt.Errorf("the file exists, and is not %s as Eddy has written it: choose another name, or remove it",
			o.format.name)
	}
	return err
}

// filesOfRun returns the files of the stored run in dir that their content may not protect, because they resemble an
// output or may be empty. It returns nil if dir is no run.
func filesOfRun(dir string) (paths []string) {
	if model.Open(dir).Manifest().Workload == "" {
		return nil
	}

	names := []string{
		runfiles.ManifestFile, runfiles.ResultsFile, sim.RepeatFile, trace.HistoryFile, trace.MessagesFile,
	}
	for _, name := range names {
		paths = append(paths, filepath.Join(dir, name))
	}
	return append(paths, glob.In(filepath.Join(dir, trace.LogDir), "*")...)
}

// try opens the file for writing, so that a bad name does not waste a run. It creates the file if it is missing.
func (o *output) try() error {
	if o.info != nil && o.info.Mode()&fs.ModeNamedPipe != 0 {
		return nil // Its reader would take the close for the end of the output.
	}

	file, err := os.OpenFile(o.path, os.O_WRONLY|os.O_CREATE, 0o644)
	if err != nil {
		return err
	}
	o.info, _ = file.Stat()
	return file.Close()
}

// removeTarget removes the file at path, and keeps a symbolic link that leads to it.
func removeTarget(path string) {
	if target, err := filepath.EvalSymlinks(path); err == nil {
		_ = os.Remove(target) // At worst, an empty file remains.
	}
}

// collidesWith reports whether two outputs would overwrite each other, or mix in one stream.
func (o *output) collidesWith(other output) bool {
	if o.isRegular() {
		return os.SameFile(o.info, other.info)
	}
	// Names decide here, because /dev/stdout and /dev/stderr are often one terminal.
	return filepath.Clean(o.path) == filepath.Clean(other.path) && o.path != os.DevNull
}

// ProgramInputs returns the inputs of a command that runs the programs in bin, which are separated by commas, with
// the given arguments. An argument counts if it has the form of a file name, so that a plain word, such as the name of
// a strategy, can also name the output.
func ProgramInputs(bin string, args []string) []string {
	if bin == "" {
		return nil
	}

	inputs := append(strings.Split(bin, ","), bin)
	for _, arg := range args {
		if _, value, hasValue := strings.Cut(arg, "="); hasValue && strings.HasPrefix(arg, "-") {
			arg = value
		}
		if strings.ContainsAny(arg, "./") {
			inputs = append(inputs, arg)
		}
	}
	return inputs
}
