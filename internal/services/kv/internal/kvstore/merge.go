package kvstore

import (
	"maps"
	"slices"

	pb "go.etcd.io/raft/v3/raftpb"

	"eddy/internal/base/jsontext"
)

// MergeSnapshot returns the snapshot that results from applying commands to the valid snapshot last. The commands must
// not include transactions, whose keys are unknown.
//
// It restores only the keys that the commands name, and copies the text of all others. That avoids building and sorting
// a map of the whole store, which costs more per key the larger the store is.
func MergeSnapshot(last []byte, commands []Command, bug Bug) []byte {
	named := make(map[string]bool, len(commands))
	for i := range commands {
		named[commands[i].Key] = true
	}

	s := New()
	others := make([][]byte, 0, len(commands)) // the pairs of all other keys
	for part := jsontext.In(last); part.Next(); {
		switch string(part.Name) {
		case "values":
			for pair := jsontext.In(part.Value); pair.Next(); {
				if named[string(keyOfPair(pair.Value))] {
					s.restorePair(pair.Value)
				} else {
					others = append(others, pair.Value)
				}
			}
		case "sessions":
			must("restore the last snapshot", s.restoreSessions(part.Value))
		}
	}

	for i := range commands {
		s.Apply(&commands[i], bug)
	}

	data := append(make([]byte, 0, len(last)+len(last)/4), snapshotStart...)
	for _, key := range slices.Sorted(maps.Keys(s.Values)) {
		for ; len(others) > 0 && string(keyOfPair(others[0])) < key; others = others[1:] {
			data = append(appendSeparator(data), others[0]...)
		}
		data = s.appendPair(data, key)
	}
	for _, pair := range others {
		data = append(appendSeparator(data), pair...)
	}
	return s.finishSnapshot(data)
}

func keyOfPair(pair []byte) []byte {
	for field := jsontext.In(pair); field.Next(); {
		if string(field.Name) == "key" {
			return field.Value
		}
	}
	return nil
}

// CommandsOf returns the commands in entries that have been applied.
func CommandsOf(entries []*pb.Entry) (all []Command) {
	for _, e := range entries {
		if e.GetType() == pb.EntryNormal {
			commands, err := DecodeCommands(e.GetData())
			must("decode an applied entry", err)
			all = append(all, commands...)
		}
	}
	return all
}
