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
		whole := map[string]string{}
		limit := random.IntN(1200)
		for k := range 1 + random.IntN(6) {
			key := strings.Repeat("\"", 3*k)
			var page []byte
			for i := range 1 + random.IntN(5) {
				value := fmt.Appendf(nil, `[ "%s"]`, strings.Repeat("],", random.IntN(40)))
				page = AppendEntry(page, i, int64(i), value)
			}
			whole[key] = string(page) + ","
			pages = append(pages, KeyValue{key, append(page, ']')})
		}

		reply := []byte("{")
		entries := 0
		for _, p := range fit(pages, limit, 0) {
			if !json.Valid(p.Value) {
				t.Fatalf("got the page %s, want valid JSON", p.Value)
			}
			if !strings.HasPrefix(whole[p.Key], string(p.Value[:len(p.Value)-1])+",") {
				t.Fatalf("got the page %s, want a prefix of %s", p.Value, whole[p.Key])
			}
			reply = append(AppendKey(reply, p.Key), p.Value...)
			entries += bytes.Count(p.Value, []byte("[ "))
			if len(p.Value) == len(whole[p.Key]) {
				delete(whole, p.Key)
			}
		}

		const entryMax = 130 // with its key
		space := limit - envelopeBytes - len(reply)
		if entries == 0 {
			t.Fatalf("limit %d: got %s, want at least one entry", limit, reply)
		}
		if entries > 1 && space < 0 {
			t.Fatalf("limit %d: %s is %d bytes too long, want it to fit", limit, reply, -space)
		}
		if len(whole) > 0 && space > entryMax {
			t.Fatalf("limit %d: %d bytes are unused after %s, want at most %d", limit, space, reply, entryMax)
		}
	}
}

func TestBusyKeysDoNotStarveOthers(t *testing.T) {
	const limit, polls = 1000, 400
	keys := []string{"a", "b", "c", "d"}
	sizes := []int{1, limit / 2, limit / 2, 2 * limit}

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

	halfShare := int64(polls / len(keys) / 2)
	for _, key := range keys {
		if offsets[key] < halfShare {
			t.Errorf("key %s is in %d of %d replies, want at least %d", key, offsets[key], polls, halfShare)
		}
	}
}

func TestSmallLimitLeavesEachKeyOneEntry(t *testing.T) {
	pages := Fit([]KeyValue{{"a", []byte("[[0,1],[1,2]]")}, {"b", []byte("[[5,3],[6,4]]")}}, 1)
	const want = "[{a [[0,1]]} {b [[5,3]]}]"
	if got := fmt.Sprintf("%s", pages); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
