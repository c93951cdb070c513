package replicated

import (
	"fmt"

	"eddy/actor"
	"eddy/kafka/internal/mailbox"
)

// declareInvariants declares what must hold for the logs and the committed offsets of the replicated strategies.
func (r *replica) declareInvariants(c *mailbox.Context) {
	commits := 0
	highest := make(map[string]int64)
	actor.Invariant(c, "committed offsets never decrease", func() (err error) {
		if commits == r.commits {
			return nil
		}
		commits = r.commits

		first := "" // The error must not depend on the order of the map.
		for key, offset := range r.offsets.committed {
			if before, found := highest[key]; !found || offset > before {
				highest[key] = offset
			} else if offset < before && (err == nil || key < first) {
				first = key
				err = fmt.Errorf("the committed offset of key %q went from %d to %d", key, before, offset)
			}
		}
		return err
	})

	actor.Invariant(c, "a poll skips no entry", func() error {
		if s := r.skipped; s != nil {
			return fmt.Errorf("key %q got an entry at offset %d after a poll had returned offset %d",
				s.key, s.offset, s.polled)
		}
		return nil
	})
}

// skippedEntry is an entry that was added to a log after a poll had returned a later one.
type skippedEntry struct {
	key            string
	offset, polled int64
}
