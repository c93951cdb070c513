// Package raftlog holds a replica's log in memory and on disk. It opens the data of every release, and sends no
// messages.
//
//	storage.go  writes to the journal before the log in memory changes
//	log.go      the log in memory; position.go identifies its entries
//	record.go   the format of journal records
//	blocks.go   snapshots of a state machine that keeps its own state
//	history.go  the random terms that identify a log; sample.go compares the logs of earlier releases
//	migrate.go  imports the first release's log, which database.go reads
package raftlog
