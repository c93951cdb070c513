package linkv

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// Results records whether a key-value store is linearizable, that is, whether each operation appears to take effect at
// a single moment between its invocation and its completion. Each key is checked separately, which is equivalent to
// checking the whole store (Herlihy and Wing, "Linearizability: A Correctness Condition for Concurrent Objects", 1990).
type Results struct {
	Valid    checker.Verdict      `json:"valid?"`
	Results  map[string]KeyResult `json:"results"` // result for each key
	Failures []json.RawMessage    `json:"failures"`

	// AnsweredFraction is the fraction of operations that either succeeded or failed a precondition (errors 20 and 22).
	// Maelstrom's ok-fraction counts failed preconditions as failures, although four in five compare-and-sets with
	// random values are expected to fail.
	AnsweredFraction *float32 `json:"answered-fraction,omitempty"`

	// Overlooked describes the keys that vanished, if they fail the run although Valid does not.
	Overlooked string `json:"overlooked,omitempty"`

	diagrams       []checker.Picture
	strictFindings []string
	single         bool // the history has no keys
}

// KeyResult is the result of checking one key for linearizability.
type KeyResult struct {
	Linearizable Linearizable    `json:"linearizable"`
	Timeline     Part            `json:"timeline"` // placeholder for Maelstrom's timeline
	Valid        checker.Verdict `json:"valid?"`
}

// Part is a section of the results that has only a verdict.
type Part struct {
	Valid checker.Verdict `json:"valid?"`
}

// Linearizable holds the verdict for a key and the reason for it.
type Linearizable struct {
	Valid      checker.Verdict `json:"valid?"`
	PreviousOK *Completed      `json:"previous-ok,omitempty"` // the last completion before Op
	Op         *Completed      `json:"op,omitempty"`          // the first completion that no linearization explains

	// These fields describe the search by Knossos, Maelstrom's linearizability checker. They are present only in
	// Maelstrom's results.
	Configs    json.RawMessage `json:"configs,omitempty"`
	FinalPaths json.RawMessage `json:"final-paths,omitempty"`
	LastOp     json.RawMessage `json:"last-op,omitempty"`
}

// Completed describes the completion of an operation, as it appears in the results for a key.
type Completed struct {
	Process int             `json:"process"`
	Type    string          `json:"type"`
	F       string          `json:"f"`
	Value   json.RawMessage `json:"value"`
	Index   int             `json:"index"`
	Time    int64           `json:"time"` // nanoseconds since the start of the run
}

// Verdict returns the worst verdict of any key, which is Invalid if it vanished.
func (l *Results) Verdict() checker.Verdict {
	if l.Overlooked != "" {
		return checker.Invalid
	}
	return l.Valid
}

// MaelstromsVerdict returns the verdict without what Maelstrom overlooks, unless the check was strict.
func (l *Results) MaelstromsVerdict() checker.Verdict { return l.Valid }

// StrictFindings reports keys that vanished after they had been written, unless they determine the verdict.
func (l *Results) StrictFindings() []string { return l.strictFindings }

// Pictures returns Porcupine's diagrams of the keys that are not linearizable, which show the longest partial
// linearizations.
func (l *Results) Pictures() []checker.Picture { return l.diagrams }

// diagramsMax limits the number of diagrams.
const diagramsMax = 4

func check(
	h history.History, pairs history.Pairing, options checker.Options,
) (checker.WorkloadResults, []checker.Witness, error) {
	h, err := withNamedKeys(h, pairs)
	if err != nil {
		return nil, nil, err
	}
	h, single := underKeys(h)
	registers, keys, err := registersOf(h, pairs)
	if err != nil {
		return nil, nil, err
	}

	c := keyChecker{
		strict: options.Strict,
		results: &Results{
			single:   single,
			Valid:    checker.Valid,
			Results:  map[string]KeyResult{},
			Failures: []json.RawMessage{},
		},
	}
	for i, key := range keys {
		r := registers[key]
		r.limits = limitsOf(options)
		c.check(key, i, r)
	}

	if c.vanished > 0 {
		finding := fmt.Sprintf("%s vanished: %s", report.Plural(c.vanished, "key", "keys"), c.firstVanished)
		if options.Lenient || c.results.Valid == checker.Invalid {
			c.results.strictFindings = []string{finding}
		} else {
			c.results.Overlooked = finding
			c.witnesses = c.ofVanished
		}
	}
	c.results.AnsweredFraction = repliedFraction(h)
	return c.results, c.witnesses, nil
}

