package overview

import (
	"slices"
	"strings"

	"eddy/internal/base/lazy"
)

var (
	word   = lazy.Regexp(`[\pL\d]+`)
	number = lazy.Regexp(`\d+`)
)

// patterns returns the row of each actor. Paths that differ only in the names of nodes and in numbers share a row. A
// number stays if the row would have no other path, because it may belong to a name such as sha256.
func (c *counting) patterns(keys []actorKey) map[actorKey]string {
	patterns := make(map[actorKey]string)
	alike := make(map[string][]string) // up to two patterns for each pattern without its numbers
	for _, key := range keys {
		patterns[key] = patternOf(key.path, func(name, upTo string) bool {
			named := c.actors[actorKey{key.node, upTo}]
			isShard := named != nil && named.isShard
			return c.nodes[name] != nil || isShard
		})

		p := number().ReplaceAllString(patterns[key], "*")
		if len(alike[p]) < 2 && !slices.Contains(alike[p], patterns[key]) {
			alike[p] = append(alike[p], patterns[key])
		}
	}

	for key, pattern := range patterns {
		if p := number().ReplaceAllString(pattern, "*"); len(alike[p]) > 1 {
			patterns[key] = p
		}
	}
	return patterns
}

// patternOf replaces the names in a path for which folds returns true with *. A name is a part of the path, or a word
// in one, as in peer-n1. upTo is the path up to that part, and is empty for a word.
func patternOf(path string, folds func(name, upTo string) bool) string {
	parts := strings.Split(path, "/")
	end := -1
	for i, part := range parts {
		end += 1 + len(part)
		if folds(part, path[:end]) {
			part = "*"
		}

		parts[i] = word().ReplaceAllStringFunc(part, func(w string) string {
			if folds(w, "") {
				return "*"
			}
			return w
		})
	}
	return strings.Join(parts, "/")
}
