package goroutine

import (
	"runtime"
	"slices"
	"time"
)

// Sensor lets a watcher find out whether another goroutine is stuck in one of its steps. The goroutine publishes each
// step, and withdraws it afterwards. If the watcher has taken the step in the meantime, the goroutine reports the
// step's end instead. The watcher counts its own rounds instead of reading the clock, so that a process that was
// suspended does not look stuck when it resumes.
type Sensor[Step any] struct {
	current chan Step     // holds the step in progress, unless the watcher has taken it
	ended   chan struct{} // reports the end of the step that the watcher has taken

	// These fields belong to the watcher.
	step   Step
	rounds int
}

// NewSensor returns a Sensor without a step in progress.
func NewSensor[Step any]() *Sensor[Step] {
	return &Sensor[Step]{current: make(chan Step, 1), ended: make(chan struct{}, 1)}
}

// Begin publishes a step.
func (s *Sensor[Step]) Begin(step Step) { s.current <- step }

// IsWatched reports whether the watcher has taken the step in progress. It costs much less than End and Begin.
func (s *Sensor[Step]) IsWatched() bool { return len(s.current) == 0 }

// End ends the step in progress, and reports whether the watcher had taken it.
func (s *Sensor[Step]) End() (watched bool) {
	select {
	case <-s.current:
		return false
	default:
		s.ended <- struct{}{}
		return true
	}
}

// Sample is called by the watcher once per round. It returns the step in progress and the number of rounds in which it
// has seen that step, which is 0 if there is none.
func (s *Sensor[Step]) Sample() (step Step, rounds int) {
	if s.IsStuck() {
		s.rounds++
		return s.step, s.rounds
	}
	if s.rounds > 0 {
		<-s.ended
	}

	s.step = step
	s.rounds = 0
	select {
	case s.step = <-s.current:
		s.rounds = 1
	default:
	}
	return s.step, s.rounds
}

// IsStuck is called by the watcher, and reports whether the step that Sample last returned is still in progress.
func (s *Sensor[Step]) IsStuck() bool { return s.rounds > 0 && len(s.ended) == 0 }

// Guard runs a function that takes steps, and gives up on it if a step does not end.
type Guard[Step any] struct {
	*Sensor[Step]
	key Key // identifies the function's goroutine
}

// Stall describes a step that is taking long.
type Stall struct {
	Stack   Stack
	Elapsed time.Duration // time since the Guard first saw the step
	Blocked time.Duration // how much of that time the step has been blocked without interruption
}

const (
	sampleInterval = 5 * time.Millisecond // interval between samples of the current step

	// Reading a stack stops the world. So a slow step's stack is read every earlyInterval only at first, which shows
	// every sleep of [LongSleep], and then every lateInterval.
	earlyInterval = 20 * time.Millisecond
	lateInterval  = 500 * time.Millisecond
)

// LongSleep is the shortest sleep that a Guard does not miss, if it begins in the first half second of a step, and the
// machine delays the Guard by less than half as long.
const LongSleep = 50 * time.Millisecond

// NewGuard returns a Guard that is ready for one call of Run.
func NewGuard[Step any]() *Guard[Step] { return &Guard[Step]{Sensor: NewSensor[Step]()} }

// IsCurrent reports whether the caller is the goroutine of the guarded function.
func (g *Guard[Step]) IsCurrent() bool { return Current() == g.key }

// Run calls run in another goroutine, and waits for it. If run panics or calls runtime.Goexit, so does Run.
//
// While a step takes long, Run calls giveUp at least twice a second. If that returns true, and [Debugged] does not, Run
// returns the step and its stack without waiting any longer. Should the step end after all, End then blocks for ever,
// so that the function has no further effects.
func (g *Guard[Step]) Run(run func(), giveUp func(Step, Stall) bool) (step Step, stack Stack, gaveUp bool) {
	started := make(chan uint64, 1)
	exited := make(chan func(), 1)
	go func() {
		exit := runtime.Goexit
		defer func() {
			if value := recover(); value != nil {
				exit = func() { panic(value) }
			}
			exited <- exit
		}()
		g.key = Current()
		started <- Number()
		run()
		exit = func() {}
	}()

	number := <-started
	ticker := time.NewTicker(sampleInterval)
	defer ticker.Stop()

	var stall Stall
	for {
		select {
		case exit := <-exited:
			exit()
			return step, stack, false
		case <-ticker.C:
		}

		current, rounds := g.Sample()
		if rounds <= 1 {
			stall = Stall{}
			continue
		}

		stall.Elapsed += sampleInterval
		stall.Blocked += sampleInterval
		if !isStackDue(stall.Elapsed) {
			continue
		}

		all := All()
		i := slices.IndexFunc(all, func(s Stack) bool { return s.Number == number })
		if i < 0 || !g.IsStuck() {
			continue
		}

		stall.Stack = all[i]
		if stall.Stack.Computing() {
			stall.Blocked = 0
		}
		if giveUp(current, stall) && !Debugged() {
			select {
			case g.ended <- struct{}{}: // End finds the channel full.
				return current, stall.Stack, true
			default:
			}
		}
	}
}

// isStackDue reports whether to read the stack of a step that has taken a multiple of sampleInterval.
func isStackDue(elapsed time.Duration) bool {
	if elapsed < lateInterval {
		return elapsed%earlyInterval == 0
	}
	return elapsed%lateInterval == 0
}
