// Package jepsen writes the files that Jepsen writes for a Maelstrom test, with the same names and formats:
// results.edn, history.edn, history.txt and others. Scripts and tools that read Maelstrom's store can therefore read
// Eddy's runs too. [Save] writes them into the run's directory, next to Eddy's own files.
package jepsen
