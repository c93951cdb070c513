package methods

import (
	"bytes"
	"go/types"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"eddy/cmd/eddyvet/internal/program"
)

// checkUnused reports the unexported methods of a state that could be messages, and that nothing uses.
func (c *checker) checkUnused() {
	used := map[*types.Func]bool{}
	for _, object := range c.pass.TypesInfo.Uses {
		if f, ok := object.(*types.Func); ok {
			used[f.Origin()] = true
		}
	}

	// Only an interface of this package can have an unexported method of its types.
	inInterface := map[string]bool{}
	for _, object := range c.pass.TypesInfo.Defs {
		if f, ok := object.(*types.Func); ok && f.Signature().Recv() != nil {
			inInterface[f.Name()] = inInterface[f.Name()] || types.IsInterface(f.Signature().Recv().Type())
		}
	}

	for _, f := range c.program.Funcs {
		method := program.Object(f)
		d := c.declared[method]
		if d == nil || d.Recv == nil || method.Exported() || used[method] || inInterface[method.Name()] {
			continue
		}
		if !c.program.IsState(f.Signature.Recv().Type()) || !couldBeMessage(f.Signature) || c.usedElsewhere(method) {
			continue
		}

		remedy := "route a type of message to it, send it with actor.To, or delete it"
		if f.Signature.Params().Len() == 0 {
			remedy = "pass it to actor.SpawnTicker with actor.Tick, or delete it"
		}
		c.report(d.Name.Pos(), "nothing uses "+program.Label(f)+", so it never runs", remedy)
	}
}

// couldBeMessage reports whether a method has the signature for actor.Tick, actor.To, actor.With or node.Serve.
func couldBeMessage(f *types.Signature) bool {
	if f.Results().Len() == 0 {
		return f.Params().Len() <= 2
	}
	return f.Params().Len() == 1 && f.Results().Len() == 2 && f.Results().At(1).Type().String() == "error"
}

// usedElsewhere reports whether a test, or a file for another platform, may use a method.
func (c *checker) usedElsewhere(method *types.Func) bool {
	dir := filepath.Dir(c.pass.Fset.Position(method.Pos()).Filename)
	others := slices.Clone(c.pass.IgnoredFiles)
	entries, _ := os.ReadDir(dir) // The package's own files have just been read from there.
	for _, entry := range entries {
		if strings.HasSuffix(entry.Name(), "_test.go") {
			others = append(others, filepath.Join(dir, entry.Name()))
		}
	}

	return slices.ContainsFunc(others, func(path string) bool {
		text, _ := os.ReadFile(path)
		return bytes.Contains(text, []byte("."+method.Name()))
	})
}
