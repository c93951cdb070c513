package admission

import "time"

// pace limits how fast the input resumes. A message may wait for a timer or a store before it adds to a backlog. If all
// waiting messages entered in the meantime, each backlog would be larger than the previous one.
//
// Like TCP's slow start, a pace allows twice as many messages in each period as in the one before. The zero pace allows
// any number.
type pace struct {
	began    time.Duration
	period   time.Duration
	quota    int64 // number of messages in the first period
	admitted int64 // the number of admitted messages when the pace began
}

const (
	// maxDoublings is the number of periods after which a pace ends.
	maxDoublings = 20
	// paceSteps is the number of portions in which the messages of a period are admitted.
	paceSteps = 16
)

func (p *pace) isActive(now time.Duration) bool {
	return p.quota > 0 && now-p.began < maxDoublings*p.period
}

// allows reports whether another message may follow those that have been admitted. If not, it returns when to ask
// again.
func (p *pace) allows(now time.Duration, admitted int64) (ok bool, retry time.Duration) {
	if !p.isActive(now) {
		return true, 0
	}

	// current is the quota of this period. As the quotas double, those of all earlier periods add up to
	// current-p.quota. This period adds a portion for each step that has begun, rounded up.
	step := p.period / paceSteps
	steps := int64((now - p.began) / step)
	current := p.quota << (steps / paceSteps)
	allowed := current - p.quota + (current*(steps%paceSteps+1)+paceSteps-1)/paceSteps
	return admitted-p.admitted < allowed, p.began + time.Duration(steps+1)*step
}
