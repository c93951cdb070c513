package jepsenstore

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"math/big"
	"slices"
	"strconv"
	"unicode/utf16"
	"unicode/utf8"

	"eddy/internal/base/damage"
	"eddy/internal/base/jsontext"
)

// These are the type codes of Fressian, the binary format of Maelstrom's journal
// (https://github.com/Datomic/fressian/wiki). Codes that a journal of JSON messages does not use are omitted.
const (
	codeCached       = 0x80 // 0x80 to 0x9f: a cached object
	codeKnownStruct  = 0xa0 // 0xa0 to 0xaf: a struct of a known type
	codeMap          = 0xc0
	codeSet          = 0xc1
	codeBigInt       = 0xc6
	codeSymbol       = 0xc9
	codeKeyword      = 0xca
	codeGetCached    = 0xcc
	codePutCached    = 0xcd
	codePrecache     = 0xce
	codeFooter       = 0xcf
	codeShortBytes   = 0xd0 // 0xd0 to 0xd7: up to 7 bytes
	codeBytesChunk   = 0xd8
	codeBytes        = 0xd9
	codeShortString  = 0xda // 0xda to 0xe1: a string of up to 7 bytes
	codeStringChunk  = 0xe2
	codeString       = 0xe3
	codeShortList    = 0xe4 // 0xe4 to 0xeb: a list of up to 7 elements
	codeList         = 0xec
	codeClosedList   = 0xed
	codeOpenList     = 0xee
	codeStructType   = 0xef
	codeStruct       = 0xf0
	codeTrue         = 0xf5
	codeFalse        = 0xf6
	codeNull         = 0xf7
	codeInt          = 0xf8
	codeFloat        = 0xf9
	codeDouble       = 0xfa
	codeDouble0      = 0xfb
	codeDouble1      = 0xfc
	codeEnd          = 0xfd
	codeResetCaches  = 0xfe
	codeMinusOne     = 0xff
	fressianBytesMax = 64 << 20 // maximum size of a single string
)

// fressian is a Fressian decoder. It produces values of type bool, int64, float64, string (also used for keywords),
// *big.Int, []byte, []any, fields, record and encoded, as well as nil.
type fressian struct {
	in      *bufio.Reader
	cache   []cachedObject
	structs []structType
	json    []byte // buffer for the body of a message

	depth    int   // number of objects that enclose the current position
	deepest  int   // greatest depth within the object that is being cached
	size     int64 // number of objects and bytes in the current top-level object, with all references expanded
	repeated int64 // the part of size that comes from references to the cache
}

// These are the limits of a top-level object. They apply to its expanded form, because a few references to the cache
// can describe an object of any depth and size.
const (
	fressianDepthMax    = 30_000 // a map needs two levels, so this holds any message that encoding/json accepts
	fressianRepeatedMax = 64 << 20
)

// cachedObject is an entry of the cache, with the depth and the size that a reference to it adds.
type cachedObject struct {
	value any
	depth int
	size  int64
}

type structType struct {
	tag   string
	parts int64
}

// record is a decoded struct of a type that Maelstrom defines.
type record struct {
	tag   string
	parts []any
}

// encoded is the body of a message, as JSON.
type encoded []byte

// fields is a decoded map, stored as alternating keys and values.
type fields []any

func newFressian(in io.Reader) *fressian { return &fressian{in: bufio.NewReader(in)} }

// read reads the next object. It returns [io.EOF] at the end of the file.
func (f *fressian) read() (object any, err error) {
	switch next, err := f.in.Peek(1); {
	case err != nil:
		return nil, err
	case next[0] == codeFooter:
		return nil, io.EOF
	}

	f.depth = 0
	f.size = 0
	f.repeated = 0
	defer damage.Return(&err)
	return f.object(), nil
}

