package memory

import (
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"eddy/cmd/eddyvet/internal/api"
)

// builtin interprets a call of a built-in function.
func (f *function) builtin(name string, args []ssa.Value) value {
	if len(args) == 0 {
		return nil
	}

	first := f.eval(args[0])
	t := elementType(args[0].Type())
	_, isMap := args[0].Type().Underlying().(*types.Map)

	switch name {
	case "append":
		added := f.load(f.eval(args[1]).address(element), t)
		if capped, ok := args[0].(*ssa.Slice); ok && capped.Max != nil {
			return f.clone(first, t, added)
		}

		grown := f.grow(first)
		if t != nil && len(added) > 0 {
			elements := f.heap.load(first.address(element), t).union(added)
			f.heap.store(grown.address(element), elements, t)
		}
		return grown
	case "copy":
		f.copyElements(first, args[1], t)
	case "delete", "clear":
		if t != nil {
			f.assign(first.address(element), zero(t), t)
		}
	case "len":
		if isMap {
			f.read(first.address(element), true)
		}
	}
	return nil
}

// copyElements interprets a copy of the elements, of type t, from one container to another.
func (f *function) copyElements(to value, from ssa.Value, t types.Type) {
	elements := f.load(f.eval(from).address(element), t)
	f.assign(to.address(element), elements, t)
}

// grow returns the result of appending to a slice.
func (f *function) grow(slice value) value {
	f.appendTo(slice)
	grown := slice.withoutNil().clipped()
	if len(grown) < len(slice) || len(grown) == 0 {
		return grown.union(f.allocate(local, ""))
	}
	return grown
}

// appendTo records an append. It overwrites elements only if the slice was truncated, here or by a caller.
func (f *function) appendTo(slice value) {
	var overwritten value
	for _, r := range slice {
		if r.Truncated {
			overwritten = append(overwritten, r)
		} else if f.final && r.To[0] == param && !slices.Contains(f.summary.Appends, r.To) {
			f.summary.Appends = append(f.summary.Appends, r.To)
		}
	}
	f.write(overwritten.address(element), f.here())
}

// clone returns a new container that holds the elements, of type t, of another container, and the references in more.
func (f *function) clone(container value, t types.Type, more value) value {
	elements := f.load(container.address(element), t).union(more)
	fresh := f.allocate(clone, "")
	f.heap.store(fresh.address(element), elements, t)
	return fresh
}

// modifies holds the library functions that modify the memory of an argument in place, with its index.
var modifies = map[string]int{
	"encoding/json.Unmarshal": 1, "encoding/json.Decoder.Decode": 1, "io.ReadFull": 1, "crypto/rand.Read": 0,
	"os.File.Read": 1, "os.File.ReadAt": 1, "io.ReadAtLeast": 1, "bufio.Reader.Read": 1, "bytes.Reader.Read": 1,
	"bytes.Buffer.Read": 1, "strings.Reader.Read": 1, "io.Reader.Read": 0, "encoding/hex.Encode": 0,
	"encoding/binary.PutUvarint": 0, "encoding/binary.PutVarint": 0,
}

func init() {
	add := func(arg int, prefix, names string) {
		for name := range strings.FieldsSeq(names) {
			modifies[prefix+"."+name] = arg
		}
	}

	add(0, "slices", "Sort SortFunc SortStableFunc Reverse Delete DeleteFunc Insert Replace Compact CompactFunc")
	add(0, "sort", "Sort Stable Slice SliceStable Ints Strings Float64s")
	add(0, "maps", "Insert DeleteFunc")
	add(0, "container/heap", "Init Push Pop Fix Remove")
	add(0, "container/list.List", "Init PushBack PushFront Remove MoveToBack MoveToFront InsertAfter InsertBefore")
	add(0, "sync.Map", "Store Delete Swap LoadOrStore LoadAndDelete CompareAndSwap Clear")
	add(0, "math/big.Int", "Add Sub Mul Set SetInt64 SetBit")
	add(1, "encoding/json/v2", "Unmarshal UnmarshalRead UnmarshalDecode")
	add(1, "encoding/binary.bigEndian", "PutUint16 PutUint32 PutUint64")
	add(1, "encoding/binary.littleEndian", "PutUint16 PutUint32 PutUint64")
}

