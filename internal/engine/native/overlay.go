package native

import (
	"crypto/sha256"
	"embed"
	"encoding/hex"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"eddy/internal/base/gobuild"
)

// edit is a text replacement in a file of the Go standard library. The old text must occur exactly once, unless it
// ends with [everywhere], in which case every occurrence is replaced.
type edit struct{ file, old, new string }

const everywhere = "\x00"

// edits gives the simulator control of a program's clock, random numbers and standard streams. The functions that
// the edits call are in host.go in each overlay package.
var edits = []edit{
	// When no goroutine can run, the scheduler waits for the simulator.
	{"runtime/lock_futex.go", "func beforeIdle(int64, int64) (*g, bool) {\n\treturn nil, false",
		"func beforeIdle(_, next int64) (*g, bool) {\n\treturn hostIdle(next)"},

	// No thread is driven by real time, and goroutines never run in parallel.
	{"runtime/proc.go", `const haveSysmon = GOARCH != "wasm"`, "const haveSysmon = false"},
	{"runtime/debug.go", `if GOARCH == "wasm" && n > 1 {`, "if n > 1 {"},

	// All goroutines run on the first thread, so locking a goroutine to its thread has no effect, as in WebAssembly.
	// Threads would race with each other whenever one passed the P to another.
	prefix("runtime/proc.go", "func LockOSThread() {\n", "return"),
	{"runtime/proc.go", "\tlockOSThread()\n", "\n"},
	{"runtime/proc.go", "\tunlockOSThread()\n" + everywhere, "\n"},
	{"runtime/signal_unix.go", "sigprocmask(_SIG_SETMASK, &sigBlocked, nil)" + everywhere, ""},
	{"runtime/proc.go", "\t\tnewm(fn, pp, id)\n", "\t\thostWarn(\"thread\")\n\t\tnewm(fn, pp, id)\n"},

	// Only the simulator's signals cause preemption, and only of a goroutine that keeps a step from finishing.
	{"runtime/signal_unix.go", "if sig == sigPreempt && debug.asyncpreemptoff == 0 && !delayedSignal {",
		"if sig == sigPreempt && hostPreempts(gp) && !delayedSignal {"},
	{"runtime/proc.go", "\tif mainStarted {\n\t\twakep()\n\t}\n\n\tschedule()\n", "\thostSpun()\n\tschedule()\n"},
	{"runtime/rand.go", "\tglobalRand.state.Init(*seed)", "\thostSeed(seed)\n\tglobalRand.state.Init(*seed)"},

	// How often the runtime misses its cache of frame sizes depends on the binary's layout and on the growth of stacks.
	{"runtime/symtab.go", "ci := cheaprandn(", "ci := hostUnseededDraw("},
	{"runtime/proc.go", "\texithook.Run(code)\n", "\texithook.Run(code)\n\thostFlush()\n"},
	{"runtime/runtime.go", "func syscall_Exit(code int) {\n", "func syscall_Exit(code int) {\n\thostFlush()\n"},
	prefix("syscall/syscall_unix.go", "func Read(fd int, p []byte) (n int, err error) {\n",
		"if fd == 0 {\n\t\treturn hostRead(p), nil\n\t}"),
	{"syscall/syscall_linux.go", "\treturn openat(_AT_FDCWD, path, mode|O_LARGEFILE, perm)\n",
		"\treturn hostOpen(path, mode, " +
			"func(mode int) (int, error) { return openat(_AT_FDCWD, path, mode|O_LARGEFILE, perm) })\n"},
	prefix("syscall/exec_unix.go",
		"func forkExec(argv0 string, argv []string, attr *ProcAttr) (pid int, err error) {\n",
		"if hostReports(\"exec\", argv0) {\n\t\treturn 0, EACCES\n\t}"),
	{"syscall/zsyscall_linux_GOARCH.go", "func write(fd int, p []byte) (n int, err error) {",
		"func write(fd int, p []byte) (int, error) {\n" +
			"\treturn hostWrite(fd, p, func() (int, error) { return writeNow(fd, p) })\n}\n\n" +
			"func writeNow(fd int, p []byte) (n int, err error) {"},
	{"syscall/zsyscall_linux_GOARCH.go", "func pwrite(fd int, p []byte, offset int64) (n int, err error) {",
		"func pwrite(fd int, p []byte, offset int64) (int, error) {\n" +
			"\treturn hostWrite(fd, p, func() (int, error) { return pwriteNow(fd, p, offset) })\n}\n\n" +
			"func pwriteNow(fd int, p []byte, offset int64) (n int, err error) {"},
	prefix("syscall/zsyscall_linux_GOARCH.go", "func read(fd int, p []byte) (n int, err error) {\n",
		"hostAwait(fd, pollIn)"),
	prefix("syscall/syscall_linux.go", "func Syscall(trap, a1, a2, a3 uintptr) (r1, r2 uintptr, err Errno) {\n",
		"if done, r, err := hostFileCall(trap, a1, a2, a3, 0, 0, 0); done {\n\t\treturn r, 0, err\n\t}"),
	prefix("syscall/syscall_linux.go",
		"func Syscall6(trap, a1, a2, a3, a4, a5, a6 uintptr) (r1, r2 uintptr, err Errno) {\n",
		"if done, r, err := hostFileCall(trap, a1, a2, a3, a4, a5, a6); done {\n\t\treturn r, 0, err\n\t}"),

	// The program reports each read of a missing environment variable. The simulator warns if the user has set it.
	{"syscall/env_unix.go", "\tif !ok {\n\t\treturn \"\", false\n",
		"\tif !ok {\n\t\thostReports(\"variable\", key)\n\t\treturn \"\", false\n"},

	// A process has the same ID in every run.
	{"syscall/zsyscall_linux_GOARCH.go", "func Getpid() (pid int) {\n",
		"func Getpid() (pid int) {\n\treturn hostPid()\n}\n\nfunc kernelPid() (pid int) {\n"},
	prefix("syscall/zsyscall_linux_GOARCH.go", "func Gettid() (tid int) {\n", "return hostPid()"),
	{"syscall/zsyscall_linux_GOARCH.go", "func Getppid() (ppid int) {\n",
		"func Getppid() (ppid int) {\n\treturn hostParent\n}\n\nfunc kernelParent() (ppid int) {\n"},
	prefix("syscall/syscall_linux.go",
		"func RawSyscall6(trap, a1, a2, a3, a4, a5, a6 uintptr) (r1, r2 uintptr, err Errno) {\n",
		"a1 = hostKnown(trap, a1)"),

	// Reading the clock advances time, and the number of CPUs is the same on every machine.
	{"runtime/time.go", "func time_runtimeNano() int64 {\n", "func time_runtimeNano() int64 {\n\thostLook()\n"},
	{"runtime/debug.go", "func NumCPU() int {\n",
		"func NumCPU() int {\n\treturn hostProcessors\n}\n\nfunc machineCPU() int {\n"},

	// Readings of the clock increase strictly; see overlay/runtime/clock.go.
	{"runtime/mgc.go", "sec, nsec, _ := time_now()", "sec, nsec, _ := hostPeekTime()"},
	{"time/time.go", "subMono(runtimeNano()-startNano, t.ext)", "subMono(hostReadMonotonic()-startNano, t.ext)"},
	{"time/time.go", "subMono(t.ext, runtimeNano()-startNano)",
		"subMono(t.ext, runtimeNano()+hostMonotonicLead()-startNano)"},
	{"time/time.go", "func runtimeNano() int64\n",
		"func runtimeNano() int64\n\n" +
			"//go:linkname hostReadMonotonic\nfunc hostReadMonotonic() int64\n\n" +
			"//go:linkname hostMonotonicLead\nfunc hostMonotonicLead() int64\n"},

	// The virtual clock starts in the past. Accept certificates that are dated days later, which were shipped with
	// the program, but not those that the program itself issues for a time in the near future.
	{"crypto/x509/verify.go", "if now.Before(c.NotBefore) {",
		"if now.Before(c.NotBefore) && c.NotBefore.Sub(now) < 24*time.Hour {"},

	// Goroutines may pause at points where they can interact with other goroutines; see overlay/runtime/pauses.go.
	{"runtime/runtime2.go", "\tparentGoid ",
		"\thostSite   uint32\n\thostBusy   uint32\n\thostLow    bool\n\thostQuiet  bool\n" +
			"\thostSlept  int64\n\thostMutex  uintptr\n\tparentGoid "},
	{"runtime/proc.go", "\tnewg.goid = pp.goidcache\n", "\tnewg.goid = pp.goidcache\n\thostBorn(callergp, newg)\n"},
	prefix("runtime/chan.go", "func chansend(c *hchan, ep unsafe.Pointer, block bool, callerpc uintptr) bool {\n",
		"if block {\n\t\thostMeets(hostLockWeight)\n\t}"),
	prefix("runtime/chan.go", "func chanrecv(c *hchan, ep unsafe.Pointer, block bool) (selected, received bool) {\n",
		"if block {\n\t\thostMeets(hostLockWeight)\n\t}"),
	prefix("runtime/select.go", "nsends, nrecvs int, block bool) (int, bool) {\n", "hostMeets(hostLockWeight)"),
	{"internal/sync/runtime.go", "func throw(string)\n",
		"func throw(string)\n\n//go:linkname hostMeets\nfunc hostMeets()\n"},
	{"internal/runtime/maps/runtime.go", "func fatal(s string)\n",
		"func fatal(s string)\n\n//go:linkname hostMeets\nfunc hostMeets()\n"},
	{"internal/runtime/maps/map.go", mapIsWritten + everywhere, mapIsWritten + "\thostMeets()\n"},
	{"internal/runtime/maps/runtime.go", mapIsWritten + everywhere, mapIsWritten + "\thostMeets()\n"},
	{"internal/runtime/maps/runtime_fast32.go", mapIsWritten + everywhere, mapIsWritten + "\thostMeets()\n"},
	{"internal/runtime/maps/runtime_fast64.go", mapIsWritten + everywhere, mapIsWritten + "\thostMeets()\n"},
	{"internal/runtime/maps/runtime_faststr.go", mapIsWritten + everywhere, mapIsWritten + "\thostMeets()\n"},

	// A mutex has pause points too, and its holder is recorded; see overlay/runtime/locks.go.
	{"internal/sync/runtime.go", "func fatal(string)\n",
		"func fatal(string)\n\n" +
			"//go:linkname hostLocking\nfunc hostLocking(uintptr)\n\n" +
			"//go:linkname hostLocked\nfunc hostLocked(uintptr)\n\n" +
			"//go:linkname hostUnlocking\nfunc hostUnlocking(uintptr)\n"},
	{"internal/sync/mutex.go", "func (m *Mutex) Lock() {\n",
		"func (m *Mutex) Lock() {\n\thostMeets()\n\thostLocking(uintptr(unsafe.Pointer(m)))\n" +
			"\tm.lock()\n\thostLocked(uintptr(unsafe.Pointer(m)))\n}\n\n" +
			"func (m *Mutex) lock() {\n"},
	prefix("internal/sync/mutex.go", "func (m *Mutex) Unlock() {\n",
		"hostMeets()\n\thostUnlocking(uintptr(unsafe.Pointer(m)))"),
	{"sync/runtime.go", "func fatal(string)\n",
		"func fatal(string)\n\n" +
			"//go:linkname hostAwaiting\nfunc hostAwaiting(uintptr)\n\n" +
			"//go:linkname hostAwaited\nfunc hostAwaited(uintptr)\n\n" +
			"//go:linkname hostReadLocked\nfunc hostReadLocked(uintptr)\n\n" +
			"//go:linkname hostReadUnlocking\nfunc hostReadUnlocking(uintptr)\n"},
	{"sync/rwmutex.go", "func (rw *RWMutex) RLock() {\n",
		"func (rw *RWMutex) RLock() {\n\trw.readLock()\n\thostReadLocked(uintptr(unsafe.Pointer(rw)))\n}\n\n" +
			"func (rw *RWMutex) readLock() {\n"},
	prefix("sync/rwmutex.go", "func (rw *RWMutex) RUnlock() {\n", "hostReadUnlocking(uintptr(unsafe.Pointer(rw)))"),
	{"sync/rwmutex.go", "\t\truntime_SemacquireRWMutex(&rw.writerSem, false, 0)\n",
		"\t\thostAwaiting(uintptr(unsafe.Pointer(rw)))\n" +
			"\t\truntime_SemacquireRWMutex(&rw.writerSem, false, 0)\n" +
			"\t\thostAwaited(uintptr(unsafe.Pointer(rw)))\n"},

	// Searching and sorting a slice count towards the bound on statements, like the loops that they replace. They are
	// weighted by their cost: about eight comparisons take as long as a statement with its pause point.
	{"slices/slices.go", "\t\tif v == s[i] {\n\t\t\treturn i\n\t\t}\n\t}\n\treturn -1\n}\n",
		"\t\tif v == s[i] {\n\t\t\thostComputes(i / 8)\n\t\t\treturn i\n\t\t}\n\t}\n" +
			"\thostComputes(len(s) / 8)\n\treturn -1\n}\n\n" +
			"//go:linkname hostComputes\nfunc hostComputes(statements int)\n"},
	{"slices/sort.go", "\tpdqsortOrdered(x, 0, n, ", "\thostComputes(n / 2)\n\tpdqsortOrdered(x, 0, n, "},

	// A goroutine that polls with Gosched lets time advance; see overlay/runtime/yields.go.
	prefix("runtime/proc.go", "func Gosched() {\n", "if hostYielding(sys.GetCallerPC()) {\n\t\treturn\n\t}"),
	prefix("runtime/proc.go",
		"lock unsafe.Pointer, reason waitReason, traceReason traceBlockReason, traceskip int) {\n",
		"hostParks(reason)"),

	// A handler's goroutine starts with enough stack to decode and encode JSON. Growing each stack in steps would take
	// about a sixth of a typical node's time. The GODEBUG settings in [environment] keep this size fixed.
	{"runtime/stack.go", "var startingStackSize uint32 = fixedStack",
		"var startingStackSize uint32 = max(fixedStack, 8<<10)"},

	// A program that is built on Eddy reports on its actors; see overlay/runtime/observe.go.
	prefix("runtime/time.go", "func timeSleep(ns int64) {\n", "getg().hostSlept += max(ns, 0)"),
	{"runtime/mgc.go", "return gcController.heapLive.Load() >= trigger", "return hostMustCollect(trigger)"},
	// The scavenger's timer would reorder other timers that are due at the same time.
	prefix("runtime/mgcscavenge.go", "func (s *scavengerState) wake() {\n", "if hostObserved { return }"),

	// The race detector does not change the order of goroutines.
	{"runtime/proc.go", "const randomizeScheduler = raceenabled", "const randomizeScheduler = false"},
	{"sync/pool.go", "if runtime_randn(4) == 0 {", "if false && runtime_randn(4) == 0 {"},

	// The race detector fixes the heap's base address. Drawing one anyway keeps all later random numbers the same.
	{"runtime/malloc.go", "\t\tif randomizeHeapBase {\n",
		"\t\tif raceenabled && goexperiment.RandomizedHeapBase64 {\n\t\t\tbootstrapRand()\n\t\t}\n" +
			"\t\tif randomizeHeapBase {\n"},

	// The race detector needs cgo, which prepares spare threads. They must not take numbers from the first thread.
	{"runtime/rand.go", "\tmp.chacha8.Init64(seed)\n",
		"\tmp.chacha8.Init64(seed)\n\tif raceenabled && mp != getg().m {\n" +
			"\t\tmp.cheaprand = uint32(seed[0])\n\t\tmp.cheaprand64 = seed[1]\n\t\treturn\n\t}\n"},

	// With the race detector, abi.TypeFor[T] is not inlined, so the linker would keep the type *T. In a plain build,
	// reflect creates that type when encoding/json asks for it, and draws numbers for the maps that hold it.
	{"reflect/type.go", "\t\"internal/abi\"\n", "\t\"internal/abi\"\n\t\"internal/race\"\n"},
	{"reflect/type.go", "\treturn toRType(abi.TypeFor[T]())\n",
		"\tif race.Enabled {\n\t\treturn TypeOf((func(T))(nil)).In(0)\n" +
			"\t} else {\n\t\treturn toRType(abi.TypeFor[T]())\n\t}\n"},
}

