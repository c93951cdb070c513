//go:build !unix

package scratch

import "os"

// Without locks, abandoned directories stay.

func tryLock(*os.File) bool    { return false }
func openLock(string) *os.File { return nil }
