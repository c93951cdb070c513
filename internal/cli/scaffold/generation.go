package scaffold

import (
	"io/fs"
	"regexp"
	"strconv"
)

// generation counts the changes of Eddy's packages on which the starters rely. Raise it when a starter uses a new name
// or a new default. Compiling a project could not replace it, because a starter compiles with the wrong defaults too.
//
// In generation 1, mailboxes grow and bodies are decoded as by encoding/json without any option. Generation 2 has
// actor.Own. Later versions of eddy new read this declaration, so it must keep its form and stay in this directory.
const generation = 2

// tooOld is the complaint about a source that does not suit the starters.
const tooOld = "is too old for this starter, which relies on newer names and defaults"

var generationDeclaration = regexp.MustCompile(`(?m)^const generation = (\d+)`)

// suitsStarters reports whether a copy of Eddy's source has at least the generation of this program.
func suitsStarters(source fs.FS) bool {
	names, _ := fs.Glob(source, "internal/cli/scaffold/*.go")
	for _, name := range names {
		text, _ := fs.ReadFile(source, name)
		if match := generationDeclaration.FindSubmatch(text); match != nil {
			declared, _ := strconv.Atoi(string(match[1]))
			return declared >= generation
		}
	}
	return false
}
