// Package checker forwards to package eddy/workload/checker. It keeps the names from its first release, so that
// programs that import the old path continue to work.
//
// Deprecated: use eddy/workload/checker.
package checker

import (
	"encoding/json"

	"eddy/workload/builtin"
	"eddy/workload/checker"
	"eddy/workload/counter"
	"eddy/workload/echo"
	"eddy/workload/history"
	"eddy/workload/kafka"
	"eddy/workload/linkv"
	"eddy/workload/set"
	"eddy/workload/txn"
	"eddy/workload/uniqueids"
)

// Deprecated: use the type of the same name in eddy/workload/checker.
type (
	Availability     = checker.Availability
	AvailabilityGoal = checker.AvailabilityGoal
	Checker          = checker.Checker
	Counts           = checker.Counts
	Event            = checker.Event
	FailedValuer     = checker.FailedValuer
	ForeignError     = checker.ForeignError
	Interner         = checker.Interner
	Latencies        = checker.Latencies
	Latency          = checker.Latency
	Multiplicities   = checker.Multiplicities
	Multiplicity     = checker.Multiplicity
	Net              = checker.Net
	NetCounts        = checker.NetCounts
	NetFigures       = checker.NetFigures
	NetStats         = checker.NetStats
	Options          = checker.Options
	Picture          = checker.Picture
	PictureSource    = checker.PictureSource
	Problem          = checker.Problem
	Quantiles        = checker.Quantiles
	Results          = checker.Results
	StableLatencies  = checker.StableLatencies
	Stats            = checker.Stats
	StrictReporter   = checker.StrictReporter
	Unparsed         = checker.Unparsed
	Verdict          = checker.Verdict
	Witness          = checker.Witness
	WorkloadResults  = checker.WorkloadResults
)

// Deprecated: use the constant of the same name in eddy/workload/checker.
const (
	AddInDoubt      = checker.AddInDoubt
	AddsOf          = checker.AddsOf
	Diverged        = checker.Diverged
	Duplicated      = checker.Duplicated
	Invalid         = checker.Invalid
	Lost            = checker.Lost
	NotJudged       = checker.NotJudged
	NotLinearizable = checker.NotLinearizable
	Unknown         = checker.Unknown
	Unreadable      = checker.Unreadable
	Valid           = checker.Valid
	WitnessesMax    = checker.WitnessesMax
	WrongEcho       = checker.WrongEcho
	WrongSum        = checker.WrongSum
)

// Deprecated: use eddy/workload/checker.
func CheckStats(h history.History, mayFail []string) Stats { return checker.CheckStats(h, mayFail) }

// Deprecated: use eddy/workload/checker.
func DefaultReason(v Verdict) string { return checker.DefaultReason(v) }

// Deprecated: use eddy/workload/checker.
func EventOf(op history.Op) *Event { return checker.EventOf(op) }

// Deprecated: use eddy/workload/checker.
func LatenciesOf(h history.History) Latencies { return checker.LatenciesOf(h) }

// Deprecated: use eddy/workload/checker.
func Merge(parts ...Verdict) Verdict { return checker.Merge(parts...) }

// Deprecated: use eddy/workload/checker.
func ParseAvailability(text string) (AvailabilityGoal, error) { return checker.ParseAvailability(text) }

// Deprecated: use eddy/workload/checker.
func QuantilesOf(latencies []int64) *Quantiles { return checker.QuantilesOf(latencies) }

// Deprecated: use eddy/workload/checker.
func SplitFinals(h history.History) (rest, finals history.History) { return checker.SplitFinals(h) }

// Deprecated: use eddy/workload/checker.
func VerdictOf(valid bool) Verdict { return checker.VerdictOf(valid) }

// Check checks the history of a run of one of Eddy's workloads.
//
// Deprecated: use builtin.Workloads().Check of eddy/workload/builtin.
func Check(workload string, h history.History, options Options) (Results, error) {
	return builtin.Workloads().Check(workload, h, options)
}

// Workloads lists the names of Eddy's workloads.
//
// Deprecated: use builtin.Workloads().Names of eddy/workload/builtin.
func Workloads() []string { return builtin.Workloads().Names() }

// Decode decodes the results of a run of one of Eddy's workloads.
//
// Deprecated: use the Decode method of eddy/workload.Workload.
func Decode(workload string, data json.RawMessage) (Results, error) {
	w, err := builtin.Workloads().Named(workload)
	if err != nil {
		return Results{}, err
	}
	return w.Decode(data)
}

// These types hold the results of individual workloads.
//
// Deprecated: use the types that these aliases refer to.
type (
	Workload      = checker.WorkloadResults
	SetFull       = set.Results
	StaleElement  = set.StaleElement
	Element       = set.Element
	Outcome       = set.Outcome
	Counter       = counter.Results
	Echo          = echo.Results
	EchoError     = echo.Error
	UniqueIDs     = uniqueids.Results
	LinKV         = linkv.Results
	KeyResult     = linkv.KeyResult
	Linearizable  = linkv.Linearizable
	Part          = linkv.Part
	Completed     = linkv.Completed
	Kafka         = kafka.Results
	KafkaLag      = kafka.Lag
	KafkaAnomaly  = kafka.Anomaly
	KafkaUnseen   = kafka.Unseen
	KafkaMessages = kafka.Messages
	Transactions  = txn.Results
	Divergence    = txn.Divergence
)

// These are the possible outcomes for an element of a set.
//
// Deprecated: use the constants of the same names in eddy/workload/set.
const (
	NeverRead        = set.NeverRead
	Stable           = set.Stable
	LostElement      = set.LostElement
	ForgottenElement = set.ForgottenElement
)
