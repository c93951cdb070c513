package overview_test

import (
	"regexp"
	"testing"

	"eddy/internal/test/tracetest"
	"eddy/trace"
)

func TestWorkerIsABottleneckOnlyIfJobsQueueUp(t *testing.T) {
	const jobs = `"time":1,"event":"receive","actor":"set/work/1","type":"work","id":"n0:3.1","took_ns":400000000
"time":400000001,"event":"receive","actor":"set/work/1","type":"work","id":"n0:3.2","took_ns":400000000,"waited_ns":`
	const owner = `"time":1,"event":"receive","actor":"set","type":"add","id":"c1/1","took_ns":500000000` + "\n"
	for want, records := range map[string]string{
		`No actor is a bottleneck: the busiest, n0 set/work/1, .* It is a worker`: jobs + "50000",
		`The bottleneck is n0 set/work/1:`:                                        jobs + "390000000",
		`The bottleneck is n0 set:`:                                               owner + jobs + "50000",
	} {
		run := tracetest.Told(t, map[string]string{"n0": records}, "")
		_, text := summarise(t, withFiles(t, run, map[string]string{trace.HistoryFile: oneSecondOfLoad}))
		if !regexp.MustCompile(want).MatchString(text) {
			t.Errorf("want %s:\n%s", want, text)
		}
	}
}
