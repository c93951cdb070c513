package builtin

import (
	"cmp"
	"errors"
	"slices"

	"eddy/actor/node"
	"eddy/actor/node/journal"
	"eddy/cli/service"
	"eddy/internal/base/setting"
	"eddy/internal/services/kv"
	"eddy/kafka"
	"eddy/kafka/raft"
	workload "eddy/workload/kafka"
)

// Kafka returns the kafka service, a set of replicated logs.
func Kafka() service.Service {
	s := service.Service{
		Workload: workload.New(),
		Short:    "Replicated logs with offsets",
		Long:     helpWithStrategies("kafka", new(kafka.Config)),
		Flags:    kafkaFlags,
		Record:   kv.Describe,
		Bugs:     kafkaBugs,
		Hunt:     kafkaHunt,
		Search:   []string{"strategy=leaderless,owner,cas,fallback", "window=5ms..500ms"},
		Best:     map[string]service.Strategy{"5a": {Flags: []string{"--strategy", "local"}}},
	}
	s.Resolve = resolver(func() configuration { return new(kafkaConfig) })
	return s
}

var kafkaFlags = flagsOf(kafkaConfig.service, kafkaBugs, func(c *kafkaConfig) []*string {
	return []*string{(*string)(&c.base.Bug), (*string)(&c.base.Journal.Bug)}
})

// kafkaConfig combines the configurations of the two packages that implement kafka's strategies. The flags that they
// have in common set the fields of base.
type kafkaConfig struct {
	base kafka.Config
	raft raft.Config
}

func (c *kafkaConfig) Settings() setting.List {
	all := c.base.Settings()
	for _, s := range without(c.raft.Settings(), all) {
		s.Help = cmp.Or(s.Help, "how polls and lists avoid stale results") + " (raft only)"
		s.Applies = func() bool { return c.base.Strategy == kafka.Raft }
		all = append(all, s)
	}
	all[0].Resolve = func(int) { c.fill() }
	return all
}

// fill sets the fields that are zero to the defaults of the selected strategy's package.
func (c *kafkaConfig) fill() {
	if c.base.Strategy == kafka.Raft {
		c.raft = c.raftConfig()
		c.raft.Settings().Fill()
		c.base.Refresh = c.raft.Refresh
	}
	c.base.Settings().Fill()
}

func (c *kafkaConfig) Check() error {
	if c.base.Strategy != kafka.Raft {
		if err := c.base.Check(); err != nil {
			return err
		}
		return rejectSet(without(c.raft.Settings(), c.base.Settings()), "can be used only with {strategy} raft")
	}

	if bug := c.base.Journal.Bug; bug != "" && bug != journal.AckBeforeSync && bug != journal.SkipLast {
		return setting.Errorf("{bug} %s cannot be used with {strategy} raft: it breaks another strategy", bug)
	}
	return errors.Join(c.base.Settings().CheckStrategy(), c.raftConfig().Check())
}

func (c kafkaConfig) raftConfig() raft.Config {
	r := c.raft
	r.PollCount = c.base.PollCount
	r.PollBytes = c.base.PollBytes
	r.Retention = c.base.Retention
	r.Refresh = c.base.Refresh

	disk := c.base.Journal
	r.Raft.Data = disk.Dir
	r.Raft.DiskLatency = disk.SyncLatency
	r.Raft.Bug = kv.Bug(disk.Bug)
	return r
}

func (c kafkaConfig) service() node.Service {
	if c.base.Strategy == kafka.Raft {
		return raft.Service(c.raftConfig())
	}
	return kafka.Service(c.base)
}

// without removes the settings from all whose names occur in others.
func without(all, others setting.List) setting.List {
	return slices.DeleteFunc(all, func(s setting.Setting) bool {
		return slices.ContainsFunc(others, func(other setting.Setting) bool { return other.Name == s.Name })
	})
}

// rejectSet returns an error for each of the settings that has a value.
func rejectSet(all setting.List, reason string) error {
	var wrong []error
	for _, s := range all {
		if !s.IsZero() {
			wrong = append(wrong, setting.Errorf("{"+s.Name+"} "+reason))
		}
	}
	return errors.Join(wrong...)
}