// reach notes that an object extends to the given depth.
func (f *fressian) reach(depth int) {
	if depth > fressianDepthMax {
		panic(damage.Errorf("values are nested more than %d deep", fressianDepthMax))
	}
	f.deepest = max(f.deepest, depth)
}

// object reads an object, within the limits.
func (f *fressian) object() any {
	f.depth++
	f.size++
	f.reach(f.depth)
	value := f.decode()
	f.depth--
	return value
}

func (f *fressian) decode() any {
	code := f.byte()
	switch {
	case code < codeCached:
		return f.packed(code)
	case code < codeKnownStruct:
		return f.cached(int64(code - codeCached))
	case code < codeKnownStruct+16:
		return f.known(int64(code - codeKnownStruct))
	case code >= codeShortBytes && code < codeBytesChunk:
		return f.bytes(int64(code - codeShortBytes))
	case code >= codeShortString && code <= codeString:
		return f.text(code)
	case isList(code):
		return f.list(f.listLength(code))
	}

	switch code {
	case codeNull:
		return nil
	case codeTrue, codeFalse:
		return code == codeTrue
	case codeMinusOne:
		return int64(-1)
	case codeInt:
		return int64(binary.BigEndian.Uint64(f.bytes(8)))
	case codeDouble0, codeDouble1:
		return float64(code - codeDouble0)
	case codeDouble:
		return math.Float64frombits(binary.BigEndian.Uint64(f.bytes(8)))
	case codeFloat:
		return float64(math.Float32frombits(binary.BigEndian.Uint32(f.bytes(4))))
	case codeBigInt:
		return bigInt(f.object())
	case codeKeyword, codeSymbol: // Both consist of a namespace and a name.
		space := f.object()
		name := f.object()
		if within, ok := space.(string); ok && within != "" {
			return fmt.Sprintf("%s/%v", within, name)
		}
		return name
	case codeMap:
		all, _ := f.object().([]any)
		return fields(all)
	case codeSet:
		return f.object()
	case codeBytes:
		return f.bytes(f.number())
	case codeStruct:
		return f.known(f.number())
	case codeStructType:
		tag, _ := f.object().(string)
		f.structs = append(f.structs, structType{tag, f.number()})
		return f.known(int64(len(f.structs) - 1))
	case codeGetCached:
		return f.cached(f.number())
	case codePutCached:
		return f.remember()
	case codePrecache:
		f.remember()
		return f.object()
	case codeResetCaches:
		f.cache = nil
		f.structs = nil
		return f.object()
	}
	panic(damage.Errorf("unknown code %#x", code))
}

// packedForms has the codes of packed integers. The index is the number of bytes that follow the code.
var packedForms = [...]struct{ end, zero byte }{
	{0x40, 0}, {0x60, 0x50}, {0x70, 0x68}, {0x74, 0x72}, {0x78, 0x76}, {0x7c, 0x7a}, {0x80, 0x7e},
}

// packed reads a packed integer. Its most significant bits are stored in the code, which is less than codeCached.
func (f *fressian) packed(code byte) (n int64) {
	for more, of := range packedForms {
		if code < of.end {
			n = int64(code) - int64(of.zero)
			for range more {
				n = n<<8 | int64(f.byte())
			}
			break
		}
	}
	return n
}

// number reads an object that must be an integer.
func (f *fressian) number() int64 {
	value := f.object()
	n, ok := value.(int64)
	if !ok {
		panic(damage.Errorf("expected an integer, got %v", value))
	}
	return n
}

// remember reads an object and adds it to the cache. The object is assigned its index before any nested objects are.
func (f *fressian) remember() any {
	i := len(f.cache)
	f.cache = append(f.cache, cachedObject{})
	deepest := f.deepest
	size := f.size

	f.deepest = f.depth
	value := f.object()
	if i >= len(f.cache) {
		panic(damage.Errorf("the cache is reset within a cached object"))
	}

	f.cache[i] = cachedObject{value, f.deepest - f.depth, f.size - size}
	f.reach(deepest)
	return value
}

