// Package actorpath recognises the actors that the runtime spawns by their paths, and assigns keys to shards.
package actorpath

import (
	"path"
	"strings"
)

// IsWorker reports whether a path is that of a worker of actor.Do, such as store/work/1, or the pattern store/work/*.
// Jobs wait in a queue of the worker's parent, so the depth of a worker's mailbox says nothing about them.
func IsWorker(actor string) bool {
	parent, name := path.Split(actor)
	isNumber := name != "" && strings.Trim(name, "0123456789") == ""
	return strings.HasSuffix(parent, "/work/") && (name == "*" || isNumber)
}

// Handlers is the path of the actor that runs a node's request handlers; see package task.
const Handlers = "handlers"

// That actor continues and terminates a handler with messages whose types are the request's type and these suffixes.
const (
	Resumed = ".resume"
	Expired = ".deadline"
)

// RequestType returns the type of the request to which a message of that actor belongs.
func RequestType(messageType string) string {
	return strings.TrimSuffix(strings.TrimSuffix(messageType, Resumed), Expired)
}
