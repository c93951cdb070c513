package builtin

import (
	"eddy/cli/service"
	"eddy/internal/services/uniqueids"
	workload "eddy/workload/uniqueids"
)

// UniqueIDs returns the unique-ids service.
func UniqueIDs() service.Service {
	s := service.Service{
		Workload: workload.New(),
		Short:    "Generates IDs that are unique across the cluster",
		Long:     help("unique-ids"),
		Flags:    uniqueIDFlags,
		Bugs:     uniqueIDBugs,
		Hunt:     uniqueIDHunt,
		Search:   []string{"strategy=counter,snowflake"},
	}
	s.Resolve = resolver(func() configuration { return new(uniqueids.Config) })
	return s
}

var uniqueIDFlags = flagsOf(uniqueids.Service, uniqueIDBugs, func(c *uniqueids.Config) []*string {
	return []*string{(*string)(&c.Bug), (*string)(&c.Journal.Bug)}
})
