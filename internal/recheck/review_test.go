package recheck

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"eddy/internal/logformat/jepsenlog"
	"eddy/testbench"
	"eddy/workload/builtin"
	"eddy/workload/history"
	"eddy/workload/report"
)

func options(workload string) testbench.Options {
	o := testbench.Defaults(builtin.Workloads())
	o.Workload = workload
	return o
}

func TestRejectedLineIsAProblemUnlessTheTestIsOver(t *testing.T) {
	entry := func(at, text string) string { return "2026-01-01 10:00:" + at + "{GMT}\t" + text + "\n" }
	rejected := func(at, exception string) string {
		return entry(at, "WARN\t[n1 stdout] maelstrom.process: Error!\n"+exception+"\n\tat maelstrom.process.invoke(process.clj:1)")
	}
	invalid := func(field, src, dest string) string {
		return "java.lang.AssertionError: Assert failed: Invalid " + field + ` for message #maelstrom.net.message.Message{:id 9, :src "` +
			src + `", :dest "` + dest + `", :body {:in_reply_to 1}}`
	}
	const notJSON = "clojure.lang.ExceptionInfo: Node n1 printed a line to STDOUT which was not well-formed JSON:\n"
	const malformed = "clojure.lang.ExceptionInfo: Malformed network message. Node n1 tried to send the following message via STDOUT:\n\n"
	late, invoke := invalid("dest", "n1", "c4"), entry("08,995", "INFO\t[jepsen worker 0] jepsen.util: 0\t:invoke\t:read\tnil")
	teardown := entry("09,100", "INFO\t[jepsen node n0] maelstrom.db: Tearing down n0")
	for _, c := range []struct{ log, want string }{
		{rejected("06,000", late), "replied to client c4"},
		{rejected("08,990", late) + invoke, "replied to client c4"},
		{invoke + rejected("08,998", late), ""}, // The log's clock is slightly behind the history's.
		{rejected("09,001", `clojure.lang.ExceptionInfo: No such node in network: "c4"`), ""},
		{teardown + rejected("09,101", invalid("dest", "n1", "n0")), ""},
		{teardown + rejected("09,101", notJSON+`{"src":`), ""},
		{rejected("09,001", notJSON+"done") + teardown, "done"},
		{rejected("01,000", notJSON+"2026-01-01 10:00:01,000 INFO hello"), "INFO hello"},
		{rejected("01,000", malformed+"{:body {}}\n\nThis is malformed because:"), "the line is empty"},
		{rejected("01,000", malformed+"{:level 1,\n :body {}}\n\nThis is malformed because:"), "read it as {:level 1, :body {}};"},
		{rejected("01,000", "java.lang.IllegalArgumentException: a number"), "a number"},
		{rejected("01,000", "java.lang.IllegalArgumentException: Don't know how to create ISeq from: java.lang.Integer"), "JSON, but not an object"},
		{rejected("01,000", malformed+"{:src \"n1\"}\n\nThis is malformed because:\n\n{:dest missing-required-key}"), `"dest" is missing`},
		{rejected("00,000", invalid("dest", "n1", "n0")), "to n0 before Maelstrom had started it"},
		{rejected("01,000", invalid("dest", "n1", "n7")), `to "n7", which does not exist`},
		{rejected("01,000", invalid("source", "", "c4")), `from "", which is not a node`},
	} {
		store, o := t.TempDir(), options("echo")
		log := entry("00,000", "INFO\t[jepsen test runner] jepsen.core: Relative time begins now") + c.log
		if err := os.WriteFile(filepath.Join(store, jepsenlog.File), []byte(log), 0o644); err != nil {
			t.Fatal(err)
		}
		o.NodeCount = 2
		run, got := testbench.Run{History: history.History{{Type: history.OK, Time: 9 * time.Second}}}, ""
		OfTest(store, o, report.Meta{}).addMistakes(&run)
		for _, p := range run.Problems {
			got += p.Text + p.Line
		}
		if !strings.Contains(got, c.want) || c.want == "" && got != "" || run.Warnings != nil {
			t.Errorf("%sgot %q and the warnings %q, want %q", c.log, got, run.Warnings, c.want)
		}
	}
}

func TestMalformedReplyGetsEddysErrorInTheHistory(t *testing.T) {
	w, err := options("kafka").Workloads.Named("kafka")
	if err != nil {
		t.Fatal(err)
	}
	for _, typ := range []string{"send", "commit_offsets"} {
		h := history.History{{Error: []byte(`"indeterminate: Malformed RPC response. The request:\n\n{:type \"` + typ +
			`\"}\n\n... but instead received\n\n{:type \"` + typ + `_ok\",\n :extra 1}\n\nThis is malformed"`)}}
		if rewordErrors(w, h); !strings.Contains(string(h[0].Error), `\"extra\" is not an allowed field`) {
			t.Errorf("%s: got %s, want an error that says that the field extra is not allowed", typ, h[0].Error)
		}
	}
}
