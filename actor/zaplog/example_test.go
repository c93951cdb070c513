package zaplog_test

import (
	"fmt"
	"time"

	"go.uber.org/zap"
	"go.uber.org/zap/zaptest/observer"

	"eddy/actor"
	"eddy/actor/zaplog"
)

type order struct {
	Item string
	Card string `eddy:"-"`
}

func Example() {
	core, lines := observer.New(zap.InfoLevel)
	logger := zap.New(core) // any logger will do, such as zap.NewProduction

	sys := actor.NewSystem("shop", actor.Live(), zaplog.Trace(logger))
	actor.Spawn(sys, "till", func(*actor.Context[order]) actor.Actor[order] {
		return actor.Func[order](func(*actor.Context[order], order) {})
	}).Send(order{Item: "tea", Card: "4111"})
	_ = sys.Stop(time.Minute)

	for _, line := range lines.FilterMessage("receive").All() {
		fields := line.ContextMap()
		fmt.Printf("%s %s %s\n", fields["actor"], fields["type"], fields["body"])
	}
	// Output: till zaplog_test.order {"Item":"tea"}
}
