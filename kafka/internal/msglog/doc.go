// Package msglog owns the layout of one key's entries in memory. A [Log] is a data structure without actors or I/O, so
// whoever holds it reads the values that are in a journal.
package msglog
