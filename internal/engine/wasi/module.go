package wasi

import (
	"encoding/binary"
	"slices"

	"eddy/internal/base/damage"
)

// These constants come from the binary format specification at https://webassembly.github.io/spec/core/binary/.
const (
	sectionCustom = 0
	sectionImport = 2
	sectionGlobal = 6
	sectionExport = 7
	sectionCode   = 10
	sectionData   = 11
	sectionCount  = 12 // holds the number of data segments; precedes the code section

	valueI64 = 0x7e

	// These are the kinds of imports and exports.
	kindFunction = 0
	kindTable    = 1
	kindMemory   = 2
	kindGlobal   = 3

	opUnreachable = 0x00
	opBlock       = 0x02
	opLoop        = 0x03
	opIf          = 0x04
	opEnd         = 0x0b
	opBranch      = 0x0c
	opBranchIf    = 0x0d
	opBranchTable = 0x0e
	opLocalGet    = 0x20
	opLocalSet    = 0x21
	opGlobalGet   = 0x23
	opGlobalSet   = 0x24
	opI32Const    = 0x41
	opI64Const    = 0x42
	opI32Eqz      = 0x45
	opI64Eqz      = 0x50
	opI64Sub      = 0x7d
	blockEmpty    = 0x40
)

// reader decodes part of a module. On malformed input, its methods panic with an error from [damage.Errorf].
type reader struct {
	data []byte
	at   int
}

func (r *reader) skip(n uint64) {
	if n > uint64(len(r.data)-r.at) {
		panic(damage.Errorf("the module is truncated"))
	}
	r.at += int(n)
}

func (r *reader) byte() byte {
	r.skip(1)
	return r.data[r.at-1]
}

// bytes reads a length-prefixed byte string.
func (r *reader) bytes() []byte {
	n := r.uleb()
	from := r.at
	r.skip(n)
	return r.data[from:r.at]
}

func (r *reader) rest() []byte { return r.data[r.at:] }

// leb skips a signed or unsigned LEB128 integer.
func (r *reader) leb() {
	for r.byte() >= 0x80 {
	}
}

// sleb reads a signed 32-bit LEB128 integer.
func (r *reader) sleb() int32 {
	value := uint64(0)
	shift := 0
	for {
		b := r.byte()
		value |= uint64(b&0x7f) << shift
		shift += 7
		if b < 0x80 || shift > 35 {
			if b&0x40 != 0 {
				value |= ^uint64(0) << shift
			}
			return int32(value)
		}
	}
}

// uleb reads an unsigned LEB128 integer.
func (r *reader) uleb() uint64 {
	value, n := binary.Uvarint(r.data[r.at:])
	if n <= 0 {
		n = len(r.data) + 1
	}
	r.skip(uint64(n))
	return value
}

func (r *reader) ulebs(n uint64) {
	for range n {
		r.uleb()
	}
}

// skipLocals skips the declarations of locals at the start of a function's body.
func (r *reader) skipLocals() {
	for range r.uleb() {
		r.uleb() // count
		r.uleb() // type
	}
}

// immediates skips the immediate operands of an instruction.
func (r *reader) immediates(op byte) {
	switch {
	case op == opBranchTable:
		r.ulebs(r.uleb() + 1)
	case op == 0x1c: // select with types
		r.ulebs(r.uleb())
	case op >= 0x02 && op <= 0x04, // block, loop, if
		op == 0x0c, op == 0x0d, op == 0x10, op == 0x12, // br, br_if, call, return_call
		op >= 0x20 && op <= 0x26, op == 0x3f, op == 0x40, op == 0x41, op == 0x42, // variables, memory, constants
		op == 0xd0, op == 0xd2: // references
		r.leb()
	case op == 0x11, op == 0x13, op >= 0x28 && op <= 0x3e: // indirect calls, loads and stores
		r.ulebs(2)
	case op == 0x43:
		r.skip(4)
	case op == 0x44:
		r.skip(8)
	case op == 0xfc:
		r.miscellaneous(r.uleb())
	case op == 0xfd:
		r.vector(r.uleb())
	case op <= 0x01, op == 0x05, op == opEnd, op == 0x0f, op == 0x1a, op == 0x1b, op >= 0x45 && op <= 0xc4, op == 0xd1:
	default:
		panic(damage.Errorf("instruction 0x%02x is not part of WebAssembly 2.0", op))
	}
}

