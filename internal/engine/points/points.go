// Package points inserts pause points into the source of a Go program, for both of the simulator's engines. At a pause
// point, the simulator may suspend a goroutine, so that others run in between. The changed files reach the build
// through go build -overlay, so none of the user's files change.
//
// The native engine implements the inserted calls in its patches of Go's runtime, which also pause goroutines at locks,
// channels and map writes. WebAssembly runs Go's own runtime, so there the calls go to a package that is added to the
// program; see support.go.
package points

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"eddy/internal/base/modpath"
)

// Program describes a program that has pause points.
type Program struct {
	// Sites holds the source position of each site, which is a line that has pause points, such as "main.go:31". It is
	// indexed by the number that is passed to HostPoint. Site 0 stands for code that runs before main.
	Sites        []string `json:"Places"` // this key is stored in WebAssembly modules that have been built
	Module       string   // path of the module that contains package main
	Dependencies []string // the modules that the user's code imports, and that have no pause points
	// NoActors explains why the simulator can neither trace nor configure actors in the program, with a clause such as
	// "it is not built on actor/node". It is empty if the simulator can.
	NoActors string
	// NeedsSupport is set if the program polls or waits for signals, which WebAssembly can do only with inserted code.
	NeedsSupport bool
}

// Options specifies which points are inserted.
type Options struct {
	WASM    bool   // the program is built as WebAssembly
	Modules string // downloaded modules that get points too, separated by commas
	Links   string // directory for links to those modules
}

// goPackage is a Go package as described by go list.
type goPackage struct {
	Dir, Name  string
	GoFiles    []string
	Imports    []string
	Standard   bool
	Module     *module
	ImportPath string
}

// Insert inserts pause points into the packages in list, which is the output of go list -deps -json. It returns the
// contents of the files that it has changed or added, by path.
func Insert(list []byte, o Options) (p Program, changed map[string][]byte, err error) {
	all, err := parseList(list)
	if err != nil {
		return p, nil, err
	}

	p = Program{Sites: []string{""}, NoActors: noActors(all)}
	changed = make(map[string][]byte)
	if len(all) == 0 || all[len(all)-1].Module == nil {
		return p, changed, nil
	}

	main := all[len(all)-1]
	in := inserter{sites: p.Sites}
	if o.WASM {
		in.support = main.ImportPath + "/" + supportName
	}

	isSeparator := func(r rune) bool { return r == ',' || r == ' ' }
	deps := dependencies{links: o.Links, linked: make(map[string]*module)}
	deps.selected = slices.Compact(slices.Sorted(strings.FieldsFuncSeq(o.Modules, isSeparator)))

	imported := importsOfUser(all)
	for _, pkg := range all {
		m := pkg.Module
		if pkg.Standard || m == nil {
			continue
		}
		if o.WASM && isFramework(pkg) {
			continue
		}
		if !m.isLocal() && !deps.use(m, imported[pkg.ImportPath]) {
			continue
		}

		dir := pkg.Dir
		if !m.isLocal() {
			dir = deps.pathOf(m, dir)
		}
		for _, name := range pkg.GoFiles {
			path := filepath.Join(pkg.Dir, name)
			shown, err := filepath.Rel(m.Dir, path)
			if err != nil || !m.Main {
				shown = filepath.Join(pkg.ImportPath, name)
			}

			text, err := os.ReadFile(path)
			if err != nil {
				return p, nil, fmt.Errorf("read the program: %w", err)
			}
			if with := in.insert(filepath.ToSlash(shown), text); with != nil {
				changed[filepath.Join(dir, name)] = with
			}
		}
		if o.WASM {
			addCalls(changed, dir, pkg.Name)
		}
	}

	p.Sites = in.sites
	p.Module = main.Module.Path
	p.Dependencies = slices.Sorted(slices.Values(deps.others))
	if o.WASM {
		addSupport(changed, all, len(p.Sites))
		p.NeedsSupport = in.needsSupport
	}
	return p, changed, deps.redirect(main.Module, changed)
}

// parseList returns the packages in the output of go list. Package main comes last.
func parseList(list []byte) (all []goPackage, err error) {
	for in := json.NewDecoder(bytes.NewReader(list)); ; {
		var pkg goPackage
		if err := in.Decode(&pkg); errors.Is(err, io.EOF) {
			return all, nil
		} else if err != nil {
			return nil, fmt.Errorf("read the output of go list: %w", err)
		}
		all = append(all, pkg)
	}
}

// importsOfUser returns the packages that the user's own code imports.
func importsOfUser(all []goPackage) map[string]bool {
	imported := make(map[string]bool)
	for _, pkg := range all {
		if pkg.Module != nil && pkg.Module.isLocal() && !isFramework(pkg) {
			for _, path := range pkg.Imports {
				imported[path] = true
			}
		}
	}
	return imported
}

// noActors returns the reason why the simulator can neither trace nor configure actors in a program that consists of
// the given packages, or "" if it can; see [Program.NoActors].
func noActors(all []goPackage) string {
	if slices.ContainsFunc(all, func(pkg goPackage) bool { return pkg.ImportPath == modpath.Node }) {
		return ""
	}
	return "it is not built on Eddy's package actor/node"
}
