package protocol

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
)

func TestFittedPagesArePrefixesWithinTheLimit(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	for range 2000 {
		var pages []KeyValue
		whole, limit := map[string]string{}, random.IntN(1200)
		for k := range 1 + random.IntN(6) {
			key, page := strings.Repeat("\"", 3*k), []byte(nil)
			for i := range 1 + random.IntN(5) {
				page = AppendEntry(page, i, int64(i), fmt.Appendf(nil, `[ "%s"]`, strings.Repeat("],", random.IntN(40))))
			}
			pages, whole[key] = append(pages, KeyValue{key, append(page, ']')}), string(page)+","
		}
		reply, entries := []byte("{"), 0
		for _, p := range fit(pages, limit, 0) {
			if !json.Valid(p.Value) || !strings.HasPrefix(whole[p.Key], string(p.Value[:len(p.Value)-1])+",") {
				t.Fatalf("%s is not the start of %s", p.Value, whole[p.Key])
			}
			reply, entries = append(AppendKey(reply, p.Key), p.Value...), entries+bytes.Count(p.Value, []byte("[ "))
			if len(p.Value) == len(whole[p.Key]) {
				delete(whole, p.Key)
			}
		}
		const entryMax = 130 // with its key
		space := limit - envelopeBytes - len(reply)
		if entries == 0 || entries > 1 && space < 0 || len(whole) > 0 && space > entryMax {
			t.Fatalf("with a limit of %d, %d bytes are left after %s", limit, space, reply)
		}
	}
}

func TestBusyKeysDoNotStarveOthers(t *testing.T) {
	const limit, polls = 1000, 400
	keys, sizes := []string{"a", "b", "c", "d"}, []int{1, limit / 2, limit / 2, 2 * limit}
	offsets := map[string]int64{}
	for range polls {
		var pages []KeyValue
		for i, key := range keys {
			page := AppendEntry(nil, 0, offsets[key], bytes.Repeat([]byte("1"), sizes[i]))
			pages = append(pages, KeyValue{key, append(page, ']')})
		}
		for _, p := range fit(pages, limit, 0) {
			offsets[p.Key]++
		}
	}
	for _, key := range keys {
		if offsets[key] < int64(polls/len(keys)/2) {
			t.Errorf("key %s is in %d of %d replies", key, offsets[key], polls)
		}
	}
}

func TestSmallLimitLeavesEachKeyOneEntry(t *testing.T) {
	pages := Fit([]KeyValue{{"a", []byte("[[0,1],[1,2]]")}, {"b", []byte("[[5,3],[6,4]]")}}, 1)
	if got, want := fmt.Sprintf("%s", pages), "[{a [[0,1]]} {b [[5,3]]}]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
