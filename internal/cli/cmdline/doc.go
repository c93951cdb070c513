// Package cmdline converts the flags of a run into options and nodes, and converts options back into flags. It is
// shared by all commands that start runs, and by the web page of eddy play.
package cmdline
