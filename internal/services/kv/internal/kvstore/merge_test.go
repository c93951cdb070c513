package kvstore

import (
	"fmt"
	"math/rand/v2"
	"testing"
)

func TestMergedSnapshotIsThatOfTheStore(t *testing.T) {
	for seed := range uint64(50) {
		random := rand.New(rand.NewPCG(seed, 0))
		s := New()
		var data []byte
		for round := range 10 {
			commands := make([]Command, random.IntN(12))
			for i := range commands {
				key := fmt.Sprintf([]string{`%d`, `"<é\"%d"`, `{"key":[%d]}`}[random.IntN(3)], random.IntN(12))
				commands[i] = Command{
					Client: fmt.Sprint("c", random.IntN(3)), ID: int64(3*round + random.IntN(6)),
					Op: []Op{OpRead, OpWrite, OpCAS}[random.IntN(3)], Key: key,
					From: Encode(random.IntN(2)), To: Encode(random.IntN(2)), Create: random.IntN(2) == 0,
				}
				s.Apply(&commands[i], "")
			}
			if data = MergeSnapshot(data, commands, ""); string(data) != string(s.Snapshot()) {
				t.Fatalf("seed %d, round %d:\n%s\nwant\n%s", seed, round, data, s.Snapshot())
			}
		}
	}
}
