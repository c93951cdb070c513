package jepsen

import (
	"encoding/json"
	"testing"

	"eddy/workload/history"
)

// The expected forms are taken from the recorded Maelstrom files.
func TestFormsAreThoseOfMaelstrom(t *testing.T) {
	for _, c := range []struct{ field, value, want string }{
		{"value", `{"echo":"hi","type":"echo_ok","all":[{"type":"x"}]}`, `{:echo "hi", :type "echo_ok", :all [{:type "x"}]}`},
		{"workload", `{"valid?":false,"not":["repeatable-read"],"also-not":["serializable"]}`, `{:valid? false, :not #{:repeatable-read}, :also-not #{:serializable}}`},
		{"workload", `{"errors":[],"lost":[3,[7]],"acceptable":[[77,77]],"failures":[]}`, `{:errors (), :lost (3 [7]), :acceptable ([77 77]), :failures []}`},
		{"workload", `{"anomaly-types":["G0","lost-update"],"anomalies":{"G0":[{"steps":[1]}],"internal":[]}}`, `{:anomaly-types (:G0 :lost-update), :anomalies {:G0 [{:steps (1)}], :internal ()}}`},
		{"workload", `{"worst-realtime-lag":{"time":0.27,"lag":0}}`, `{:worst-realtime-lag {:time 0.27, :lag 0.0}}`},
		{"workload", `{"inconsistent-offsets":{"errs":[{"key":"1","values":[7,9]}]},"nonmonotonic-poll":{"errs":[{"values":[9,7]}]}}`,
			`{:inconsistent-offsets {:errs ({:key "1", :values #{7 9}})}, :nonmonotonic-poll {:errs ({:values [9 7]})}}`},
		{"workload", `{"G1b":[{"mop":["r",6,[7]]}]}`, `{:G1b ({:mop [:r 6 [7]]})}`},
		{"workload", `{"errors":[{"type":"ok","process":2,"f":"read","value":[["r",1,[2]]]}]}`, `{:errors ({:type :ok, :process 2, :f :read, :value [[:r 1 [2]]]})}`},
	} {
		if got := string(appendValue(nil, []byte(c.value), c.field)); got != c.want {
			t.Errorf("%s\n is %s\nwant %s", c.value, got, c.want)
		}
	}
}

func TestErrorsInHistoryTxtHaveNoQuotes(t *testing.T) {
	op := &history.Op{Type: history.Fail, Process: 1, F: "write", Value: json.RawMessage(`[1,2]`), Error: json.RawMessage(`["temporarily-unavailable","no \"leader\" yet"]`)}
	if got, want := string(appendPrinted(nil, op)), "1\t:fail\t:write\t[1 2]\t[:temporarily-unavailable no \"leader\" yet]"; got != want {
		t.Errorf("%s, want %s", got, want)
	}
}
