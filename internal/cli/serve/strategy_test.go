package serve

import (
	"strings"
	"testing"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/cli/service"
	"eddy/internal/cli/flagset"
	"eddy/workload/echo"
)

func TestFullTraceHasTheProgramsInfoLinesUnlessALevelIsGiven(t *testing.T) {
	logging := service.Service{Workload: echo.New(), Flags: service.Fixed(func(n *node.Node) error {
		n.Log().Info("own line")
		n.Log().Debug("own line")
		return nil
	})}
	for args, want := range map[string]int{
		"": 0, "--trace messages": 0, "--trace full": 1, "--trace full --log-level warn": 0, "--trace full --log-level info": 1,
	} {
		nodes, err := DeclareStrategy(flagset.New("nodes"), logging).Parse(strings.Fields(args))
		if err != nil {
			t.Fatal(err)
		}
		var text strings.Builder
		log := zap.New(zapcore.NewCore(zapcore.NewJSONEncoder(zap.NewProductionEncoderConfig()), zapcore.AddSync(&text), nodes.LogLevel))
		nodes.Trace.To = func([]byte) {}
		w := actor.NewSimulator(1)
		n := node.Simulate(w, "n0", nodes.Service, func(node.Line) {}, node.Options{Log: log, Trace: nodes.Trace})
		n.Feed([]byte(`{"src":"c0","dest":"n0","body":{"type":"init","msg_id":1,"node_id":"n0","node_ids":["n0"]}}`))
		n.Feed([]byte(`{"src":"n0","dest":"n0","body":{"type":"late_ok","in_reply_to":7}}`))
		for w.Step() {
		}
		hasRuntimeLine := strings.Contains(text.String(), "reply dropped")
		if strings.Count(text.String(), "own line") != want || hasRuntimeLine != (nodes.LogLevel == zap.InfoLevel) {
			t.Errorf("with %q, want %d own lines, but the log is:\n%s", args, want, &text)
		}
	}
}
