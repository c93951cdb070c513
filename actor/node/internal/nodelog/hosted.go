package nodelog

import (
	"time"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"

	"eddy/internal/actorkit/hosted"
)

// Hosted adapts a logger to a program that the simulator runs. It reads the time of a line with [hosted.Peek], because
// a trace changes which lines are logged. In any other program, it returns log.
func Hosted(log *zap.Logger) *zap.Logger {
	if !hosted.Active {
		return log
	}
	return log.WithOptions(zap.WithClock(peekingClock{zapcore.DefaultClock}))
}

type peekingClock struct{ zapcore.Clock }

func (c peekingClock) Now() time.Time { return hosted.Peek(c.Clock.Now) }