func (f *fressian) cached(i int64) any {
	if i < 0 || i >= int64(len(f.cache)) {
		panic(damage.Errorf("cache index %d out of range", i))
	}

	entry := f.cache[i]
	f.reach(f.depth + entry.depth)
	f.size += entry.size
	f.repeated += entry.size
	if f.repeated > fressianRepeatedMax {
		panic(damage.Errorf("the cached values in one event amount to more than %d MiB", fressianRepeatedMax>>20))
	}
	return entry.value
}

func (f *fressian) known(i int64) any {
	if i < 0 || i >= int64(len(f.structs)) {
		panic(damage.Errorf("unknown struct type %d", i))
	}
	of := f.structs[i]
	f.size += int64(len(of.tag))
	if of.tag != "msg" || of.parts != 4 {
		return record{of.tag, f.list(of.parts)}
	}

	// The last part of a message is its body, which is needed only as JSON.
	parts := append(make([]any, 0, 4), f.object(), f.object(), f.object())
	f.json = f.appendObject(f.json[:0])
	f.size += int64(len(f.json))
	return record{of.tag, append(parts, encoded(bytes.Clone(f.json)))}
}

// appendObject reads an object and appends it as JSON. It allocates nothing for integers, lists and maps, which make up
// most of a journal.
func (f *fressian) appendObject(to []byte) []byte {
	next, _ := f.in.Peek(2) // At the end of the file, object reports the error.
	switch {
	case len(next) < 2:
	case next[0] < codeCached:
		return strconv.AppendInt(to, f.packed(f.byte()), 10)
	case isList(next[0]):
		to = f.appendElements(append(to, '['), false)
		return append(to, ']')
	case next[0] == codeMap && isList(next[1]):
		f.byte()
		to = f.appendElements(append(to, '{'), true)
		return append(to, '}')
	}
	return appendJSON(to, f.object())
}

func isList(code byte) bool { return code >= codeShortList && code <= codeOpenList }

// appendElements reads a list and appends its elements. Those of a map are alternating keys and values.
func (f *fressian) appendElements(to []byte, isMap bool) []byte {
	f.depth++
	f.reach(f.depth)
	for i := range f.listLength(f.byte()) {
		if f.skipEnd() {
			break
		}

		isValue := isMap && i%2 == 1
		if isValue {
			to = append(to, ':')
		} else if i > 0 {
			to = append(to, ',')
		}
		if isMap && !isValue {
			to = appendString(to, f.object())
		} else {
			to = f.appendObject(to)
		}
	}
	f.depth--
	return to
}

// listLength reads the maximum length of the list that begins with code.
func (f *fressian) listLength(code byte) int64 {
	switch {
	case code < codeList:
		return int64(code - codeShortList)
	case code == codeList:
		return f.number()
	}
	return math.MaxInt64
}

// skipEnd reports whether a list ends here, and then reads its end.
func (f *fressian) skipEnd() bool {
	next, _ := f.in.Peek(1)
	if len(next) == 0 || next[0] != codeEnd {
		return false
	}
	f.byte()
	return true
}

// list reads up to n objects, stopping early at codeEnd.
func (f *fressian) list(n int64) []any {
	all := make([]any, 0, max(0, min(n, 4))) // A damaged file may state any length.
	for range n {
		if f.skipEnd() {
			break
		}
		all = append(all, f.object())
	}
	return all
}

func (f *fressian) bytes(n int64) []byte {
	if n < 0 || n > fressianBytesMax {
		panic(damage.Errorf("invalid string length: %d bytes", n))
	}
	f.size += n
	raw := make([]byte, n)
	_, err := io.ReadFull(f.in, raw)
	check(err)
	return raw
}

func (f *fressian) byte() byte {
	b, err := f.in.ReadByte()
	if err != nil {
		check(err)
	}
	return b
}

