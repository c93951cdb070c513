package kernel

import "testing"

// A handler replies twice, so that a failure follows the reply. Meanwhile another goroutine disturbs the caller's
// channel. The first reply must remain the outcome.
func TestFailureDoesNotOvertakeTheReplyToACall(t *testing.T) {
	for name, disturb := range map[string]func(c *Caller, earlier *RequestHead){
		"wake-ups":                    func(c *Caller, _ *RequestHead) { c.wake() },
		"failures of an earlier call": func(_ *Caller, earlier *RequestHead) { earlier.fail(ErrAnswered) },
	} {
		t.Run(name, func(t *testing.T) {
			c := NewCaller(nil, nil)
			earlier := &Request[int]{}
			earlier.head.init(c, earlier)

			stop := make(chan struct{})
			stopped := make(chan struct{})
			defer func() {
				close(stop)
				<-stopped
			}()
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
				req := &Request[int]{}
				req.head.init(c, req)
				c.seq++
				req.head.gen = c.seq

				req.Complete(i, nil)
				req.Complete(-1, nil)
				expires := i%2 == 1
				if expires {
					c.Expire()
				}

				if outcome := new(Live).Await(c); outcome != &req.head.reply {
					t.Fatalf("the outcome of call %d is %+v, want its first reply", i, outcome)
				}
				if expires {
					<-c.expired
				}
			}
		})
	}
}
