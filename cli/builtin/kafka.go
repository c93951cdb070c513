package builtin

import (
	"eddy/cli/service"
	"eddy/kafka"
	workload "eddy/workload/kafka"
	"slices"
)

// Kafka returns the kafka service, a set of replicated logs.
func Kafka() service.Service {
	return service.Service{
		Workload: workload.New(), Short: "Replicated logs with offsets", Long: help("kafka"), Flags: kafkaFlags,
		Bugs: kafkaBugs, Hunt: kafkaHunt, Search: []string{"strategy=leaderless,owner,cas,fallback", "window=5ms..500ms"},
		Best: map[string]service.Strategy{"5a": {Flags: []string{"--strategy", "local"}}},
	}
}

// acceptedKafkaBugs lists the values that --bug accepts. In addition to kafkaBugs, it has one value that is kept for
// compatibility and that eddy hunt does not look for.
var acceptedKafkaBugs = append(slices.Clip(kafkaBugs), service.Bug{Name: string(kafka.MissedInTransfer)})

var kafkaFlags = flagsOf(kafka.Service, acceptedKafkaBugs, func(c *kafka.Config) []*string { return []*string{(*string)(&c.Bug), (*string)(&c.Journal.Bug)} })
