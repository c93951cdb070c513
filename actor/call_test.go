package actor

import "testing"

// A handler replies twice, so that a failure follows the reply. Meanwhile another goroutine disturbs the caller's
// channel. The first reply must remain the outcome.
func TestFailureDoesNotOvertakeTheReplyToACall(t *testing.T) {
	for name, disturb := range map[string]func(c *caller, earlier *requestHead){
		"wake-ups":                    func(c *caller, _ *requestHead) { c.wake() },
		"failures of an earlier call": func(_ *caller, earlier *requestHead) { earlier.fail(ErrAnswered) },
	} {
		t.Run(name, func(t *testing.T) {
			c, earlier := newCaller(nil), &request[int]{}
			earlier.head.init(c, earlier)
			stop, stopped := make(chan struct{}), make(chan struct{})
			defer func() { close(stop); <-stopped }()
			go func() {
				defer close(stopped)
				for {
					select {
					case <-stop:
						return
					default:
						disturb(c, &earlier.head)
					}
				}
			}()
			for i := range 100_000 {
				req := &request[int]{}
				req.head.init(c, req)
				c.seq++
				req.head.gen = c.seq
				Reply[int]{req}.Send(i)
				Reply[int]{req}.Send(-1)
				if i%2 == 1 {
					c.expire()
				}
				if outcome := new(live).await(c); outcome != &req.head.reply {
					t.Fatalf("call %d was answered, but its outcome is %+v", i, outcome)
				}
				if i%2 == 1 {
					<-c.expired
				}
			}
		})
	}
}
