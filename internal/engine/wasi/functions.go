package wasi

import (
	"context"
	"encoding/binary"
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/api"
	"github.com/tetratelabs/wazero/sys"

	"eddy/internal/engine/guest"
)

// moduleName is the name under which programs import WASI's functions.
const moduleName = "wasi_snapshot_preview1"

// guestKey is the context key for the calling guest.
type guestKey struct{}

// call is a call from a guest to a host function.
type call struct {
	instance *instance
	files    *fileTable
	memory   api.Memory
	args     []uint64
}

// function describes a WASI function. params has one letter for each parameter: i for 32 bits and I for 64 bits. If
// do is nil, the function returns ENOSYS and the report warns that it was called.
type function struct {
	name   string
	params string
	do     func(c call)
}

// functions lists all WASI preview 1 functions except proc_exit, which has no result.
var functions = []function{
	{"args_get", "ii", call.argsGet},
	{"args_sizes_get", "ii", call.argsSizesGet},
	{"environ_get", "ii", call.environGet},
	{"environ_sizes_get", "ii", call.environSizesGet},
	{"clock_res_get", "ii", call.clockResolution},
	{"clock_time_get", "iIi", call.clockTime},
	{"fd_advise", "iIIi", func(call) {}},
	{"fd_allocate", "iII", nil},
	{"fd_close", "i", call.fdClose},
	{"fd_datasync", "i", call.fdSync},
	{"fd_fdstat_get", "ii", call.fdStat},
	{"fd_fdstat_set_flags", "ii", call.fdSetFlags},
	{"fd_fdstat_set_rights", "iII", nil},
	{"fd_filestat_get", "ii", call.fdFileStat},
	{"fd_filestat_set_size", "iI", call.fdSetSize},
	{"fd_filestat_set_times", "iIIi", nil},
	{"fd_pread", "iiiIi", call.fdPread},
	{"fd_prestat_get", "ii", call.prestat},
	{"fd_prestat_dir_name", "iii", call.prestatName},
	{"fd_pwrite", "iiiIi", call.fdPwrite},
	{"fd_read", "iiii", call.fdRead},
	{"fd_readdir", "iiiIi", call.fdReadDir},
	{"fd_renumber", "ii", nil},
	{"fd_seek", "iIii", call.fdSeek},
	{"fd_sync", "i", call.fdSync},
	{"fd_tell", "ii", call.fdTell},
	{"fd_write", "iiii", call.fdWrite},
	{"path_create_directory", "iii", call.pathCreateDirectory},
	{"path_filestat_get", "iiiii", call.pathFileStat},
	{"path_filestat_set_times", "iiiiIIi", nil},
	{"path_link", "iiiiiii", nil},
	{"path_open", "iiiiiIIii", call.pathOpen},
	{"path_readlink", "iiiiii", nil},
	{"path_remove_directory", "iii", call.pathRemoveDirectory},
	{"path_rename", "iiiiii", call.pathRename},
	{"path_symlink", "iiiii", nil},
	{"path_unlink_file", "iii", call.pathUnlink},
	{"poll_oneoff", "iiii", call.poll},
	{"proc_raise", "i", nil},
	{"random_get", "ii", call.randomGet},
	{"sched_yield", "", call.yield},
	{"sock_accept", "iii", nil},
	{"sock_recv", "iiiiii", nil},
	{"sock_send", "iiiii", nil},
	{"sock_shutdown", "ii", nil},
}

// ownModuleName is the name under which a Go program that the simulator has built imports ownFunctions. Their callers
// are the packages eddypoints and hosted. The latter may come from another release, so signatures must not change.
const ownModuleName = "eddy"

var ownFunctions = []function{
	{"point", "iii", call.point},
	{"share_quiet", "i", call.shareQuiet},
	{"paused_before", "Ii", call.pausedBefore},
	{"report", "ii", call.report},
	{"query", "ii", call.query},
	{"open_inspector", "i", call.openInspector},
}

// instantiate creates the host modules that programs import. All guests share them; a call's context identifies the
// guest.
func instantiate(ctx context.Context, r wazero.Runtime) error {
	exit := api.GoModuleFunc(func(_ context.Context, _ api.Module, stack []uint64) {
		panic(sys.NewExitError(uint32(stack[0])))
	})
	standard := hostModule(r, moduleName, functions)
	standard.NewFunctionBuilder().WithGoModuleFunction(exit, []api.ValueType{api.ValueTypeI32}, nil).Export("proc_exit")

	_, err := standard.Instantiate(ctx)
	if err == nil {
		_, err = hostModule(r, ownModuleName, ownFunctions).Instantiate(ctx)
	}
	return err
}

