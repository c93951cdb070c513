package cmdline

import (
	"encoding/json"
	"errors"
	"fmt"
	"github.com/spf13/pflag"
	"io"
	"os"
	"path/filepath"
	"slices"
)

// ToStdout is the name of an output file that stands for standard output.
const ToStdout = "-"

// TryOutputs checks that the output files that these flags name can be written, before anything runs: a wrong name
// should not cost a run. It does not change existing files.
func TryOutputs(flags *pflag.FlagSet, names ...string) error {
	flagOf := map[string]string{}
	for _, name := range names {
		path := flags.Lookup(name).Value.String()
		if path == "" {
			continue
		}
		if other := flagOf[filepath.Clean(path)]; other != "" {
			return fmt.Errorf("--%s %s: --%s writes to the same file; choose another one", name, path, other)
		}
		flagOf[filepath.Clean(path)] = name
		if path == ToStdout {
			continue
		}
		_, err := os.Stat(path)
		missing := errors.Is(err, os.ErrNotExist)
		file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE, 0o644)
		if err != nil {
			return fmt.Errorf("--%s: cannot write the output: %w", name, err)
		}
		if err := file.Close(); err != nil {
			return fmt.Errorf("--%s: cannot write the output: %w", name, err)
		}
		if missing {
			_ = os.Remove(path)
		}
	}
	return nil
}

// PrepareOutputs calls [TryOutputs], and returns where reports go: to standard error if one of the files is standard
// output, so that another program can read the file.
func PrepareOutputs(flags *pflag.FlagSet, names ...string) (reports io.Writer, err error) {
	reports = os.Stdout
	if slices.ContainsFunc(names, func(name string) bool { return flags.Lookup(name).Value.String() == ToStdout }) {
		reports = os.Stderr
	}
	return reports, TryOutputs(flags, names...)
}

// WriteOutput writes a file, or standard output. It does nothing without a path, that is without the flag for it.
func WriteOutput(path string, write func(io.Writer) error) error {
	switch path {
	case "":
		return nil
	case ToStdout:
		return write(os.Stdout)
	}
	file, err := os.Create(path)
	if err != nil {
		return fmt.Errorf("write the output: %w", err)
	}
	if err := errors.Join(write(file), file.Close()); err != nil {
		return fmt.Errorf("write the output %s: %w", path, err)
	}
	return nil
}

// WriteJSONFile writes a value as indented JSON, as [WriteOutput] does.
func WriteJSONFile(path string, v any) error {
	return WriteOutput(path, func(to io.Writer) error { return WriteJSON(to, v) })
}

// WriteJSON writes a value as indented JSON.
func WriteJSON(to io.Writer, v any) error {
	out := json.NewEncoder(to)
	out.SetIndent("", "  ")
	out.SetEscapeHTML(false)
	return out.Encode(v)
}
