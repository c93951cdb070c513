package node_test

import (
	"io"
	"regexp"
	"strings"
	"testing"
	"time"

	"go.uber.org/zap/zapcore"

	"eddy/actor/node"
	"eddy/internal/test/testscale"
)

func TestLiveNodeLogsThePositionOfAServiceThatHasNotReturned(t *testing.T) {
	testscale.CheckOnly(t) // It waits for 5 s.
	log, seen := logged(zapcore.WarnLevel)
	waitForLog := func(*node.Node) error {
		for deadline := time.Now().Add(time.Minute); seen.Len() == 0 && time.Now().Before(deadline); {
			time.Sleep(100 * time.Millisecond)
		}
		return nil
	}

	err := node.Run(waitForLog, node.Options{In: strings.NewReader(initLine + "\n"), Out: io.Discard, Log: log})
	if err != nil {
		t.Fatalf("the node exited with %v, want no error", err)
	}
	entries := seen.FilterMessage("the service has not returned").All()
	if len(entries) != 1 {
		t.Fatalf("logged %v, want one warning that the service has not returned", seen.All())
	}

	text, _ := entries[0].ContextMap()["error"].(string)
	if want := regexp.MustCompile(`servicewatch_test\.go:\d+`); !want.MatchString(text) {
		t.Errorf("the log says %q, want a match of %s", text, want)
	}

	if seen.FilterMessage("the slow start of the service has ended").Len() != 1 {
		t.Errorf("the log does not say once that the start has ended: %v", seen.All())
	}
}
