package builtin

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"eddy/internal/test/workloadtest"
	"eddy/workload/checker"
	"eddy/workload/history"
)

func TestVerdictsAndFiguresAreMaelstroms(t *testing.T) {
	for _, r := range workloadtest.Recordings(t) {
		t.Run(r.Name, func(t *testing.T) {
			got, err := Workloads().Check(r.Workload, r.History, r.Options)
			if err != nil {
				t.Fatal(err)
			}
			ours, err := json.Marshal(got)
			if err != nil {
				t.Fatal(err)
			}
			theirs, mine := workloadtest.Fields(t, r.Results), workloadtest.Fields(t, ours)
			for _, key := range []string{"valid?", "stats", "availability", "workload"} {
				compareTrees(t, key, theirs[key], mine[key])
			}
		})
	}
}

// ownKeys lists the JSON keys that Eddy's results have and Maelstrom's do not.
var ownKeys = map[string]bool{"repeated": true, "messages": true, "realtime-lags": true, "staleness": true, "staleness-is-lower-bound": true, "stalest-read": true, "answered-fraction": true}

// knossosKeys lists the JSON keys that describe the search by Knossos, Maelstrom's linearizability checker.
var knossosKeys = map[string]bool{"configs": true, "final-paths": true, "last-op": true}

// compareTrees compares two JSON values recursively, and reports a test error for every key at which they differ.
func compareTrees(t *testing.T, path string, theirs, mine json.RawMessage) {
	t.Helper()
	if strings.HasPrefix(path, "workload ") && strings.HasSuffix(path, " errs") {
		return // the cases listed depend on Clojure's hash order; see TestCasesThatMaelstromListsAreFound
	}
	if path == "workload anomalies" && string(theirs) != "null" || path == "workload anomaly-types" && bytes.Contains(theirs, []byte("cycle-search-timeout")) {
		return // the cycles shown depend on the search; package txn compares their types
	}
	if !bytes.HasPrefix(theirs, []byte("{")) || !bytes.HasPrefix(mine, []byte("{")) {
		if canonicalMetric(path, theirs) != canonicalMetric(path, mine) {
			t.Errorf("%s is %.300s, Maelstrom's is %.300s", path, mine, theirs)
		}
		return
	}
	a, b := workloadtest.Fields(t, theirs), workloadtest.Fields(t, mine)
	for _, key := range slices.Sorted(maps.Keys(a)) {
		if _, ok := b[key]; !ok && knossosKeys[key] && strings.HasSuffix(path, "linearizable") {
			continue
		} else if !ok {
			t.Errorf("%s has no %s, Maelstrom's is %.300s", path, key, a[key])
			continue
		}
		compareTrees(t, path+" "+key, a[key], b[key])
	}
	for _, key := range slices.Sorted(maps.Keys(b)) {
		if _, ok := a[key]; !ok && !ownKeys[key] {
			t.Errorf("%s has %s = %.300s, Maelstrom's has not", path, key, b[key])
		}
	}
}

// canonicalMetric returns the canonical form of a metric, for comparison. Clojure prints the ok fraction and the lag
// as floats, such as 1.0 where Eddy writes 1, so both are converted to floats.
func canonicalMetric(path string, raw json.RawMessage) string {
	if strings.HasSuffix(path, "ok-fraction") || strings.HasSuffix(path, "worst-realtime-lag lag") {
		raw = json.RawMessage(string(raw) + "e0")
	}
	return history.Canonical(raw)
}

// The message journal is not recorded, so the counts come from Maelstrom's results. The test checks the metrics derived
// from them.
func TestMessagesPerOperationAreMaelstroms(t *testing.T) {
	for _, r := range workloadtest.Recordings(t) {
		var theirs struct {
			Net map[string]json.RawMessage `json:"net"`
		}
		if err := json.Unmarshal(r.Results, &theirs); err != nil {
			t.Fatal(err)
		}
		options := r.Options
		options.Net = &checker.NetStats{}
		for key, counts := range map[string]*checker.NetCounts{"all": &options.Net.All, "clients": &options.Net.Clients, "servers": &options.Net.Servers} {
			var f checker.NetFigures
			if err := json.Unmarshal(theirs.Net[key], &f); err != nil {
				t.Fatal(err)
			}
			*counts = checker.NetCounts{Sends: f.SendCount, Receives: f.RecvCount, Messages: f.MsgCount}
		}
		got, err := Workloads().Check(r.Workload, r.History, options)
		if err != nil {
			t.Fatal(err)
		}
		ours, err := json.Marshal(got.Net)
		if err != nil {
			t.Fatal(err)
		}
		for key, want := range theirs.Net {
			if !equalNumbers(t, workloadtest.Fields(t, ours)[key], want) {
				t.Errorf("%s: net %s is %s, Maelstrom's is %s", r.Name, key, workloadtest.Fields(t, ours)[key], want)
			}
		}
	}
}

// equalNumbers reports whether two JSON values are equal when numbers are compared by value, so that 0 equals 0.0.
func equalNumbers(t *testing.T, a, b json.RawMessage) bool {
	t.Helper()
	var x, y any
	if err := json.Unmarshal(a, &x); err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(b, &y); err != nil {
		t.Fatal(err)
	}
	return fmt.Sprint(x) == fmt.Sprint(y)
}

func TestMaelstromsResultsAreReadInOurForm(t *testing.T) {
	for _, r := range workloadtest.Recordings(t) {
		theirs, err := decode(r.Workload, r.Results)
		if err != nil {
			t.Errorf("%s: %v", r.Name, err)
			continue
		}
		ours, err := Workloads().Check(r.Workload, r.History, r.Options)
		if err != nil {
			t.Fatal(err)
		}
		if theirs.Valid != ours.Valid || theirs.Stats.Counts != ours.Stats.Counts || theirs.Availability != ours.Availability {
			t.Errorf("%s: read %+v, judged %+v", r.Name, theirs, ours)
		}
		if theirs.Net == nil || theirs.Net.Servers.MsgsPerOp == nil {
			t.Errorf("%s: the network's figures were not read", r.Name)
		}
		// Decoding and encoding must preserve Maelstrom's results.
		again, err := json.Marshal(theirs.Workload)
		if err != nil {
			t.Fatal(err)
		}
		compareTrees(t, r.Name, workloadtest.Fields(t, r.Results)["workload"], again)
	}
}

// A history.txt file has no timestamps and does not mark final reads, so the reader must infer which reads are final.
func TestFinalReadsOfHistoryTxtAreThoseOfTheRun(t *testing.T) {
	for _, r := range workloadtest.Recordings(t) {
		if !slices.ContainsFunc(r.History, func(op history.Op) bool { return op.Final }) || r.Workload == "kafka" {
			continue // there is nothing to compare; for example, Maelstrom does not mark g-set's final reads
		}
		var text bytes.Buffer
		for _, op := range r.History {
			process, value := fmt.Sprint(op.Process), string(op.Value)
			if op.Process == history.Nemesis {
				process, value = ":nemesis", ""
			}
			fmt.Fprintf(&text, "%s\t:%s\t:%s\t%s\n", process, op.Type, op.F, cmp.Or(value, "nil"))
		}
		h, err := history.Read(&text, r.Name)
		if err != nil {
			t.Fatal(err)
		}
		for i := range h {
			if h[i].Final != r.History[i].Final {
				t.Fatalf("%s: operation %d of %d is final: %v, in the recording %v", r.Name, i, len(h), h[i].Final, r.History[i].Final)
			}
		}
	}
}
