package kafka

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"eddy/internal/base/jsontext"
	"eddy/internal/workloadkit/kafka/analysis"
	"eddy/workload/checker"
	"eddy/workload/history"
)

// Results holds the results of a kafka run. As in Maelstrom, the JSON encoding also has a field for each anomaly found.
type Results struct {
	Valid            checker.Verdict   `json:"valid?"`
	WorstRealtimeLag Lag               `json:"worst-realtime-lag"`
	BadErrorTypes    []string          `json:"bad-error-types"` // sorted anomalies that make the run invalid
	ErrorTypes       []string          `json:"error-types"`     // all anomalies, sorted
	InfoTxnCauses    []json.RawMessage `json:"info-txn-causes"` // distinct errors of indeterminate sends and polls

	Anomalies map[string]Anomaly `json:"-"` // by anomaly type; unseen messages are in Unseen instead
	Unseen    *Unseen            `json:"unseen,omitempty"`

	// Messages counts the messages, and RealtimeLags summarises the lag of the polls before the recovery phase.
	// Maelstrom's results have neither field.
	Messages     *Messages          `json:"messages,omitempty"`
	RealtimeLags *checker.Quantiles `json:"realtime-lags,omitempty"`
	// Lags holds the lag of each poll, for charts. It is not part of the stored results.
	Lags []analysis.Lag `json:"-"`

	// Error holds the error from Maelstrom's checker, if that checker failed.
	Error json.RawMessage `json:"error,omitempty"`

	strictFindings []string
	unfinished     bool // the run was cut short before its final polls
}

// Verdict returns Invalid if BadErrorTypes is not empty.
func (k *Results) Verdict() checker.Verdict { return k.Valid }

// StrictFindings reports a committed offset that moved backwards, if there is one.
func (k *Results) StrictFindings() []string { return k.strictFindings }

// Staleness returns the quantiles of the realtime lag of the polls, except the final ones; see [analysis.Lag].
func (k *Results) Staleness() *checker.Quantiles { return k.RealtimeLags }

// Lag describes the poll with the largest lag; see [analysis.Lag]. Process and Key are omitted if no key was polled.
type Lag struct {
	TimeS   float64         `json:"time"` // when the poll began
	Process *int            `json:"process,omitempty"`
	Key     json.RawMessage `json:"key,omitempty"`
	LagS    float64         `json:"lag"`
	Final   bool            `json:"final?,omitempty"` // whether it was a final poll; not in Maelstrom's results
}

// Anomaly holds the number of occurrences of one type of anomaly, and the most informative examples.
type Anomaly struct {
	Count int               `json:"count"`
	Errs  []json.RawMessage `json:"errs"`
}

// Unseen lists the messages that were acknowledged but never polled, by key.
type Unseen struct {
	TimeNs   int64                        `json:"time"` // time of the last successful send or poll
	Unseen   map[string]int               `json:"unseen"`
	Messages map[string][]json.RawMessage `json:"messages"` // the 32 smallest messages of each key
}

// Messages counts the messages of a run.
type Messages struct {
	Keys         int `json:"keys"`
	Acknowledged int `json:"acknowledged"`
	Polled       int `json:"polled"` // acknowledged messages that were polled
}

// allowedAnomalies lists the anomalies that, as in Maelstrom, do not make a run invalid. Eddy's analysis never reports
// them, so they occur only in results that Maelstrom stored.
var allowedAnomalies = []string{
	"int-send-skip", "G0", "G0-process", "G0-realtime", "PL-1-cycle-exists", "strong-PL-1-cycle-exists",
}

func check(
	h history.History, pairs history.Pairing, options checker.Options,
) (checker.WorkloadResults, []checker.Witness, error) {
	found, err := analysis.Analyze(h, pairs, options.NodeOf)
	if err != nil {
		return nil, nil, err
	}

	if options.Unfinished { // The run was cut short, and a later poll could still have returned these messages.
		found.Unseen = nil
		delete(found.Cases, analysis.LostWrite)
	}
	wentBack := found.Cases[analysis.CommitWentBack]
	if !options.Strict {
		delete(found.Cases, analysis.CommitWentBack)
	}

	k := &Results{
		BadErrorTypes: []string{},
		ErrorTypes:    []string{},
		InfoTxnCauses: causesOf(found.Unknown),
		Anomalies:     map[string]Anomaly{},
		Messages:      &Messages{Keys: found.Keys, Acknowledged: found.Sent, Polled: found.Polled},
		unfinished:    options.Unfinished,
	}
	if len(wentBack) > 0 && !options.Strict {
		first := describe(analysis.CommitWentBack, wentBack[0])
		k.strictFindings = []string{fmt.Sprintf("%s: %s", analysis.CommitWentBack, first)}
	}
	k.setLags(found)
	k.setAnomalies(h, found)
	k.Valid = checker.VerdictOf(len(k.BadErrorTypes) == 0)
	return k, witnessesOf(h, k.BadErrorTypes, found), nil
}

