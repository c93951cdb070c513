// Package kvstore holds the replicated state: keys, values, and the results that deduplicate requests. It is
// deterministic, so stores that have applied the same entries are equal and have equal snapshots.
//
//	store.go        commands and their execution
//	sessions.go     deduplicates the commands of clients
//	fingerprint.go  distinguishes a duplicate from another request with its ID
//	snapshot.go     the format of snapshots
//	merge.go        builds a snapshot from the previous one and the commands since then
//	batches.go      entries and their deduplication for a state machine that keeps its own state, such as kafka's
package kvstore
