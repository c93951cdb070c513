package builtin

import (
	"eddy/cli/service"
	"eddy/uniqueids"
	workload "eddy/workload/uniqueids"
)

// UniqueIDs returns the unique-ids service.
func UniqueIDs() service.Service {
	return service.Service{
		Workload: workload.New(),
		Short:    "Generates IDs that are unique across the cluster",
		Long:     help("unique-ids"),
		Flags:    uniqueIDFlags,
		Resolve:  resolver(func() configuration { return new(uniqueids.Config) }),
		Bugs:     uniqueIDBugs,
		Hunt:     uniqueIDHunt,
		Search:   []string{"strategy=counter,snowflake"},
	}
}

var uniqueIDFlags = flagsOf(uniqueids.Service, uniqueIDBugs, func(c *uniqueids.Config) []*string {
	return []*string{(*string)(&c.Bug), (*string)(&c.Journal.Bug)}
})
