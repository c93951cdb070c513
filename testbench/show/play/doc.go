// Package play handles the requests from the `eddy play` page. The page can
// request the timeline of a run, the state of a node at a given moment, the
// verdict if operations had stopped at that moment, and the cause of a message.
//
// [Bench.Answer] takes a JSON request and returns a JSON reply. A request contains everything that the reply depends
// on: the scene, the seed and the actions. The state that a Bench keeps between requests is only a cache, so a local
// server and the same code in a browser give the same replies.
//
// The package does not depend on flags or services. The caller sets [Bench.Make], which creates a run from a command
// line.
package play
