// Package recovery decides when, and under which raft ID, a replica with a disk takes part in its cluster.
//
// A [Machine] has no clock and no I/O. Its methods receive the [Facts] about the replica, and return a list of [Action]
// values. The replica must carry those out in order before the next call.
//
//	recovery.go    the phases, and the transitions between them
//	reports.go     exchanges queries and reports
//	survey.go      whether the journal is empty or outdated, according to the reports
//	backups.go     whether the journal is a backup, so that a peer may have a later one
//	divergence.go  keeps replicas with different histories apart
//	status.go      explains to the operator why the replica rejects requests
//
// # Phases
//
//	from       to         when
//	surveying  settled    the survey is over, and has shown no loss of data
//	surveying  joining    the replica has lost data, or is new and not an initial member
//	joining    settled    it has become a voter, or may continue as its node's former voter
//	settled    surveying  a later message shows a loss, or most nodes have another history
//	any        diverged   a leader is missing entries that this replica has committed; only a restart ends this phase
package recovery
