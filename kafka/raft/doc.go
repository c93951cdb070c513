// Package raft implements the kafka service's strategy raft, whose logs stay readable and writable while a majority of
// the nodes is connected. [Service] returns the service, configured by a [Config]. It runs on the replica of package
// eddy/internal/services/kv, and is separate from eddy/kafka so that the other strategies do not depend on the Raft
// library.
//
// # Actors
//
//	stdin -> kafka      the broker: turns requests into commands, and results into replies -> stdout
//	         replica    orders the commands and executes them; see package eddy/internal/services/kv
//
// # Reading order
//
//	broker.go     the actor kafka
//	commands.go   the commands in the Raft log
//	machine.go    the replicated state machine, which executes them
//	log.go        the entries of one key
//	snapshot.go   snapshots, which share their memory with the logs
//
// # State
//
// Each entry names a piece of state, the type that holds it, the actor that owns it, and what wakes that actor.
//
//	logs       the entries and the committed offset of each key
//	           machine
//	           replica
//	           commands from the broker, peer messages, completed journal writes
//
// # Guarantees
//
// The offsets of a key are 0, 1, 2 and so on. Sends, commits and lists of commits are linearizable, whichever node a
// client contacts. A poll sees everything that its node has acknowledged or returned before, and everything that any
// node acknowledged at least Config.Refresh earlier.
//
// A send is acknowledged when a majority has it, on disk if there is one. It is appended only once, however often its
// node has to propose it. As with the other strategies, a request that a client repeats is a new request. After error
// 11, 12 or 40, a request did not take effect. After any other error, it may have.
//
// # Costs
//
// --batch trades messages for latency. At 10 ms latency, a send and a poll succeed within 0.71 s of the leader's kill
// in each of 100 simulations:
//
//	EDDY_CHECK=1 go test ./kafka/raft -run Resume -v
//
// The strategy reaches 5,346 sends per second at 221 µs of CPU time each, and a JetStream stream 9,587 at 118 µs,
// including clients and servers. Each runs on three NATS servers in one process, with three replicas that sync every
// write, 64 clients and messages of 100 bytes. These are the medians on two shared cores of:
//
//	go test -tags check ./internal/remote -run '^$' -bench ReplicatedLog/clients=64 -benchtime 30000x -count 3
//
// # Limits
//
// Every node keeps all retained entries in memory, even if it has a disk. A node that cannot reach a majority fails all
// requests, including polls. The limits of package eddy/internal/services/kv apply too.
package raft
