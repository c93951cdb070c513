package kernel

import (
	"runtime"
	"slices"
	"time"
)

// overflowQueue holds the entries of one live mailbox that are not in its typed channel. They take this path:
//
//	sender -> intake (a channel) -> batches -> front -> handler
//
// Senders put entries into the intake, and a marker into the typed channel. When the actor reaches the marker, it
// empties the intake into batches, and takes these one at a time. If the intake fills up first, the sender starts a
// goroutine that empties it. Only the holder of the batches may empty the intake. They are in the channel store while
// neither that goroutine nor the actor holds them, and no user code runs while they are held.
//
// The oldest entries are those in front, followed by the typed channel, the batches and the intake. A sender may have
// seen an unused overflow queue, and put its message into the typed channel only after the marker. What it sends next
// must not overtake that message, so the actor takes a batch only if it finds the typed channel empty.
type overflowQueue struct {
	queue  liveQueue
	intake chan Envelope
	store  chan *batches
	marked flag // a marker is in the typed channel, or the actor has reached it

	progress     flag    // wakes one sender that waits; see await
	awaitsOthers flag    // the actor's restart is waiting for other actors
	backsOff     flag    // the actor's restart is waiting for its backoff
	pauses       counter // number of times that the restart has made a sender pause; see throttle.go

	listed   flag         // the overflow queue is in System.congested, or has been announced there
	barrier  chan barrier // holds the most recent barrier, or nil, while no sender is looking at it
	relieved flag         // wakes one sender that waits for the end of a congestion

	watcher chan func() // see [Gauge.Watch]
	taken   counter     // number of calls of a watcher

	// These fields belong to the actor. With [DropOldest], senders evict from front, so it is used only by whoever has
	// taken the batches.
	front      Backlog
	atMarker   bool
	restarting bool // awaitsOthers or backsOff is set
}

// batchSize is the capacity of an intake and of a batch.
const batchSize = 128

// batches is a queue whose memory follows its length.
type batches struct {
	all   []EnvelopeQueue // oldest first
	spare EnvelopeQueue   // an empty batch for reuse
}

func newOverflowQueue(q liveQueue) *overflowQueue {
	o := &overflowQueue{
		queue:        q,
		intake:       make(chan Envelope, batchSize),
		store:        make(chan *batches, 1),
		marked:       newFlag(),
		progress:     newFlag(),
		awaitsOthers: newFlag(),
		backsOff:     newFlag(),
		pauses:       newCounter(),
		listed:       newFlag(),
		barrier:      make(chan barrier, 1),
		relieved:     newFlag(),
		watcher:      make(chan func(), 1),
		taken:        newCounter(),
	}

	// These two channels act as locks, which are free while they hold their value.
	o.store <- &batches{}
	o.barrier <- nil
	return o
}

func (q liveQueue) overflowQueue() *overflowQueue { return q.box.ensureLazyPart().overflowQueue }

// collect moves the entries of an intake to the end of the queue.
func (b *batches) collect(intake <-chan Envelope) {
	for n := len(intake); n > 0; n-- {
		if len(b.all) == 0 || b.all[len(b.all)-1].Len() >= batchSize {
			b.all = append(b.all, EnvelopeQueue{items: slices.Grow(b.spare.items[:0], n)})
			b.spare = EnvelopeQueue{}
		}
		b.all[len(b.all)-1].Push(<-intake)
	}
}

// shift removes the first batch.
func (b *batches) shift() EnvelopeQueue {
	first := b.all[0]
	b.all[0] = EnvelopeQueue{}
	if len(b.all) == 1 && cap(b.all) == 1 {
		b.all = b.all[:0]
	} else if len(b.all) == 1 {
		b.all = nil
	} else {
		b.all = b.all[1:]
	}
	return first
}

