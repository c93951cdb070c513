package panicsite

import (
	"path"
	"slices"
	"strings"

	"eddy/internal/base/modpath"
)

// owner is the party to which a source file belongs. A panic is placed in the code of the highest owner on its stack.
type owner int

const (
	library     owner = iota // the standard library, and zap, which panics on behalf of its caller
	eddyRuntime              // package actor and its parts
	eddyOther                // Eddy's services and tools
	program                  // everything else, including Eddy's examples and tests
)

// sources holds the directories in which a program was built. Each ends with a slash.
type sources struct {
	standard string // GOROOT/src; "./" after a build with -trimpath
	eddy     string // "" if it is unknown
}

// sourcesOf derives the directories from a stack, which may come from another program. start is the index of the call
// that began the panic.
func sourcesOf(stack []frame, start int) sources {
	s := sources{standard: path.Dir(path.Dir(stack[start].position)) + "/"} // That call is in GOROOT/src/runtime.
	for _, f := range stack {
		dir, inModule := strings.CutPrefix(modpath.PackageOf(f.function), modpath.Module+"/")
		if root, found := strings.CutSuffix(path.Dir(f.position), "/"+dir); inModule && found {
			s.eddy = root + "/"
			break
		}
	}
	return s
}

func (s sources) owner(f frame) owner {
	relative, inEddy := strings.CutPrefix(f.position, s.eddy)
	switch {
	case strings.HasPrefix(f.function, "runtime."), strings.HasPrefix(f.function, "go.uber.org/zap"):
		return library
	case inEddy && s.eddy != "":
		return ownerInModule(relative)
	case strings.HasPrefix(f.position, s.standard):
		return library
	case s.standard == "./" && !strings.HasPrefix(f.function, "main.") && isBelow(f.position, standardDirs):
		return library
	}
	return program
}

// ownerInModule returns the owner of a position that is relative to Eddy's directory. A user's project may be in that
// directory too.
func ownerInModule(position string) owner {
	switch {
	case strings.Contains(position, "_test.go:"), strings.Contains(position, "/testdata/"):
		return program
	case isBelow(position, runtimeDirs):
		return eddyRuntime
	case isBelow(position, otherDirs):
		return eddyOther
	}
	return program
}

// These list the directories of Eddy's runtime, and of its services and tools. The log of a stored run may have a stack
// from an earlier release, so internal/text, kv, lock, txn and uniqueids stay in the lists.
const (
	runtimeDirs = "actor internal/actorkit internal/base internal/logformat internal/nodekit " +
		"internal/servicekit/ticks internal/text"
	otherDirs = "cli counter echo gossip internal kafka kv lock remote simtest testbench trace txn uniqueids workload"
)

// standardDirs lists the top-level directories of the standard library. With -trimpath, nothing else distinguishes its
// files from those of a module whose path has no dot.
const standardDirs = "archive bufio bytes cmp compress container context crypto database debug embed encoding errors " +
	"expvar flag fmt go hash html image index internal io iter log maps math mime net os path plugin reflect regexp " +
	"runtime slices sort strconv strings sync syscall testing text time unicode unique uuid vendor weak"

// IsStandard reports whether an import path names a package of the standard library.
func IsStandard(importPath string) bool { return isBelow(importPath+"/", standardDirs) }

// isBelow reports whether a relative position is in one of the directories, which are separated by spaces.
func isBelow(position, dirs string) bool {
	contains := func(dir string) bool { return strings.HasPrefix(position, dir+"/") }
	return slices.ContainsFunc(strings.Fields(dirs), contains)
}
