//go:build eddywasi

// Package eddypoints implements pause points in a program that runs as WebAssembly. It counts the points that the
// program passes, and asks the simulator whenever a pause may be due; see pauses.go in package wasi.
//
// It is compiled with the language version of the user's module, so it uses no recent features. Unless a goroutine
// pauses, it neither allocates nor draws random numbers.
package eddypoints

import (
	"reflect"
	"runtime"
	"time"
	"unsafe"
)

//line /eddypoints/points.go:17

// Code that runs only once, such as initialisation, has few chances to pause, so its first visits weigh more.
const (
	newVisits = 4
	newWeight = 8
)

var sites [siteCount]struct {
	visits   uint32
	unlisted uint32 // the last visit before the next listed pause; 0 until the simulator has been asked
}

// state is shared with the simulator, which writes all fields but the first.
var state struct {
	passed   int64 // total weight of the points passed so far
	next     int64 // value of passed at which to ask the simulator again
	pause    time.Duration
	unlisted uint32
}

// quiet is set by package hosted while code runs unobserved. The simulator reads it when the program reads the clock.
//
//go:linkname quiet eddypoints.quiet
var quiet bool

//go:wasmimport eddy share_quiet
func shareQuiet(quiet unsafe.Pointer) uint32

func init() { shareQuiet(unsafe.Pointer(&quiet)) }

//go:wasmimport eddy point
func ask(site, visit uint32, state unsafe.Pointer) uint32

//go:linkname point eddypoints.point
func point(site uint32, weight int64) {
	if due(site, weight) {
		time.Sleep(state.pause)
	}
}

// due passes a point, and reports whether the goroutine must pause there.
//
//go:linkname due eddypoints.due
func due(site uint32, weight int64) bool {
	if quiet {
		return false
	}

	p := &sites[site]
	p.visits++
	if p.visits <= newVisits {
		weight *= newWeight
	}

	polls = 0
	state.passed += weight
	if state.passed < state.next && p.visits <= p.unlisted {
		return false
	}

	ask(site, p.visits, unsafe.Pointer(&state))
	p.unlisted = state.unlisted
	return state.pause > 0
}

// hold pauses a goroutine that has just written to a variable. If that is a map, the map stays marked as being
// written, so the runtime detects any other goroutine that uses it meanwhile, as it would on a second core. The
// constant writingOffset is generated; see maplayout.go in package points.
//
//go:linkname hold eddypoints.hold
func hold(written interface{}) {
	if v := reflect.ValueOf(written); writingOffset != 0 && v.Kind() == reflect.Map && !v.IsNil() {
		writing := (*uint8)(unsafe.Pointer(v.Pointer() + writingOffset))
		*writing ^= 1
		defer func() { *writing ^= 1 }()
	}
	time.Sleep(state.pause)
}

// A loop that only polls never blocks, so it sleeps after pollsMax iterations in a row to let virtual time pass.
const (
	pollsMax = 256
	pollTime = time.Millisecond
)

var polls int

//go:linkname poll eddypoints.poll
func poll() {
	polls++
	if polls > pollsMax {
		polls = 0
		time.Sleep(pollTime)
	}
}

//go:linkname yield eddypoints.yield
func yield() { runtime.Gosched() }
