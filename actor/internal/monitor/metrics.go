package monitor

import (
	"slices"
	"strings"
	"time"

	"eddy/actor/internal/kernel"
	"eddy/internal/actorkit/histogram"
)

// Metrics has the fields of actor.Metrics.
type Metrics struct {
	Path    string
	Handled int64
	Busy    time.Duration
	Depth   int
	Deepest int
	WaitP50 time.Duration
	WaitP99 time.Duration
	WaitMax time.Duration

	Rejected int64
	Restarts int64
	Stuck    time.Duration
	Types    []TypeMetrics
}

// Metering reports the metrics of live actors at regular intervals.
type Metering struct {
	monitor  *monitor
	closing  chan struct{} // receives a value when Close is called
	closed   chan struct{} // closed after the last report
	interval time.Duration
	start    time.Time // when the first interval began
}

// MeterTo starts a Metering that calls report once per interval.
func MeterTo(every time.Duration, report func(interval time.Duration, actors []Metrics)) *Metering {
	m := &Metering{
		closing:  make(chan struct{}, 1),
		closed:   make(chan struct{}),
		interval: max(every, time.Millisecond),
		start:    time.Now(),
	}
	m.monitor = newMonitor(m.closed)

	c := &collector{Metering: m, totals: make(map[string]*pathTotals), since: m.start}
	go c.run(time.NewTicker(m.interval), report)
	return m
}

// Start returns the time at which the first interval began.
func (m *Metering) Start() time.Time { return m.start }

// Measure adds the actors of a system, if it is live.
func (m *Metering) Measure(s *kernel.System) {
	s.ObserveLive("metrics", func(a *kernel.Actor) {
		p := m.monitor.newProbe(a, newMeter(a, m.interval))
		a.AddHook(p)
		a.TimeHandlers(&p.meter.types)
	})
}

// Close reports the last interval and stops the Metering.
func (m *Metering) Close() {
	select {
	case m.closing <- struct{}{}:
	default:
	}
	<-m.closed
}

// CloseWith closes the Metering when s terminates, which waits up to a second for that.
func (m *Metering) CloseWith(s *kernel.System) {
	s.BeforeDone(func() {
		go m.Close()
		select {
		case <-m.closed:
		case <-time.After(time.Second):
		}
	})
}

// collector is the state of a Metering's goroutine.
type collector struct {
	*Metering
	totals map[string]*pathTotals // totals for the current interval, keyed by actor path
	since  time.Time              // the start of the current interval
}

// pathTotals accumulates the samples of one path.
type pathTotals struct {
	Metrics
	waits  histogram.Histogram
	byType typeTotals
}

// intervalReport holds the arguments for one call of a Metering's report function.
type intervalReport struct {
	interval time.Duration
	actors   []Metrics
}

// run collects samples until the Metering is closed. It never blocks for long, because actors wait for it when they
// send samples. Another goroutine calls report.
func (c *collector) run(ticker *time.Ticker, report func(time.Duration, []Metrics)) {
	reports := make(chan intervalReport)
	idle := make(chan struct{}, 1) // holds a token while report is not running
	idle <- struct{}{}
	go func() {
		defer close(c.closed)
		for r := range reports {
			report(r.interval, r.actors)
			idle <- struct{}{}
		}
	}()
	defer close(reports)
	defer ticker.Stop()

	var replyDeadline <-chan time.Time
	var requestedAt time.Time
	finish := func() {
		if len(idle) > 0 {
			<-idle
			reports <- c.finishInterval(requestedAt)
		}
	}

	for {
		select {
		case u := <-c.monitor.updates:
			c.add(u)
		case <-ticker.C:
			requestedAt = time.Now()
			replyDeadline = nil
			anyBusy := c.requestSamples(requestedAt)
			if anyBusy {
				replyDeadline = time.After(c.interval / 10)
			} else {
				finish()
			}
		case <-replyDeadline:
			finish()
		case <-c.closing:
			<-idle
			now := time.Now()
			c.requestSamples(now)
			reports <- c.finishInterval(now)
			return
		}
	}
}