// keyChecker collects the results and the witnesses of all keys.
type keyChecker struct {
	strict    bool // a vanished key makes the run invalid
	results   *Results
	witnesses []checker.Witness

	vanished      int               // number of vanished keys, if the check is not strict
	firstVanished string            // describes the first of these keys
	ofVanished    []checker.Witness // the witnesses of the first few
}

// check checks the operations on one key, and records the result. The argument index is the key's position among all
// keys.
func (c *keyChecker) check(key string, index int, r *register) {
	verdict := linearizable(r.limits, r.actions)
	result := Linearizable{Valid: verdict}
	switch verdict {
	case checker.Invalid:
		result = c.explainFailure(key, index, r)
	case checker.Valid:
		result = c.checkVanished(key, r)
	}

	if result.Valid == checker.Invalid { // as in Jepsen, an undecided key is not a failure
		c.results.Failures = append(c.results.Failures, json.RawMessage(key))
	}
	c.results.Results[key] = KeyResult{Linearizable: result, Timeline: Part{checker.Valid}, Valid: result.Valid}
	c.results.Valid = checker.Merge(c.results.Valid, result.Valid)
}

// explainFailure returns the result of a key that is not linearizable. For the first few such keys, it also records a
// witness and a diagram.
func (c *keyChecker) explainFailure(key string, index int, r *register) Linearizable {
	culprit, explained := r.culprit()
	result := Linearizable{Valid: checker.Invalid, Op: completedOf(culprit), PreviousOK: r.previousOK(culprit)}

	if len(c.witnesses) < checker.WitnessesMax {
		c.witnesses = append(c.witnesses, r.witness(key, culprit))
	}
	if len(c.results.diagrams) < diagramsMax {
		diagram := checker.Picture{Name: diagramName(key, index), Draw: explained.draw}
		c.results.diagrams = append(c.results.diagrams, diagram)
	}
	return result
}

// checkVanished returns the result of a linearizable key. It is invalid only if the key vanished in a strict check.
func (c *keyChecker) checkVanished(key string, r *register) Linearizable {
	seen, missed := r.vanished()
	if missed == nil {
		return Linearizable{Valid: checker.Valid}
	}
	if c.strict {
		c.witnesses = append(c.witnesses, vanishedWitness(key, seen, missed))
		return Linearizable{Valid: checker.Invalid, Op: completedOf(*missed), PreviousOK: completedOf(*seen)}
	}

	c.vanished++
	if c.vanished <= checker.WitnessesMax {
		c.ofVanished = append(c.ofVanished, vanishedWitness(key, seen, missed))
	}
	if c.vanished == 1 {
		c.firstVanished = fmt.Sprintf("key %s: %s at %s found no such key, after %s at %s",
			excerpt(json.RawMessage(key)), missed.f, report.Seconds(missed.op.Time), seen, report.Seconds(seen.op.Time))
	}
	return Linearizable{Valid: checker.Valid}
}

// register holds the operations on one key.
type register struct {
	actions []action
	missed  []action // operations that failed because the key did not exist
	values  checker.Interner
	limits  limits
}

func (r *register) number(raw json.RawMessage) int { return int(r.values.ID(raw)) + 1 }

// registersOf splits a history by key, and returns the sorted keys. It omits failed operations and reads without a
// result.
func registersOf(h history.History, pairs history.Pairing) (map[string]*register, []string, error) {
	registers := map[string]*register{}
	for i := range h {
		op := &h[i]
		if op.Type != history.Invoke || op.Process == history.Nemesis {
			continue
		}

		key, argument, err := keyed(op)
		if err != nil {
			return nil, nil, err
		}
		r := registers[key]
		if r == nil {
			r = &register{}
			registers[key] = r
		}

		d := action{op: op, f: op.F, outcome: argument, called: i, returned: endless, unknown: true}
		if end, completed := pairs.Of(i); completed {
			if h[end].Type == history.Fail {
				if errorName(&h[end]) == noKey {
					d.completion = &h[end]
					d.returned = end
					r.missed = append(r.missed, d)
				}
				continue
			}
			d.completion = &h[end]
			if h[end].Type == history.OK {
				d.unknown = false
				d.returned = end
				if _, d.outcome, err = keyed(&h[end]); err != nil {
					return nil, nil, err
				}
			}
		}
		if err := r.add(d); err != nil {
			return nil, nil, err
		}
	}

	keys := slices.SortedFunc(maps.Keys(registers), func(a, b string) int {
		return cmp.Or(history.Compare(a, b), strings.Compare(a, b))
	})
	return registers, keys, nil
}

