package node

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

// warnOfSpelling warns of each field that a request leaves empty only because names are case-sensitive. Programs that
// were written for encoding/json often have no tags, because that package ignores case.
func (n *Node) warnOfSpelling(typ string, untagged []string, body []byte) {
	var fields map[string]wire.Raw
	if len(untagged) == 0 || wire.Unmarshal(body, &fields) != nil {
		return
	}
	keys := slices.Sorted(maps.Keys(fields))
	for _, name := range untagged {
		i := slices.IndexFunc(keys, func(key string) bool { return strings.EqualFold(key, name) })
		if i >= 0 && fields[name] == nil {
			n.log.Warn("a field stays empty, because names are case-sensitive: give it a JSON tag",
				zap.String("type", typ), zap.String("field", name), zap.String("tag", `json:"`+keys[i]+`"`))
		}
	}
}
