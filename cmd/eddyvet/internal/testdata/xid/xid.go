// Package xid stands in for a library of unique IDs.
package xid

func New() string { return "" }