// push appends an entry. If the actor terminates meanwhile, push discards the entry.
func (o *overflowQueue) push(e Envelope) {
	q := o.queue

	// The entry is counted before it enters, so that later sends follow it here, and the actor never takes an entry
	// that is not counted.
	q.entering(e)
	q.box.held.increment()
	select {
	case o.intake <- e:
	default:
		o.pushToFull(e)
	}

	// This check must follow the send. An actor that has terminated may have emptied the intake just before, and then
	// nobody else would report the entry.
	if q.HasEnded() {
		o.discardBatches()
		return
	}

	o.mark()
	if q.box.overflow == Grow && e.Signal.IsMessage() {
		// No other policy lets messages congest a mailbox.
		o.listIfCongested()

		// Yielding lets a fast actor empty this queue, so that its senders can return to the cheaper typed channel. The
		// sender yields only when the queue begins to fill, so a long backlog does not slow down every send.
		if len(q.box.held) == yieldAt {
			o.yield()
		}
	}
}

const (
	yieldAt      = 2 // the number of entries in an overflow queue at which a sender yields
	maxYields    = 64
	maxYieldTime = 20 * time.Microsecond
)

// yield lets other goroutines run for a moment, so that an actor that is as fast as its sender can empty the overflow
// queue. Otherwise a stream of messages would stay on this path, which costs several times as much as the typed
// channel.
func (o *overflowQueue) yield() {
	began := time.Now()
	for i := 0; i < maxYields && len(o.queue.box.held) > 0 && time.Since(began) < maxYieldTime; i++ {
		runtime.Gosched()
	}
}

// pushToFull puts e into an intake that is full, and starts the goroutine that makes space if nobody else does so.
func (o *overflowQueue) pushToFull(e Envelope) {
	for {
		select {
		case o.intake <- e:
			return
		case b := <-o.store:
			go func() {
				b.collect(o.intake)
				o.store <- b
			}()
		}
	}
}

// mark makes sure that the actor will look at the intake.
func (o *overflowQueue) mark() {
	if o.marked.set() {
		o.queue.mark()
	}
}

// borrowFront lets the actor use o.front until it passes the result to giveBack.
func (o *overflowQueue) borrowFront() *batches {
	if o.queue.box.overflow != DropOldest {
		return nil
	}
	return <-o.store
}

func (o *overflowQueue) giveBack(b *batches) {
	if b != nil {
		o.store <- b
	}
}

// keep sets aside a message that a restarting actor has taken from its typed channel.
func (o *overflowQueue) keep(e Envelope) {
	b := o.borrowFront()
	defer o.giveBack(b)

	o.queue.box.held.increment()
	o.front.Kept.Push(e)
}

// passedOver returns the number of messages that are set aside.
func (o *overflowQueue) passedOver() int {
	b := o.borrowFront()
	defer o.giveBack(b)

	return o.front.Kept.Len()
}

// next returns the actor's next entry, unless that must come from the typed channel.
func (o *overflowQueue) next() (e Envelope, found bool) {
	q := o.queue
	restarting := q.phase == Restarting
	wasAtMarker := o.atMarker
	if restarting || o.restarting {
		// The second condition publishes the end of a restart.
		o.publishRestart()
	}

	b := o.borrowFront()
	e, found = o.front.Pop(restarting)

	// One batch may not be enough, because a restarting actor passes over messages.
	for !found && o.atMarker {
		if b == nil {
			// borrowFront takes the batches only with DropOldest, but takeBatch always needs them.
			b = <-o.store
		}
		o.takeBatch(b)
		e, found = o.front.Pop(restarting)
	}
	if found {
		o.removed(e)
	}

	// The actor returns here while anything precedes the typed channel, and after each step of a restart, which it must
	// publish.
	q.usesOverflow = restarting || o.atMarker || o.front.Kept.Len()+o.front.Entries.Len() > 0
	o.giveBack(b)

	// The marker has counted in the length of the mailbox, so a drain or Idle may be waiting for one more step. A poke
	// provides that step.
	if !found && wasAtMarker {
		return Envelope{Signal: PokeSignal}, true
	}
	return e, found
}

