package kv

import (
	"encoding/binary"
	"errors"
	"hash/crc32"
	"os"
	"path/filepath"
	"strings"
	"testing"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
	"go.etcd.io/bbolt"
	pb "go.etcd.io/raft/v3/raftpb"

	"eddy/actor/node"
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
	written := record{entries: []*pb.Entry{entryOf(1, command{Op: opWrite, Key: "1", To: []byte("1")})}}.encode()
	flipped, err := os.ReadFile(databaseWith(t, "records", 1, written))
	if err != nil {
		t.Fatal(err)
	}
	flipped[40] ^= 1
	transactions := Config{Owner: ownerOfTransactions, stateMachine: struct{ StateMachine }{}}
	for want, path := range map[string]string{
		"another program's database":         databaseWith(t, "other", 1, written),
		"record 1 is missing":                databaseWith(t, "records", 2, written),
		"record 1: unknown record part kind": databaseWith(t, "records", 1, []byte("x\x00")),
		"it contains the data of lin-kv":     databaseWith(t, "records", 1, written),
		"the checksum of page 0 is wrong":    put(t, t.TempDir(), "n0.db", flipped),
		"absent.db":                          filepath.Join(t.TempDir(), "absent.db"),
	} {
		if _, err := migrate(path, transactions); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestInvalidDataIsDescribedByItsError(t *testing.T) {
	if got := Describe([]byte("x\x00")); !strings.Contains(got, "unknown record part kind") {
		t.Errorf("an invalid record is described as %q", got)
	}
	if _, err := restoreStore([]byte(`{"sessions":1}`)); err == nil || !strings.Contains(err.Error(), "cannot decode the sessions") {
		t.Errorf("a snapshot with invalid sessions gives %v", err)
	}
}

func TestRefusalKeepsTheCodeOfItsError(t *testing.T) {
	for err, want := range map[error]int{
		node.Errorf(maelstrom.NotSupported, "why"): maelstrom.NotSupported,
		errors.New("why"):                          maelstrom.MalformedRequest,
	} {
		if got := refused(err); !got.err || got.Code != want || got.Text != "why" {
			t.Errorf("%v: got %+v, want error %d", err, got, want)
		}
	}
}
