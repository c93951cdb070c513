// Package txn provides the parts that the transactional workloads share. [New] returns such a workload, and [Check]
// checks its history and returns [Results]. Package [eddy/internal/workloadkit/txn/analysis] finds the anomalies.
package txn

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"eddy/internal/base/jsontext"
	"eddy/internal/workloadkit/txn/analysis"
	"eddy/workload"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// Registers and Lists validate the "txn" field of a reply in the register and list workloads, respectively.
var (
	Registers = &workload.Kind{
		Form:   `[["r", key, value], ["w", key, value], ...]`,
		Not:    "a list of reads and writes",
		Admits: isRegisterTxn,
	}
	Lists = &workload.Kind{
		Form:   `[["r", key, [...]], ["append", key, element], ...]`,
		Not:    "a list of reads of lists and appends",
		Admits: isListTxn,
	}
)

// New returns a transactional workload, for which the caller must set Checker.Check. The argument write is the name of
// the write operation, such as "w" or "append".
func New(name, write string, kind *workload.Kind) workload.Workload {
	reply := *kind // A write without its value is not merely malformed, so it must reach alters.
	reply.Admits = func(value []byte) bool { return kind.Admits(value) || shortWrite(value) != "" }

	return workload.Workload{
		Name: name,
		Checker: checker.Checker{
			Fs:               []string{"txn"},
			NamesKeys:        true,
			ChecksUnfinished: true,
			Admits:           kind.Admits,
			Empty:            func() checker.WorkloadResults { return &Results{} },
		},
		Models:       analysis.Models(),
		KeepsClients: true,
		Uses:         []string{"key-count", "min-txn-length", "max-txn-length", "max-writes-per-key"},
		// The default final phase reads nothing, and only waits for the nodes to recover. Maelstrom has no such phase.
		Final: func(workload.Generator) workload.Script { return &everyKey{} },
		NewGenerator: func(s workload.Setting, _ *rand.Rand) workload.Generator {
			return &generator{
				pool:  workload.NewKeyPool(s.Options),
				write: write,
				least: s.Options.MinTxnLength,
				most:  s.Options.MaxTxnLength,
			}
		},
		Calls: []workload.Call{{
			F:        "txn",
			Argument: "txn",
			Example:  `[["r",1,null],["` + write + `",1,7777]]`,
			Reply:    workload.Schema{Type: "txn_ok", Field: "txn", Kind: &reply},
			Alters:   alters,
			Remarks:  remarks,
		}},
	}
}

// generator produces random transactions. All lengths from least to most are equally likely.
type generator struct {
	pool        *workload.KeyPool
	write       string // name of the write operation
	least, most int
	keys        int // all keys used so far are below this number
}

func (g *generator) Next(rng *rand.Rand) workload.Invocation {
	value := []byte{'['}
	for i := range g.least + rng.IntN(g.most-g.least+1) {
		if i > 0 {
			value = append(value, ',')
		}
		key, written, write := g.pool.Draw(rng)
		g.keys = max(g.keys, key+1)
		if write {
			value = appendWrite(value, g.write, key, written)
		} else {
			value = appendRead(value, key)
		}
	}
	return workload.Invocation{F: "txn", Value: append(value, ']')}
}

func appendRead(value []byte, key int) []byte {
	value = append(value, `["r",`...)
	value = strconv.AppendInt(value, int64(key), 10)
	return append(value, `,null]`...)
}

// appendWrite appends a micro-operation with the name f that writes the value written to key.
func appendWrite(value []byte, f string, key, written int) []byte {
	value = append(value, `["`...)
	value = append(value, f...)
	value = append(value, `",`...)
	value = strconv.AppendInt(value, int64(key), 10)
	value = append(value, ',')
	value = strconv.AppendInt(value, int64(written), 10)
	return append(value, ']')
}

// ReadEveryKey returns a script that reads every key that the generator has used. The generator must come from a
// workload created by [New].
func ReadEveryKey(of workload.Generator) workload.Script {
	return &everyKey{keys: of.(*generator).keys}
}

// everyKey is a script that reads all keys from 0 to keys-1, at most readsMax of them per transaction.
type everyKey struct{ next, keys int }

// readsMax limits the number of reads in one final transaction.
const readsMax = 500

func (s *everyKey) Next(now time.Duration, _ *rand.Rand) (workload.Invocation, time.Duration, bool) {
	if s.next == s.keys {
		return workload.Invocation{}, now, false
	}

	value := []byte{'['}
	for end := min(s.next+readsMax, s.keys); s.next < end; s.next++ {
		if len(value) > 1 {
			value = append(value, ',')
		}
		value = appendRead(value, s.next)
	}
	return workload.Invocation{F: "txn", Value: append(value, ']'), Final: true}, now, true
}

