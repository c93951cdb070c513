package cmdline

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/pflag"
)

// ToStdout is the output file name that stands for standard output.
const ToStdout = "-"

// TryOutputs checks that the output files given by the named flags are writable. Commands call it before they run
// anything, so that a bad file name does not waste a run. It does not modify existing files.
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
		if err := tryOutput(path); err != nil {
			return fmt.Errorf("--%s: cannot write the output: %w", name, err)
		}
	}
	return nil
}

// tryOutput opens a file for writing, and removes it again if it did not exist.
func tryOutput(path string) error {
	_, err := os.Stat(path)
	missing := errors.Is(err, os.ErrNotExist)

	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE, 0o644)
	if err != nil {
		return err
	}
	if err := file.Close(); err != nil {
		return err
	}

	if missing {
		_ = os.Remove(path)
	}
	return nil
}

// PrepareOutputs calls [TryOutputs] and returns the writer for reports. This is normally standard output. If one of the
// output files goes to standard output, reports go to standard error, so that another program can parse that output.
func PrepareOutputs(flags *pflag.FlagSet, names ...string) (reports io.Writer, err error) {
	reports = os.Stdout
	if slices.ContainsFunc(names, func(name string) bool { return flags.Lookup(name).Value.String() == ToStdout }) {
		reports = os.Stderr
	}
	return reports, TryOutputs(flags, names...)
}

// WriteOutput calls write with the file at path, or with standard output if path is [ToStdout]. It does nothing if path
// is empty, which means that the output was not requested.
func WriteOutput(path string, write func(io.Writer) error) error {
	switch path {
	case "":
		return nil
	case ToStdout:
		return write(os.Stdout)
	}

	file, err := os.Create(path)
	if err != nil {
		return fmt.Errorf("cannot write the output: %w", err)
	}
	if err := errors.Join(write(file), file.Close()); err != nil {
		return fmt.Errorf("cannot write the output %s: %w", path, err)
	}
	return nil
}

// WriteJSONFile writes a value as indented JSON. It interprets path in the same way as [WriteOutput].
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
