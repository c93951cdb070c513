package points

import (
	"embed"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"eddy/internal/base/modpath"
)

// supportName is the name of the package that implements pause points in WebAssembly. It is added below the directory
// of package main, because go.mod may not change.
const supportName = "eddypoints"

//go:embed eddypoints
var support embed.FS

// constants is the file of the support package that depends on the program and on the version of Go.
const constants = `package %s

const siteCount = %d

const writingOffset = %d
`

// addSupport adds the support package for a program with the given packages and number of sites, and makes package main
// import it.
func addSupport(files map[string][]byte, all []goPackage, sites int) {
	main := all[len(all)-1]

	// Embedded files are always readable, so there are no errors.
	_ = fs.WalkDir(support, supportName, func(path string, entry fs.DirEntry, _ error) error {
		if !entry.IsDir() {
			files[filepath.Join(main.Dir, path)], _ = support.ReadFile(path)
		}
		return nil
	})

	constantsFile := filepath.Join(main.Dir, supportName, "constants.go")
	files[constantsFile] = fmt.Appendf(nil, constants, supportName, sites, writingOffset(all))

	importFile := filepath.Join(main.Dir, supportName+"_import.go")
	files[importFile] = fmt.Appendf(nil, "package main\n\nimport _ %q\n", main.ImportPath+"/"+supportName)
}

// calls declares the inserted calls for one package. It reaches the support package through the linker, because an
// import would name the user's module, and Go would then compile each library again for each program. The line
// directive keeps these functions from counting as the program's own code in a stack.
const calls = `package %s

import _ "unsafe"

//line /eddypoints/calls.go:1
type eddyPoints struct{}

var eddyruntime eddyPoints

func (eddyPoints) HostPoint(site uint32, weight int64)    { eddyPoint(site, weight) }
func (eddyPoints) HostDue(site uint32, weight int64) bool { return eddyDue(site, weight) }
func (eddyPoints) HostHold(written interface{})            { eddyHold(written) }
func (eddyPoints) HostPolls()                              { eddyPolls() }
func (eddyPoints) Gosched()                                { eddyYield() }

//go:linkname eddyPoint eddypoints.point
func eddyPoint(uint32, int64)

//go:linkname eddyDue eddypoints.due
func eddyDue(uint32, int64) bool

//go:linkname eddyHold eddypoints.hold
//go:noescape
func eddyHold(interface{})

//go:linkname eddyPolls eddypoints.poll
func eddyPolls()

//go:linkname eddyYield eddypoints.yield
func eddyYield()
`

// addCalls adds the declarations of the inserted calls to the package in dir.
func addCalls(files map[string][]byte, dir, name string) {
	files[filepath.Join(dir, supportName+"_calls.go")] = fmt.Appendf(nil, calls, name)
}

// framework lists Eddy's top-level directories other than its services and examples. Only internal has both kinds.
var framework = []string{"actor", "cli", "internal", "remote", "simtest", "testbench", "trace", "workload"}

// isFramework reports whether a package belongs to Eddy's runtime or to its command. As WebAssembly, these get no
// points: they are most of a program's code, which is compiled again after every edit.
func isFramework(pkg goPackage) bool {
	rest, inEddy := strings.CutPrefix(pkg.ImportPath, modpath.Module+"/")
	top, _, _ := strings.Cut(rest, "/")
	isNode := strings.HasPrefix(rest, "internal/services/") || strings.Contains(rest, "/testdata/")
	return inEddy && slices.Contains(framework, top) && !isNode
}
