package kv

import (
	"fmt"

	"go.uber.org/zap"
)

// logger forwards the Raft library's log output to the node's log. Info messages are demoted to debug level, because
// they are useful only for debugging elections. A fatal error in the library stops the actor, and with it the node.
type logger struct{ *zap.SugaredLogger }

func newLogger(log *zap.Logger) logger { return logger{log.Named("raft").Sugar()} }

func (l logger) Info(v ...any)                    { l.Debug(v...) }
func (l logger) Infof(format string, v ...any)    { l.Debugf(format, v...) }
func (l logger) Warning(v ...any)                 { l.Warn(v...) }
func (l logger) Warningf(format string, v ...any) { l.Warnf(format, v...) }
func (l logger) Fatal(v ...any)                   { panic("raft: " + fmt.Sprint(v...)) }
func (l logger) Fatalf(format string, v ...any)   { panic("raft: " + fmt.Sprintf(format, v...)) }
