// Package raft implements the kafka service's strategy raft, whose logs stay readable and writable while a majority of
// the nodes is connected. [Service] returns the service, configured by a [Config]. It runs on the replica of package
// eddy/kv, and is separate from eddy/kafka so that the other strategies do not depend on the Raft library.
//
// # Actors
//
//	stdin -> kafka      the broker: turns requests into commands, and results into replies -> stdout
//	         replica    orders the commands and executes them; see package eddy/kv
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
// # Limits
//
// Every node keeps all retained entries in memory, even if it has a disk. A node that cannot reach a majority fails all
// requests, including polls. The limits of package eddy/kv apply too.
package raft
