package program

import (
	"os"
	"path/filepath"
	"strings"

	"eddy/internal/cli/cmdline"
)

// Name returns the name by which the user invoked this program.
func Name() string {
	if strings.HasSuffix(filepath.Base(os.Args[0]), ".test") { // running under go test
		return "eddy"
	}
	return os.Args[0]
}

// Command returns a shell command line that runs this program with the given arguments. After go run, it begins with
// go run too.
func Command(args []string) string { return cmdline.Shell(append(cmdline.Invocation(Name()), args...)) }
