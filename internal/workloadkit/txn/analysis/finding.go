package analysis

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"eddy/internal/base/jsontext"
	"eddy/workload/history"
	"eddy/workload/report"
)

// Finding is an anomaly with its evidence.
type Finding struct {
	// Kind is the anomaly's name, such as G-single-item-realtime.
	Kind string
	// Transactions are the transactions involved, called T1, T2 and so on. In a cycle each precedes the next, and the
	// last precedes the first.
	Transactions []Transaction
	// Because explains the anomaly. For a cycle, it has one sentence for each dependency.
	Because []string
	// Missed is a write that one of the transactions should have seen, or nil if there is none.
	Missed *Missed
	// Keys and Elements list the keys and the values that the anomaly involves, as JSON. If Missed is set, its key
	// comes first.
	Keys, Elements []string

	strictOnly bool    // Elle does not report this anomaly
	ops        []int32 // indexes of the transactions
	steps      []edge  // the edges, if the anomaly is a cycle
	reason     string  // the explanation, if the anomaly is not a cycle
	key        int32   // the key concerned, unless mop is set
	mop        *mop
	version    int32
	list       []int32
	expected   string // the value that the read should have returned, as JSON
	state      string // the value that was read, as JSON
	data       []byte // the JSON encoding of the whole finding
}

// Transaction is a transaction involved in a finding.
type Transaction struct {
	Index   int // history index of its completion, or of its invocation if it never completed
	Process int
	Outcome history.Type
	Began   time.Duration // Began and Ended are relative to the start of the run
	Ended   time.Duration
	Value   json.RawMessage // the transaction's reads and writes
}

// Missed is a write that another transaction did not see.
type Missed struct {
	Key, Value     json.RawMessage
	Writer, Reader int // indexes in [Finding.Transactions]
}

// partiesMax limits the number of transactions in a finding.
const partiesMax = 16

// cycleFinding builds a finding from a cycle whose vertices are indexes into component.
func (a *analysis) cycleFinding(name string, cycle []edge, component []int32) Finding {
	f := Finding{Kind: name, version: initial}
	for _, e := range cycle {
		e.from = component[e.from]
		e.to = component[e.to]
		// Consecutive realtime edges are merged, since the order is transitive.
		if last := len(f.steps) - 1; last >= 0 && e.kind == realtime && f.steps[last].kind == realtime {
			f.steps[last].to = e.to
			continue
		}
		f.steps = append(f.steps, e)
	}

	if last := len(f.steps) - 1; last > 0 && f.steps[0].kind == realtime && f.steps[last].kind == realtime {
		f.steps[0].from = f.steps[last].from
		f.steps = f.steps[:last]
	}

	for _, e := range f.steps {
		f.ops = append(f.ops, e.from)
	}
	return f
}

// complete fills in the exported fields and the JSON encoding of a finding.
func (a *analysis) complete(f *Finding) {
	for _, t := range f.ops[:min(len(f.ops), partiesMax)] {
		of := &a.txns[t]
		f.Transactions = append(f.Transactions, Transaction{
			Index:   of.op.Index,
			Process: of.op.Process,
			Outcome: of.outcome,
			Began:   of.began,
			Ended:   of.op.Time,
			Value:   of.op.Value,
		})
	}

	if f.reason != "" {
		f.Because = []string{f.reason}
	}
	for i := range f.steps {
		f.Because = append(f.Because, a.because(f, i))
	}

	f.Missed = a.missed(f)
	f.Keys, f.Elements = a.involved(f)
	f.data = a.encode(f)
}

// involved returns the keys and the values of a cycle's dependencies. For another anomaly, it returns the key and the
// values that the transactions read from it or wrote to it.
func (a *analysis) involved(f *Finding) (keys, elements []string) {
	var versions []int32
	if len(f.steps) == 0 {
		key := f.key
		if f.mop != nil {
			key = f.mop.key
		}
		keys = []string{a.names.Texts[key]}
		versions = a.accessed(f.ops[:min(len(f.ops), partiesMax)], key)
	} else if f.Missed != nil {
		keys = []string{string(f.Missed.Key)}
	}

	for _, e := range f.steps {
		if e.kind&(ww|wr|rw) == 0 {
			continue
		}
		versions = append(versions, e.before, e.after)
		if key := a.keyOf(&e); !slices.Contains(keys, key) {
			keys = append(keys, key)
		}
	}

	slices.Sort(versions)
	for _, v := range slices.Compact(versions) {
		if v != initial {
			elements = append(elements, a.text(v))
		}
	}
	return keys, elements
}

// accessed returns the versions of a key that the given transactions read or wrote.
func (a *analysis) accessed(txns []int32, key int32) (versions []int32) {
	for _, t := range txns {
		for _, m := range a.txns[t].mops {
			switch {
			case m.key != key, m.read && !m.known:
			case m.read && a.data == Lists:
				versions = append(versions, m.list...)
			default:
				versions = append(versions, m.value)
			}
		}
	}
	return versions
}

// missed returns the write that an rw edge of a cycle refers to. For a lost update, it returns the write that completed
// first.
func (a *analysis) missed(f *Finding) *Missed {
	for i := range f.steps {
		e := &f.steps[i]
		next := (i + 1) % len(f.steps)
		if e.kind == rw && max(i, next) < partiesMax {
			return &Missed{
				Key:    json.RawMessage(a.keyOf(e)),
				Value:  json.RawMessage(a.text(e.after)),
				Reader: i,
				Writer: next,
			}
		}
	}
	if f.Kind != "lost-update" {
		return nil
	}

	m := &Missed{Key: json.RawMessage(a.names.Texts[f.key]), Reader: 1}
	if a.txns[f.ops[1]].op.Time < a.txns[f.ops[0]].op.Time {
		m.Writer = 1
		m.Reader = 0
	}
	for _, op := range a.txns[f.ops[m.Writer]].mops {
		if !op.read && op.key == f.key {
			m.Value = json.RawMessage(a.text(op.value))
		}
	}
	return m
}

