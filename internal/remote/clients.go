package remote

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"eddy/actor/node/wire"
)

const (
	clientsMax    = 4096 // maximum number of pending client requests
	clientTimeout = 10 * time.Second
)

// clients maps requests from NATS clients to Maelstrom client IDs. A node identifies clients by ID, so each request is
// given an ID that has no other pending request.
type clients struct {
	incarnation string // makes IDs unique across restarts, because a service may remember its clients
	all         []*clientSlot
}

// clientSlot is a client ID with at most one pending request.
type clientSlot struct {
	id         string
	msgID      int64
	expires    time.Time
	inbox      string   // subject for the reply; empty if no request is pending
	theirMsgID wire.Raw // nil if the request had none
}

// open assigns a client slot to a request. It returns nil if too many requests are pending.
func (c *clients) open(inbox string, msgID wire.Raw) *clientSlot {
	i := slices.IndexFunc(c.all, func(cl *clientSlot) bool { return cl.inbox == "" })
	if i < 0 {
		i = len(c.all)
		if i == clientsMax {
			return nil
		}
		c.all = append(c.all, &clientSlot{id: c.id(i + 1)})
	}

	slot := c.all[i]
	slot.msgID++
	slot.inbox = inbox
	slot.theirMsgID = slices.Clone(msgID)
	slot.expires = time.Now().Add(clientTimeout)
	return slot
}

// expire closes requests that the node did not reply to in time.
func (c *clients) expire(now time.Time) {
	for _, cl := range c.all {
		if cl.inbox != "" && now.After(cl.expires) {
			cl.inbox = ""
		}
	}
}

// find returns the slot with the given ID if it has a pending request, and nil otherwise.
func (c *clients) find(id string) *clientSlot {
	text, own := strings.CutPrefix(id, c.prefix())
	number, err := strconv.Atoi(text)
	exists := own && err == nil && number >= 1 && number <= len(c.all)
	if !exists || c.all[number-1].inbox == "" {
		return nil
	}
	return c.all[number-1]
}

func (c *clients) prefix() string { return "c" + c.incarnation + "-" }

func (c *clients) id(number int) string { return fmt.Sprint(c.prefix(), number) }

// setup returns the ID of the client that sends the setup requests.
func (c *clients) setup() string { return c.id(0) }
