// Package spelling finds the fields of a request that a node leaves empty, although encoding/json would fill them.
package spelling

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	"go.uber.org/zap"

	"eddy/actor/node/wire"
)

// untaggedFields returns the names of the exported fields of a struct that have no JSON tag.
func untaggedFields(t reflect.Type) (names []string) {
	if t.Kind() != reflect.Struct {
		return nil
	}
	for f := range t.Fields() {
		if f.IsExported() && !f.Anonymous && f.Tag.Get("json") == "" {
			names = append(names, f.Name)
		}
	}
	return names
}

// Warn warns of each field that a request leaves empty only because names are case-sensitive. Programs that
// were written for encoding/json often have no tags, because that package ignores case.
func Warn(log *zap.Logger, typ string, t reflect.Type, body []byte) {
	untagged := untaggedFields(t)
	if len(untagged) == 0 {
		return
	}
	var fields map[string]wire.Raw
	if err := wire.Unmarshal(body, &fields); err != nil {
		return
	}

	keys := slices.Sorted(maps.Keys(fields))
	for _, name := range untagged {
		i := slices.IndexFunc(keys, func(key string) bool { return strings.EqualFold(key, name) })
		if i >= 0 && fields[name] == nil {
			log.Warn("a field stays empty, because names are case-sensitive: give it a JSON tag",
				zap.String("type", typ), zap.String("field", name), zap.String("tag", `json:"`+keys[i]+`"`))
		}
	}
}
