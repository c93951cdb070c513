package link

import "slices"

const (
	challengedMax = 4  // the number of incarnations that may be challenged at a time
	keptMax       = 16 // the number of messages that are kept from each
)

// challenged is an incarnation that has not echoed its challenge yet.
type challenged struct {
	incarnation int64
	number      int64 // the challenge
	kept        []Frame
}

// incarnations tracks the current incarnation of the peer.
type incarnations struct {
	own        int64
	present    int64 // 0 before the first message
	last       int64 // number of the last challenge
	challenged []challenged
}

// senderStatus is the status of the sender of a message.
type senderStatus uint8

const (
	unproven  senderStatus = iota // unknown: challenge it
	present                       // the current incarnation
	first                         // the first incarnation of the peer
	successor                     // it has echoed its challenge, and replaces the current one
)

// classify returns the status of a message's sender, and the kept messages of a successor.
//
// When an incarnation echoes its challenge, all other challenges become void. So the next successor must echo a
// challenge that is newer than the current incarnation, and cannot be its predecessor.
func (i *incarnations) classify(m *Frame) (senderStatus, []Frame) {
	switch {
	case m.From == i.present:
		return present, nil
	case i.present == 0:
		i.present = m.From
		return first, nil
	}
	at := i.find(m.From)
	if at < 0 || m.To != i.own || m.Echo != i.challenged[at].number {
		return unproven, nil
	}
	kept := i.challenged[at].kept
	i.present, i.challenged = m.From, nil
	return successor, kept
}

// challenge returns the number that the sender of a message must echo, and keeps the message until then.
func (i *incarnations) challenge(m *Frame) int64 {
	at := i.find(m.From)
	if at < 0 {
		if len(i.challenged) == challengedMax {
			i.challenged = slices.Delete(i.challenged, 0, 1)
		}
		i.last++
		i.challenged = append(i.challenged, challenged{incarnation: m.From, number: i.last})
		at = len(i.challenged) - 1
	}
	if c := &i.challenged[at]; len(c.kept) < keptMax && len(m.Items) > 0 {
		c.kept = append(c.kept, *m)
	}
	return i.challenged[at].number
}

func (i *incarnations) find(incarnation int64) int {
	return slices.IndexFunc(i.challenged, func(c challenged) bool { return c.incarnation == incarnation })
}
