// Package codec measures the wire codec of Eddy's node (eddy/actor/node/wire) beside the JSON libraries of the Go
// ecosystem, on the lines that a Maelstrom node reads and writes.
//
// It is a separate module, so that Eddy does not depend on those libraries, and it contains only tests. The first
// command checks each library's results for unusual lines against testdata/soundness.txt. The second prints the times:
//
//	go test .
//	for i in $(seq 30); do
//		go test -run '^$' -bench . -benchtime 20ms
//	done | go run eddy/internal/perf/table -own eddy-wire
//
// The loop spreads the repetitions of each benchmark over the whole run, and the table reports their minimum, so that
// a period of high load does not penalise one library.
//
// docs/decisions/codec.md has the conclusions.
//
// # Results
//
// These are the difficult lines that each library gets right, and its times to decode, with Go 1.26.8 on two cores of a
// shared 2.5 GHz Xeon:
//
//	library                       correct, of 18  an echo  10,000 integers  only the body
//	eddy/actor/node/wire          18              328 ns   72 µs            296 ns
//	encoding/json/v2              17              1.59 µs  353 µs           671 ns
//	encoding/json                 16              3.42 µs  1.1 ms           1.16 µs
//	bytedance/sonic               17              1.35 µs  516 µs           502 ns
//	goccy/go-json                 16              658 ns   155 µs           231 ns
//	segmentio/encoding            16              634 ns   318 µs           244 ns
//
// The last four accept invalid UTF-8. In addition, encoding/json treats SRC as src, sonic needs a release for each Go
// version, go-json has an unfixed data race in its caches, and segmentio/encoding does not check for trailing data.
package codec
