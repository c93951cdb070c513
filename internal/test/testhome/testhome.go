// Package testhome keeps the tests that start servers or clusters out of the user's state directory.
package testhome

import (
	"os"
	"testing"

	"eddy/internal/base/statedir"
)

// Run is [testing.M.Run] with a temporary state directory, which the processes of the tests inherit.
func Run(m *testing.M) (status int) {
	dir, err := os.MkdirTemp("", "eddy-state-")
	if err != nil {
		panic(err)
	}
	defer os.RemoveAll(dir)

	if err := os.Setenv(statedir.Variable, dir); err != nil {
		panic(err)
	}
	return m.Run()
}
