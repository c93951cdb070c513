package main

import (
	"context"
	"fmt"
	"io"
	"maps"
	"os"
	"os/signal"
	"runtime"
	"sync"
	"sync/atomic"
	"syscall"
	"testing/fstest"
	"time"
	"unsafe"
	"weak"
)

func init() { maps.Copy(cases, processCases) }

// Clocks of clock_gettime(2).
const clockRealtime, clockMonotonic, clockProcess = 0, 1, 2

func readClock(clock uintptr) (time.Duration, error) {
	var t syscall.Timespec
	err := errnoOf(syscall.Syscall(syscall.SYS_CLOCK_GETTIME, clock, uintptr(unsafe.Pointer(&t)), 0))
	return time.Duration(t.Nano()), err
}

func isNow(t time.Time) bool { return time.Since(t).Abs() < time.Hour }

var processCases = map[string]func() []any{
	"time/time-of-day": func() []any {
		var tv syscall.Timeval
		check(syscall.Gettimeofday(&tv))
		return []any{isNow(time.Unix(tv.Unix())), isNow(time.Unix(0, int64(must(readClock(clockRealtime)))))}
	},
	"time/monotonic": func() []any {
		before := must(readClock(clockMonotonic))
		time.Sleep(time.Second)
		return []any{must(readClock(clockMonotonic))-before >= time.Second}
	},
	"time/nanosleep": func() []any {
		began := time.Now()
		err := uninterrupted(func() error { return syscall.Nanosleep(&syscall.Timespec{Nsec: 1e8}, nil) })
		return []any{err, time.Since(began) >= 1e8}
	},
	"time/timer-reset": func() []any {
		began, timer := time.Now(), time.NewTimer(time.Hour)
		return []any{timer.Reset(100 * time.Millisecond), (<-timer.C).Sub(began) > 50*time.Millisecond}
	},
	"time/context-cause": func() []any {
		ctx, cancel := context.WithTimeoutCause(context.Background(), 50*time.Millisecond, io.EOF)
		defer cancel()
		<-ctx.Done()
		return []any{ctx.Err(), context.Cause(ctx)}
	},
	"runtime/cleanup-and-weak-pointer": func() []any {
		cleaned, p := make(chan string, 1), new([99]int)
		w := weak.Make(p)
		runtime.AddCleanup(p, func(text string) { cleaned <- text }, "cleaned")
		runtime.GC()
		return []any{<-cleaned, w.Value() == nil}
	},
	"runtime/locked-threads": func() []any {
		var group sync.WaitGroup
		for range 4 {
			group.Go(func() { runtime.LockOSThread(); time.Sleep(time.Millisecond) })
		}
		group.Wait()
		return []any{"done"}
	},
	"runtime/spin-until-timer": func() []any {
		var fired atomic.Bool
		for time.AfterFunc(time.Millisecond, func() { fired.Store(true) }); !fired.Load(); {
		}
		return []any{"done"}
	},
	"signal/process": func() []any {
		received := make(chan os.Signal, 1)
		signal.Notify(received, syscall.SIGUSR1)
		defer signal.Stop(received)
		return []any{must(os.FindProcess(os.Getpid())).Signal(syscall.SIGUSR1), <-received}
	},
	"signal/context": func() []any {
		ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGUSR2)
		defer stop()
		check(syscall.Kill(os.Getpid(), syscall.SIGUSR2))
		<-ctx.Done()
		return []any{ctx.Err()}
	},
	"os/file-system": func() []any {
		dir := newPath()
		check(os.MkdirAll(dir+"/a/b", 0o755))
		check(os.WriteFile(dir+"/a/b/f", []byte("x"), 0o644))
		return []any{fstest.TestFS(os.DirFS(dir), "a/b/f")}
	},
	"os/rename-over-open-file": func() []any {
		from, to := newPath(), newPath()
		check(os.WriteFile(from, []byte("new"), 0o644))
		check(os.WriteFile(to, []byte("old"), 0o644))
		f := must(os.Open(to))
		return []any{os.Rename(from, to), string(must(io.ReadAll(f))), string(must(os.ReadFile(to)))}
	},
	"os/flock": func() []any {
		a := must(os.Create(newPath()))
		b := int(keep(must(os.Open(a.Name()))).Fd())
		check(syscall.Flock(int(a.Fd()), syscall.LOCK_EX))
		busy := syscall.Flock(b, syscall.LOCK_EX|syscall.LOCK_NB)
		later(func() { a.Close() })
		return []any{busy, syscall.Flock(b, syscall.LOCK_EX)}
	},
	"os/pipe": func() []any {
		r, w, err := os.Pipe()
		check(err)
		later(func() { w.Write(make([]byte, 1<<20)); w.Close() })
		return []any{poll(r, pollIn, time.Hour), must(io.Copy(io.Discard, r))}
	},

	// The remaining cases have another outcome in the simulator.
	"differs/gomaxprocs": func() []any {
		defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(3))
		return []any{runtime.GOMAXPROCS(0)}
	},
	"differs/file-time": func() []any { return []any{isNow(must(must(os.Create(newPath())).Stat()).ModTime())} },
	"differs/proc-pid":  func() []any { return []any{errorOf(os.Stat(fmt.Sprint("/proc/", os.Getpid())))} },
	"differs/cpu-clock": func() []any { return []any{errorOf(readClock(clockProcess))} },
	"differs/timerfd": func() []any {
		return []any{errnoOf(syscall.Syscall(syscall.SYS_TIMERFD_CREATE, clockMonotonic, 0, 0))}
	},
	"differs/epoll": func() []any {
		epoll := must(syscall.EpollCreate1(0))
		return []any{syscall.EpollCtl(epoll, syscall.EPOLL_CTL_ADD, rawSocket(), new(syscall.EpollEvent))}
	},
	"differs/urgent-data": func() []any {
		a, _ := pair("tcp")
		return []any{syscall.Sendmsg(descriptor(a), []byte("x"), nil, nil, syscall.MSG_OOB)}
	},
	"differs/timestamps": func() []any {
		return []any{syscall.SetsockoptInt(descriptor(udp()), syscall.SOL_SOCKET, syscall.SO_TIMESTAMP, 1)}
	},
	"differs/sendfile": func() []any {
		a, _ := pair("tcp")
		return []any{errorOf(syscall.Sendfile(descriptor(a), int(keep(must(os.Create(newPath()))).Fd()), nil, 1))}
	},
}
