package node

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
	"eddy/internal/base/modpath"
	"eddy/internal/base/panicsite"
	"eddy/internal/base/prose"
)

// A field with a wrong name or JSON tag silently keeps its zero value. An unread key is no evidence of that, and
// neither is an absent field. The evidence is both in one body, if the key's value fits the field and the field is not
// optional. Only the first body of each route or type is checked, and only the keys at its top level.

// headerKeys are the keys that the runtime reads itself.
var headerKeys = []string{"type", "msg_id", "in_reply_to"}

// firstRequest holds the call that has declared a route, until the route's first request has been checked.
type firstRequest struct{ declared panicsite.Stack }

func newFirstRequest(body reflect.Type) firstRequest {
	if !hasProgramsKeys(body) {
		return firstRequest{}
	}
	return firstRequest{panicsite.Callers()}
}

// check warns of a misnamed field in the first request that a route has decoded.
func (f *firstRequest) check(n *Node, r *route, data []byte) {
	if f.declared == nil {
		return
	}
	if problem := misnamedField(data, r.body); problem != "" {
		n.logMistake(f.declared.InProgram(), fmt.Sprintf("a request of type %q %s", r.typ, problem))
	}
	f.declared = nil
}

// checkedReply is the subject of [Node.checkReply].
type checkedReply struct{ reflect.Type }

// checkReply warns of a misnamed field in the first reply, or value from a store, that has been decoded into a type.
// into points to the result.
func (n *Node) checkReply(data []byte, into any) {
	t := reflect.TypeOf(into).Elem()
	if !hasProgramsKeys(t) || !n.mistakes.isNew(checkedReply{t}) {
		return
	}
	if problem := misnamedField(data, t); problem != "" {
		n.logMistake(panicsite.Callers().InProgram(), "a reply "+problem)
	}
}

// unmarshalReply decodes the reply to a call, or the value from a store.
func (n *Node) unmarshalReply(data []byte, into any) error {
	if err := n.Unmarshal(data, into); err != nil {
		return err
	}
	n.checkReply(data, into)
	return nil
}

// hasProgramsKeys reports whether t is a struct with fields that does not belong to Eddy.
func hasProgramsKeys(t reflect.Type) bool {
	if t.Kind() != reflect.Struct || t.NumField() == 0 {
		return false
	}
	return !strings.HasPrefix(t.PkgPath(), modpath.Module+"/") || strings.HasSuffix(t.PkgPath(), "_test")
}

// misnamedField describes a key of the object in data that the struct t does not read, together with the field that
// should have read it. It returns "" if there is no such pair.
func misnamedField(data []byte, t reflect.Type) (problem string) {
	if hasCodec(t) {
		return ""
	}

	fields := slices.DeleteFunc(reflect.VisibleFields(t), func(f reflect.StructField) bool {
		return !f.IsExported() || isExcluded(f)
	})
	if slices.ContainsFunc(fields, takesAnyKey) {
		return ""
	}

	absent := slices.DeleteFunc(slices.Clone(fields), mayBeAbsent)
	jsontext.EachField(data, func(key string, _ []byte) { absent = slices.DeleteFunc(absent, reads(key)) })

	jsontext.EachField(data, func(key string, value []byte) {
		if problem != "" || slices.Contains(headerKeys, key) || slices.ContainsFunc(fields, reads(key)) {
			return
		}
		i := slices.IndexFunc(absent, func(f reflect.StructField) bool { return fits(value, f.Type) })
		if i < 0 {
			return
		}

		const format = "has the key %[1]q, which %[2]s does not read, and lacks the key %[3]q of its field %[4]s: " +
			"give the field the tag `json:%[1]q`, or the option omitempty if it is optional"
		problem = fmt.Sprintf(format, prose.ShortName(key), t, keyOfField(absent[i]), absent[i].Name)
	})
	return problem
}

// keyOfField returns the key that JSON decodes into a field.
func keyOfField(f reflect.StructField) string {
	if name, _, _ := strings.Cut(f.Tag.Get("json"), ","); name != "" {
		return name
	}
	return f.Name
}

// reads returns a function that reports whether a field gets the value of a key.
func reads(key string) func(reflect.StructField) bool {
	return func(f reflect.StructField) bool { return strings.EqualFold(keyOfField(f), key) }
}

// takesAnyKey reports whether a field may read other keys than its own, because of an option such as inline.
func takesAnyKey(f reflect.StructField) bool {
	options := strings.Split(f.Tag.Get("json"), ",")[1:]
	return slices.ContainsFunc(options, func(o string) bool { return o != "omitempty" && o != "omitzero" })
}

// mayBeAbsent reports whether a field is optional, or is not a key of its own in the outermost struct.
func mayBeAbsent(f reflect.StructField) bool {
	isOptional := f.Type.Kind() == reflect.Pointer || strings.Contains(f.Tag.Get("json"), ",omit")
	return isOptional || f.Anonymous || len(f.Index) > 1 || slices.ContainsFunc(headerKeys, func(key string) bool {
		return reads(key)(f)
	})
}

// fits reports whether a value suggests that it is meant for a field of type t.
func fits(value []byte, t reflect.Type) bool {
	switch {
	case string(value) == "null": // It can be decoded into anything.
		return false
	case t.Kind() == reflect.Interface, t == reflect.TypeFor[wire.Raw]():
		// Anything can be decoded into these, even the topology, which many programs ignore.
		return value[0] != '{'
	case t.Kind() == reflect.Struct, hasCodec(t): // A struct ignores unknown keys, and a codec is the program's code.
		return false
	}
	return wire.Unmarshal(value, reflect.New(t).Interface()) == nil
}