// check panics if err is not nil. It treats EOF as unexpected, because it is called in the middle of an object.
func check(err error) {
	if errors.Is(err, io.EOF) {
		err = io.ErrUnexpectedEOF
	}
	if err != nil {
		panic(damage.Errorf("%w", err))
	}
}

// text reads a string, which is a sequence of UTF-16 code units, each encoded like a UTF-8 code point. A long
// string is split into several chunks.
func (f *fressian) text(code byte) string {
	var raw []byte
	for more := true; more; {
		n := int64(code) - codeShortString
		more = code == codeStringChunk
		if more || code == codeString {
			n = f.number()
		}
		raw = append(raw, f.bytes(n)...)
		if more {
			code = f.byte()
			if code < codeShortString || code > codeString {
				panic(damage.Errorf("unexpected code %#x within a string", code))
			}
		}
	}
	return decodeUnits(raw)
}

// decodeUnits decodes a sequence of UTF-16 code units, each of which is encoded like a UTF-8 code point.
func decodeUnits(raw []byte) string {
	if !slices.ContainsFunc(raw, func(b byte) bool { return b >= utf8.RuneSelf }) {
		return string(raw)
	}

	var units []uint16
	for len(raw) > 0 {
		unit := uint16(raw[0])
		size := 1
		switch {
		case unit >= 0xe0:
			unit &= 0x0f
			size = min(3, len(raw))
		case unit >= 0x80:
			unit &= 0x1f
			size = min(2, len(raw))
		}

		for _, b := range raw[1:size] {
			unit = unit<<6 | uint16(b)&0x3f
		}
		units = append(units, unit)
		raw = raw[size:]
	}
	return string(utf16.Decode(units))
}

// bigInt decodes a big-endian two's complement integer.
func bigInt(digits any) *big.Int {
	raw, _ := digits.([]byte)
	n := new(big.Int).SetBytes(raw)
	if len(raw) > 0 && raw[0] >= 0x80 {
		n.Sub(n, new(big.Int).Lsh(big.NewInt(1), uint(8*len(raw))))
	}
	return n
}

// appendJSON appends an object as JSON, in the form in which Maelstrom sends it to a node.
func appendJSON(to []byte, value any) []byte {
	switch v := value.(type) {
	case nil:
		return append(to, "null"...)
	case bool:
		return strconv.AppendBool(to, v)
	case int64:
		return strconv.AppendInt(to, v, 10)
	case float64:
		return appendFloat(to, v)
	case *big.Int:
		return v.Append(to, 10)
	case []any:
		return appendList(to, v)
	case fields:
		return appendFields(to, v)
	}
	return appendString(to, value)
}

// appendFloat appends a number with a decimal point or an exponent, which distinguishes it from an integer.
func appendFloat(to []byte, x float64) []byte {
	at := len(to)
	to = strconv.AppendFloat(to, x, 'g', -1, 64)
	if !bytes.ContainsAny(to[at:], ".e") {
		to = append(to, ".0"...)
	}
	return to
}

// appendList appends a list as a JSON array.
func appendList(to []byte, list []any) []byte {
	to = append(to, '[')
	for i, item := range list {
		if i > 0 {
			to = append(to, ',')
		}
		to = appendJSON(to, item)
	}
	return append(to, ']')
}

// appendFields appends a map as a JSON object.
func appendFields(to []byte, all fields) []byte {
	to = append(to, '{')
	for i := 0; i+1 < len(all); i += 2 {
		if i > 0 {
			to = append(to, ',')
		}
		to = appendString(to, all[i])
		to = append(to, ':')
		to = appendJSON(to, all[i+1])
	}
	return append(to, '}')
}

// appendString appends an object as a JSON string.
func appendString(to []byte, value any) []byte {
	text, isString := value.(string)
	if !isString {
		text = fmt.Sprint(value)
	}
	return jsontext.AppendString(to, text)
}
