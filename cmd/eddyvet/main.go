// Command eddyvet reports code that breaks the rules of actors: a handler never blocks, it sees time and randomness
// only through its Context, and every piece of state has one owner. It also checks the sequential handlers of package
// task, which own only their local variables.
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
// # Checking only your own packages
//
//	eddyvet -own [BUILDFLAG...] PACKAGE...
//
// analyzes only the named packages, without their tests, and takes the types of all others from the build cache. Each
// build flag is one word, such as -tags=a,b. It prints a JSON array of findings with the keys Rule, Category, File, Line
// and Message, sorted by position. The remedy and the rule follow the last ": " in a message. The exit status is 0 even
// with findings, and 2 if the packages cannot be loaded.
// These categories distinguish findings within a rule; any other is empty or the name of the rule:
//
//	goroutine  a node's goroutine waits on the wall clock or sends a message (clock)
//	ids        a node makes IDs with a library that ignores the simulation's seed (clock)
//	lock       a handler takes a lock (blocking)
//	random     randomness ignores the simulation's seed (clock)
//	service    a node modifies memory that all simulated nodes share (globals)
//	stdout     a node uses standard output (stdout)
//
// # Limits
//
// Eddyvet follows calls from handlers and constructors, even into other packages, but reports nothing when it is
// unsure. It knows only a fixed list of blocking functions in other modules, resolves interfaces only within one
// package, does not follow a function in a field of a message, trusts a flag that guards a buffer, and skips tests.
// It can miss memory that a parent passes to a child's constructor. If a function and its callees store more than 512
// references, it ignores those in the memory that they have allocated.
//
// The handlers of an actor of actor.Own are its constructor, its optional methods, and the functions that the package
// passes to actor.To, actor.With, actor.Tick, node.Serve, node.Accept or task.Ask. Eddyvet misses a function that gets
// there only through a parameter of another package's function.
//
// A node's code consists of the functions that take a Node or a Task, and the functions and actors that they use.
// Eddyvet assumes that a service function serves several nodes. It misses:
//   - a goroutine that neither waits on the wall clock nor sends a message, or that main or init starts;
//   - the wall clock in a function for node.Handle, and context.WithTimeoutCause and WithDeadlineCause;
//   - a writer for os.Stdout that is created outside the node's code, unless a logger of log, log/slog, zap, logrus or
//     zerolog gets it, and a logger whose output is chosen at run time, as by a configuration file;
//   - shared state that reaches an actor in a message, through an interface in its fields, or through a function of
//     another package that spawns it, and shared state in a channel, a file or a type of another module.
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
	"eddy/cmd/eddyvet/internal/globals"
	"eddy/cmd/eddyvet/internal/ignore"
	"eddy/cmd/eddyvet/internal/locals"
	"eddy/cmd/eddyvet/internal/maporder"
	"eddy/cmd/eddyvet/internal/methods"
	"eddy/cmd/eddyvet/internal/stdout"
)

var rules = []*analysis.Analyzer{
	alias.Analyzer, blocking.Analyzer, capture.Analyzer, clock.Analyzer, globals.Analyzer, locals.Analyzer,
	maporder.Analyzer, methods.Analyzer, stdout.Analyzer,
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
