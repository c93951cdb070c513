package raftlog

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"eddy/actor/node"
	"eddy/internal/base/glob"
	"eddy/internal/services/kv/internal/kvstore"
)

// The first release stored its log in <data>/<node>.db, a bbolt database, and had no journal. Both use the same record
// encoding. A node that finds a database but no journal starts its journal with the database's records.

// DatabaseSuffix follows the node's name in the name of its database.
const DatabaseSuffix = ".db"

// migratedRecord is a marker that follows the records imported from a database, and stays in the journal permanently.
// It shows that the journal contains everything that the database does.
var migratedRecord = []byte{}

func isMigrated(record []byte) bool { return len(record) == 0 }

// migrate returns the initial records for a journal, read from a database. It returns none if the node was killed
// before it saved any.
func migrate(path string, owner string, transactions bool) ([][]byte, error) {
	records, err := ReadDatabase(path)
	if len(records) == 0 || err != nil {
		return nil, err
	}

	imported := Storage[struct{}]{Log: New()}
	for i, data := range records {
		if err := imported.load(data); err != nil {
			return nil, fmt.Errorf("record %d: %w", i+1, err)
		}
	}

	isOfTransactions, known := kindOf(imported.Log)
	switch {
	case owner != ownerDefault && owner != ownerOfTransactions:
		err = fmt.Errorf("it contains the data of %s or %s, but this is %s: use another directory",
			ownerDefault, ownerOfTransactions, owner)
	case known && isOfTransactions && !transactions:
		err = wrongOwner(ownerOfTransactions, owner)
	case known && !isOfTransactions && transactions:
		err = wrongOwner(ownerDefault, owner)
	}
	return append(records, migratedRecord), err
}

// wrongOwner returns the error for a database that the service writer has written, and the service owner has opened.
func wrongOwner(writer, owner string) error {
	return fmt.Errorf("it contains the data of %s, but this is %s: "+
		"start the service that wrote it, or use another directory", writer, owner)
}

// These are the two services that stored their data in bbolt databases.
const (
	ownerDefault        = "lin-kv"
	ownerOfTransactions = "txn-list-append"
)

// kindOf infers from the client requests in a log whether the log belongs to a transaction service. It first examines
// the snapshot, and then the entries that follow it. It returns known = false if neither reveals the answer.
func kindOf(log Log) (isOfTransactions, known bool) {
	snapshot, err := log.Snapshot()
	must("read the in-memory log", err)
	store, err := kvstore.Restore(snapshot.GetData())
	must("read the in-memory snapshot", err)
	if holds, known := store.HoldsTransactions(); known {
		return holds, true
	}

	last, err := log.LastIndex()
	must("read the in-memory log", err)
	for _, e := range EntriesBetween(log, snapshot.GetMetadata().GetIndex(), last) {
		if commands, err := kvstore.DecodeCommands(e.GetData()); err == nil && len(commands) > 0 {
			return commands[0].Op == kvstore.OpTxn, true
		}
	}
	return false, false
}

// checkDatabases inspects the databases in the directory of a node whose journal contains no migrated records.
//
// The journal may have been started without them, because release 291bd56 ignored databases. In that case the node
// continues with the journal and logs a warning. A node without a journal may have been renamed, so it does not start
// if the directory has the database of a node that is not in the cluster.
func checkDatabases(dir string, n *node.Node, hasJournal bool) error {
	for _, path := range glob.In(dir, "*"+DatabaseSuffix) {
		name := strings.TrimSuffix(filepath.Base(path), DatabaseSuffix)
		notImported := hasJournal && name == n.ID()
		mayBeRenamed := !hasJournal && name != n.ID() && !slices.Contains(n.IDs(), name)
		if !notImported && !mayBeRenamed {
			continue
		}

		records, err := ReadDatabase(path)
		switch {
		case err != nil || len(records) == 0:
		case hasJournal:
			n.Log().Warn(fmt.Sprintf("%s contains data from an earlier version of eddy that was never imported into "+
				"the journal of %s. To return to that data, stop all nodes, move their files NODE.*journal* to "+
				"another directory, and start again", path, name))
		default:
			return fmt.Errorf("%s contains the data of node %s, which is not in this cluster, and no data for %s: "+
				"rename this node to %s, or use another directory", path, name, n.ID(), name)
		}
	}
	return nil
}
