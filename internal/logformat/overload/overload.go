// Package overload holds the texts with which a node reports that it is overloaded. The node writes them, and the test
// bench reads them.
package overload

import (
	"strconv"
	"strings"
	"time"
)

// Event is the event of the warning that an overloaded node logs.
const Event = "overloaded"

// TimeoutVariable is the name of the environment variable that tells a node how long its clients wait, such as 5s. Such
// a node rejects the requests that it cannot serve in time.
const TimeoutVariable = "EDDY_CLIENT_TIMEOUT"

// Variable returns the entry of the environment that sets [TimeoutVariable].
func Variable(timeout time.Duration) string { return TimeoutVariable + "=" + timeout.String() }

// Cause is what limits a node. One of its fields is set.
type Cause struct {
	Actor string // the path of an actor that has a backlog
	Type  string // a type of request whose replies take too long
}

const (
	rejectionPrefix, rejectionSuffix = "the node is overloaded: ", "; retry later"
	actorPrefix, actorSuffix         = "its actor ", " is busy"
	typePrefix, typeSuffix           = "its requests of type ", " are taking too long"
)

// String returns the cause as a clause about the node.
func (c Cause) String() string {
	if c.Type != "" {
		return typePrefix + c.Type + typeSuffix
	}
	return actorPrefix + c.Actor + actorSuffix
}

// Remedy returns what a user can do about the cause.
func (c Cause) Remedy() string {
	switch {
	case c.Type != "":
		return "lower the load, or speed up the peer, store or actor that these requests wait for; eddy trace --slowest shows which. " +
			"If they wait on purpose, declare that with n.MayWait(" + strconv.Quote(c.Type) + ")"
	case c.Actor == "stdout":
		return "lower the load, send fewer or smaller messages, or read the node's output faster"
	}
	return "lower the load, or make that actor faster or divide its work among several; eddy trace shows which messages take its time"
}

// Rejection returns the text of the error with which the node rejects a request.
func (c Cause) Rejection() string { return rejectionPrefix + c.String() + rejectionSuffix }

// ParseCause is the inverse of [Cause.String].
func ParseCause(text string) (c Cause, ok bool) {
	if c.Actor, ok = between(text, actorPrefix, actorSuffix); !ok {
		c.Type, ok = between(text, typePrefix, typeSuffix)
	}
	return c, ok
}

func between(text, prefix, suffix string) (middle string, ok bool) {
	middle, hasPrefix := strings.CutPrefix(text, prefix)
	middle, hasSuffix := strings.CutSuffix(middle, suffix)
	if !hasPrefix || !hasSuffix {
		return "", false
	}
	return middle, true
}