// add adds an operation and interns its values. It skips reads with an unknown outcome.
func (r *register) add(d action) error {
	switch {
	case d.f == "read" && d.unknown:
		return nil
	case d.f == "read":
		if history.Canonical(d.outcome) != "null" {
			d.to = r.number(d.outcome)
		}
	case d.f == "write":
		d.to = r.number(d.outcome)
	default:
		pair, ok := pairOf(d.outcome)
		if !ok {
			return fmt.Errorf("operation %d: the value of a cas contains %s: "+
				"expected two values, the old one and the new one", d.op.Index, excerpt(d.outcome))
		}
		d.from = r.number(pair[0])
		d.to = r.number(pair[1])
	}

	r.actions = append(r.actions, d)
	return nil
}

// withNamedKeys converts a history that gives keys in a separate field, by moving each key into the operation's value.
// A completion may omit the key.
func withNamedKeys(h history.History, pairs history.Pairing) (history.History, error) {
	if !slices.ContainsFunc(h, func(op history.Op) bool { return op.Key != nil }) {
		return h, nil
	}

	valuesHaveKeys := true
	named := slices.Clone(h)
	for i, op := range h {
		if op.Process == history.Nemesis {
			continue
		}
		key := op.Key
		if begun, ok := pairs.Of(i); ok && key == nil && op.Type != history.Invoke {
			key = h[begun].Key
		}
		if key == nil {
			return nil, fmt.Errorf("operation %d: the %s has no key, but other operations do: "+
				"set a key on all operations or on none", op.Index, op.F)
		}

		pair, isPair := pairOf(op.Value)
		valuesHaveKeys = valuesHaveKeys && isPair && history.Canonical(pair[0]) == history.Canonical(key)

		value := op.Value
		if value == nil {
			value = json.RawMessage("null")
		}
		named[i].Key = nil
		named[i].Value = slices.Concat([]byte{'['}, key, []byte{','}, value, []byte{']'})
	}

	if valuesHaveKeys {
		return h, nil
	}
	return named, nil
}

// underKeys converts a history of a single register, such as those in Knossos's tests, by giving every operation the
// key null. It recognises such a history by a read or write whose value is not a pair.
func underKeys(h history.History) (keyed history.History, single bool) {
	single = slices.ContainsFunc(h, func(op history.Op) bool {
		_, pair := pairOf(op.Value)
		return op.Process != history.Nemesis && op.F != "cas" && !pair
	})
	if !single {
		return h, false
	}

	one := slices.Clone(h)
	for i, op := range one {
		if op.Process == history.Nemesis {
			continue
		}
		value := op.Value
		if value == nil {
			value = json.RawMessage("null")
		}
		one[i].Value = slices.Concat([]byte("[null,"), value, []byte("]"))
	}
	return one, true
}

// keyed splits an operation's value into the key, in canonical form, and the argument. For a cas, it accepts both
// [key, [from, to]] and [key, from, to].
func keyed(op *history.Op) (key string, argument json.RawMessage, err error) {
	pair, ok := pairOf(op.Value)
	if ok {
		return history.Canonical(pair[0]), pair[1], nil
	}

	example := "[0,3]"
	if op.F == "cas" {
		var flat []json.RawMessage
		if json.Unmarshal(op.Value, &flat) == nil && len(flat) == 3 {
			argument = slices.Concat([]byte{'['}, flat[1], []byte{','}, flat[2], []byte{']'})
			return history.Canonical(flat[0]), argument, nil
		}
		example = `["x",[3,4]]`
	}
	return "", nil, fmt.Errorf("operation %d: the value of a %s is %s: expected a key and a value, such as %s",
		op.Index, op.F, excerpt(op.Value), example)
}

func pairOf(raw json.RawMessage) (pair [2]json.RawMessage, ok bool) {
	n := 0
	isList := history.EachElement(raw, func(part json.RawMessage) bool {
		if n < len(pair) {
			pair[n] = part
		}
		n++
		return true
	})
	return pair, isList && n == len(pair)
}

func excerpt(raw json.RawMessage) string {
	const excerptBytesMax = 60
	if len(raw) == 0 {
		return "nothing"
	}
	if len(raw) > excerptBytesMax {
		return string(raw[:excerptBytesMax]) + "..."
	}
	return string(raw)
}

