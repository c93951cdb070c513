package points

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// module is a Go module as described by go list.
type module struct {
	Path    string
	Version string
	Dir     string // empty if the module is vendored
	GoMod   string
	Main    bool
	Replace *struct{ Version string }
}

// isLocal reports whether the module's source is in one of the user's directories, as opposed to being downloaded.
func (m *module) isLocal() bool {
	replacedByDirectory := m.Replace != nil && m.Replace.Version == ""
	return m.Main || replacedByDirectory
}

// maelstromLibrary is Maelstrom's Go library. Nearly every node uses it, so it is not suggested for --pause-modules.
const maelstromLibrary = "github.com/jepsen-io/maelstrom/demo/go"

// dependencies selects the downloaded modules that get pause points.
//
// The go command does not let an overlay replace files in the module cache. A selected module is therefore reached
// through a symbolic link outside the cache, and the overlay adds a replace directive for it to the program's go.mod.
// None of the user's files change.
type dependencies struct {
	selected []string // module paths
	links    string   // directory for the links

	linked map[string]*module // selected modules that the program uses, by path
	others []string           // direct dependencies that are not selected
}

// use records that the program uses a package of a downloaded module, and reports whether the module is selected.
// direct is true if the user's own code imports that package.
func (d *dependencies) use(m *module, direct bool) bool {
	if slices.Contains(d.selected, m.Path) {
		d.linked[m.Path] = m
		return true
	}
	if direct && m.Path != maelstromLibrary && !slices.Contains(d.others, m.Path) {
		d.others = append(d.others, m.Path)
	}
	return false
}

func (d *dependencies) link(m *module) string {
	return filepath.Join(d.links, strings.ReplaceAll(m.Path, "/", "_")+"@"+m.Version)
}

// pathOf returns the path under which the build sees a file of a selected module.
func (d *dependencies) pathOf(m *module, file string) string {
	if m.Dir == "" {
		return file
	}
	return d.link(m) + strings.TrimPrefix(file, m.Dir)
}

// redirect creates the symbolic links, and adds the go.mod files that refer to them to changed.
func (d *dependencies) redirect(main *module, changed map[string][]byte) error {
	var directives []byte
	for _, path := range d.selected {
		m := d.linked[path]
		if m == nil {
			return fmt.Errorf("cannot pause goroutines in %s: the program uses no downloaded module with this path; "+
				"go list -m all lists its modules, and pauses are always enabled in local modules", path)
		}
		if m.Dir == "" {
			continue
		}

		link := d.link(m)
		err := os.MkdirAll(d.links, 0o755)
		if target, _ := os.Readlink(link); err == nil && target != m.Dir {
			_ = os.Remove(link) // The module cache has moved, or the module is now replaced by a fork.
			err = os.Symlink(m.Dir, link)
		}
		if err != nil && !errors.Is(err, fs.ErrExist) {
			return fmt.Errorf("link to the module %s: %w", path, err)
		}

		// Old modules have no go.mod in their directory, but the go command has generated one.
		changed[filepath.Join(link, "go.mod")], err = os.ReadFile(m.GoMod)
		if err != nil {
			return fmt.Errorf("read the module %s: %w", path, err)
		}
		directives = fmt.Appendf(directives, "\nreplace %s %s => %q\n", m.Path, m.Version, link)
	}
	if len(directives) == 0 {
		return nil
	}

	text, err := os.ReadFile(main.GoMod)
	if err != nil {
		return fmt.Errorf("read the program: %w", err)
	}
	changed[main.GoMod] = append(text, directives...)
	return nil
}
