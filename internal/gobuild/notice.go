package gobuild

import (
	"fmt"
	"os"
	"time"

	"eddy/internal/lazy"
)

// notice tells the user why a build takes long. It stays silent while the go command only consults its cache, which can
// be slow too.
type notice struct {
	what  string
	quiet bool
	due   time.Time
	timer *time.Timer // nil until something is compiled
}

// compiledPackage matches the line that the go command prints with -v when it begins to compile a package.
var compiledPackage = lazy.Regexp(`(?m)^[^\s:#]+\n`)

// firstNotice has capacity for the one notice that a process prints, however many programs it builds.
var firstNotice = make(chan struct{}, 1)

func newNotice(what string) *notice { return &notice{what: what, due: time.Now().Add(time.Second)} }

// arm is called when something is compiled or linked.
func (n *notice) arm() {
	if n.timer == nil && !n.quiet {
		n.timer = time.AfterFunc(time.Until(n.due), n.print)
	}
}

// print prints the notice, unless this process has printed one before.
func (n *notice) print() {
	select {
	case firstNotice <- struct{}{}:
		fmt.Fprintf(os.Stderr,
			"Building %s. The first build compiles Go's standard library too, which can take a minute.\n", n.what)
	default:
	}
}

// Write receives the standard error of the go command.
func (n *notice) Write(text []byte) (int, error) {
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
