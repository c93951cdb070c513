//go:build !(linux || darwin || freebsd || netbsd || openbsd)

package top

import (
	"errors"
	"os"
)

func size(*os.File) (width, height int, err error) { return 0, 0, errors.ErrUnsupported }
func makeRaw(*os.File) (restore func(), err error) { return nil, errors.ErrUnsupported }
