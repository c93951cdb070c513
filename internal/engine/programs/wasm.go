package programs

import (
	"bytes"
	"errors"
	"fmt"
	"runtime"

	"eddy/internal/engine/guest"
	"eddy/internal/engine/wasi"
)

// moduleRequest is a request to load a program as WebAssembly.
type moduleRequest struct {
	path  string
	how   Build
	check func(code []byte) error // may reject the module before it is compiled; may be nil
	reply chan<- moduleReply
}

type moduleReply struct {
	program guest.Executable
	err     error
}

// serveModules owns the WebAssembly host, which it creates on the first request. It loads one module at a time.
func (b builder) serveModules() {
	var host *wasi.Host
	load := func(r moduleRequest) (_ guest.Executable, err error) {
		if host == nil {
			host, err = wasi.NewHost(b.cache)
			if err != nil {
				return nil, err
			}
		}

		code, err := host.CodeWith(r.path, r.how.PauseModules)
		if err == nil && r.check != nil {
			err = r.check(code)
		}
		if err != nil {
			return nil, err
		}
		return host.Compile(r.path, code)
	}

	for {
		select {
		case r := <-b.modules:
			program, err := load(r)
			r.reply <- moduleReply{program, err}
		case <-b.closed:
			return
		}
	}
}

// wasm loads a WebAssembly module, or builds one from a Go package.
func (b builder) wasm(path string, how Build, check func(code []byte) error) (guest.Executable, error) {
	reply := make(chan moduleReply, 1)
	select {
	case b.modules <- moduleRequest{path, how, check, reply}:
		r := <-reply
		return r.program, r.err
	case <-b.closed:
		return nil, errors.New("the loader is closed")
	}
}

// wasmInstead builds a Go package as WebAssembly because it cannot run natively. It rejects a program that needs
// sockets: every run would be invalid, through no fault of the program.
func (b builder) wasmInstead(path string, how Build, reason error) (guest.Executable, error) {
	program, err := b.wasm(path, how, func(code []byte) error {
		if listens(code) {
			return errors.New(path + " listens on sockets, which the simulator has only for native programs " +
				"on Linux; use eddy test, or add --wasm if the nodes do not need their sockets")
		}
		return nil
	})

	if runtime.GOOS != "linux" { // WebAssembly is the only engine here, so the reason is no news.
		return program, err
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w.\nIt cannot run as WebAssembly either: %w", path, reason, err)
	}
	b.notify(fmt.Sprintf("%s runs as WebAssembly, which is slower: %v.", path, reason))
	return program, nil
}

// listens reports whether a module built from Go can listen on a socket. Importing package net does not show that,
// because many logging and flag packages import it. The linker keeps these functions, and their names, only if they
// are reachable.
func listens(code []byte) bool { return bytes.Contains(code, []byte("net.(*sysListener).listen")) }
