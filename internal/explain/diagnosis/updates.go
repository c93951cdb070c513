package diagnosis

import (
	"encoding/json"
	"math/big"
	"slices"
	"strings"

	"eddy/internal/base/jsontext"
	"eddy/internal/explain/claim"
	"eddy/internal/explain/payload"
	"eddy/internal/explain/stores"
	"eddy/workload/checker"
	"eddy/workload/history"
)

// summed is implemented by workload results that can compute how far a sum is
// from the nearest possible one.
type summed interface{ Off(sum *big.Int) *big.Int }

// storedSum proposes as causes the store accesses that changed a sum
// incorrectly.
//
// An overwrite counts only if the key's final value descends from it, and the key has changed by adds of two sizes,
// which rules out locks and version numbers. A rejected cas counts only if the node made fewer writes of that amount
// than it acknowledged adds of it, and no message that it sent to a node during the add arrived.
func (d *diagnosis) storedSum() []claim.Claim {
	claims, err := stores.SumClaims(d.Run)
	d.warn(err)
	return d.leadingToSymptom(claims...)
}

// wrongSteps proposes that the nodes store other amounts than the clients add.
func (d *diagnosis) wrongSteps() []claim.Claim {
	claims, err := stores.WrongSteps(d.Run, d.NodeOf(d.witness.Known.Process), d.Symptom.Sum.Got)
	d.warn(err)
	return d.leadingToSymptom(claims...)
}

// unbalanced proposes that the nodes changed a store by other totals than their adds, if that accounts for the sum. A
// node that was stopped has a reason for such a difference.
func (d *diagnosis) unbalanced() []claim.Claim {
	if len(d.Stops) > 0 || len(d.Kills("", 0, claim.Forever)) > 0 {
		return nil
	}

	claims, err := stores.Unbalanced(d.Run)
	d.warn(err)
	claims = slices.DeleteFunc(claims, func(c claim.Claim) bool { return d.Symptom.Sum.Fit(c.Effect) != claim.Exactly })
	return d.leadingToSymptom(claims...)
}

// excessWrite proposes the first write that stored more than the clients had added, or less than before.
func (d *diagnosis) excessWrite() []claim.Claim {
	claims, err := stores.ExcessWrite(d.Run, d.NodeOf(d.witness.Known.Process), d.Symptom.Sum.Got, d.Symptom.At)
	d.warn(err)
	return d.leadingToSymptom(claims...)
}

// lostUpdates proposes as causes the writes to a store that replaced a value
// that the writing node had not read. It applies to workloads with keys. Writes
// that dropped a list element come first.
func (d *diagnosis) lostUpdates() []claim.Claim {
	w := d.witness
	key := keyOf(w)
	if w.Kind == checker.Unreadable {
		return nil
	}

	var drops, others []claim.Claim
	err := stores.Replay(d.Run, func(a *stores.Access) {
		overwrites := a.Wrote && a.Type == "write" && a.Held != nil
		if a.At > d.Symptom.At || !overwrites || a.Uncertain() {
			return
		}
		isOtherKey := key != "" && hasDigit(a.Key) && !hasToken(a.Key, key)
		if isOtherKey {
			return
		}

		c := claim.Claim{Mechanism: claim.LostUpdate, Events: []claim.Event{a.Event()}}
		if a.LosesUpdate() {
			c.Text = a.LostText()
		} else if d.out.Options.Workload == "txn-list-append" { // In this workload, clients only append.
			c.Text = a.DropsText()
		}
		if c.Text == "" {
			return
		}

		if dropped := droppedBy(a, key); len(dropped) > 0 && w.Kind != checker.NotLinearizable {
			drop := c
			drop.Effect.Dropped = dropped
			drops = append(drops, drop)
		}

		if d.mayLoseUpdate(a) {
			both := []claim.Event{{At: a.Held.Since, Dest: a.Held.Node}, a.Event()}
			if w.Kind == checker.NotLinearizable { // The witness may show only one of the two.
				c.Effect.During = both[:1]
				others = append(others, c)
				both = both[1:]
			}
			c.Effect.During = both
			others = append(others, c)
		}
	})
	d.warn(err)

	slices.Reverse(others)
	return d.leadingToSymptom(slices.Concat(drops, others)...)
}

// droppedBy returns the elements that a write removed from a list. If the value is an object with a field for the
// workload's key, only that field counts.
func droppedBy(a *stores.Access, key string) []string {
	before := []byte(a.Held.Value)
	after := []byte(a.Value)
	if !payload.IsContainer(before) {
		return nil
	}
	if before[0] == '{' && key != "" && !hasToken(a.Key, key) {
		before = jsontext.Field(before, key)
		after = jsontext.Field(after, key)
	}

	kept := make(map[string]bool)
	for _, element := range payload.Scalars(after) {
		kept[element] = true
	}
	return slices.DeleteFunc(payload.Scalars(before), func(element string) bool { return kept[element] })
}

// mayLoseUpdate reports whether a write had to be based on the current value. A
// write to a register may replace any value, unless it implements a
// compare-and-set.
func (d *diagnosis) mayLoseUpdate(a *stores.Access) bool {
	w := d.witness
	if w.Kind != checker.NotLinearizable {
		return len(w.Because) == 0 || w.Kind == "lost-update" || len(droppedBy(a, keyOf(w))) > 0
	}

	swaps := false
	for _, op := range d.ops {
		isOpenOnNode := op.node == a.Node && op.began <= a.At && a.At <= op.end
		if !isOpenOnNode || !op.sets(string(w.Value), a.Value) {
			continue
		}
		if op.f != "cas" {
			return false
		}
		swaps = true
	}
	return swaps
}

// keysOf returns the keys that a witness is about, the most significant first.
func keysOf(w *checker.Witness) []string {
	if w.Kind == checker.NotLinearizable || w.Kind == checker.Diverged {
		return []string{history.Canonical(w.Value)}
	}
	return w.Keys
}

// keyOf returns the first key of a witness without quotes, or "" if it has none.
func keyOf(w *checker.Witness) string {
	if keys := keysOf(w); len(keys) > 0 {
		return strings.Trim(keys[0], `"`)
	}
	return ""
}

func hasDigit(text string) bool { return strings.ContainsAny(text, "0123456789") }

// hasToken reports whether text contains key and its first occurrence is not
// part of a longer number.
func hasToken(text, key string) bool {
	before, after, found := strings.Cut(text, key)
	return found && !hasDigit(lastByte(before)) && !hasDigit(after[:min(1, len(after))])
}

func lastByte(text string) string { return text[max(0, len(text)-1):] }

func integer(value json.RawMessage) (*big.Int, bool) {
	return new(big.Int).SetString(string(value), 10)
}
