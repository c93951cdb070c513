// Command eddyvet reports code that breaks the rules of actors: a handler never blocks, it sees time and randomness
// only through its Context, and every piece of state has one owner. It also checks the sequential handlers of package
// task, which own only their local variables, and the uses of decoded values of type any.
//
//	go build -C cmd/eddyvet -o "$PWD/eddyvet" .
//	go vet -vettool "$PWD/eddyvet" ./...
//
// A project that gets Eddy from a repository builds it as "eddy new --help" shows.
//
// "eddyvet help" lists the rules, and "eddyvet help RULE" explains one. "eddyvet -clock -fix ./..." replaces uses of
// time.Now and math/rand. The comment below suppresses a report on its own line, on the next line, or in the function
// that it documents:
//
//	//eddyvet:ignore RULE reason
//
// It is a module of its own, so that programs which import Eddy do not depend on golang.org/x/tools.
//
// # Limits
//
// Eddyvet follows calls from handlers and constructors, even into other packages, but reports nothing when it is
// unsure. It knows only a fixed list of blocking functions in other modules, resolves interfaces only within one
// package, does not follow a function through a mailbox, trusts a flag that guards a buffer, and skips tests. It can
// miss memory that a parent passes to a child's constructor.
package main

import (
	"crypto/sha256"
	"flag"
	"fmt"
	"os"
	"runtime/debug"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/analysis/multichecker"

	"eddy/cmd/eddyvet/internal/alias"
	"eddy/cmd/eddyvet/internal/blocking"
	"eddy/cmd/eddyvet/internal/capture"
	"eddy/cmd/eddyvet/internal/clock"
	"eddy/cmd/eddyvet/internal/decoded"
	"eddy/cmd/eddyvet/internal/globals"
	"eddy/cmd/eddyvet/internal/ignore"
	"eddy/cmd/eddyvet/internal/locals"
	"eddy/cmd/eddyvet/internal/maporder"
)

var rules = []*analysis.Analyzer{
	alias.Analyzer, blocking.Analyzer, capture.Analyzer, clock.Analyzer, decoded.Analyzer, globals.Analyzer,
	locals.Analyzer, maporder.Analyzer,
}

func main() {
	if len(os.Args) > 1 && os.Args[1] == "-own" {
		// This process and the go command that it starts are short-lived, so they trade memory for CPU time.
		debug.SetGCPercent(400)
		os.Setenv("GOGC", "400")
		if err := checkOwn(os.Stdout, os.Args[2:]); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(2)
		}
		return
	}
	flag.BoolFunc("V", "print version and exit", printVersion)
	multichecker.Main(append(rules, ignore.Analyzer)...)
}

// printVersion prints the line by which go vet identifies this build, and exits. The driver's own line begins with the
// path of the executable, so go vet cannot parse it if that path has a space.
func printVersion(string) error {
	path, err := os.Executable()
	if err != nil {
		return err
	}
	code, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	fmt.Printf("eddyvet version devel buildID=%x\n", sha256.Sum256(code))
	os.Exit(0)
	return nil
}
