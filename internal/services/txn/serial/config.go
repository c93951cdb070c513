package serial

import (
	"errors"
	"slices"
	"time"

	"eddy/internal/base/setting"
	"eddy/internal/services/kv"
)

// Strategy selects how transactions are put into a total order.
type Strategy string

// These are the strategies, which the package comment describes.
const (
	Raft   Strategy = "raft"
	Chunks Strategy = "chunks"
)

// Config selects a strategy and its parameters. Fields with a zero value take their defaults. [Config.Settings]
// describes each field's meaning, default and limits.
type Config struct {
	Strategy Strategy
	Raft     kv.Config // Raft.Latency and Raft.ClientTimeout apply to both strategies

	// These are the parameters of the Chunks strategy.
	Retry       time.Duration
	Pause       time.Duration
	ChunkBytes  int
	CacheChunks int

	// Bug enables a deliberate bug, to verify that tests detect it.
	Bug Bug
}

// Settings describes the fields of c as settings, from which flags are derived. A setting whose default depends on
// other settings is listed after them.
func (c *Config) Settings() setting.List {
	all := setting.List{{Name: "strategy", Field: &c.Strategy, Default: Raft, Choices: setting.Names(Raft, Chunks)}}
	raftSettings := c.Raft.Settings().WithDefault("client-timeout", 5*time.Second)
	all = slices.Concat(all, raftSettings, c.chunkSettings())
	for i, s := range all {
		all[i].Applies = func() bool { return c.applies(s.Name) }
	}
	return all
}

// chunkSettings describes the fields that only the Chunks strategy uses.
func (c *Config) chunkSettings() setting.List {
	// The timeout is a round trip to a store, with a margin for variation.
	defaultRetry := func() time.Duration { return 10 * c.Raft.Latency }
	// The pause is long enough for a node that had a conflict to commit first. That node must read the root and a
	// chunk, write a chunk, and move the root.
	defaultPause := func() time.Duration { return 8 * c.Raft.Latency }

	return setting.List{
		{
			Name:    "retry",
			Field:   &c.Retry,
			Default: setting.Rule("10 latencies", defaultRetry),
			Help:    "chunks: timeout before a request is retried",
		},
		{
			Name:    "pause",
			Field:   &c.Pause,
			Default: setting.Rule("8 latencies", defaultPause),
			Help: "chunks: pause between commits, " +
				"multiplied by the number of other nodes that have committed in the meantime",
		},
		{
			Name:    "chunk-bytes",
			Field:   &c.ChunkBytes,
			Default: 4096,
			Help:    "chunks: size at which a leaf of the tree is split",
		},
		{
			Name:    "cache-chunks",
			Field:   &c.CacheChunks,
			Default: 4096,
			Min:     16, // a smaller cache would thrash
			Help:    "chunks: number of chunks to cache per node",
		},
	}
}

func (c Config) filled() Config {
	c.Settings().Fill()
	return c
}

// Check returns an error that names any invalid fields.
func (c Config) Check() error {
	return c.Settings().Complete(func() error { return c.Raft.Check() })
}

// Unused returns an error that names the fields which are set but have no effect under the selected strategy.
func (c Config) Unused() error {
	owner := Chunks
	if c.Strategy == Chunks {
		owner = Raft
	}

	var unused []error
	for _, s := range c.Settings() {
		if !c.applies(s.Name) && !s.IsZero() {
			err := setting.Errorf("{"+s.Name+"} has no effect: it applies only to {strategy} %s", owner)
			unused = append(unused, err)
		}
	}
	return errors.Join(unused...)
}

// applies reports whether a setting has an effect under the selected strategy.
func (c Config) applies(name string) bool {
	isShared := name == "strategy" || name == "latency" || name == "client-timeout"
	isForChunks := slices.ContainsFunc(c.chunkSettings(), func(s setting.Setting) bool { return s.Name == name })
	return isShared || isForChunks == (c.Strategy == Chunks)
}

const (
	// commitLatencies is the duration of a commit in units of latency, from reading the root to the reply to its
	// compare-and-set.
	commitLatencies = 12
	// storeTimeout is how long a request to a store is retried before the round starts over.
	storeTimeout = time.Second
	// waitingMax limits the number of waiting requests, and batchMax the number of requests in one commit.
	waitingMax, batchMax = 10_000, 1000
)
