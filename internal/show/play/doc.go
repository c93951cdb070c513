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
//
// # The page
//
// The page is written in TypeScript with d3 modules, and built with esbuild. It animates a cluster at 60 frames per
// second, which needs a canvas with any toolkit. So the toolkits were compared on a list of 200 rows, in Chromium on
// two busy cores:
//
//	                    bundle  with gzip  update of all rows
//	d3-selection 3.0.1  13 kB   4.2 kB     14 to 18 ms
//	preact 10.29.8      11 kB   4.6 kB     12 to 15 ms
//	lit-html 3.3.3      10 kB   4.3 kB     11 to 23 ms
//	react 19.3.1        223 kB  69 kB      12 to 34 ms
//
// The differences in speed are within the noise, and d3 lets the page share colours and text with eddy trace --html.
//
// The page fetches the run's events once, and computes every moment from them. To show a node's internal state, the
// simulator replays the run, so no snapshots are needed. The built files are committed, so that go build does not need
// npm.
//
// The median time between frames is 17 ms with 25 nodes and 18 ms with 1,000:
//
//	cd internal/test/browser && go test -v -run '25Nodes|Thousand' .
//
// If lists need nested rows or forms depend on each other, try Preact first. If runs get much longer, snapshots are
// worth their cost.
package play
