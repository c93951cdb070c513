// Package peers compares Eddy's actors with channels and another actor library, and Eddy's node with Maelstrom's Go
// library: how long the same work takes, how much memory an idle actor needs, and what happens to messages in a
// failure.
//
// It is a module of its own, so that the peers stay outside the product's module graph. The command in savina compares
// whole programs. This package has only tests:
//
//	go test -run Behaviour -v .     a full mailbox, a panic, a stop with a full queue, against testdata/behaviour.md
//	for i in $(seq 30); do
//		go test -run '^$' -bench Work -benchtime 20ms .
//	done | go run eddy/internal/perf/table -own eddy
//	for p in channels eddy eddy-on-demand protoactor-go; do
//		go test -run '^$' -bench "Idle/.*/$p\$" -benchtime 1x .
//	done | go run eddy/internal/perf/table -own eddy
//	go test -run '^$' -bench Echo -benchtime 200000x . | go run eddy/internal/perf/table -own eddy
//
// Each peer has a file that defines how to start an actor, send it a message or a request, and stop it. The work is in
// work_test.go, the failures are in behaviour_test.go, and the nodes are in echo_test.go. Every message is the same
// pointer, so no peer pays for converting a value to an interface.
//
// README.md and docs/performance.md have the results.
package peers
