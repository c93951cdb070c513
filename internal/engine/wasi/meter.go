package wasi

import (
	"math"
	"slices"

	"eddy/internal/base/damage"
)

// fuelExport is the name of the exported global that holds the number of loop iterations left.
const fuelExport = "eddy.fuel"

// prepare rewrites a module for the simulator: it adds the loop counter, shortens jumps, marks Go's garbage collector,
// joins the data segments and removes the custom sections.
func prepare(code []byte) (prepared []byte, err error) {
	defer damage.Return(&err)
	// With debug information, wazero looks up source lines whenever it unwinds a guest. For a Rust program that takes a
	// second.
	m := slices.DeleteFunc(readSections(code), func(s section) bool { return s.id == sectionCustom })
	m.meter()
	if names, found := customSection(code, "name"); found && isGo(code) {
		m.markCollector(names)
	}
	m.joinData()
	return m.bytes(), nil
}

// meter instruments every branch to the head of a loop to decrement a global, and to trap when the global reaches
// zero. This limits a step by the amount of work that the guest does. A real-time limit would make runs depend on
// the machine, and a limit on host calls would miss loops that make none. Metering accounts for a tenth of the time
// taken to handle a message. [BenchmarkMeter] compares it with wazero's own context check, which costs several
// times as much.
func (s *sections) meter() {
	// The global is initialised to the limit, because a start function runs before the first step sets it.
	fuel := s.addGlobal(fuelExport, stepLoopsMax)
	if bodies := s.reader(sectionCode); len(bodies.data) > 1 {
		s.set(sectionCode, meterBodies(bodies, fuel))
	}
}

// meterBodies inserts the fuel check before each branch that may lead to the head of a loop. Checking at the head
// would be simpler, but the Go compiler starts nearly every function with a loop, and a call is not an iteration.
// meterBodies also turns forward jumps into direct branches; see [dispatch].
func meterBodies(r reader, fuel uint64) []byte {
	get := append([]byte{opGlobalGet}, uleb(fuel)...)
	check := join(get, []byte{opI64Eqz, opIf, blockEmpty, opUnreachable, opEnd},
		get, []byte{opI64Const, 1, opI64Sub, opGlobalSet}, uleb(fuel))

	bodies := r.uleb()
	out := append(make([]byte, 0, len(r.data)*5/4), uleb(bodies)...)
	var body []byte
	for range bodies {
		body = meterBody(body[:0], r.bytes(), check)
		out = append(out, uleb(uint64(len(body)))...)
		out = append(out, body...)
	}
	return out
}

// meterBody appends the body of one function to out, with the given check before each backward branch.
func meterBody(out, body, check []byte) []byte {
	r := reader{data: body}
	r.skipLocals()

	copied := 0
	var open []bool // for each open block, whether it is a loop
	loops := 0      // number of open loops
	var jumps dispatch
	for r.at < len(body) {
		begins := r.at
		op := r.byte()
		if label, forward := jumps.direct(r, op, open); forward {
			out = append(out, body[copied:begins]...)
			out = append(out, opBranch)
			out = append(out, uleb(label)...)
			r.immediates(op)
			copied = r.at
			continue
		}

		switch op {
		case opBlock, opIf, opLoop:
			open = append(open, op == opLoop)
			if op == opLoop {
				loops++
			}
		case opEnd:
			if last := len(open) - 1; last >= 0 { // With no open block, this is the end of the function.
				if open[last] {
					loops--
				}
				open = open[:last]
			}
		case opBranch, opBranchIf, opBranchTable:
			if loops > 0 && r.leadsBack(op, open) {
				out = append(out, body[copied:begins]...)
				out = append(out, check...)
				copied = begins
			}
			r.at = begins + 1
		}
		r.immediates(op)
	}
	return append(out, body[copied:]...)
}

// leadsBack reports whether one of a branch's targets is a loop.
func (r *reader) leadsBack(op byte, open []bool) bool {
	targets := uint64(1)
	if op == opBranchTable {
		targets += r.uleb()
	}
	back := false
	for range targets {
		if depth := r.uleb(); depth < uint64(len(open)) && open[uint64(len(open))-1-depth] {
			back = true
		}
	}
	return back
}

// joinData merges the data segments into one. The Go linker emits thousands of segments, and wazero takes as long
// to copy them as it does to perform the rest of the program's start-up. A module is left unchanged if its segments
// are far apart or its instructions refer to segments.
func (s *sections) joinData() {
	r := s.reader(sectionData)
	pieces := r.uleb()
	if pieces == 0 || s.find(sectionCount) != nil {
		return
	}

	first := r
	each := func(do func(at uint64, data []byte)) bool {
		r = first
		for range pieces {
			if r.byte() != 0 || r.byte() != opI32Const { // Expect an active segment of memory 0 at a constant offset.
				return false
			}
			at := uint64(uint32(r.sleb()))
			if r.byte() != opEnd {
				return false
			}
			do(at, r.bytes())
		}
		return true
	}

	low := uint64(math.MaxUint64)
	high := uint64(0)
	joinable := each(func(at uint64, data []byte) {
		low = min(low, at)
		high = max(high, at+uint64(len(data)))
	})
	if !joinable {
		return
	}
	if size := uint64(len(r.data)); high-low > 2*size || high > math.MaxInt32 {
		return
	}

	image := make([]byte, high-low)
	each(func(at uint64, data []byte) { copy(image[at-low:], data) })
	offset := join([]byte{0, opI32Const}, leb(int64(low)), []byte{opEnd})
	s.set(sectionData, join(uleb(1), offset, uleb(uint64(len(image))), image))
}
