// Package ci tests the script .ci/run: its command line, and that each test runs in the gate or in the set wide. It
// contains only tests.
//
// # What the steps cover
//
// The step short runs every package. The step tests runs only those again that have a long form: the build tag check
// adds files to them, or their tests import internal/test/testscale. In the gate, both have TMPDIR behind a link, as
// on macOS. The step wide-tests runs the cases that testscale.WideOnly and testscale.WideUnless leave out of the gate.
//
// The gate compiles the libraries for this machine with and without the race detector, for the simulator, for WASI and
// for browsers. The step engines fills the caches that the tests share, and tests get executables from
// internal/test/built. Only wide compiles the libraries for fuzzing and for the simulator's race detector.
//
// Only deep-bench builds etcd and NATS for the simulator, and tries every starter; the gate and wide together try each
// language and each workload. deep-readme runs the README's commands as an ordinary user without a C compiler, in a
// fresh clone under "my course [2027]", with another time zone and locale. The gate uses the installed Go.
//
// testscale.CheckOnly also skips a test in the gate's steps that do not set EDDY_CHECK, such as the short tests under
// the race detector. The pattern ./... omits cmd/eddy-nats, so that the default run compiles no NATS server.
//
// The workflow gate.yml runs the gate and wide as five jobs, and first-run.yml is meant to run the README's commands on
// Linux and macOS.
//
// Only quick uses Go's cache of test results, which sees only the files that the test process opens. If a subprocess
// reads a file, declare it with internal/test/inputs; testscale.CheckOnly declares the whole module. The cache can also
// miss an edit that you save while the package is being tested; go clean -testcache discards such results.
//
// The tests of cli and actor/node also cover most packages in their internal directories.
package ci