// because returns a sentence that explains why transaction i of a cycle must precede the next one.
func (a *analysis) because(f *Finding, i int) string {
	e := &f.steps[i]
	from := fmt.Sprintf("T%d", i+1)
	to := fmt.Sprintf("T%d", (i+1)%len(f.steps)+1)

	var reason string
	switch e.kind {
	case process:
		reason = fmt.Sprintf("process %d ran %s first", a.txns[e.from].op.Process, from)
	case realtime:
		ended := a.txns[e.from].op.Time
		began := a.txns[e.to].began
		reason = fmt.Sprintf("%s ended at %s, before %s began at %s",
			from, report.Seconds(ended, began), to, report.Seconds(began, ended))
	case wr:
		reason = fmt.Sprintf("%s wrote %s to key %s, and %s read it", from, a.text(e.after), a.keyOf(e), to)
	case ww:
		reason = fmt.Sprintf("%s wrote %s to key %s, and %s wrote %s%s", from, a.text(e.before), a.keyOf(e), to,
			a.text(e.after), a.orderEvidence(e))
	case rw:
		reason = a.rwReason(e, from, to)
	}
	return fmt.Sprintf("%s before %s: %s", from, to, reason)
}

// rwReason explains an rw edge. The arguments from and to are the names of its transactions, such as T1.
func (a *analysis) rwReason(e *edge, from, to string) string {
	if e.by != 0 {
		return fmt.Sprintf("%s read key %s as %s, and %s wrote %s in a write that began "+
			"after the write of %s had completed",
			from, a.keyOf(e), a.text(e.before), to, a.text(e.after), a.text(e.before))
	}

	state := "as unwritten"
	evidence := ", which that read did not see"
	if e.before != initial {
		state = "as " + a.text(e.before)
		if a.data == Lists {
			state = "up to " + a.text(e.before)
		}
		evidence = a.orderEvidence(e)
	}
	return fmt.Sprintf("%s read key %s %s, and %s wrote %s%s", from, a.keyOf(e), state, to, a.text(e.after), evidence)
}

// orderEvidence returns a clause that states why the version e.after is ordered after e.before. That order need not
// be the order in time, so the clause names the observation that it rests on.
func (a *analysis) orderEvidence(e *edge) string {
	switch {
	case a.data == Registers:
		return " after it had read " + a.text(e.before)
	case e.seen == inLongestRead:
		return ", which follows " + a.text(e.before) + " in a read"
	case e.seen == inOtherRead:
		return " (this order is inferred, because the longest read does not show " + a.text(e.after) + ")"
	}
	return " (this order is inferred, because no read shows " + a.text(e.after) + ")"
}

func (a *analysis) keyOf(e *edge) string { return a.names.Texts[a.versions[e.after].key] }

// MarshalJSON encodes the finding in the format of Maelstrom's results.
func (f Finding) MarshalJSON() ([]byte, error) { return f.data, nil }

// encode returns the JSON encoding of a finding.
func (a *analysis) encode(f *Finding) []byte {
	all := make([][]byte, 0, len(f.ops)+1)
	for _, t := range f.ops[:min(len(f.ops), partiesMax)] {
		all = append(all, a.txns[t].op.AppendJSON(nil))
	}

	o := object("{")
	switch {
	case len(f.steps) > 0:
		o.add("cycle", array(append(all, all[0])))
		o.add("steps", a.encodeSteps(f))
		o.add("type", jsontext.AppendString(nil, f.Kind))
		return o.end()
	case f.mop != nil:
		o.add("op", all[0])
		o.add("mop", a.encodeMop(f.mop))
		if len(all) > 1 {
			o.add("writer", all[1])
		}
		if f.expected != "" {
			o.add("expected", []byte(f.expected))
		} else if f.version != initial {
			o.add("element", []byte(a.text(f.version)))
		}
	default:
		o.add("key", []byte(a.names.Texts[f.key]))
		if f.state != "" {
			o.add("value", []byte(f.state))
		}
		if f.list != nil {
			o.add("scc", []byte(a.listText(f.list)))
		}
		o.add("txns", array(all))
	}
	o.add("because", jsontext.AppendString(nil, f.reason))
	return o.end()
}

func (a *analysis) encodeSteps(f *Finding) []byte {
	var steps [][]byte
	for i := range f.steps {
		e := &f.steps[i]
		o := object("{")
		o.add("type", jsontext.AppendString(nil, e.kind.String()))
		if e.kind&(ww|wr|rw) != 0 {
			o.add("key", []byte(a.keyOf(e)))
			o.add("value", []byte(a.text(e.before)))
			if e.kind != wr {
				o.add("value'", []byte(a.text(e.after)))
			}
		}
		o.add("because", jsontext.AppendString(nil, f.Because[i]))
		steps = append(steps, o.end())
	}
	return array(steps)
}

func (a *analysis) encodeMop(m *mop) []byte {
	return fmt.Appendf(nil, `["r",%s,%s]`, a.names.Texts[m.key], a.state(m))
}

// object builds a JSON object.
type object jsontext.Object

func (o *object) add(name string, value []byte) {
	*o = append(object(jsontext.Object(*o).Name(name)), value...)
}

func (o *object) end() []byte { return append(*o, '}') }

func array(values [][]byte) []byte {
	return slices.Concat([]byte("["), bytes.Join(values, []byte(",")), []byte("]"))
}