// requestSamples takes the samples of the idle actors, and reports whether any actor is busy. Such an actor notices
// that its sensor has been read, and sends its sample after the handler.
func (c *collector) requestSamples(now time.Time) (anyBusy bool) {
	c.drainUpdates()

	for p := range c.monitor.probes {
		p.depth = p.actor.Queue().Messages()
		woke, rounds := p.sensor.Sample()
		p.running = false
		if rounds == 0 {
			s := p.meter.collect()
			if s != nil {
				c.add(update{from: p, sample: s})
			} else { // The actor may just have woken up.
				woke, rounds = p.sensor.Sample()
			}
		}

		if rounds <= 1 {
			p.stuckSince = now
		}
		p.running = rounds > 0
		if p.running { // The actor has been busy ever since it published its progress.
			p.known.handled = max(p.known.handled, woke.handled)
			p.known.busy = max(p.known.busy, woke.busy+p.actor.System().Executor().Elapsed()-woke.busyUntil)
			anyBusy = true
		}
	}
	return anyBusy
}

// add adds an actor's sample to the totals of the current interval.
func (c *collector) add(u update) {
	c.monitor.apply(u)
	if u.sample == nil {
		return
	}

	p := u.from
	s := u.sample
	p.known.handled = max(p.known.handled, s.handled)
	if !p.running || u.final {
		p.known.busy = max(p.known.busy, s.busy)
	}

	t := c.totalsFor(p.actor)
	t.Deepest = max(t.Deepest, s.maxDepth)
	t.Restarts += int64(max(s.restarts-p.restarts, 0))
	t.waits.Merge(&s.waits)
	t.byType.merge(s.byType)
	t.Handled += s.lateSignals
	p.restarts = max(p.restarts, s.restarts)
	if u.final {
		p.credit(t)
	}
}

func (c *collector) drainUpdates() {
	for range len(c.monitor.updates) {
		c.add(<-c.monitor.updates)
	}
}

// totalsFor returns the current interval's totals for the actor's path, and creates them if needed.
func (c *collector) totalsFor(a *kernel.Actor) *pathTotals {
	t := c.totals[a.Path()]
	if t == nil {
		t = &pathTotals{Path: a.Path()}
		c.totals[a.Path()] = t
	}
	return t
}

// credit adds the actor's progress and rejections since the previous call to t.
func (p *probe) credit(t *pathTotals) {
	rejected := p.actor.Rejections()
	t.Rejected += int64(rejected - p.rejected)
	t.Handled += int64(p.known.handled - p.credited.handled)
	t.Busy += p.known.busy - p.credited.busy

	p.rejected = rejected
	p.credited = p.known
}

// finishInterval returns the metrics of the interval that ends at the given time, and starts the next one.
func (c *collector) finishInterval(end time.Time) intervalReport {
	c.drainUpdates()
	for p := range c.monitor.probes {
		t := c.totalsFor(p.actor)
		t.Depth += p.depth
		p.credit(t)
		if stuck := time.Since(p.stuckSince); p.sensor.IsStuck() && stuck > c.interval {
			t.Stuck = stuck
		}
	}

	r := intervalReport{interval: end.Sub(c.since), actors: make([]Metrics, 0, len(c.totals))}
	for _, t := range c.totals {
		if t.Handled == 0 && t.Busy < r.interval/1000 {
			// The actor has only handled signals of the runtime.
			t.Busy = 0
			t.Deepest = 0
		}
		t.Deepest = max(t.Deepest, t.Depth)
		t.Types = t.byType.sorted()
		t.WaitP50 = t.waits.Quantile(0.5)
		t.WaitP99 = t.waits.Quantile(0.99)
		t.WaitMax = t.waits.Max
		r.actors = append(r.actors, t.Metrics)
	}
	slices.SortFunc(r.actors, func(a, b Metrics) int { return strings.Compare(a.Path, b.Path) })

	clear(c.totals)
	c.since = end
	return r
}
