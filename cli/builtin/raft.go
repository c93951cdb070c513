package builtin

import (
	"eddy/cli/service"
	"eddy/internal/services/kv"
	"eddy/internal/services/lock"
	"eddy/workload/linkv"
	workload "eddy/workload/lock"
)

// LinKV returns the lin-kv service, a linearizable key-value store.
func LinKV() service.Service {
	s := service.Service{
		Workload: linkv.New(),
		Short:    "A linearizable key-value store, on Raft",
		Long:     help("lin-kv"),
		Flags:    kvFlags,
		Record:   kv.Describe,
		Bugs:     kvBugs,
		Hunt:     kvHunt,
		Search:   raftSearch,
	}
	s.Resolve = resolver(func() configuration { return new(kv.Config) })
	return s
}

var raftSearch = []string{"read=index,lease,log", "batch=1ms..100ms"}

var kvFlags = flagsOf(kv.Service, kvBugs, func(c *kv.Config) []*string { return []*string{(*string)(&c.Bug)} })

// Lock returns the lock service. Maelstrom has no workload for it.
func Lock() service.Service {
	s := service.Service{
		Workload: workload.New(),
		Short:    "Locks with leases and fencing tokens, on Raft",
		Long:     help("lock"),
		Flags:    lockFlags,
		Record:   kv.Describe,
		Bugs:     lockBugs,
		Hunt:     lockHunt,
		Search:   []string{"batch=1ms..100ms"},
	}
	s.Resolve = resolver(func() configuration { return new(lock.Config) })
	return s
}

var lockFlags = flagsOf(lock.Service, lockBugs, func(c *lock.Config) []*string {
	return []*string{(*string)(&c.Bug), (*string)(&c.Raft.Bug)}
})
