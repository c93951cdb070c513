package cmdline

import (
	"runtime/debug"
	"time"
)

// version is the release number. [Version] appends the commit for a build from a checkout.
const version = "0.1.0"

// Version returns the release number, followed by the commit if the program was built from a checkout.
func Version() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return version
	}

	var commit, changed string
	for _, s := range info.Settings {
		switch {
		case s.Key == "vcs.revision":
			commit = s.Value[:min(12, len(s.Value))]
		case s.Key == "vcs.modified" && s.Value == "true":
			changed = ", changed"
		}
	}

	if commit == "" {
		return version
	}
	return version + " (" + commit + changed + ")"
}

// MessagesOnStdin reports whether a message arrives on stdin within a second. It consumes the input that it reads.
func MessagesOnStdin() bool { return StdinMessages(time.Second) != nil }