func isRegisterTxn(value []byte) bool { return isTxn(value, "w", func([]byte) bool { return true }) }
func isListTxn(value []byte) bool     { return isTxn(value, "append", workload.IsList) }

// alters describes how a reply fails to echo the requested operations, which it may list in any order. The values of
// reads are ignored, and keys may be returned as strings.
func alters(requested, replied json.RawMessage) string {
	if how := shortWrite(replied); how != "" {
		return how
	}

	want := operations(requested)
	got := operations(replied)
	if len(want) != len(got) {
		return fmt.Sprintf("the request has %s, but the reply has %d",
			report.Plural(len(want), "operation", "operations"), len(got))
	}

	for i := range want {
		if !echoes(want[i], got[i]) && !slices.Equal(sorted(want), sorted(got)) {
			return fmt.Sprintf("operation %d is %s in the request, but %s in the reply",
				i+1, written(want[i]), written(got[i]))
		}
	}
	return ""
}

// shortWrite describes the first write in a reply that has a key but no value. It returns "" if there is none.
func shortWrite(replied json.RawMessage) string {
	if len(replied) == 0 || replied[0] != '[' {
		return ""
	}

	mops := jsontext.In(replied)
	for i := 1; mops.Next(); i++ {
		if isShortWrite(mops.Value) {
			return fmt.Sprintf("operation %d is %s in the reply, without the value that was written",
				i, jsontext.Abbreviate(mops.Value, 40))
		}
	}
	return ""
}

// isShortWrite reports whether raw is a list that consists only of the name of a write and a key.
func isShortWrite(raw []byte) bool {
	if raw[0] != '[' {
		return false
	}
	parts := jsontext.In(raw)
	if !parts.Next() {
		return false
	}

	isWrite := string(parts.Value) == `"w"` || string(parts.Value) == `"append"`
	return isWrite && parts.Next() && !parts.Next()
}

// remarks describes a reply that echoes the requested operations in a different order, or their keys as strings. Elle
// uses the order in the reply.
func remarks(requested, replied json.RawMessage) string {
	want := operations(requested)
	got := operations(replied)

	for i := range min(len(want), len(got)) {
		if !echoes(want[i], got[i]) {
			return fmt.Sprintf("replied to a transaction with its operations in a different order: "+
				"operation %d is %s in the request, but %s in the reply", i+1, written(want[i]), written(got[i]))
		}
		if got[i][1][0] == '"' && want[i][1][0] != '"' {
			return fmt.Sprintf("replied to a transaction with the string %s for the key %s; Eddy takes it "+
				"for the number, but Maelstrom's checker can fail with an exception", got[i][1], want[i][1])
		}
	}
	return ""
}

func sorted(txn []mop) (all []string) {
	for _, mop := range txn {
		all = append(all, fmt.Sprint(repeated(mop)))
	}
	slices.Sort(all)
	return all
}

// repeated returns the part of an operation that a reply must echo.
func repeated(parts mop) [3]string {
	all := [3]string{string(parts[0]), strings.Trim(history.Canonical(parts[1]), `"`)}
	if !isRead(parts[0]) {
		all[2] = history.Canonical(parts[2])
	}
	return all
}

// isRead reports whether f is the name of a read. In a stored history, a keyword may have kept its colon.
func isRead(f json.RawMessage) bool { return string(f) == `"r"` || string(f) == `":r"` }

// echoes reports whether got repeats the part of want that a reply must echo.
func echoes(want, got mop) bool { return isCopy(want, got) || repeated(want) == repeated(got) }

// isCopy reports whether got repeats want byte for byte, apart from the result of a read.
func isCopy(want, got mop) bool {
	if !bytes.Equal(want[0], got[0]) || !bytes.Equal(want[1], got[1]) {
		return false
	}
	return isRead(want[0]) || bytes.Equal(want[2], got[2])
}

func written(parts mop) string {
	return fmt.Sprintf("[%s, %s, %s]", parts[0], parts[1], jsontext.Abbreviate(parts[2], 40))
}

// mop is a micro-operation, which is one read or write in a transaction. It holds the name, the key and the value.
type mop [3]json.RawMessage

func operations(txn json.RawMessage) (all []mop) {
	eachMop(txn, func(f, key, value json.RawMessage) { all = append(all, mop{f, key, value}) })
	return all
}

// isTxn reports whether value is a well-formed result of a transaction. The function readable validates each value
// that was read.
func isTxn(value []byte, write string, readable func(value []byte) bool) bool {
	if value[0] != '[' {
		return false
	}

	sound := true
	history.EachElement(value, func(mop json.RawMessage) bool {
		f, _, value, ok := history.Mop(mop)
		switch {
		case !ok:
			sound = false
		case string(f) == `"r"` && readable(value):
			sound = true
		default:
			sound = string(f) == strconv.Quote(write)
		}
		return sound
	})
	return sound
}
