package raftlog

import (
	"encoding/binary"
	"errors"
	"hash/crc32"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"go.etcd.io/bbolt"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"eddy/internal/services/kv/internal/kvstore"
)

// databaseWith creates a database with one record, and returns its path.
func databaseWith(t *testing.T, bucket string, number uint64, data []byte) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "n0.db")
	db, err := bbolt.Open(path, 0o600, &bbolt.Options{NoSync: true})
	if err != nil {
		t.Fatal(err)
	}
	err = db.Update(func(tx *bbolt.Tx) error {
		b, err := tx.CreateBucket([]byte(bucket))
		if err != nil {
			return err
		}
		sum := binary.BigEndian.AppendUint32(nil, crc32.Checksum(data, crc32.MakeTable(crc32.Castagnoli)))
		return b.Put(binary.BigEndian.AppendUint64(nil, number), append(sum, data...))
	})
	if err = errors.Join(err, db.Close()); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestMigrationNamesWhatIsWrongWithADatabase(t *testing.T) {
	write := kvstore.Encode([]kvstore.Command{{Op: kvstore.OpWrite, Key: "1", To: []byte("1")}})
	written := Record{Entries: []*pb.Entry{{Index: proto.Uint64(1), Term: proto.Uint64(1), Data: write}}}.Encode()
	flipped, err := os.ReadFile(databaseWith(t, "records", 1, written))
	if err != nil {
		t.Fatal(err)
	}
	flipped[40] ^= 1
	damaged := filepath.Join(t.TempDir(), "n0.db")
	if err := os.WriteFile(damaged, flipped, 0o600); err != nil {
		t.Fatal(err)
	}
	for want, path := range map[string]string{
		"another program's database":         databaseWith(t, "other", 1, written),
		"record 1 is missing":                databaseWith(t, "records", 2, written),
		"record 1: unknown record part kind": databaseWith(t, "records", 1, []byte("x\x00")),
		"it contains the data of lin-kv":     databaseWith(t, "records", 1, written),
		"the checksum of page 0 is wrong":    damaged,
		"absent.db":                          filepath.Join(t.TempDir(), "absent.db"),
	} {
		if _, err := migrate(path, ownerOfTransactions, true); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
