package nodelog

import (
	"time"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"

	"eddy/internal/actorkit/hosted"
)

// Hosted adapts a logger to a program that the simulator runs. The time of a line is then not one of the program's own
// readings of the clock, because a trace changes which lines are logged. In any other program, it returns log.
func Hosted(log *zap.Logger) *zap.Logger {
	if !hosted.Active {
		return log
	}
	return log.WithOptions(zap.WithClock(unobservedClock{zapcore.DefaultClock}))
}

type unobservedClock struct{ zapcore.Clock }

func (c unobservedClock) Now() time.Time { return hosted.Peek(c.Clock.Now) }