// setLags records the lag of each poll, the quantiles of these lags, and the largest one.
func (k *Results) setLags(found *analysis.Analysis) {
	k.Lags = found.Lags
	var lagsMs []int64
	for _, lag := range found.Lags {
		if !lag.Final {
			lagsMs = append(lagsMs, lag.LagNs/1e6)
		}
	}
	k.RealtimeLags = checker.QuantilesOf(lagsMs)

	if lag := found.Lag; lag != nil {
		k.WorstRealtimeLag = Lag{
			TimeS:   float64(lag.TimeNs) / 1e9,
			Process: &lag.Process,
			Key:     jsontext.AppendString(nil, lag.Key),
			LagS:    float64(lag.LagNs) / 1e9,
			Final:   lag.Final,
		}
	}
}

// setAnomalies records the anomalies that were found, and lists those that make the run invalid.
func (k *Results) setAnomalies(h history.History, found *analysis.Analysis) {
	for kind, cases := range found.Cases {
		k.Anomalies[kind] = Anomaly{Count: len(cases), Errs: jepsenCases(h, kind, selectCases(kind, cases))}
		k.ErrorTypes = append(k.ErrorTypes, kind)
	}
	if len(found.Unseen) > 0 {
		k.Unseen = unseenOf(found)
		k.ErrorTypes = append(k.ErrorTypes, analysis.Unseen)
	}

	slices.Sort(k.ErrorTypes)
	for _, kind := range k.ErrorTypes {
		if !slices.Contains(allowedAnomalies, kind) {
			k.BadErrorTypes = append(k.BadErrorTypes, kind)
		}
	}
}

// causesOf returns the distinct errors of operations, in the order of the history.
func causesOf(ops []history.Op) []json.RawMessage {
	causes := []json.RawMessage{}
	seen := map[string]bool{}
	for _, op := range ops {
		if text := history.Canonical(op.Error); !seen[text] {
			seen[text] = true
			causes = append(causes, json.RawMessage(text))
		}
	}
	return causes
}

// unseenMax is the number of unseen messages that Jepsen lists per key.
const unseenMax = 32

func unseenOf(found *analysis.Analysis) *Unseen {
	u := &Unseen{TimeNs: found.EndNs, Unseen: map[string]int{}, Messages: map[string][]json.RawMessage{}}
	for _, each := range found.Unseen {
		u.Unseen[each.Key] = len(each.Messages)
		u.Messages[each.Key] = each.Messages[:min(unseenMax, len(each.Messages))]
	}
	return u
}

// selectCases selects the same cases of an anomaly as Jepsen lists: the largest jumps, or the cases with the fewest
// messages. Unlike Jepsen, it does not list all lost writes, because each case includes its operations.
func selectCases(kind string, cases []analysis.Case) []analysis.Case {
	const listMax, jumpsMax = 32, 8

	cases = slices.Clone(cases)
	switch kind {
	case analysis.Duplicate:
		slices.SortStableFunc(cases, func(a, b analysis.Case) int { return len(a.Offsets) - len(b.Offsets) })
	case analysis.InconsistentOffsets:
		slices.SortStableFunc(cases, func(a, b analysis.Case) int { return len(a.Values) - len(b.Values) })
	case analysis.PollSkip, analysis.InternalPollSkip:
		slices.SortStableFunc(cases, func(a, b analysis.Case) int { return a.Delta - b.Delta })
		return cases[max(0, len(cases)-jumpsMax):]
	case analysis.NonmonotonicPoll, analysis.NonmonotonicSend, analysis.InternalNonmonotonicPoll:
		slices.SortStableFunc(cases, func(a, b analysis.Case) int { return a.Delta - b.Delta })
		return cases[:min(jumpsMax, len(cases))]
	}
	return cases[:min(listMax, len(cases))]
}

// MarshalJSON encodes the results, adding a field for each anomaly.
func (k *Results) MarshalJSON() ([]byte, error) {
	type fields Results
	text, err := json.Marshal((*fields)(k))
	if err != nil {
		return nil, err
	}

	for _, kind := range slices.Sorted(maps.Keys(k.Anomalies)) {
		each, err := json.Marshal(k.Anomalies[kind])
		if err != nil {
			return nil, err
		}
		text = append(text[:len(text)-1], ',') // replace the closing brace
		text = jsontext.AppendString(text, kind)
		text = append(text, ':')
		text = append(text, each...)
		text = append(text, '}')
	}
	return text, nil
}

// UnmarshalJSON decodes the output of MarshalJSON. It treats every field that has a count and a list of cases as an
// anomaly.
func (k *Results) UnmarshalJSON(data []byte) error {
	type fields Results
	if err := json.Unmarshal(data, (*fields)(k)); err != nil {
		return err
	}
	var all map[string]json.RawMessage
	if err := json.Unmarshal(data, &all); err != nil {
		return err
	}

	k.Anomalies = map[string]Anomaly{}
	for kind, raw := range all {
		if !strings.Contains(string(raw), `"count"`) {
			continue
		}
		var each Anomaly
		if json.Unmarshal(raw, &each) == nil && each.Errs != nil {
			k.Anomalies[kind] = each
		}
	}
	return nil
}
