// Package lifecycle lets the test bench observe the actors of a simulated node, whether or not the node has a log. It
// exists so that package node need not export that.
package lifecycle

import "eddy/actor"

// Observe makes a *node.Simulated call each for the panics, restarts, rejections and other life cycle events of its
// actors, until it is killed. Package node sets it.
var Observe func(simulated any, each func(*actor.Record))

// OnFatal makes a *node.Simulated call exited with the log line if its logger's Fatal method terminates it. Package node
// sets it.
var OnFatal func(simulated any, exited func(line string))