// reformats are the methods that overwrite the bytes of the slice to which their receiver points.
var reformats = strings.Fields(`encoding/json/jsontext.Value.Compact encoding/json/jsontext.Value.Indent
	encoding/json/jsontext.Value.Format encoding/json/jsontext.Value.Canonicalize`)

// appendsTo returns the slice that a function such as strconv.AppendInt or time.Time.AppendFormat extends, or nil.
func appendsTo(name string, args []ssa.Value, results types.Type) ssa.Value {
	_, returnsSlice := results.Underlying().(*types.Slice)
	i := slices.IndexFunc(args, func(arg ssa.Value) bool { return types.Identical(arg.Type(), results) })
	unqualified := name[strings.LastIndex(name, ".")+1:]
	if !returnsSlice || i < 0 || !strings.HasPrefix(unqualified, "Append") {
		return nil
	}
	return args[i]
}

// library interprets a call of a function that has no summary. Unless it is listed here, the function is assumed to
// modify nothing, and to return new memory.
func (f *function) library(name string, args []ssa.Value, results types.Type) value {
	if len(args) == 0 {
		return f.unknown(results)
	}

	first := f.eval(args[0])
	prefix := func(prefixes ...string) bool {
		return slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(name, p) })
	}

	if i, ok := modifies[name]; ok {
		f.write(f.eval(args[i]).address(element), f.here())
		if prefix("slices.") && isReference(results) {
			return first
		}
	}

	switch {
	case prefix("slices.Clone", "maps.Clone", "bytes.Clone", "slices.Collect", "slices.Sorted"):
		return f.clone(first, elementType(results), nil)
	case prefix("maps.Values", "maps.Keys", "maps.All", "slices.Values", "slices.Grow"):
		return first
	case name == api.Own: // The constructor stands for the one that wraps it.
		f.own(args[0])
		return first
	case name == api.Tick:
		return f.methodMessage(first, nil)
	case name == api.Task+".Call", name == api.Ask:
		return f.reply(results.(*types.Tuple).At(0).Type()).as(index(0))
	case name == api.Node+".Node.IDs":
		return pointerTo(nodeIDs + deref)
	case name == "slices.Clip":
		return first.clipped()
	case name == "maps.Copy":
		f.copyElements(first, args[1], elementType(args[0].Type()))
	case appendsTo(name, args, results) != nil:
		return f.grow(f.eval(appendsTo(name, args, results)))
	case slices.Contains(reformats, name):
		f.write(f.load(first, elementType(args[0].Type())).address(element), f.here())
	case name == "bytes.Buffer.Bytes":
		return first.address("/bytes" + deref)
	case prefix("bytes.Buffer.Reset", "bytes.Buffer.Truncate"):
		f.write(first.address("/bytes"+deref+element), f.here())
	case prefix("bytes.Buffer.Write", "strings.Builder.Write", "strings.Builder.Reset",
		"math/rand.Rand.", "math/rand/v2.Rand."),
		prefix("sync/atomic.") && !strings.Contains(name, ".Load"):
		f.write(first.address(element), f.here())
	}
	return f.unknown(results)
}

// reply returns a reply of type t that a task has received. Like a message, it is named by its type.
func (f *function) reply(t types.Type) value {
	if typeRoot(t) == "" || types.IsInterface(t) {
		return f.unknown(t)
	}

	box := pointerTo(Path(string(received) + ":" + typeRoot(t)))
	if isReference(t) {
		return box
	}
	return f.heap.load(box, t)
}