// culprit returns the first operation whose completion no linearization can explain, and the result of a search over
// the operations invoked up to then.
func (r *register) culprit() (action, *explanation) {
	ends := slices.Clone(r.actions)
	ends = slices.DeleteFunc(ends, func(d action) bool { return d.unknown })
	slices.SortFunc(ends, func(a, b action) int { return cmp.Compare(a.returned, b.returned) })

	// Binary search works because a prefix that is not linearizable cannot become linearizable when it is extended.
	first, _ := slices.BinarySearchFunc(ends, checker.Invalid, func(d action, wanted checker.Verdict) int {
		if linearizable(r.limits, pendingAt(r.actions, d.returned)) == wanted {
			return 1
		}
		return -1
	})
	culprit := ends[min(first, len(ends)-1)]
	return culprit, r.explain(pendingAt(r.actions, culprit.returned))
}

// previousOK returns the last completion before the culprit's.
func (r *register) previousOK(culprit action) *Completed {
	var last *action
	for i := range r.actions {
		d := &r.actions[i]
		if d.returned < culprit.returned && (last == nil || d.returned > last.returned) {
			last = d
		}
	}
	if last == nil {
		return nil
	}
	return completedOf(*last)
}

func completedOf(d action) *Completed {
	return &Completed{
		Process: d.completion.Process,
		Type:    d.completion.Type.String(),
		F:       d.f,
		Value:   json.RawMessage(history.Canonical(d.outcome)),
		Index:   d.completion.Index,
		Time:    int64(d.completion.Time),
	}
}

// witness returns the last operations of a linearization of everything before the culprit, followed by the culprit.
func (r *register) witness(key string, culprit action) checker.Witness {
	before := r.explain(pendingAt(r.actions, culprit.returned-1))
	order := before.longest()
	for len(order) > 0 && order[len(order)-1].unknown {
		order = order[:len(order)-1] // an operation with an unknown outcome may take effect later, or never
	}

	w := checker.Witness{
		Kind:  checker.NotLinearizable,
		Value: json.RawMessage(key),
		Got:   json.RawMessage(history.Canonical(culprit.outcome)),
	}
	holds := absent
	for i := range order {
		_, holds = order[i].step(holds)
		if len(order)-i < checker.WitnessesMax {
			w.Events = append(w.Events, eventOfAction(&order[i], before.text(holds)))
		}
	}
	w.Events = append(w.Events, eventOfAction(&culprit, ""))
	return w
}

func eventOfAction(d *action, then string) checker.Event {
	e := *checker.EventOf(*d.op)
	e.Did = d.String()
	e.Then = then
	if d.returned != endless {
		e.Answered = d.completion.Time
	}
	return e
}

func diagramName(key string, number int) string {
	plain := !strings.ContainsFunc(key, func(r rune) bool { return !isAlphanumeric(r) })
	if !plain || len(key) > 40 {
		return fmt.Sprintf("linearizability-%d.html", number)
	}
	return "linearizability-key-" + key + ".html"
}

// isAlphanumeric reports whether r is an ASCII letter or digit.
func isAlphanumeric(r rune) bool {
	isDigit := '0' <= r && r <= '9'
	isLower := 'a' <= r && r <= 'z'
	isUpper := 'A' <= r && r <= 'Z'
	return isDigit || isLower || isUpper
}

const noKey = `"key-does-not-exist"`

// preconditionErrors are the errors that report a failed precondition.
var preconditionErrors = map[string]bool{noKey: true, `"precondition-failed"`: true}

// errorName returns the name of an operation's error as a quoted JSON string. The name is the error's first element.
func errorName(op *history.Op) (name string) {
	history.EachElement(op.Error, func(first json.RawMessage) bool {
		name = string(first)
		return false
	})
	return name
}

// TooFew reports whether the run may have had too few operations for each kind to succeed: every operation that failed
// did so only because of a precondition.
func (r *Results) TooFew() bool { return r.AnsweredFraction != nil && *r.AnsweredFraction == 1 }

func repliedFraction(h history.History) *float32 {
	var invoked, replied int
	for _, op := range h {
		switch {
		case op.Process == history.Nemesis:
		case op.Type == history.Invoke:
			invoked++
		case op.Type == history.OK:
			replied++
		case op.Type == history.Fail:
			if preconditionErrors[errorName(&op)] {
				replied++
			}
		}
	}

	if invoked == 0 {
		return nil
	}
	fraction := float32(float64(replied) / float64(invoked))
	return &fraction
}
