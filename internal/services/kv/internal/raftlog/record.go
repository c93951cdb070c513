package raftlog

import (
	"encoding/binary"
	"errors"
	"fmt"
	"strings"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"eddy/internal/services/kv/internal/kvstore"
	"eddy/internal/services/kv/internal/raftid"
	"eddy/internal/services/kv/internal/varint"
)

// Record is one journal record, which holds the changes since the previous one. Its entries replace the log from the
// index of the first entry onwards. A snapshot replaces the whole log.
type Record struct {
	id       uint64 // the replica's raft ID from now on; 0 if it is unchanged
	snapshot *pb.Snapshot
	history  History // identifies the entries that the snapshot replaces
	Hard     *pb.HardState
	Entries  []*pb.Entry
	Starts   []uint64 // how often each node has started; nil if the counts are unchanged
}

// RecordOf returns the part of a Ready that must be saved.
func RecordOf(rd *raft.Ready) Record {
	r := Record{Entries: rd.Entries}
	if !raft.IsEmptySnap(rd.Snapshot) {
		r.snapshot = rd.Snapshot
	}
	if !raft.IsEmptyHardState(rd.HardState) {
		r.Hard = rd.HardState
	}
	return r
}

// Load applies the record to the in-memory log. It returns an error if the record contradicts earlier ones.
func (r Record) Load(log Log) error {
	if r.snapshot != nil {
		err := log.ApplySnapshot(r.snapshot)
		if err != nil && !errors.Is(err, raft.ErrSnapOutOfDate) {
			return fmt.Errorf("apply snapshot: %w", err)
		}
	}
	if r.Hard != nil {
		if err := log.SetHardState(r.Hard); err != nil {
			return fmt.Errorf("restore term and vote: %w", err)
		}
	}
	if len(r.Entries) == 0 {
		return nil
	}

	last, err := log.LastIndex()
	if err == nil && r.Entries[0].GetIndex() > last+1 {
		err = fmt.Errorf("entries are missing between %d and %d", last, r.Entries[0].GetIndex())
	}
	if err == nil {
		err = log.Append(r.Entries)
	}
	if err != nil {
		return fmt.Errorf("append entries: %w", err)
	}
	return nil
}

// An encoded record is a sequence of parts. Each part consists of one of these type bytes, a varint length, and a
// protocol buffer, varints for the history and the start counts, or 8 bytes for the raft ID.
const (
	partID       = 'i' // since format 2
	partHistory  = 't' // since format 3
	partStarts   = 'c' // since format 3
	partSnapshot = 's'
	partHard     = 'h'
	partEntry    = 'e'
)

// Encode returns the record as it is stored in the journal.
func (r Record) Encode() []byte {
	var data []byte
	add := func(kind byte, encoded []byte) {
		data = binary.AppendUvarint(append(data, kind), uint64(len(encoded)))
		data = append(data, encoded...)
	}

	if r.id != 0 {
		data = binary.BigEndian.AppendUint64(append(data, partID, 8), r.id)
	}
	if len(r.history) > 0 {
		add(partHistory, r.history.Encode())
	}
	if len(r.Starts) > 0 {
		add(partStarts, varint.Append(nil, r.Starts...))
	}

	if r.snapshot != nil {
		add(partSnapshot, Marshal(r.snapshot))
	}
	if r.Hard != nil {
		add(partHard, Marshal(r.Hard))
	}
	for _, e := range r.Entries {
		add(partEntry, Marshal(e))
	}
	return data
}

func decodeRecord(data []byte) (Record, error) {
	var r Record
	for len(data) > 0 {
		kind := data[0]
		size, n := binary.Uvarint(data[1:])
		if n <= 0 || size > uint64(len(data)-1-n) {
			return r, errors.New("part of the record has an invalid length")
		}

		part := data[1+n : 1+n+int(size)]
		data = data[1+n+int(size):]
		if err := r.decodePart(kind, part); err != nil {
			return r, err
		}
	}
	return r, nil
}

// decodePart decodes one part of a record into r.
func (r *Record) decodePart(kind byte, part []byte) error {
	var m proto.Message
	switch kind {
	case partID:
		if len(part) != 8 {
			return fmt.Errorf("a raft ID has %d bytes: expected 8", len(part))
		}
		r.id = binary.BigEndian.Uint64(part)
		return nil
	case partHistory:
		var err error
		r.history, err = decodeHistory(part)
		if err != nil {
			return fmt.Errorf("cannot read the history of a snapshot: %w", err)
		}
		return nil
	case partStarts:
		in := varint.Reader{Rest: part}
		for len(in.Rest) > 0 {
			r.Starts = append(r.Starts, in.Number())
		}
		if in.Err != nil {
			return fmt.Errorf("cannot read the start counts: %w", in.Err)
		}
		return nil
	case partSnapshot:
		r.snapshot = &pb.Snapshot{}
		m = r.snapshot
	case partHard:
		r.Hard = &pb.HardState{}
		m = r.Hard
	case partEntry:
		e := &pb.Entry{}
		r.Entries = append(r.Entries, e)
		m = e
	default:
		return fmt.Errorf("unknown record part kind %q: expected i, t, c, s, h or e", kind)
	}

	if err := proto.Unmarshal(part, m); err != nil {
		return fmt.Errorf("cannot read a record part of kind %q: %w", kind, err)
	}
	return nil
}

// Describe returns a readable description of a journal record.
func Describe(data []byte) string {
	if IsBlock(data) {
		return "snapshot block: " + strings.ReplaceAll(string(data[1:]), "\n", " ")
	}

	r, err := decodeRecord(data)
	if err != nil {
		return err.Error()
	}

	var parts []string
	if r.id != 0 {
		parts = append(parts, fmt.Sprintf("raft ID %x", r.id))
	}
	if r.snapshot != nil {
		meta := r.snapshot.GetMetadata()
		parts = append(parts, fmt.Sprintf("snapshot of %d bytes up to entry %d of term %d",
			len(r.snapshot.GetData()), meta.GetIndex(), meta.GetTerm()))
	}
	if len(r.history) > 0 {
		parts = append(parts, fmt.Sprintf("history since entry %d of term %d", r.history[0].Index, r.history[0].Term))
	}
	if len(r.Starts) > 0 {
		parts = append(parts, fmt.Sprintf("starts of each node: %v", r.Starts))
	}
	if r.Hard != nil {
		parts = append(parts, describeHardState(r.Hard))
	}

	for _, e := range r.Entries {
		what := "configuration change"
		if e.GetType() == pb.EntryNormal {
			what = kvstore.DescribeEntry(e.GetData())
		}
		parts = append(parts, fmt.Sprintf("entry %d of term %d: %s", e.GetIndex(), e.GetTerm(), what))
	}
	return strings.Join(parts, "; ")
}

// describeHardState returns a readable description of the term, the vote and the commit index.
func describeHardState(hard *pb.HardState) string {
	vote := "no vote"
	if hard.GetVote() != raft.None {
		vote = fmt.Sprintf("vote for node %d", raftid.NodeIndex(hard.GetVote())+1)
	}
	return fmt.Sprintf("term %d, %s, committed up to %d", hard.GetTerm(), vote, hard.GetCommit())
}

// Marshal encodes a value of the Raft library deterministically.
func Marshal(m proto.Message) []byte {
	encoded, err := proto.MarshalOptions{Deterministic: true}.Marshal(m)
	must("encode a Raft message", err)
	return encoded
}
