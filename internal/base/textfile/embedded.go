package textfile

import (
	"io/fs"
	"strings"
)

// Embedded returns the text of a file that is embedded in the program, with LF line endings even if the source tree had
// CRLF. It panics if the file is missing, because that is a mistake in the program.
func Embedded(files fs.FS, name string) string {
	text, err := fs.ReadFile(files, name)
	if err != nil {
		panic(err)
	}
	return strings.ReplaceAll(string(text), "\r\n", "\n")
}
