package raft

import (
	"slices"
	"time"

	"eddy/internal/base/setting"
	"eddy/internal/services/kv"
	"eddy/kafka/internal/protocol"
)

// Replica configures the Raft replica of a node. It has the settings of the service lin-kv; see go doc
// eddy/internal/services/kv.Config.
type Replica = kv.Config

// Config configures a node. Fields with the zero value take their defaults. [Config.Settings] lists the meaning,
// default and limits of each field.
type Config struct {
	// PollCount and PollBytes bound a whole poll. Each key gets an equal share, and at least one entry if that fits.
	PollCount int
	PollBytes int
	Retention int           // number of committed entries to keep per log; 0 keeps all
	Refresh   time.Duration // a poll may miss the sends that other nodes acknowledged this recently
	Raft      Replica       // the disk, the members and the timeouts; Owner is ignored
}

// Settings describes the fields of c. Each setting is listed after the settings that its default depends on.
func (c *Config) Settings() setting.List {
	replica := c.Raft.Settings().
		WithDefault("client-timeout", 5*time.Second).
		WithDefault("batch", 5*time.Millisecond).
		WithDefault("snapshot-every", setting.Words("when the logs have grown by an eighth"))
	batch := slices.IndexFunc(replica, func(s setting.Setting) bool { return s.Name == "batch" })
	replica[batch].Help = "time between batches to a peer, which a high rate of requests shortens"

	return slices.Concat(protocol.Settings(&c.PollCount, &c.PollBytes, &c.Retention), setting.List{
		{Name: "refresh", Field: &c.Refresh, Default: 20 * time.Millisecond,
			Help: "maximum age of the data for a poll"},
	}, replica)
}

// Check returns an error if c is invalid.
func (c Config) Check() error {
	if err := c.Settings().Check(); err != nil {
		return err
	}
	return c.Raft.Check()
}
