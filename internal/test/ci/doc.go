// Package ci tests the command line of the script .ci/run. It contains only tests.
package ci
