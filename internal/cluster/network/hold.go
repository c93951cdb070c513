package network

import (
	"slices"

	"eddy/trace"
)

// Hold intercepts the messages between servers. They have no latency; instead,
// each waits until the caller delivers or drops it. See [Network.Hold].
type Hold struct {
	Step int // the caller's current step; see [Held]

	network  *Network
	messages []Held
	sent     map[[2]string]int // number of messages sent, by sender and receiver
	describe func(body []byte) string
}

// Held is a message that is waiting in a [Hold].
type Held struct {
	Message
	What   string // description returned by the describe function
	Number int    // position among the messages on its link, starting at 1
	Copy   int    // copy number; 0 for the original
	Since  int    // the step in which it was sent
}

// Hold makes all future messages between servers wait in the returned [Hold].
func (n *Network) Hold(describe func(body []byte) string) *Hold {
	n.hold = &Hold{network: n, sent: make(map[[2]string]int), describe: describe}
	return n.hold
}

// Messages returns the waiting messages in the order in which they were sent.
// The caller must not modify the slice.
func (h *Hold) Messages() []Held { return h.messages }

func (h *Hold) add(m Message) {
	link := [2]string{m.Src, m.Dest}
	h.sent[link]++
	h.messages = append(h.messages, Held{Message: m, What: h.describe(m.Body), Number: h.sent[link], Since: h.Step})
}

// Deliver delivers a message. If its receiver is down or cut off from the sender, the message is lost.
func (h *Hold) Deliver(id int64) {
	if m, found := h.take(id); found {
		if to := h.network.endpoints[m.Dest]; !to.drops(&m) {
			to.deliver(&m)
		}
	}
}

// Lose drops a waiting message.
func (h *Hold) Lose(id int64) {
	if m, found := h.take(id); found {
		h.network.lose(&m, trace.LostOnTheWay)
	}
}

// Copy adds a duplicate of a waiting message to the hold. The duplicate gets
// its own id.
func (h *Hold) Copy(id int64) {
	i := h.index(id)
	if i < 0 {
		return
	}

	m := h.messages[i]
	m.ID = h.network.newID()
	m.Copy++
	m.Since = h.Step
	h.network.stats.Harm.Duplicated++
	h.messages = append(h.messages, m)
}

func (h *Hold) index(id int64) int {
	return slices.IndexFunc(h.messages, func(m Held) bool { return m.ID == id })
}

func (h *Hold) take(id int64) (m Message, found bool) {
	i := h.index(id)
	if i < 0 {
		return m, false
	}
	m = h.messages[i].Message
	h.messages = slices.Delete(h.messages, i, i+1)
	return m, true
}

func (h *Hold) loseTo(id string) {
	h.messages = slices.DeleteFunc(h.messages, func(m Held) bool {
		if m.Dest == id {
			h.network.lose(&m.Message, trace.LostWithNode)
		}
		return m.Dest == id
	})
}
