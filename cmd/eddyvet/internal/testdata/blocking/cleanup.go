package blocking

import (
	"os"

	"eddy/actor"
)

type closing struct{ file *os.File }

func (s *closing) Receive(c *actor.Context[int], _ int) {
	c.Cleanup(func() { os.Remove("scratch") })
	s.file.Sync() // want `blocks the actor`
}

func (s *closing) Stopped() { s.file.Sync() } // want Stopped:`blocks the actor`
