//go:build check

package released

import (
	"fmt"
	"strings"
	"testing"

	"eddy/internal/test/testscale"
)

// A follower is cut off until the majority has discarded the entries that it is missing.
func TestSnapshotsTravelBetweenReleasesInBothDirections(t *testing.T) {
	testscale.WideOnly(t)
	const keys = 20
	value := func(key int) string { return fmt.Sprintf(`"%d%s"`, key, strings.Repeat("x", 20_000)) }

	inBothRoles(t, "lin-kv", func(t *testing.T, majority, follower string) {
		c := connect(t, "lin-kv --snapshot-every 5 --snapshot-behind 1", majority, majority, follower)
		c.expect("n2", `"type":"write","key":0,"value":0`, "write_ok")

		// On a slow disk, the leader may not have finished a large snapshot by the end of the first round.
		for round := 0; c.count("raft_chunk") == 0; round++ {
			if round == 5 {
				t.Fatal("the follower has not downloaded a snapshot in chunks")
			}

			c.isolate("n2")
			for key := range keys {
				c.expect("n0", fmt.Sprintf(`"type":"write","key":%d,"value":%s`, key, value(key)), "write_ok")
			}
			c.heal()
			for key := range keys {
				c.expect("n2", fmt.Sprintf(`"type":"read","key":%d`, key), value(key))
			}
		}
	})
}
