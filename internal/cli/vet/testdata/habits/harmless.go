//go:build !misleading

package main

import (
	"eddy/actor"
	"eddy/actor/node/task"
)

func (*link) backsOff() bool                       { return false }
func (config) startTicker([]actor.Ref[event]) bool { return false }
func (config) inHandler(*task.Task)                {}
