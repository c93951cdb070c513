package kvstore

// Bug names a deliberate bug; see [eddy/internal/services/kv.Bug].
type Bug string

const casTwice Bug = "cas-twice"
