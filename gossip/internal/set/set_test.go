package set

import (
	"encoding/json"
	"fmt"
	"strconv"
	"testing"

	"eddy/actor/node/wire"
)

func valueOf(text string) Value {
	v, err := ValueOf(wire.Raw(text))
	if err != nil {
		panic(err)
	}
	return v
}

func TestValuesAreComparedByCanonicalForm(t *testing.T) {
	var v Set
	for _, c := range []struct {
		value string
		fresh bool
	}{
		{`1`, true}, {`"1"`, true}, {`1.0`, true}, {`1`, false}, {`10e-1`, false},
		{`{"a":1,"b":2}`, true}, {`{ "b" : 2, "a" : 1 }`, false}, {`{"a":1,"b":"2"}`, true},
		{`"\u0061"`, true}, {`"a"`, false}, {`[1,2]`, true}, {`[2,1]`, true}, {`[1, 2]`, false},
		{`null`, true}, {`false`, true}, {`""`, true},
		{`123456789012345678901234567890`, true}, {`123456789012345678901234567891`, true},
	} {
		if fresh := v.Learn(valueOf(c.value), Origin{Link: FromClient}); fresh != c.fresh {
			t.Errorf("Learn(%s) = %v, want %v", c.value, fresh, c.fresh)
		}
	}

	var all []json.RawMessage
	if err := json.Unmarshal([]byte("["+string(v.encoded)+"]"), &all); err != nil {
		t.Fatalf("the set is encoded as %s, want valid JSON: %v", v.encoded, err)
	}
	if len(all) != v.Len() {
		t.Errorf("%d values are encoded, want the %d of the log: %s", len(all), v.Len(), v.encoded)
	}
}

func TestSnapshotIsImmutable(t *testing.T) {
	const before, after = 1000, 100_000
	var v Set
	for i := range before {
		v.Learn(valueOf(strconv.Itoa(i)), Origin{Link: FromClient})
	}
	encoded := string(v.encoded)
	log := v.Log
	snapshot := v.encoded

	for i := range after {
		v.Learn(valueOf(strconv.Itoa(before+i)), Origin{Link: FromClient})
	}

	if string(snapshot) != encoded {
		t.Error("the encoding changed under its reader, want it unchanged")
	}
	for i := range log.Len() {
		if value := log.At(i); string(value) != strconv.Itoa(i) {
			t.Fatalf("value %d of the log is now %s, want %d", i, value, i)
		}
	}
}

// filledValues returns a set with n values of up to seven digits.
func filledValues(n int) *Set {
	var v Set
	for i := range n {
		v.Learn(valueOf(strconv.Itoa(i)), Origin{Link: FromClient})
	}
	return &v
}

// BenchmarkRead measures a read at several sizes of the set. It compares that with copying the bytes, and with encoding
// every value.
func BenchmarkRead(b *testing.B) {
	for n := 100; n <= 1_000_000; n *= 10 {
		v := filledValues(n)
		ints := make([]int, n)
		for i := range ints {
			ints[i] = i
		}
		header := wire.Header{Src: "n1", Dest: "c1", Type: "read_ok", InReplyTo: 1, HasInReplyTo: true}

		b.Run(fmt.Sprintf("values=%d/answer", n), func(b *testing.B) {
			b.SetBytes(int64(len(v.encoded)))
			for b.Loop() {
				if _, err := wire.AppendMessage(nil, header, v.Reply("messages")); err != nil {
					b.Fatal(err)
				}
			}
		})

		b.Run(fmt.Sprintf("values=%d/copy", n), func(b *testing.B) {
			b.SetBytes(int64(len(v.encoded)))
			for b.Loop() {
				_ = append([]byte(nil), v.encoded...)
			}
		})

		b.Run(fmt.Sprintf("values=%d/encode", n), func(b *testing.B) {
			for b.Loop() {
				if _, err := wire.AppendMessage(nil, header, map[string][]int{"messages": ints}); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

// BenchmarkBroadcast measures adding a value to sets of several sizes.
func BenchmarkBroadcast(b *testing.B) {
	for n := 100; n <= 1_000_000; n *= 10 {
		b.Run(fmt.Sprintf("values=%d", n), func(b *testing.B) {
			const batch = 1000
			v := filledValues(n)
			next := n
			b.ResetTimer()
			for range b.N {
				for range batch {
					value, err := ValueOf(strconv.AppendInt(nil, int64(next), 10))
					if err != nil {
						b.Fatal(err)
					}
					if !v.Learn(value, Origin{Link: FromClient}) {
						b.Fatalf("%d is reported as known, want new", next)
					}
					next++
				}
			}
			b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*batch), "ns/value")
		})
	}
}

func TestLogRecordsTheOriginOfEachValue(t *testing.T) {
	var v Set
	all := []Origin{{Link: FromClient}, {Link: 0}, {Link: 99_999, Hub: true}, {Link: 1<<23 - 2}}
	for i, from := range all {
		v.Learn(valueOf(strconv.Itoa(i)), from)
	}

	for i, from := range all {
		if got := v.Origin(i); got != from {
			t.Errorf("value %d has the origin %+v, want %+v", i, got, from)
		}
		if got := string(v.At(i)); got != strconv.Itoa(i) {
			t.Errorf("value %d is %s, want %d", i, got, i)
		}
	}
}
