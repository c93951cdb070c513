package history

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"
)

// TestListsKeepTheirText encodes and decodes reads that share their elements. The nodes append to a list, sort it,
// forget values or return them in any order, and format JSON as several languages do.
func TestListsKeepTheirText(t *testing.T) {
	for seed := range uint64(20) {
		random := rand.New(rand.NewPCG(seed, 2))
		var run Lists
		var encoder Encoder
		var whole, sharing History
		var file []byte
		var nodes [3][]string
		for i := range 200 {
			node := random.IntN(3)
			nodes[node] = grown(random, nodes[node])
			separator := []string{",", ", ", " , "}[node]
			value := json.RawMessage("[" + strings.Join(nodes[node], separator) + "]")
			op := Op{Index: i, Time: time.Duration(i), Type: OK, Process: node, F: "read", Value: value}
			whole = append(whole, op)
			run.Take(fmt.Sprint("n", node), &op)
			if !bytes.Equal(op.Whole(), value) {
				t.Fatalf("seed %d: read %d of %s is kept as %s", seed, i, value, op.Whole())
			}
			sharing = append(sharing, op)
			file = encoder.Append(file, op)
		}
		read, err := Read(bytes.NewReader(file), "file")
		read = slices.DeleteFunc(read, func(op Op) bool { return op.Type == Invoke }) // Read adds the invocations
		if err != nil || len(read) != len(whole) {
			t.Fatalf("seed %d: %d operations, %v", seed, len(read), err)
		}
		for i := range read {
			if len(whole[i].Value) > len("[]") && !bytes.Equal(read[i].Value, whole[i].Value) {
				t.Fatalf("seed %d: read %d of %s comes back as %s", seed, i, whole[i].Value, read[i].Value)
			}
		}
		if h := sharing.Whole(); h.HasLists() || len(h) != len(whole) {
			t.Errorf("seed %d: the whole history has lists", seed)
		}
	}
}

// grown simulates the next state of a node's list. It adds a few values, and occasionally truncates or shuffles the
// list.
func grown(random *rand.Rand, values []string) []string {
	for range random.IntN(4) {
		value := []string{fmt.Sprint(random.IntN(2000)), fmt.Sprintf(`"a,]%d"`, random.IntN(10)), `[1,[2]]`, `{"k": "]"}`}[max(0, random.IntN(8)-4)]
		at := len(values)
		if random.IntN(8) == 0 {
			at = max(0, at-random.IntN(5))
		}
		values = append(values[:at:at], append([]string{value}, values[at:]...)...)
	}
	switch random.IntN(100) {
	case 0:
		return values[:random.IntN(len(values)+1)]
	case 1:
		random.Shuffle(len(values), func(i, j int) { values[i], values[j] = values[j], values[i] })
	}
	return values
}

func TestAShortenedTextIsWholeAgain(t *testing.T) {
	var lists Lists
	lists.Add("n1", List{}, json.RawMessage(`[1, 2, 12]`))
	for _, c := range [][2]string{
		{`{"a":[2, 1]}`, `{"a":[2, 1]}`},
		{`{"a":[1, 2, 12, 3],"b":[1, 2]}`, `{"a":[ 3],"b":[1, 2]}`},
		{`{"a":[1, 2, 12]}`, `{"a":[]}`},
		{`{"a":[1, 2, 123]}`, `{"a":[ 123]}`},
		{`{"a":[1, 2]}`, `{"a":[]}`},
		{`{"a":[1]}`, `{"a":[1]}`}, // the shared prefix is too short to remove
		{`{"a":[1, 2, 12,]}`, `{"a":[1, 2, 12,]}`},
		{`{"a":[1, 2`, `{"a":[1, 2`},
		{`{"a":1}`, `{"a":1}`},
	} {
		text, short := c[0], c[1]
		s := lists.Shorten("n1", []byte(text))
		if string(s.Text) != short || string(s.Whole()) != text || json.Valid(s.Text) != json.Valid([]byte(text)) {
			t.Errorf("%s is shortened to %s, which is %s as a whole", text, s.Text, s.Whole())
		}
	}
}

func TestALaterFormatIsRefusedByName(t *testing.T) {
	const op = `{"index":0,"time":0,"type":"ok","process":0,"f":"read","value":[3],"eddy:list":0,"eddy:from":%d}`
	for text, want := range map[string]string{
		`{"eddy:format":2,"type":"x"}` + "\n" + fmt.Sprintf(op, 0): "",
		// Another program's fields named "list" and "from" must be ignored.
		`{"index":0,"time":0,"type":"ok","process":0,"f":"read","value":[3],"list":"a","from":"n1"}`: "",
		`{"eddy:format":9,"type":"x"}` + "\n" + fmt.Sprintf(op, 0):                                   "version 9",
		fmt.Sprintf(op, 5): "is part of the file missing",
	} {
		_, err := Read(strings.NewReader(text), "file")
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got the error %v, want one that contains %q, or none if that is empty", text, err, want)
		}
	}
}
