// Package prose builds the sentences of reports, errors and help pages. It joins lists, shortens what a node has
// printed, wraps lines, suggests the name that a user probably meant, and has the names of the engines.
package prose
