// Package manual checks the commands and tables on the pages of the manual. It is a separate package, so that an edit
// of a page does not repeat the tests of cli. It contains only tests.
package manual
