package gobuild

import (
	"context"
	"errors"
	"strings"
	"time"
)

// A target's first build compiles the standard library before the user's package, so a typing error would appear only
// after a minute. This file finds such an error meanwhile, by compiling the package for this machine, whose standard
// library is usually in the cache.

// earlyCheckMax limits that compilation, which only slows the build down if this machine's cache is empty too.
const earlyCheckMax = 15 * time.Second

// earlyError is an error of the compilation for this machine.
type earlyError struct{ error }

// compileWithEarlyCheck is like [Target.compile], but may return an [earlyError] instead of finishing.
func (t Target) compileWithEarlyCheck(dir string) ([]byte, error) {
	if len(t.Tags) == 0 { // This is the build for this machine.
		return t.compile(dir)
	}

	ctx, cancel := context.WithCancelCause(context.Background())
	defer cancel(nil)
	t.ctx = ctx
	go func() {
		select {
		case <-t.notice.isFirst:
			if err := t.errorOnThisMachine(ctx, dir); err != nil {
				cancel(earlyError{err})
			}
		case <-ctx.Done():
		}
	}()

	buildIDs, err := t.compile(dir)
	if early := context.Cause(ctx); err != nil && early != nil {
		return nil, early
	}
	return buildIDs, err
}

// errorOnThisMachine returns the compiler's errors for the packages of the user's module. It ignores a package with
// build constraints, which may have other files for the target.
func (t Target) errorOnThisMachine(ctx context.Context, dir string) error {
	ctx, cancel := context.WithTimeout(ctx, earlyCheckMax)
	defer cancel()

	const format = `{{if and .Module .Module.Main .Error (not .IgnoredGoFiles)}}{{.Error.Err}}{{end}}`
	host := Target{Go: t.Go, ctx: ctx, notice: newNotice("")}
	host.notice.quiet = true
	text, err := host.list(dir, "-e", "-export", "-deps", "-f", format, ".")
	if err != nil || len(text) == 0 { // The build for the target reports any other problem.
		return nil
	}
	return errors.New(strings.TrimSpace(string(text)))
}
