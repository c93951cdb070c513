// Package modpath holds the import paths of Eddy's packages, for code that recognises them in types and stack traces
// but cannot import them. The paths are derived from this package's own, so they follow if the module is renamed.
package modpath

import (
	"reflect"
	"slices"
	"strings"
)

type marker struct{}

// The import paths of the module and of some of its packages.
var (
	Module = strings.TrimSuffix(reflect.TypeFor[marker]().PkgPath(), "/internal/base/modpath")
	Actor  = Module + "/actor"
	Kernel = Actor + "/internal/kernel"
	Node   = Actor + "/node"
	Task   = Node + "/task"
	Disk   = Module + "/internal/nodekit/disk"
)

var runtime = []string{
	Actor,
	Kernel,
	Actor + "/internal/sim",
	Actor + "/internal/replay",
	Actor + "/internal/monitor",
	Actor + "/internal/hosting",
}

// IsRuntime reports whether an import path names package actor or one of the packages that implement it.
func IsRuntime(path string) bool { return slices.Contains(runtime, path) }

// IsNode reports whether an import path names package node or one of the packages that implement it.
func IsNode(path string) bool {
	return path == Node || strings.HasPrefix(path, Node+"/internal/") || path == Module+"/internal/nodekit/nodestate"
}

// PackageOf returns the import path in the name of a function, as a stack trace shows it.
func PackageOf(function string) string {
	dir := strings.LastIndexByte(function, '/') + 1
	name, _, _ := strings.Cut(function[dir:], ".")
	return function[:dir+len(name)]
}
