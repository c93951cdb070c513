package kernel

// A tick is an ordinary message while the mailbox has space. Otherwise it is a signal, so that other messages can delay
// it but not starve it. The receiver acknowledges such a tick, and the sender skips further ones until then.

// Ticks connects a ticker with one receiver.
type Ticks struct {
	pending bool // the receiver has yet to acknowledge an [urgentTick]; owned by the ticker

	// signal accompanies a tick that is a message. Its request only serves to recognise it and its copies.
	signal Signal
	head   RequestHead
}

// tickMark is the state of the ticks from one ticker to one receiver.
type tickMark struct {
	isSet           bool
	hasTickedInStop bool // owned by the receiver; see isSuperfluous
}

// Init must be called before the first tick.
func (t *Ticks) Init() {
	t.signal.request = &t.head
	t.head.tick.isSet = true
}

// IsTick reports whether s accompanies a tick.
func (s *Signal) IsTick() bool { return s != nil && s.request != nil && s.request.tick.isSet }

// isSuperfluous is called by the receiver before it handles a tick. A ticker may be faster than its receiver, and the
// stop of the system must not wait for the ticks that have piled up. So the first one stands for all.
func (t *tickMark) isSuperfluous(receiver *Actor) bool {
	if t.hasTickedInStop {
		return true
	}
	t.hasTickedInStop = receiver.id.sys.IsStopping()
	return false
}

// Tick sends m from a ticker to the receiver of t.
func Tick[M, C any](t *Ticks, from *Actor, to *Cell[M, C], m M) {
	if t.pending || to == nil {
		return
	}
	if to.actor.box.overflow != DropOldest { // That policy could drop every tick before its turn.
		d := to.Send(m, &t.signal, from, nil)
		if d == Accepted || d == Stopped {
			return
		}
	}

	t.pending = true
	to.actor.Deliver(&Signal{action: &urgentTick{t, from, func() { to.HandleDerived(m) }}})
}

// urgentTick is a tick that takes no capacity.
type urgentTick struct {
	ticks  *Ticks
	ticker *Actor
	handle func()
}

func (*urgentTick) Name() string   { return "tick" }
func (*urgentTick) Effect() string { return "handles a tick" }

func (t *urgentTick) Apply(a *Actor) {
	t.ticker.Deliver(&Signal{action: tickTaken{t.ticks}})
	if a.handlesMessages() && !t.ticks.head.tick.isSuperfluous(a) {
		t.handle()
	}
}

// Ticker returns the sender of a signal that is a tick, and otherwise nil.
func (s *Signal) Ticker() *Actor {
	if t, ok := s.action.(*urgentTick); ok {
		return t.ticker
	}
	return nil
}

// tickTaken acknowledges an urgentTick.
type tickTaken struct{ ticks *Ticks }

func (tickTaken) Name() string   { return "tick-taken" }
func (t tickTaken) Apply(*Actor) { t.ticks.pending = false }