// takeBatch moves the next batch to the front if its turn has come.
func (o *overflowQueue) takeBatch(b *batches) {
	q := o.queue

	// The typed loop measures only the channel, so the depth of the whole mailbox is noted here.
	q.NoteDepth(q.Len())

	// The channel is checked after collecting, so that it shows every message that was sent before a collected entry.
	// Such messages come first, and a new marker behind them brings the actor back. Without a batch, there must be no
	// new marker: an actor that sends itself a signal while its mailbox is not empty would chase it for ever.
	b.collect(o.intake)
	if len(b.all) > 0 && q.typed.len() > 0 {
		o.atMarker = false
		q.mark()
		return
	}

	// The entries in front are used up, so their memory can serve a later batch.
	if len(b.all) > 0 {
		b.spare = o.front.Entries
		o.front.Entries = b.shift()
	}

	if len(b.all) == 0 {
		o.atMarker = false

		// A sender that has found the flag still set has sent no marker, so the intake is checked after the flag is
		// cleared.
		o.marked.clear()
		orderNextRead()
		if len(o.intake) > 0 {
			o.mark()
		}
	}
}

// removed counts an entry that has left the overflow queue.
func (o *overflowQueue) removed(e Envelope) {
	o.queue.box.held.decrement()
	o.queue.left(e)
	o.progress.set()
}

// publishRestart lets senders see what the actor's restart is waiting for, if anything.
func (o *overflowQueue) publishRestart() {
	o.restarting = o.queue.phase == Restarting
	awaitsOthers := o.queue.restartAwaitsOthers()
	backsOff := o.restarting && !awaitsOthers
	if awaitsOthers != o.awaitsOthers.isSet() || backsOff != o.backsOff.isSet() {
		o.awaitsOthers.setTo(awaitsOthers)
		o.backsOff.setTo(backsOff)
		for !o.restarting && len(o.pauses) > 0 {
			o.pauses.decrement()
		}
		if o.queue.box.overflow == Grow {
			o.listIfCongested()
		}
		o.progress.set()
	}
}

// await blocks a sender until ready returns true, the actor terminates, or it receives from interrupt. The actor wakes
// one sender, and each sender that can continue wakes the next.
func (o *overflowQueue) await(interrupt <-chan *Signal, ready func() bool) {
	for !o.queue.HasEnded() && !ready() {
		select {
		case <-o.progress:
		case <-interrupt:
			return
		}
	}
	o.progress.set()
}

// evict removes the oldest message of a mailbox that is still full. That message may be in the typed channel.
func (o *overflowQueue) evict() (e Envelope, found bool) {
	q := o.queue
	b := <-o.store
	defer o.giveBack(b)
	if q.HasEnded() || q.Messages() < q.Capacity() {
		// The actor may have terminated or made space while the sender waited for the batches.
		return e, false
	}

	// Look in the order of age: the front, the typed channel, and then the batches.
	b.collect(o.intake)
	e, found = o.front.Evict()
	if !found {
		e, found := q.evictFromChannel()
		if found {
			// An entry of the channel is not counted in mailbox.held, so removed must not be called.
			return e, true
		}
	}

	// Signals are never evicted, so the search passes over any batch that holds nothing else.
	for i := 0; !found && i < len(b.all); i++ {
		e, found = b.all[i].Evict()

		// The actor may take no batch for a long time, so empty ones must not accumulate.
		if found && b.all[i].Len() == 0 {
			b.all = slices.Delete(b.all, i, i+1)
		}
	}

	if found {
		o.removed(e)
	}
	return e, found
}

// close discards all entries of an actor that has terminated, including those in its typed channel.
func (o *overflowQueue) close() {
	b := o.borrowFront()
	front := o.front
	o.front = Backlog{}
	o.giveBack(b)
	o.progress.set()

	q := o.queue
	q.DiscardAll(front.Kept.All())
	q.DiscardAll(front.Entries.All())
	q.seal()
	o.discardBatches()
}

// discardBatches discards the batches and the intake of an actor that has terminated.
func (o *overflowQueue) discardBatches() {
	b := <-o.store
	b.collect(o.intake)
	o.store <- &batches{}

	for _, batch := range b.all {
		o.queue.DiscardAll(batch.All())
	}
}