func (r *reader) miscellaneous(op uint64) {
	switch {
	case op <= 7:
	case op == 8, op == 10, op == 12, op == 14:
		r.ulebs(2)
	case op <= 17:
		r.uleb()
	default:
		panic(damage.Errorf("instruction 0xfc %d is not part of WebAssembly 2.0", op))
	}
}

func (r *reader) vector(op uint64) {
	switch {
	case op <= 11, op == 92, op == 93:
		r.ulebs(2)
	case op == 12, op == 13:
		r.skip(16)
	case op >= 21 && op <= 34:
		r.skip(1)
	case op >= 84 && op <= 91:
		r.ulebs(2)
		r.skip(1)
	}
}

// sections lists the sections of a module in order.
type sections []section

type section struct {
	id   byte
	data []byte
}

func readSections(code []byte) (all sections) {
	for r := (reader{data: code, at: len(wasmMagic) + len(moduleVersion)}); r.at < len(code); {
		all = append(all, section{r.byte(), r.bytes()})
	}
	return all
}

// checkSections returns an error if the module cannot be divided into sections.
func checkSections(code []byte) (err error) {
	defer damage.Return(&err)
	readSections(code)
	return nil
}

func (s sections) find(id byte) []byte {
	if i := slices.IndexFunc(s, func(s section) bool { return s.id == id }); i >= 0 {
		return s[i].data
	}
	return nil
}

// reader returns a reader for a section that begins with the length of a vector. A missing section is treated as an
// empty vector.
func (s sections) reader(id byte) reader {
	if data := s.find(id); data != nil {
		return reader{data: data}
	}
	return reader{data: []byte{0}}
}

// set replaces a section, or inserts it at the position that the format requires.
func (s *sections) set(id byte, data []byte) {
	at := len(*s)
	for i, section := range *s {
		if section.id == id {
			(*s)[i].data = data
			return
		}
		if at == len(*s) && section.id > id && section.id <= sectionCount {
			at = i
		}
	}
	*s = append((*s)[:at:at], append(sections{{id, data}}, (*s)[at:]...)...)
}

func (s sections) bytes() []byte {
	out := join(wasmMagic, moduleVersion)
	for _, section := range s {
		out = append(out, section.id)
		out = append(out, uleb(uint64(len(section.data)))...)
		out = append(out, section.data...)
	}
	return out
}

// addGlobal adds a mutable global of type i64, exports it under a name, and returns its index.
func (s *sections) addGlobal(name string, initial int64) (index uint64) {
	globals := s.reader(sectionGlobal)
	defined := globals.uleb()
	index = s.imported(kindGlobal) + defined
	global := join([]byte{valueI64, 1, opI64Const}, leb(initial), []byte{opEnd})
	s.set(sectionGlobal, join(uleb(defined+1), globals.rest(), global))

	exports := s.reader(sectionExport)
	exported := exports.uleb()
	export := join(uleb(uint64(len(name))), []byte(name), []byte{kindGlobal}, uleb(index))
	s.set(sectionExport, join(uleb(exported+1), exports.rest(), export))
	return index
}

// imported returns the number of imports of one kind. They precede the module's own definitions in the index space.
func (s sections) imported(wanted byte) (count uint64) {
	r := s.reader(sectionImport)
	for range r.uleb() {
		r.bytes() // module name
		r.bytes() // import name
		kind := r.byte()
		if kind == wanted {
			count++
		}

		switch kind {
		case kindFunction:
			r.uleb()
		case kindTable:
			r.byte()
			r.limits()
		case kindMemory:
			r.limits()
		case kindGlobal:
			r.skip(2)
		default:
			panic(damage.Errorf("import of kind %d is not part of WebAssembly 2.0", kind))
		}
	}
	return count
}

func (r *reader) limits() {
	if r.byte()&1 != 0 {
		r.uleb()
	}
	r.uleb()
}

func uleb(n uint64) []byte { return binary.AppendUvarint(nil, n) }

// leb encodes a non-negative number as a signed LEB128 integer.
func leb(n int64) []byte {
	var out []byte
	for n >= 0x40 {
		out = append(out, byte(n&0x7f)|0x80)
		n >>= 7
	}
	return append(out, byte(n))
}

func join(parts ...[]byte) []byte {
	var out []byte
	for _, part := range parts {
		out = append(out, part...)
	}
	return out
}
