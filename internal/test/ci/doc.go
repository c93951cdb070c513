// Package ci tests the command line of the script .ci/run. It contains only tests.
//
// # What the steps cover
//
// Only deep-bench builds etcd and NATS for the simulator, and tries every starter; the gate tries each language and
// each workload. deep-readme runs the README's commands as an ordinary user without a C compiler, in a fresh clone
// under "my course [2027]", with another time zone and locale. The gate uses the installed Go.
//
// testscale.CheckOnly also skips a test in the gate's steps that do not set EDDY_CHECK, such as the short tests under
// the race detector. The pattern ./... omits cmd/eddy-nats, so that the default run compiles no NATS server.
//
// The workflow gate.yml runs the gate's steps as four jobs, and first-run.yml is meant to run the README's commands on
// Linux and macOS.
//
// Go's cache sees only the files that the test process opens. If a subprocess reads a file, declare it with
// internal/test/inputs; testscale.CheckOnly declares the whole module. The cache can also miss an edit that you save
// while the package is being tested; go clean -testcache discards such results.
//
// The tests of cli and actor/node also cover most packages in their internal directories.
package ci
