package wasi

// This file lets the host recognise the garbage collector's reading of the wall clock. Go's runtime takes one at the
// end of each collection, on whichever goroutine finishes it, and with the same call as time.Now. A traced program
// collects more often, so that reading must not count; see clock.go.

// collectorExport is the name of an exported global. The guest sets it when its next reading of the wall clock is the
// collector's, and the host clears it at that reading.
const collectorExport = "eddy.collector"

// collectorFunction is the function of Go's runtime that finishes a collection. It reads the wall clock once, and no
// other goroutine runs between its start and that reading.
const collectorFunction = "runtime.gcMarkTermination"

// markCollector makes collectorFunction set the global collectorExport when it starts. The argument is the content of
// the module's name section. A module that does not name that function stays unchanged. Go's linker omits the names
// only if it gets the flag -s.
func (s *sections) markCollector(names []byte) {
	function, found := functionNamed(names, collectorFunction)
	if !found {
		return
	}

	// Go also calls a function to resume it after a switch of stacks. The only parameter is 0 unless it does so.
	global := s.addGlobal(collectorExport, 0)
	isStart := []byte{opLocalGet, 0, opI32Eqz}
	set := join([]byte{opI64Const, 1, opGlobalSet}, uleb(global))
	s.prepend(function, join(isStart, []byte{opIf, blockEmpty}, set, []byte{opEnd}))
}

// functionNamed looks up the index of a function in the content of a name section.
func functionNamed(names []byte, name string) (function uint64, found bool) {
	const functionNames = 1 // the ID of the subsection

	for all := (reader{data: names}); all.at < len(names); {
		id := all.byte()
		r := reader{data: all.bytes()}
		if id != functionNames {
			continue
		}

		for range r.uleb() {
			function = r.uleb()
			if string(r.bytes()) == name {
				return function, true
			}
		}
	}
	return 0, false
}

// prepend inserts instructions at the start of the function with the given index.
func (s *sections) prepend(function uint64, instructions []byte) {
	r := s.reader(sectionCode)
	r.uleb() // number of bodies
	for range function - s.imported(kindFunction) {
		r.bytes()
	}

	before := r.data[:r.at]
	body := reader{data: r.bytes()}
	body.skipLocals()
	changed := join(body.data[:body.at], instructions, body.rest())
	s.set(sectionCode, join(before, uleb(uint64(len(changed))), changed, r.rest()))
}