func hostModule(r wazero.Runtime, name string, functions []function) wazero.HostModuleBuilder {
	module := r.NewHostModuleBuilder(name)
	for _, f := range functions {
		var params []api.ValueType
		for _, p := range f.params {
			if p == 'I' {
				params = append(params, api.ValueTypeI64)
			} else {
				params = append(params, api.ValueTypeI32)
			}
		}

		handle := api.GoModuleFunc(func(ctx context.Context, m api.Module, stack []uint64) {
			g := ctx.Value(guestKey{}).(*instance)
			g.spend()
			if f.name != "sched_yield" && f.name != "clock_time_get" { // A scheduler with timers also reads the clock.
				g.yields = 0
			}

			if f.do == nil {
				g.node.WarnOnce("wasi", f.name, fmt.Sprintf("called WASI's %s, which the simulator does not "+
					"implement; every such call failed with ENOSYS", f.name))
				stack[0] = uint64(errNoSystem)
				return
			}
			stack[0] = uint64(call{g, g.files, m.Memory(), stack}.result(f.do))
		})

		results := []api.ValueType{api.ValueTypeI32}
		module.NewFunctionBuilder().WithGoModuleFunction(handle, params, results).Export(f.name)
	}
	return module
}

func (c call) arg(i int) uint32 { return uint32(c.args[i]) }

// now returns the current virtual time.
func (c call) now() time.Duration { return c.instance.node.Simulator.Elapsed() }

// result calls do and returns the error code that it panics with, or 0 if it returns normally.
func (c call) result(do func(c call)) (e errno) {
	defer func() {
		switch value := recover().(type) {
		case nil:
		case errno:
			e = value
		default:
			panic(value) // Any other panic terminates the guest.
		}
	}()
	do(c)
	return 0
}

func (c call) put32(at, value uint32)        { inMemory(c.memory.WriteUint32Le(at, value)) }
func (c call) put64(at uint32, value uint64) { inMemory(c.memory.WriteUint64Le(at, value)) }
func (c call) put(at uint32, data []byte)    { inMemory(c.memory.Write(at, data)) }

// read returns a slice that aliases the guest's memory. It must not outlive the call: the memory is unmapped when the
// guest exits.
func (c call) read(at, size uint32) []byte {
	b, there := c.memory.Read(at, size)
	inMemory(there)
	return b
}

func inMemory(there bool) {
	if !there {
		panic(errFault)
	}
}

// buffers returns the buffers to read into or write from. The call's second argument is the address of an iovec
// array, and its third argument is the array's length.
func (c call) buffers() [][]byte {
	count := c.arg(2)
	if count > math.MaxUint16 {
		panic(errInvalid)
	}

	var all [][]byte
	for vector := c.read(c.arg(1), count*8); len(vector) > 0; vector = vector[8:] {
		all = append(all, c.read(binary.LittleEndian.Uint32(vector), binary.LittleEndian.Uint32(vector[4:])))
	}
	return all
}

// yieldsMax is the number of times that a program may yield without calling any other function. The Go runtime
// waits for signals in such a loop, which prevents it from ever blocking on input.
const yieldsMax = 100_000

// errSignals is the error with which a program is terminated if it waits for signals.
var errSignals = &guest.LimitError{
	Limit: fmt.Sprintf("%d yields in a row", yieldsMax),
	Advice: "A wait for signals (os/signal) in a dependency or a prebuilt module keeps WebAssembly from reading " +
		"its input: keep signal.Notify in a file that is not built for wasip1 (//go:build !wasip1), or use eddy test.",
}

func (c call) yield() {
	c.instance.yields++
	if c.instance.yields > yieldsMax {
		panic(errSignals)
	}
}

func (c call) argsSizesGet()    { c.putSizes(c.instance.args) }
func (c call) argsGet()         { c.putStrings(c.instance.args) }
func (c call) environSizesGet() { c.putSizes(c.instance.env) }
func (c call) environGet()      { c.putStrings(c.instance.env) }

// putSizes stores the number of strings in a list, and their total size as NUL-terminated strings.
func (c call) putSizes(all []string) {
	c.put32(c.arg(0), uint32(len(all)))
	c.put32(c.arg(1), uint32(len(strings.Join(all, ""))+len(all)))
}

// putStrings stores a list of pointers, and the NUL-terminated strings that they point to.
func (c call) putStrings(all []string) {
	list := c.arg(0)
	text := c.arg(1)
	for i, each := range all {
		c.put32(list+4*uint32(i), text)
		c.put(text, []byte(each+"\x00"))
		text += uint32(len(each) + 1)
	}
}

func (c call) randomGet() {
	_, _ = c.instance.random.Read(c.read(c.arg(0), c.arg(1))) // Read never fails.
}
