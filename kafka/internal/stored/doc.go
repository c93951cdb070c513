// Package stored implements the kafka strategies that keep the logs in lin-kv. It owns their format there, and this
// node's cached copy of each log.
//
// With cas, each node appends by compare-and-set. With fallback, a node forwards a message to the key's owner, which
// has no contention and can append the messages of many nodes in one compare-and-set. If the owner does not reply in
// time, the node appends the message itself under the same sequence number, and whichever node writes second finds the
// message already in the log.
//
// # Reading order
//
//	stored.go      divides the broker's requests among the logs
//	poll.go        fetches the pages of a poll
//	chain.go       the format of one log, and its cached copy
//	storedlog.go   the requests to lin-kv for one log; trim.go drops its oldest chunks
//	timing.go      the timeouts of those requests
//	seek.go        finds the end of a long log, and reads the skipped chunks for polls
//
// # State
//
// The broker owns a storedLog for each key, which holds the cache and the work that waits for lin-kv. Client requests,
// reports from links, replies from lin-kv and timers wake the broker.
package stored
