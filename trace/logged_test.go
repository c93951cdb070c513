package trace

import (
	"fmt"
	"testing"

	"eddy/internal/logformat/logline"
)

// Earlier releases wrote such lines, and a program's own logger still does.
func TestUnmarkedLogLinesKeepTheirTimeNodeAndMessage(t *testing.T) {
	const head = `{"level":"warn","time":2000000000,`
	for line, want := range map[string]string{
		head + `"event":"m","node":"n0","time":0,"node":"n9","event":1,"level":2}`: `false warn: m time=0 node="n9" event=1 level=2`,
		`{"level":"warn","ts":2,"msg":"m","time":7,"event":"e","node":"n9"}`:       `false warn: m time=7 event="e" node="n9"`,
		head + `"event":"m","msg":"x","stack":1,"record":true}`:                    `false warn: m msg="x" stack=1 record=true`,
		head + `"event":"rejected","actor":"a","count":77}`:                        `false warn: rejected count=77`,
		head + `"event":"rejected","actor":"a","count":64}`:                        `true warn: rejected count=64`,
		head + `"event":"panic","actor":"a","error":"no"}`:                         `false warn: panic error="no"`,
		head + `"event":"panic","actor":"a","error":"a panicked: no","stack":""}`:  `true warn: panic error="a panicked: no"`,
	} {
		run, err := Held(map[string][]byte{LogDir + "/n0.log": []byte(line + "\n")}, nil)
		if err != nil {
			t.Fatal(err)
		}
		got := ""
		err = run.MergedWithLogLines(func(e *Record) error {
			got += fmt.Sprintln(e.Time, e.Node, logline.FromRuntime(e.Raw), e.LogText())
			return nil
		})
		if want = "2000000000 n0 " + want + "\n"; err != nil || got != want {
			t.Errorf("%s: got %q, %v; want %q", line, got, err, want)
		}
	}
}
