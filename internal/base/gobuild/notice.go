package gobuild

import (
	"fmt"
	"os"
	"time"

	"eddy/internal/base/lazy"
)

// notice tells the user why a build takes long. It stays silent while the go command only consults its cache, which can
// be slow too.
type notice struct {
	what  string
	quiet bool
	due   time.Time
	timer *time.Timer // nil until something is compiled

	isFirst chan struct{} // closed when the build turns out to compile Go's runtime, as a target's first one does
}

// compiledPackage matches the line that the go command prints with -v when it begins to compile a package.
var compiledPackage = lazy.Regexp(`(?m)^[^\s:#]+\n`)

// runtimePackage matches those of these lines that name the runtime, or one of the first packages that it imports.
var runtimePackage = lazy.Regexp(`(?m)^(runtime|internal/goarch|internal/abi)\n`)

// Each of these has capacity for the one line of its kind that a process prints, however many programs it builds.
var announcedBuild, announcedFirstBuild = make(chan struct{}, 1), make(chan struct{}, 1)

// silentMax is how long a build may take without a notice. A build after an ordinary edit takes less.
const silentMax = 10 * time.Second

func newNotice(what string) *notice {
	return &notice{what: what, due: time.Now().Add(silentMax), isFirst: make(chan struct{})}
}

func (n *notice) compilesRuntime() bool {
	select {
	case <-n.isFirst:
		return true
	default:
		return false
	}
}

// arm is called when something is compiled or linked.
func (n *notice) arm() {
	if n.timer == nil && !n.quiet {
		n.timer = time.AfterFunc(time.Until(n.due), n.print)
	}
}

// print announces a long build that is not a first one, unless this process has announced one before.
func (n *notice) print() {
	if !n.compilesRuntime() {
		printOnce(announcedBuild, "Building "+n.what+".")
	}
}

func printOnce(printed chan struct{}, line string) {
	select {
	case printed <- struct{}{}:
		fmt.Fprintln(os.Stderr, line)
	default:
	}
}

// Write receives the standard error of the go command.
func (n *notice) Write(text []byte) (int, error) {
	if runtimePackage().Match(text) && !n.compilesRuntime() {
		close(n.isFirst)
		if !n.quiet {
			printOnce(announcedFirstBuild,
				"Building "+n.what+". The first build compiles Go's standard library too, which can take a minute.")
		}
	}
	if compiledPackage().Match(text) {
		n.arm()
	}
	return len(text), nil
}

func (n *notice) cancel() {
	if n.timer != nil {
		n.timer.Stop()
	}
}
