package main

import (
	"os"
	"runtime"
	"syscall"
	"unsafe"
)

func init() {
	syncfs, pwritev2 := uintptr(306), uintptr(328)
	if runtime.GOARCH == "arm64" {
		syncfs, pwritev2 = 267, 287
	}
	mapped := func(f *os.File) []byte {
		m, _ := syscall.Mmap(int(f.Fd()), 0, 4096, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED)
		return m
	}
	commands["store"] = func(f *os.File, at, n int64) { copy(mapped(f)[at:], fresh(n)) }
	commands["msync"] = func(f *os.File, _, _ int64) {
		syscall.Syscall(syscall.SYS_MSYNC, uintptr(unsafe.Pointer(&mapped(f)[0])), 4096, syscall.MS_SYNC)
	}
	commands["syncfs"] = func(f *os.File, _, _ int64) { syscall.Syscall(syncfs, f.Fd(), 0, 0) }
	commands["dsync"] = func(f *os.File, at, n int64) {
		const dsync = 2 // RWF_DSYNC
		v := syscall.Iovec{Base: &fresh(n)[0], Len: uint64(n)}
		syscall.Syscall6(pwritev2, f.Fd(), uintptr(unsafe.Pointer(&v)), 1, uintptr(at), 0, dsync)
	}
}
