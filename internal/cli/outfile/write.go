package outfile

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
)

// Stdout is the file name that stands for standard output.
const Stdout = "-"

// Write calls write with the file at path, or with standard output if path is [Stdout]. It does nothing if path is
// empty, which means that the output was not requested. A path from the command line must have passed [Prepare].
func Write(path string, write func(io.Writer) error) error {
	if path == "" {
		return nil
	}
	if stream := streamAt(path); stream != nil {
		return write(stream)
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

// streamAt returns standard output for [Stdout], and the standard stream that is redirected to the regular file at
// path, if there is one. On Linux, opening /dev/stdout again would truncate a log to which the shell appends.
func streamAt(path string) *os.File {
	if path == Stdout {
		return os.Stdout
	}

	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() {
		return nil
	}
	for _, stream := range []*os.File{os.Stdout, os.Stderr} {
		if target, err := stream.Stat(); err == nil && os.SameFile(info, target) {
			return stream
		}
	}
	return nil
}

// IsStored reports whether an output to path becomes a file of that name, beside which a command can write another.
// That is not so for a stream, a device or a pipe.
func IsStored(path string) bool {
	if path == "" || streamAt(path) != nil {
		return false
	}
	info, err := os.Stat(path)
	return err != nil || info.Mode().IsRegular()
}

// WriteJSON writes a value as indented JSON. It interprets path in the same way as [Write].
func WriteJSON(path string, v any) error {
	return Write(path, func(to io.Writer) error { return EncodeJSON(to, v) })
}

// EncodeJSON writes a value as indented JSON.
func EncodeJSON(to io.Writer, v any) error {
	out := json.NewEncoder(to)
	out.SetIndent("", "  ")
	out.SetEscapeHTML(false)
	return out.Encode(v)
}
