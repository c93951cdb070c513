package cli

import (
	"bytes"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"eddy/internal/show/top"
	"eddy/internal/stored"
	"eddy/internal/test/eddytest"
	"eddy/internal/traceview/critical"
	"eddy/internal/traceview/overview"
	"eddy/internal/traceview/slowest"
	"eddy/workload/checker"
)

// overloadedRun simulates two nodes whose actor gossip can serve less than half of the requests. It returns the report
// and the run's directory.
func overloadedRun(t *testing.T, flags string) (report, dir string) {
	t.Helper()
	store := t.TempDir()
	report = eddytest.Output(t, "sim broadcast --node-count 2 --rate 100 --concurrency 300n --time-limit 8 "+
		"--actor gossip:service-time=50ms --seed 1 --quiet --store "+store+" "+flags)
	_, report, _ = strings.Cut(report, "\n") // The first line announces the run.
	return report, filepath.Join(store, "latest")
}

func TestEveryToolShowsTheSameRejections(t *testing.T) {
	t.Parallel()
	report, dir := overloadedRun(t, "--trace full")
	results, err := stored.Results(dir, eddy.Workloads)
	if err != nil || results.Valid != checker.Valid || len(results.Overloads) == 0 {
		t.Fatalf("want a valid run with overloads, got the error %v and:\n%s", err, report)
	}
	var rejected int64
	for _, o := range results.Overloads {
		rejected += int64(o.Rejected)
	}
	var again bytes.Buffer
	if err := stored.New("", eddy.Workloads).Report(&again, dir); err != nil {
		t.Fatal(err)
	}
	beginning, _, _ := strings.Cut(report, "\nVALID")
	eddytest.ExpectMatches(t, beginning, `^OVERLOADED: [\d,]+ requests were rejected .* by n[01]: its actor gossip is busy\..* Remedy: `)
	for _, text := range []string{again.String(), eddytest.Output(t, "check "+dir)} {
		if !strings.HasPrefix(text, beginning) {
			t.Errorf("the stored run's report does not begin with\n%s\n%s", beginning, text)
		}
	}

	row := decoded[top.Table](t, eddytest.Output(t, "top --json --fold nodes "+dir)).Rows[0]
	if row.Actor != "stdin" || row.Rejected != rejected || row.Deepest == 0 || row.WaitP99 == 0 || row.Reason == "" {
		t.Errorf("with %d rejections, top begins with %+v", rejected, row)
	}
	nodes := decoded[overview.Summary](t, eddytest.Output(t, "trace --json "+dir)).Nodes
	if nodes[0].Rejected+nodes[1].Rejected != rejected || nodes[0].InputWaitMax < 100*time.Millisecond {
		t.Errorf("with %d rejections, the summary has %+v", rejected, nodes)
	}
	for _, r := range decoded[slowest.Report](t, eddytest.Output(t, "trace --json --slowest 20 "+dir)).Requests {
		if r.Parts[critical.Admission] == 0 || r.Parts[critical.Pipe]+r.Parts[critical.Network]+r.Parts[critical.Unexplained] > 0 {
			t.Errorf("%s has the parts %v", r.ID, r.Parts)
		}
	}
}

func TestTheValuesOfRejectedRequestsAreNotMissing(t *testing.T) {
	t.Parallel()
	_, dir := overloadedRun(t, "")
	if s := decoded[overview.Summary](t, eddytest.Output(t, "trace --json "+dir)); !s.Untraced || s.Missed > 0 || s.Nodes[0].Rejected == 0 {
		t.Errorf("%d values are missing, such as %+v; the nodes are %+v", s.Missed, s.Missing, s.Nodes)
	}
}

func TestAReportMentionsInputThatOnlyWaited(t *testing.T) {
	t.Parallel()
	const line = "sim echo --node-count 1 --rate 1000 --concurrency 100 --time-limit 0.1 --service-time 20ms --seed 1 --quiet "
	store := t.TempDir()
	for _, text := range []string{
		eddytest.Output(t, line+"--no-store"), eddytest.Output(t, line+"--store "+store), eddytest.Output(t, "check "+filepath.Join(store, "latest")),
	} {
		eddytest.ExpectMatches(t, text, `^(Running .* seed 1\. )?OVERLOADED: input waited for at least [\d.]+s on n0: its actor \w+ is busy\. Remedy: .* VALID`)
	}
}
