package alias

import (
	"bytes"
	"encoding/binary"
	"errors"
	"slices"

	"eddy/actor"
	"example.org/testdata/helper"
)

type peer struct {
	link   ref
	given  int
	busy   bool
	buffer []int
}

// reuser overwrites buffers after sends whose result it checks. Each method has its own field.
type reuser struct {
	peers                    []peer
	log, a, b, c, d, e, f, g []int
	h, i, j, k, l, m, n      []int
	line                     []byte
	set                      map[int]bool
	text                     bytes.Buffer
	dirty, busy              bool
}

func (r *reuser) Receive(ctx, any) { r.dirty = true }

func (r *reuser) appends(c ctx) {
	for i := range r.peers {
		p := &r.peers[i]
		r.a = append(r.a[:0], r.log[p.given:]...)
		if p.link.Send(update{list: r.a}) == actor.Accepted { // want `field list of message update refers to reuser.a, which the actor modifies \(buffer.go:\d+\)`
			p.given = len(r.log)
		}
	}
}

func (r *reuser) truncates(c ctx, to ref) {
	r.b = append(r.b, 1)
	if to.Send(r.b) != actor.Accepted { // want `reuser.b`
		return
	}
	r.b = r.b[:0]
}

func (r *reuser) copies(c ctx, all []ref) {
	for _, to := range all {
		r.c = r.c[:copy(r.c[:cap(r.c)], r.log)]
		switch to.Send(r.c) { // want `reuser.c`
		case actor.Rejected:
			return
		}
	}
}

func (r *reuser) assigns(c ctx, all []ref) {
	for i, to := range all {
		if r.d == nil {
			r.d = make([]int, 1)
		}
		r.d[0] = i
		if ok := to.Send(r.d) == actor.Accepted; !ok { // want `reuser.d`
			println("rejected")
		}
	}
}

func (r *reuser) clears(c ctx, to ref) {
	if to.Send(r.set) == actor.Accepted { // want `reuser.set`
		clear(r.set)
	}
}

func (r *reuser) resets(c ctx, to ref) {
	if to.Send(r.text.Bytes()) == actor.Accepted { // want `reuser.text`
		r.text.Reset()
	}
}

func (r *reuser) encodes(c ctx, to ref) {
	r.line = binary.BigEndian.AppendUint32(r.line[:0], 1)
	to.Send(r.line) // want `reuser.line`
}

func (r *reuser) usesHelpers(c ctx, all []ref) {
	for _, to := range all {
		r.e = helper.Refill(r.e, r.log)
		if helper.Offer(to, r.e) != actor.Accepted { // want `reuser.e`
			return
		}
	}
}

func accepts(to ref, list []int) bool { return to.Send(list) == actor.Accepted } // want `reuser.f`

func (r *reuser) usesPredicate(c ctx, to ref) {
	if accepts(to, r.f) {
		r.f = r.f[:0]
	}
}

func (r *reuser) usesMethodValue(c ctx, to ref) {
	send := to.Send
	r.g = append(r.g[:0], 1)
	send(r.g) // want `reuser.g`
}

func (r *reuser) refill(then func([]int)) { r.h = append(r.h[:0], 1); then(r.h) }

func (r *reuser) usesCallback(c ctx, to ref) {
	r.refill(func(list []int) { to.Send(list) }) // want `reuser.h`
}

func (r *reuser) hasBufferPerPeer(c ctx) {
	for i := range r.peers {
		p := &r.peers[i]
		p.buffer = append(p.buffer[:0], r.log...)
		if p.link.Send(p.buffer) == actor.Accepted { // want `reuser.peers\[…\].buffer`
			p.given++
		}
	}
}

func (r *reuser) sharesBufferAmongPeers(c ctx) {
	for i := range r.peers {
		if p := &r.peers[i]; !p.busy {
			r.i = append(r.i[:0], r.log...)
			if p.link.Send(r.i) == actor.Accepted { // want `reuser.i`
				p.busy = true
			}
		}
	}
}

func (r *reuser) sendsIfDirty(c ctx, to ref) {
	if r.dirty {
		r.j, r.dirty = append(r.j[:0], r.log...), false
		to.Send(r.j) // want `reuser.j`
	}
}

func (r *reuser) ignoresFlag(c ctx, to ref) {
	r.l = append(r.l[:0], r.log...)
	if !r.busy && to.Send(r.l) == actor.Accepted { // want `reuser.l`
		r.busy = true
	}
}

func (r *reuser) testsFlagOnce(c ctx, all []ref) {
	if r.busy {
		return
	}
	for _, to := range all {
		r.m, r.busy = append(r.m[:0], r.log...), true
		to.Send(r.m) // want `reuser.m`
	}
}

func (r *reuser) clearsFlagImmediately(c ctx, to ref) {
	r.n, r.busy = append(r.n, 1), true
	to.Send(r.n) // want `reuser.n`
	r.n, r.busy = r.n[:0], false
}