// mapIsWritten is the line that marks a map as being written. After it, a write by another goroutine fails with
// "concurrent map writes".
const mapIsWritten = "\tm.writing ^= 1 // toggle, see comment on writing\n"

// replaced maps each standard library file that the overlay replaces or adds to the overlay file that provides it.
var replaced = map[string]string{
	"runtime/time_fake.go":        "overlay/runtime/host.go",
	"runtime/vgetrandom_linux.go": "overlay/runtime/random.go",
	"runtime/host_pauses.go":      "overlay/runtime/pauses.go",
	"runtime/host_yields.go":      "overlay/runtime/yields.go",
	"runtime/host_observe.go":     "overlay/runtime/observe.go",
	"runtime/host_locks.go":       "overlay/runtime/locks.go",
	"runtime/host_disk.go":        "overlay/runtime/disk.go",
	"syscall/host_disk.go":        "overlay/syscall/disk.go",
	"syscall/time_fake.go":        "overlay/syscall/host.go",
}

//go:embed overlay
var ours embed.FS

// library holds the contents of the patched standard library files, keyed by their paths in GOROOT/src.
type library map[string]string

// changedLibrary returns the patched files for the Go installation in root. If an edit does not apply, the error
// names the missing line.
func changedLibrary(root, arch string) (library, error) {
	changed := make(library)
	for _, e := range slices.Concat(edits, netEdits) {
		file := strings.Replace(e.file, "_GOARCH", "_"+arch, 1)
		if changed[file] == "" {
			text, err := os.ReadFile(filepath.Join(root, "src", file))
			if err != nil {
				return nil, fmt.Errorf("read the standard library: %w", err)
			}
			changed[file] = string(text)
		}

		old, replacesAll := strings.CutSuffix(e.old, everywhere)
		count := strings.Count(changed[file], old)
		isAmbiguous := count > 1 && !replacesAll
		if count == 0 || isAmbiguous {
			line, _, _ := strings.Cut(strings.TrimSpace(old), "\n")
			return nil, fmt.Errorf("its file %s does not contain the line %q", file, line)
		}
		changed[file] = strings.ReplaceAll(changed[file], old, e.new)
	}

	files := maps.Clone(replaced)
	maps.Copy(files, netFiles)
	for file, own := range files {
		text, err := ours.ReadFile(own)
		if err != nil {
			return nil, err
		}
		// A file of the runtime may be added to another package too.
		pkg, _, _ := strings.Cut(file, "/")
		changed[file] = strings.Replace(string(text), "\npackage runtime", "\npackage "+pkg, 1)
	}
	return changed, nil
}

// hash returns a hash of the patched files and the toolchain's path.
func (l library) hash(root string) string {
	hash := sha256.New()
	fmt.Fprintln(hash, root)
	for _, file := range slices.Sorted(maps.Keys(l)) {
		fmt.Fprintln(hash, file, len(l[file]), l[file])
	}
	return hex.EncodeToString(hash.Sum(nil)[:8])
}

// write writes the files to dir unless they already exist there. It returns a map from each toolchain file's path
// to the path of its replacement.
func (l library) write(dir, root string) (replace map[string]string, err error) {
	replace = make(map[string]string)
	for file, text := range l {
		path := filepath.Join(dir, strings.ReplaceAll(file, "/", "_"))
		replace[filepath.Join(root, "src", file)] = path
		if _, err := os.Stat(path); err == nil {
			continue
		}
		if err := gobuild.WriteAtomically(path, []byte(text)); err != nil {
			return nil, err
		}
	}
	return replace, nil
}
