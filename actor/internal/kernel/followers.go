package kernel

import (
	"container/list"
	"slices"
)

// A ticker terminates when its last receiver has. A watch would cost each receiver a step, and so change the run of
// every seed. Instead, the ticker puts itself on a list of one receiver that is alive. That receiver pokes it when it
// terminates, and the ticker then follows the next one.

// followers guards the lists core.tickers of a system's actors.
type followers struct {
	turn  chan struct{} // holds a token while a goroutine uses one of the lists
	total counter       // the number of entries in all lists
}

func newFollowers() followers { return followers{turn: make(chan struct{}, 1), total: newCounter()} }

// Receivers is a part of a ticker's state. It holds the receivers that may be alive, of which the ticker follows the
// last.
type Receivers struct {
	alive []*Actor
	entry *list.Element // the ticker's entry in the list of the last receiver, or nil
}

// follower is the incarnation of a ticker.
type follower interface{ Receivers() *Receivers }

// Follow makes a ticker terminate when all the given actors have, unless there are none. Its constructor calls it.
func (r *Receivers) Follow(ticker *Actor, all []*Actor) {
	if len(all) > 0 {
		r.alive = slices.Clone(all)
		ticker.Cleanup(r.leave)
		r.advance(ticker)
	}
}

// checkReceivers is called when a ticker is poked.
func (a *Actor) checkReceivers() {
	if t, ok := a.typed.incarnation().(follower); ok && a.phase == Running && len(t.Receivers().alive) > 0 {
		t.Receivers().advance(a)
	}
}

// advance follows the last receiver that is alive, or stops the ticker if there is none.
func (r *Receivers) advance(ticker *Actor) {
	for len(r.alive) > 0 {
		last := r.alive[len(r.alive)-1]
		if r.entry == nil {
			r.join(last, ticker)
		}

		// This check must follow the entry in the list, which a receiver reads after it has terminated.
		if last.isAlive() {
			return
		}
		r.leave()
		r.alive = r.alive[:len(r.alive)-1]
	}
	ticker.StopSelf()
}

func (r *Receivers) join(receiver, ticker *Actor) {
	all := &receiver.id.sys.followers
	all.total.increment()
	all.turn <- struct{}{}
	if receiver.tickers == nil {
		receiver.tickers = list.New()
	}
	r.entry = receiver.tickers.PushBack(ticker)
	<-all.turn
}

func (r *Receivers) leave() {
	if r.entry == nil {
		return
	}

	receiver := r.alive[len(r.alive)-1]
	all := &receiver.id.sys.followers
	all.turn <- struct{}{}
	receiver.tickers.Remove(r.entry)
	<-all.turn
	all.total.decrement()
	r.entry = nil
}

// notifyTickers pokes the tickers that follow an actor that has terminated, unless they are about to terminate anyway.
func (a *Actor) notifyTickers() {
	all := &a.id.sys.followers
	if len(all.total) == 0 {
		return
	}

	var tickers []*Actor
	all.turn <- struct{}{}
	if a.tickers != nil {
		for e := a.tickers.Front(); e != nil; e = e.Next() {
			tickers = append(tickers, e.Value.(*Actor))
		}
	}
	<-all.turn

	for _, ticker := range tickers {
		if !a.scope().covers(&ticker.core) {
			ticker.Deliver(PokeSignal)
		}
	}
}
