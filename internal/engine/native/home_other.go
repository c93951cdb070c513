//go:build !linux

package native

import "eddy/internal/engine/guest"

type homes struct{}

func newHomes() (h homes, err error) { return h, nil }

// Home implements [guest.Executable]. It is never called, because Load always fails on this platform.
func (p *Program) Home([]string) guest.Home { panic("native: Home is not supported on this platform") }
