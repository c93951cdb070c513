package kafka

import (
	"fmt"
	"strconv"
	"testing"
)

func TestPolledMessagesYieldTheHighestOffsetOfEachKey(t *testing.T) {
	for messages, want := range map[string]string{
		`{}`:                               "",
		`{"a":[],"b":null}`:                "a -1 false;b -1 false;",
		`{"a":[[7,"]"],[3,[[9,1]]]]}`:      "a 7 true;",
		`{"\u0061":[[-4,1]],"b":[[0,{}]]}`: "a -1 true;b 0 true;",
		`{"a":[[9223372036854775806,1]]}`:  "a 9223372036854775806 true;",
		`{ "a" : [ [ 1 , 2 ] , [ 2 , 3 ] ] , "b" : null , "c" : [ ] }`: "a 2 true;b -1 false;c -1 false;",
	} {
		got := ""
		eachPolled(polledOf([]byte(`[ [ "poll" , `+messages+`]]`)), func(key string, offset int64, any bool) {
			got += fmt.Sprint(key, " ", offset, any, ";")
		})
		if got != want || !isMessages([]byte(messages)) {
			t.Errorf("%s: got %q, want %q; admitted: %v", messages, got, want, isMessages([]byte(messages)))
		}
	}
}

func TestMessagesOfAnotherFormAreNotAdmitted(t *testing.T) {
	for _, messages := range []string{
		`null`, `[]`, `"{"`, `{"a":1}`, `{"a":{}}`, `{"a":[1]}`, `{"a":[null]}`, `{"a":[[]]}`, `{"a":[[1]]}`, `{"a":[[1,2,3]]}`,
		`{"a":[["1",2]]}`, `{"a":[[1.0,2]]}`, `{"a":[[9223372036854775807,2]]}`, `{"a":[[1,2],{"1":2}]}`, `{"a":[],"b":true}`,
	} {
		if isMessages([]byte(messages)) {
			t.Errorf("%s is admitted", messages)
		}
	}
}

func TestOffsetsKeepTheirValuesWhenTheyGetAnIndex(t *testing.T) {
	const keys = 3 * unindexedMax
	var o offsets
	for n := range keys {
		for key := range n + 1 {
			o.raise(strconv.Itoa(key), int64(key+n))
		}
	}
	for key := range keys {
		if got, ok := o.get(strconv.Itoa(key)); !ok || got != int64(key+keys-1) || len(o.all) != keys {
			t.Fatalf("key %d of %d has the offset %d", key, len(o.all), got)
		}
	}
}
