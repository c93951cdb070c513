package action

import (
	"strings"
	"testing"
)

func TestActionsAreReadAsTheyAreWritten(t *testing.T) {
	const text = `500ms drop 12; 1.5s cut n0 n1,n2; 2s heal; 2.000001s heal n0 n1; 3s kill n1; 4s restart n1; 5s pause n1,n2; 6s resume n1,n2; ` +
		`7s skew n0 -2s; 8s delay 13 50ms; 9s ask n0 broadcast {"a;b":"\"; c"}; 10s ask n0 read; 11s rate 0.5; 12s latency 200; 13s end`
	actions, err := Parse(" ;" + text + ";")
	if err != nil || Format(actions) != text {
		t.Errorf("%v, read as\n%s", err, Format(actions))
	}
	if actions, err := Parse("2s heal; 1s kill n0"); err != nil || Format(actions) != "1s kill n0; 2s heal" {
		t.Errorf("they come in the order of their times: %s, %v", Format(actions), err)
	}
}

func TestAActionThatIsWrongIsRefusedWithItsForm(t *testing.T) {
	for text, want := range map[string]string{
		"cut n0 n1":                  "expected a time and an action, such as 1.5s cut n0 n1",
		"-1s kill n0":                "expected a time",
		"1s":                         "expected a time",
		"1s kil n0":                  `unknown action "kil"; did you mean kill?`,
		"1s cut n0":                  "expected TIME cut NODES NODES",
		"1s heal n0":                 "expected TIME heal [NODES NODES]",
		"1s drop -1":                 `invalid message ID "-1"`,
		"1s delay 1 -5s":             `invalid duration "-5s"`,
		"1s rate 0":                  `invalid number "0"`,
		"1s rate NaN":                `invalid number "NaN"`,
		"1s latency 1.5":             `invalid number "1.5"`,
		"1s ask n0 broadcast {":      "the value { is not JSON",
		"1s end now":                 "expected TIME end",
		"1s ask n0":                  "expected TIME ask NODE OPERATION [VALUE]",
		"1s skew n0 soon; 2s kill 0": `invalid duration "soon"`,
	} {
		if _, err := Parse(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %s", text, err, want)
		}
	}
}
