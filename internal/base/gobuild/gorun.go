package gobuild

import (
	"path/filepath"

	"eddy/internal/base/lazy"
)

// ofGoRun matches the executables of go run, which are in its temporary directory or in the build cache.
var ofGoRun = lazy.Regexp(`/(go-build\d+/b\d+/exe|[0-9a-f]{2}/[0-9a-f]{64}-d)/[^/]+$`)

// IsOfGoRun reports whether go run has built the executable at path.
func IsOfGoRun(path string) bool { return ofGoRun().MatchString(filepath.ToSlash(path)) }
