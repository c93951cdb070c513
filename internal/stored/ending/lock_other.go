//go:build !unix

package ending

import "os"

// This system has no flock.

func lock(*os.File) bool   { return false }
func isLocked(string) bool { return false }
