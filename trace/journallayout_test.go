package trace

import (
	"reflect"
	"testing"
)

func TestUsualLayoutIsReadLikeAnyOther(t *testing.T) {
	for line, isUsual := range map[string]bool{
		`{"time":-12,"type":"send","id":7,"src":"c0","dest":"n0","body":{"type":"init"}}`:                true,
		`{"time":12,"type":"recv","id":7,"src":"c0","dest":"n0"}`:                                        true,
		`{"time":12,"type":"send","id":7,"src":"c0","dest":"n0","body":{"type":"init"},"body_bytes":99}`: false,
		`{"time":12,"type":"lost","id":7,"src":"n1","dest":"n0","why":"partition"}`:                      false,
		`{"time":12,"type":"recv","id":7,"src":"a\"b","dest":"n0"}`:                                      false,
		`{"time":1.5,"type":"recv","id":7,"src":"c0","dest":"n0"}`:                                       false,
		`{"time":12,"type":"recv","id":7,"dest":"n0","src":"c0"}`:                                        false,
		`{"time":12,"type":"recv","id":7,"src":"c0}`:                                                     false,
	} {
		p := newParser()
		got, ok := p.usualMessage([]byte(line))
		if ok != isUsual {
			t.Errorf("%s: usual is %v, want %v", line, ok, isUsual)
		}

		var want Message
		p.fields(&want, []byte(line))
		if ok && !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %+v, want %+v", line, got, want)
		}
	}
}