func (r *reuser) storesAfterwards(c ctx, to ref) {
	list := append(r.k[:0], r.log...)
	if to.Send(list) == actor.Accepted { // want `reuser.k`
		r.k = list
	}
}

func reusesLocal(c ctx, peers []peer) {
	var list []int
	for i := range peers {
		list = append(list[:0], i)
		if peers[i].link.Send(list) == actor.Accepted { // want `memory that is modified afterwards`
			peers[i].given++
		}
	}
}

// recycler reuses only memory that no other actor has.
type (
	recycler struct {
		log, a, b, c, d, e, spare, scratch []int
		free                               [][]int
		lent                               []int
		busy                               bool
		counted                            []int
		pending                            int
		accounts                           []*account
	}
	handBack struct{ list []int }
	finished struct{}
)

func (r *recycler) Receive(c ctx, m any) {
	r.log = append(r.log, 1)
	r.accounts[0].balance++
	switch m := m.(type) {
	case handBack:
		r.spare = m.list[:0]
		r.free = append(r.free, m.list)
	case finished:
		r.busy, r.lent = false, r.lent[:0]
	}
}

func (r *recycler) sendsPartsOfLog(c ctx, peers []peer) {
	for i := range peers {
		if p := &peers[i]; p.link.Send(r.log[p.given:]) == actor.Accepted {
			p.given = len(r.log)
		}
		if peers[i].link.Send(r.log[:i]) == actor.Accepted {
			r.log = append(r.log, i)
		}
	}
}

func (r *recycler) reusesRejected(c ctx, all []ref) {
	var list []int
	for i, to := range all {
		r.a = append(r.a[:0], r.log...)
		if to.Send(r.a) == actor.Accepted {
			r.a = nil
		}
		list = append(list[:0], i)
		if to.Send(list) == actor.Accepted {
			list = nil
		}
	}
	r.a = r.a[:0]
}

func (r *recycler) switches(c ctx, to ref) {
	switch to.Send(r.b) {
	case actor.Rejected, actor.Dropped, actor.Stopped:
		r.b = r.b[:0]
	default:
		r.b = nil
	}
}

func (r *recycler) remembersOutcome(c ctx, to ref) {
	sent := 0
	if to.Send(r.c) == actor.Accepted {
		sent++
	}
	if sent > 0 {
		r.c = nil
	} else {
		r.c = r.c[:0]
	}
}

func deliver(to ref, list []int) error {
	if to.Send(list) != actor.Accepted {
		return errors.New("rejected")
	}
	return nil
}

func (r *recycler) usesHelper(c ctx, to ref) {
	if deliver(to, r.d) != nil {
		r.d = r.d[:0]
		return
	}
	r.d = nil
}

func (r *recycler) testsTwice(c ctx, to ref) {
	d := to.Send(r.e)
	if d == actor.Accepted {
		println("sent")
	}
	if d != actor.Accepted {
		r.e = r.e[:0]
	} else {
		r.e = make([]int, 0, 8)
	}
}

func triesEach(c ctx, all []ref) {
	list := make([]int, 1)
	for i, to := range all {
		if list[0] = i; to.Send(list) == actor.Accepted {
			break
		}
	}
}

func (r *recycler) reusesWhatCameBack(c ctx, to ref) {
	list := append(r.spare[:0], r.log...)
	r.spare = nil
	if to.Send(list) != actor.Accepted {
		r.spare = list
	}
}

func (r *recycler) takesFromPool(c ctx, to ref) {
	list := append(r.free[len(r.free)-1][:0], r.log...)
	r.free = r.free[:len(r.free)-1]
	if to.Send(list) != actor.Accepted {
		r.free = append(r.free, list)
	}
}

func (r *recycler) copiesScratch(c ctx, all []ref) {
	for _, to := range all {
		r.scratch = append(r.scratch[:0], r.log...)
		if to.Send(slices.Clone(r.scratch)) != actor.Accepted {
			return
		}
	}
}

func (r *recycler) removesAccepted(c ctx, to ref) {
	n := 0
	for n < len(r.accounts) && to.Send(r.accounts[n]) == actor.Accepted {
		n++
	}
	r.accounts = append(r.accounts[:0], r.accounts[n:]...)
}

func (r *recycler) countsLoans(c ctx, all []ref) {
	if r.pending > 0 {
		return
	}
	r.counted = append(r.counted[:0], r.log...)
	for _, to := range all {
		if to.Send(r.counted) == actor.Accepted {
			r.pending++
		}
	}
}

func (r *recycler) lendsUntilFinished(c ctx, all []ref) {
	for _, to := range all {
		if r.busy {
			return
		}
		r.lent = append(r.lent[:0], r.log...)
		if to.Send(r.lent) == actor.Accepted {
			r.busy = true
		}
	}
}
